package officer

import (
	"context"
	"strconv"

	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

// Positives is `qianma positives`.
type Positives struct {
	options
	Division string `arg:"" optional:"" help:"A township, county or city. Default: your own office."`
	Output   string `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

// Run prints how many tubes are in each state, and the oldest of each.
func (c *Positives) Run(ctx context.Context, out *term.Output, client *Client) error {
	ledger, err := displayapi.ShowPositives(displayapi.ShowPositivesParams{Division: c.Division}).Try(ctx, client.api)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return out.JSON(ledger)
	}
	var rows [][]string
	for _, line := range ledger.States {
		oldest := []string{"-", "-", "-"}
		if line.Tubes > 0 {
			oldest = []string{line.Oldest.Tube, line.Oldest.Division, term.Timestamp(line.Oldest.Since)}
		}
		rows = append(rows, append([]string{line.State, strconv.Itoa(line.Tubes), strconv.Itoa(line.Overdue)}, oldest...))
	}
	out.Table([]string{"STATE", "TUBES", "OVERDUE", "OLDEST", "OFFICE", "SINCE"}, rows)
	out.Printf("%s: %d in all, %d overdue\n", ledger.Division, ledger.Tubes, ledger.Overdue)
	if ledger.TubesToCheck > 0 {
		out.Printf("INCOMPLETE: this display is catching up; tubes left to check: %d\n", ledger.TubesToCheck)
	} else if ledger.PositivesUnknown {
		out.Println("INCOMPLETE: this display cannot read new results now; see qianma status")
	}
	return nil
}
