package officer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

var standings = []string{"due", "tested", "tested_late", "excused", "isolated", "vaccinated", "moved_in", "elsewhere", "unplaced", "unknown", "listed"}

// readTurnout fetches all pages of a round's turnout, and adds them up.
func readTurnout(pageAfter func(cursor string) (displayapi.Turnout, error)) (*displayapi.Turnout, error) {
	all := &displayapi.Turnout{Counts: map[string]map[string]int{}}
	for after := ""; ; {
		page, err := pageAfter(after)
		if err != nil {
			return nil, err
		}
		if after == "" || page.AsOf < all.AsOf {
			all.AsOf = page.AsOf
		}
		all.Round, all.List, all.Row = page.Round, page.List, page.Row
		all.People, all.Cleared = append(all.People, page.People...), append(all.Cleared, page.Cleared...)
		all.Unread = append(all.Unread, page.Unread...)
		for division, counts := range page.Counts {
			for standing, n := range all.Counts[division] {
				counts[standing] += n
			}
			all.Counts[division] = counts
		}
		after = page.Next
		if after == "" {
			return all, nil
		}
	}
}

// turnoutFlags select which of a round's people are shown, and how.
type turnoutFlags struct {
	options
	Division string `help:"Only those who live here. Default: the territory of the access token." placeholder:"CODE"`
	Names    bool   `help:"Print who is due as CSV, in place of the counts. Each person is entered in the audit log." xor:"names"`
}

func (f *turnoutFlags) print(out *term.Output, t *displayapi.Turnout) error {
	var rows [][]string
	if f.Names {
		for _, p := range t.People {
			rows = append(rows, []string{p.Person, p.Name, p.Number, p.Division})
		}
		return writeTable(out.Out, []string{"person", "name", "number", "division"}, rows)
	}
	for _, division := range slices.Sorted(maps.Keys(t.Counts)) {
		row := []string{division}
		for _, standing := range standings {
			row = append(row, strconv.Itoa(t.Counts[division][standing]))
		}
		rows = append(rows, row)
	}
	out.Printf("%s (%s to %s): %s; data as of %s\n", t.Round.Title, term.Timestamp(t.Round.Opens), term.Timestamp(t.Round.Closes), t.Round.State, timeOrDash(t.AsOf))
	out.Table(strings.Fields("DIVISION "+strings.ToUpper(strings.Join(standings, " "))), rows)
	out.Println("counted: people whose home is known from an application, a household register or a list; add the others with qianma upload residents")
	return nil
}

type showRound struct {
	turnoutFlags
	Round string `arg:"" optional:"" help:"Id of a round (f_…)."`
}

func (c *showRound) Run(ctx context.Context, out *term.Output, display *Client) error {
	if c.Round != "" {
		t, err := readTurnout(func(after string) (displayapi.Turnout, error) {
			params := displayapi.ShowRoundProgressParams{Division: c.Division, Names: c.Names, After: after}
			return displayapi.ShowRoundProgress(c.Round, params).Try(ctx, display.api)
		})
		if err != nil {
			return err
		}
		return c.print(out, t)
	}
	if c.Names || c.Division != "" {
		return problem.New(problem.Invalid, "--names and --division are about one round", "name it, as qianma round show lists it")
	}
	got, err := displayapi.ShowRounds().Try(ctx, display.api)
	if err != nil {
		return err
	}
	var rows [][]string
	for _, r := range got.Rounds {
		rows = append(rows, []string{r.Round, r.State, term.Timestamp(r.Opens), term.Timestamp(r.Closes), r.Source, strings.Join(r.Divisions, ","), r.Title})
	}
	out.Table([]string{"ROUND", "STATE", "OPENS", "CLOSES", "OFFICE", "DIVISIONS", "TITLE"}, rows)
	return nil
}

type missedRound struct {
	turnoutFlags
	oneRound
	List     bool   `help:"Put them on a list. A repeat brings it up to date while it waits." xor:"names"`
	Operator string `help:"Who makes the list; taken from the access token where access is enforced." placeholder:"NAME"`
}

func (c *missedRound) Run(ctx context.Context, out *term.Output, display *Client) error {
	t, err := readTurnout(func(after string) (displayapi.Turnout, error) {
		params := displayapi.ShowRoundMissedParams{Division: c.Division, After: after}
		return displayapi.ShowRoundMissed(c.Round, params).Try(ctx, display.api)
	})
	if err != nil {
		return err
	}
	if err := c.print(out, t); err != nil || c.Names {
		return err
	}
	printMissed(out, t)
	t.List.Operator = c.Operator
	if c.List {
		return display.listMissed(ctx, out, t)
	}
	out.Println("nothing was changed: --list puts them on a list")
	return nil
}

// printMissed prints how many people missed the round, and whose records could not be read.
func printMissed(out *term.Output, t *displayapi.Turnout) {
	listedElsewhere := 0
	for _, counts := range t.Counts {
		listedElsewhere += counts["listed"]
	}
	if listedElsewhere > 0 {
		out.Printf("%d missed it, of whom other offices have dealt with %d\n", len(t.People)+listedElsewhere, listedElsewhere)
	} else {
		out.Printf("%d missed it\n", len(t.People))
	}
	for _, p := range slices.Compact(t.Unread) {
		out.Printf("not all about %s can be read, which holds up a waiting list's approval; excuse them if it lasts\n", p.Person)
	}
}

// listMissed updates the round's list so that it has exactly the people who missed the round.
func (c *Client) listMissed(ctx context.Context, out *term.Output, t *displayapi.Turnout) error {
	open := c.Open
	if len(t.People) == 0 {
		open = c.WouldOpen
	}
	l, err := open(ctx, t.List)
	if err != nil || l.List == "" {
		return err
	}
	waits, err := c.Waits(ctx, l.List)
	if err != nil {
		return err
	}
	if !waits {
		out.Println("their list is approved already, and was not changed")
		return c.Tell(ctx, out, l.List)
	}
	for _, p := range t.Cleared {
		if p.List == l.List {
			body := displayapi.WithdrawListRowsRequest{Person: p.Person, Operator: t.List.Operator}
			if _, err := displayapi.WithdrawListRows(l.List, body).Try(ctx, c.api); err != nil {
				return err
			}
		}
	}
	refused := c.sendRows(ctx, out, l.List, len(t.People), func(i int) displayapi.ListRow {
		row := t.Row
		row.Person, row.Operator = t.People[i].Person, t.List.Operator
		return row
	})
	return cmp.Or(refused, c.Tell(ctx, out, l.List))
}

// sendRows sends count rows to a list, and then returns an error if any was rejected. People who were taken
// off the list stay off it, and cause only a warning.
func (c *Client) sendRows(ctx context.Context, out *term.Output, list string, count int, row func(int) displayapi.ListRow) (refused error) {
	rejected, takenOff := 0, 0
	for first := 0; first < count; first += batchRows {
		rows := make([]displayapi.ListRow, min(batchRows, count-first))
		for i := range rows {
			rows[i] = row(first + i)
			rows[i].List = list
		}
		got, _, err := c.replicate(ctx, displayapi.AddListRows(displayapi.AddListRowsRequest{Rows: rows}))
		if err != nil {
			return fmt.Errorf("the list is not whole, so run this again: %w", err)
		}
		for _, r := range got.Rows {
			if r.Code == "taken_off" {
				takenOff++
			} else if r.Status == "rejected" {
				rejected++
				refused = problem.New(problem.Code(r.Code), fmt.Sprintf("%d of them are not on the list, the last because %s", rejected, r.Message), r.Fix)
			}
		}
	}
	if takenOff > 0 {
		out.Println(out.Paint(term.Warn, fmt.Sprintf("the list leaves out %d of the %d, who were taken off it earlier", takenOff, count)))
		out.Printf("  to list them all, run qianma list withdraw %s --reason TEXT, and then this command again\n", list)
	}
	return refused
}
