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

// Report is `qianma report`.
type Report struct {
	options
	Hour     int    `help:"When versions close, by China's time." default:"18" placeholder:"0-23"`
	Edition  string `help:"An earlier version, by the time at which it closed. Default: the newest." placeholder:"TIME"`
	Division string `help:"People who live there. A county is told by its townships, all else by counties." placeholder:"CODE"`
	Exact    bool   `help:"Exact counts of the officer's own territory, not for publication. Without it, where access is enforced, all are rounded down to tens."`
	Output   string `short:"o" help:"text, json or csv." enum:"text,json,csv" default:"text"`
}

// reportLine counts the people at one risk level in a division: last + gained - freed = now.
type reportLine struct {
	Division string         `json:"division"`
	Level    string         `json:"level"`
	Last     int            `json:"last"`
	Gained   map[string]int `json:"gained"`
	Freed    map[string]int `json:"freed"`
	Now      int            `json:"now"`
}

type openTasks struct {
	Division string `json:"division"`
	Kind     string `json:"kind"`
	Open     int    `json:"open"`
	Overdue  int    `json:"overdue"`
}

type report struct {
	Edition string       `json:"edition"`
	Last    string       `json:"last"`
	Lines   []reportLine `json:"lines"`
	Work    []openTasks  `json:"work"`

	PositivesUnknown bool `json:"positives_unknown,omitempty"`
	FollowUpsUnknown bool `json:"follow_ups_unknown,omitempty"`
}

// report fetches all pages of one edition and adds them up.
func (c *Client) report(ctx context.Context, params displayapi.ShowReportParams) (*report, error) {
	out, lines := &report{}, map[[2]string]*reportLine{}
	for {
		var page struct {
			report
			Next string `json:"next"`
		}
		if err := displayapi.ShowReport(params).TryInto(ctx, c.api, &page); err != nil {
			return nil, err
		}
		if out.Edition == "" {
			*out = page.report
		}
		for _, l := range page.Lines {
			sum := lines[[2]string{l.Division, l.Level}]
			if sum == nil {
				sum = &reportLine{Division: l.Division, Level: l.Level, Gained: map[string]int{}, Freed: map[string]int{}}
				lines[[2]string{l.Division, l.Level}] = sum
			}
			sum.add(&l)
		}
		if page.Next == "" {
			break
		}
		params.Edition, params.After = page.Edition, page.Next
	}
	out.Lines = []reportLine{}
	for _, l := range lines {
		out.Lines = append(out.Lines, *l)
	}
	slices.SortFunc(out.Lines, func(a, b reportLine) int {
		return cmp.Or(strings.Compare(a.Division, b.Division), cmp.Compare(slices.Index(levels, a.Level), slices.Index(levels, b.Level)))
	})
	return out, nil
}

var levels = []string{"purple", "red", "orange", "yellow"}

func (l *reportLine) add(more *reportLine) {
	l.Last, l.Now = l.Last+more.Last, l.Now+more.Now
	for why, n := range more.Gained {
		l.Gained[why] += n
	}
	for how, n := range more.Freed {
		l.Freed[how] += n
	}
}

// Run prints the report of an edition.
func (c *Report) Run(ctx context.Context, out *term.Output, client *Client) error {
	r, err := client.report(ctx, displayapi.ShowReportParams{Hour: &c.Hour, Edition: c.Edition, Division: c.Division, Exact: c.Exact})
	if err != nil {
		return err
	}
	switch c.Output {
	case "json":
		return json.NewEncoder(out.Out).Encode(r)
	case "csv":
		head, rows := r.table()
		return writeTable(out.Out, head, rows)
	}
	r.print(out)
	if r.PositivesUnknown {
		out.Printf("open positives and pools may be missing: results cannot be read now; ask the labs, and tell the operators (positives_unknown)\n")
	}
	if r.FollowUpsUnknown {
		out.Printf("follow-up tasks are missing: this display has just started; ask again in some minutes (follow_ups_unknown)\n")
	}
	return nil
}

// table returns the CSV form. It has a column for each cause by which somebody was restricted or freed.
func (r *report) table() (head []string, rows [][]string) {
	gainedTotals, freedTotals := map[string]int{}, map[string]int{}
	for _, l := range r.Lines {
		maps.Copy(gainedTotals, l.Gained)
		maps.Copy(freedTotals, l.Freed)
	}
	gainedKeys, freedKeys := slices.Sorted(maps.Keys(gainedTotals)), slices.Sorted(maps.Keys(freedTotals))
	head = []string{"division", "level", "last"}
	for _, why := range gainedKeys {
		head = append(head, "gained_"+why)
	}
	for _, how := range freedKeys {
		head = append(head, "freed_"+how)
	}
	for _, l := range r.Lines {
		row := []string{l.Division, l.Level, strconv.Itoa(l.Last)}
		for _, why := range gainedKeys {
			row = append(row, strconv.Itoa(l.Gained[why]))
		}
		for _, how := range freedKeys {
			row = append(row, strconv.Itoa(l.Freed[how]))
		}
		rows = append(rows, append(row, strconv.Itoa(l.Now)))
	}
	return append(head, "now"), rows
}

func (r *report) print(out *term.Output) {
	rows := make([][]string, len(r.Lines))
	sum := reportLine{Gained: map[string]int{}, Freed: map[string]int{}}
	for i, l := range r.Lines {
		rows[i] = []string{cmp.Or(l.Division, "-"), l.Level, strconv.Itoa(l.Last), formatCounts(l.Gained), formatCounts(l.Freed), strconv.Itoa(l.Now)}
		sum.add(&l)
	}
	out.Table([]string{"DIVISION", "LEVEL", "LAST", "GAINED", "FREED", "NOW"}, rows)
	out.Printf("\n%d at %s, %d at %s\n", sum.Last, r.Last, sum.Now, r.Edition)
	for _, w := range r.Work {
		out.Printf("%s %s: %d open, %d of them overdue\n", w.Division, w.Kind, w.Open, w.Overdue)
	}
}

// formatCounts lists counts with their names, the largest first.
func formatCounts(counts map[string]int) string {
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], strings.Compare(a, b)) })
	for i, name := range names {
		names[i] = strconv.Itoa(counts[name]) + " " + name
	}
	return cmp.Or(strings.Join(names, ", "), "0")
}
