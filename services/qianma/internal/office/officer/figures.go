package officer

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"qianma/internal/api/displayapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
)

// Figures is `qianma figures`.
type Figures struct {
	options
	Least  int    `help:"Counts below this are shown as \"<N\", so that nobody is told by them." default:"10" placeholder:"N"`
	Output string `short:"o" help:"text, json or csv." enum:"text,json,csv" default:"text"`

	History bool `help:"Show what was counted by the minute, a month back at most."`
	historyFlags
	Offices bool `help:"Show how many people each office restricts, by cause, as the public sees it."`
}

// cell is the number of people with the same division, colour, level and reason, or with the same change of colour.
type cell struct {
	Division  string `json:"division"`
	Colour    string `json:"colour,omitempty"`
	Level     string `json:"level,omitempty"`
	Reason    string `json:"reason"`
	Nucleic   string `json:"nucleic,omitempty"`
	From      string `json:"from,omitempty"`
	FromLevel string `json:"from_level,omitempty"`
	To        string `json:"to,omitempty"`
	ToLevel   string `json:"to_level,omitempty"`
	People    int    `json:"people"`
}

// figureTotals is the sum of all pages.
type figureTotals struct {
	People  int            `json:"people"`
	AsOf    string         `json:"as_of"`
	Colours map[string]int `json:"colours"`
	Cells   []cell         `json:"cells"`

	suppressed bool // the province suppresses small counts, so totals must not reveal them
}

// sumPages fetches all pages and adds them up.
func (c *Client) sumPages(ctx context.Context, pageAfter func(cursor string) client.Request) (*figureTotals, error) {
	total, counts := &figureTotals{Colours: map[string]int{}}, map[cell]int{}
	for after := ""; ; {
		var page struct {
			People, Least   int
			Next            string
			AsOf            string `json:"as_of"`
			Colours         map[string]int
			Figures, Turned []cell
		}
		response, err := c.api.Try(ctx, pageAfter(after))
		if err == nil {
			err = json.Unmarshal(response.Body, &page)
		}
		if err != nil {
			return nil, err
		}
		total.People += page.People
		total.AsOf = min(cmp.Or(total.AsOf, page.AsOf), page.AsOf) // the oldest page's time
		total.suppressed = page.Least > 0
		for colour, n := range page.Colours {
			total.Colours[colour] += n
		}
		for _, x := range append(page.Figures, page.Turned...) {
			n := x.People
			x.People = 0
			counts[x] += n
			if x.Colour != "" {
				total.Colours[x.Colour] += n
			}
		}
		if page.Next == "" {
			break
		}
		after = page.Next
	}
	for x, n := range counts {
		x.People = n
		total.Cells = append(total.Cells, x)
	}
	slices.SortFunc(total.Cells, func(a, b cell) int {
		return cmp.Or(strings.Compare(a.Division, b.Division), b.People-a.People,
			strings.Compare(a.Reason+a.Colour+a.Level+a.Nucleic+a.From+a.To, b.Reason+b.Colour+b.Level+b.Nucleic+b.From+b.To))
	})
	return total, nil
}

// Run prints the current counts, or the view that --offices or --history selects.
func (c *Figures) Run(ctx context.Context, out *term.Output, display *Client) error {
	if c.Offices {
		return c.offices(ctx, display, out)
	}
	if c.History {
		return c.history(ctx, display, out)
	}
	s, err := display.sumPages(ctx, func(after string) client.Request {
		// Request exact counts, because small counts can be identified only after all pages are added up.
		return displayapi.ShowFigures(displayapi.ShowFiguresParams{Exact: true, Division: c.Division, After: after}).Request()
	})
	if err != nil {
		return err
	}
	return s.print(out, c.Output, c.Least, []string{"division", "colour", "level", "reason", "tests", "people"}, func(x *cell) []string {
		return []string{x.Division, x.Colour, x.Level, x.Reason, x.Nucleic}
	})
}

// print writes the cells as text, JSON or CSV. Counts below least are hidden, which modifies s.
func (s *figureTotals) print(out *term.Output, form string, least int, head []string, cells func(*cell) []string) error {
	rows, hidden := make([][]string, len(s.Cells)), map[string]int{}
	for i := range s.Cells {
		n := strconv.Itoa(s.Cells[i].People)
		if s.Cells[i].People < least {
			n = "<" + strconv.Itoa(least)
			if s.suppressed {
				hidden[s.Cells[i].Colour]++
				s.People -= s.Cells[i].People
				s.Colours[s.Cells[i].Colour] -= s.Cells[i].People
			}
			s.Cells[i].People = 0
		}
		rows[i] = append(cells(&s.Cells[i]), n)
	}
	switch form {
	case "json":
		return json.NewEncoder(out.Out).Encode(s)
	case "csv":
		return writeTable(out.Out, head, rows)
	}
	for i := range head {
		head[i] = strings.ToUpper(head[i])
	}
	out.Table(head, rows)
	s.printTotals(out, least, hidden)
	return nil
}

// printTotals prints the line below the table. hidden has the number of hidden rows of each colour.
func (s *figureTotals) printTotals(out *term.Output, least int, hidden map[string]int) {
	out.Printf("\n%d people as of %s", s.People, s.AsOf)
	switch {
	case s.suppressed && least > 1:
		out.Printf(", without counts below %d", least)
	case s.suppressed:
		out.Printf(", without small counts outside an officer's own territory")
	}
	var totals []string
	for _, colour := range []string{"red", "orange", "yellow", "green"} {
		switch n := s.Colours[colour]; {
		case hidden[colour] > 0: // each hidden row has at least one person, as the table shows anyway
			totals = append(totals, fmt.Sprintf("%s at least %d", colour, n+hidden[colour]))
		case n > 0 || !s.suppressed: // a zero may only mean that the province suppressed the rows
			totals = append(totals, fmt.Sprintf("%s %d", colour, n))
		}
	}
	out.Println(strings.TrimSuffix(": "+strings.Join(totals, ", "), ": "))
}
