package report

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"slices"
	"strings"
	"time"

	"qianma/loadtest/console"
	loads "qianma/loadtest/report"
)

//go:embed page.html
var pageText string

//go:embed table.html
var tableText string

var funcs = template.FuncMap{
	"ms":      console.Millis,
	"share":   console.Percent,
	"count":   console.Count[int],
	"seconds": func(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) },
	"join":    strings.Join,
	"busy":    loads.BusyNote,
	"charts":  (*Report).charts,
	"style":   func() template.CSS { return loads.Style },
	"good":    func(v Verdict) bool { return v == Held },
}

var page = template.Must(template.New("page").Funcs(funcs).Parse(pageText))
var table = template.Must(template.New("table").Funcs(funcs).Parse(tableText))

// SlowestRecovery is the longest time from a fault until clients had recovered, in ms.
func (r *Report) SlowestRecovery() (ms float64) {
	if r.Carriers == nil { // an old report, which has no recovery time for each fault
		return r.RecoveredMS
	}
	for _, f := range r.Faults {
		ms = max(ms, f.RecoveredMS)
	}
	return ms
}

// HTML renders the report as one self-contained page.
func (r *Report) HTML() ([]byte, error) {
	var b bytes.Buffer
	err := page.Execute(&b, r)
	return b.Bytes(), err
}

// Entry is a report with the path of its page, relative to the overview page.
type Entry struct {
	*Report
	Page string
}

// Outcome returns the verdict for the page's title, which /ops reads. It marks a canary's expected failure.
func (r *Report) Outcome() string {
	if r.MustFail != "" && r.Judged() == Held {
		return string(r.Verdict) + ", as it must be"
	}
	return string(r.Verdict)
}

// Table renders the overview page of all drills: the failure table with the measurements.
func Table(all []Entry) ([]byte, error) {
	var b bytes.Buffer
	err := table.Execute(&b, all)
	return b.Bytes(), err
}

// Markdown renders the same table as Table, in Markdown.
func Markdown(all []Entry) []byte {
	var b bytes.Buffer
	if len(all) > 0 {
		first := slices.MinFunc(all, func(a, b Entry) int { return a.Start.Compare(b.Start) })
		m := first.Machine
		fmt.Fprintf(&b, "%d drills, begun on %s with %s on %d cores with %d MiB, where an fsync takes %.0f µs.\n\n",
			len(all), first.Start.UTC().Format(time.DateOnly), loads.Build(first.Version, first.Commit), m.Cores, m.MemoryMiB, m.FsyncUS)
	}
	b.WriteString("| drill | row of the failure table | verdict | first sign | recovered | longest pause in uploads | uploads | codes | lost | repeated | silently stale | equal after | seed |\n")
	b.WriteString("|---|---|---|---|---|---|---|---|---|---|---|---|---|\n")
	for _, e := range all {
		name := e.Name
		if e.MustFail != "" {
			name += " (canary: must break " + e.MustFail + ")"
		}
		if e.People != nil {
			fmt.Fprintf(&b, "| %s | %s | %s; infected %s | | | | | | | | | | %d |\n", name, e.Row, e.Words(), e.People.Infected, e.Seed)
			continue
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s | %s | %.3f%% | %.3f%% | %d | %d | %d | %s | %d |\n", name, e.Row, e.Words(), console.Millis(e.DetectedMS), console.Millis(e.SlowestRecovery()),
			console.Millis(e.LongestWriteGap), e.UploadSuccess, e.DisplaySuccess, e.Lost, e.Repeated, e.StaleGreen, console.Millis(e.ConvergedMS), e.Seed)
	}
	return b.Bytes()
}

// Cells returns the drill's values for tables in the manual, by column name.
func (r *Report) Cells() map[string]string {
	cells := map[string]string{
		"verdict":   r.Words(),
		"recovered": console.Millis(r.SlowestRecovery()),
		"pause":     console.Millis(r.LongestWriteGap),
		"uploads":   console.Percent(r.UploadSuccess),
		"codes":     console.Percent(r.DisplaySuccess),
		"lost":      console.Count(r.Lost),
	}
	if r.People != nil { // a town measures none of the figures of traffic
		for column := range cells {
			cells[column] = ""
		}
		cells["verdict"] = fmt.Sprintf("%s; infected %s", r.Words(), r.People.Infected)
	}
	if r.Judged() != Held {
		cells["verdict"] = "**" + cells["verdict"] + "**"
	}
	return cells
}
