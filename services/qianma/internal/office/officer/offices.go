package officer

import (
	"context"
	"encoding/json"
	"strconv"

	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

// offices prints the public counts of the people whom each office restricts, by reason.
func (c *Figures) offices(ctx context.Context, client *Client, out *term.Output) error {
	var p struct { // fixes the fields of the JSON output, and their order
		AsOf    string `json:"as_of"`
		Least   int    `json:"least"`
		Offices []struct {
			Office string `json:"office"`
			Reason string `json:"reason"`
			People int    `json:"people"`
		} `json:"offices"`
		Marked []struct {
			Office string `json:"office"`
			People int    `json:"people"`
		} `json:"marked"`
	}
	if err := displayapi.ShowOffices().TryInto(ctx, client.api, &p); err != nil {
		return err
	}
	var rows [][]string
	for _, o := range p.Offices {
		rows = append(rows, []string{o.Office, o.Reason, strconv.Itoa(o.People)})
	}
	switch c.Output {
	case "json":
		return json.NewEncoder(out.Out).Encode(&p)
	case "csv":
		return writeTable(out.Out, []string{"office", "reason", "people"}, rows)
	}
	out.Table([]string{"OFFICE", "REASON", "PEOPLE"}, rows)
	for _, m := range p.Marked {
		out.Printf("%s restricts %d people more strictly or for longer than the rules say\n", m.Office, m.People)
	}
	if p.AsOf == "" {
		out.Println("this display has just begun and has not seen everybody yet: ask again in a minute")
		return nil
	}
	out.Printf("\nas of %s; counts below %d are left out\n", term.Timestamp(p.AsOf), p.Least)
	return nil
}
