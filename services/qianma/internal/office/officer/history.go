package officer

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

// historyFlags select the minutes that `qianma figures --history` shows.
type historyFlags struct {
	From     string `help:"First minute of --history. Default: an hour before the last." placeholder:"TIME"`
	Until    string `help:"Where --history ends. Default: now." placeholder:"TIME"`
	Step     string `help:"From one row of --history to the next: 1m, 1h, 24h." default:"1m" placeholder:"STEP"`
	Division string `help:"Only the counties of this division; 529800 has the people of drills and sample days. Without it, --history adds all counties up." placeholder:"CODE"`
}

type historyCount struct {
	Division string `json:"division"`
	What     string `json:"what"`
	Reason   string `json:"reason,omitempty"`
	Count    int    `json:"count"`
}

// historyResponse fixes the fields of the command's JSON output, and their order.
type historyResponse struct {
	Least int `json:"least"`
	Rows  []struct {
		At     string         `json:"at"`
		AsOf   string         `json:"as_of"`
		Counts []historyCount `json:"counts"`
	} `json:"rows"`
}

// historyColumns are the counts in the text table. JSON and CSV have an entry for every count.
var historyColumns = []string{"green", "yellow", "orange", "red", "restricted", "sampled", "waiting", "positive", "dosed", "appeals"}

// history prints the counts that a display has recorded for each minute.
func (c *Figures) history(ctx context.Context, client *Client, out *term.Output) error {
	params := displayapi.ShowHistoryParams{From: c.From, Until: c.Until, Step: c.Step, Division: c.Division}
	var p historyResponse
	if err := displayapi.ShowHistory(params).TryInto(ctx, client.api, &p); err != nil {
		return err
	}
	switch c.Output {
	case "json":
		return json.NewEncoder(out.Out).Encode(&p)
	case "csv":
		var rows [][]string
		for _, r := range p.Rows {
			for _, x := range r.Counts {
				rows = append(rows, []string{withoutZone(r.At), withoutZone(r.AsOf), x.Division, x.What, x.Reason, strconv.Itoa(x.Count)})
			}
		}
		return writeTable(out.Out, []string{"at", "as_of", "division", "what", "reason", "count"}, rows)
	}
	rows := p.textRows()
	out.Table(slices.Concat([]string{"AT", "DIVISION"}, historyColumns), rows)
	if len(rows) == 0 {
		out.Println("nothing was counted in this time")
		return nil
	}
	out.Printf("\n-: below %d in each county. The last count is as of %s\n", p.Least, term.Timestamp(p.Rows[len(p.Rows)-1].AsOf))
	return nil
}

// textRows returns a row for each time and division, summed over all reasons.
func (p *historyResponse) textRows() [][]string {
	var rows [][]string
	for _, r := range p.Rows {
		sums := map[string]map[string]int{}
		for _, x := range r.Counts {
			if sums[x.Division] == nil {
				sums[x.Division] = map[string]int{}
			}
			sums[x.Division][x.What] += x.Count
		}
		for _, division := range slices.Sorted(maps.Keys(sums)) {
			row := []string{term.Timestamp(r.At), cmp.Or(division, "all")}
			for _, what := range historyColumns {
				cell := "-"
				if n := sums[division][what]; n > 0 {
					cell = strconv.Itoa(n)
				}
				row = append(row, cell)
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// withoutZone is like term.Timestamp, but omits the UTC offset, for spreadsheets and flags.
func withoutZone(t string) string { return strings.TrimSuffix(term.Timestamp(t), " +08:00") }
