package chaos

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/chaos/check"
	"qianma/chaos/drill"
	"qianma/chaos/report"
	"qianma/loadtest/console"
	loads "qianma/loadtest/report"
)

// view shows a running drill. A terminal gets events and progress; a log gets events if it asks for them.
type view struct {
	screen *console.Screen
	width  int
	watch  bool
}

func newView(stderr io.Writer, watch bool) *view {
	return &view{console.New(stderr), console.Width(stderr), watch}
}

func (v *view) attach(d *drill.Drill, o *drill.Options) {
	layout := "15:04:05.000Z07:00"
	if v.screen.Live() {
		layout = time.TimeOnly
		v.screen.Say(console.Wrap(d.Name+": "+d.Says, "", v.width) + "\n")
		o.Live = func(p drill.Progress) {
			bar := console.Bar(p.Elapsed.Seconds()/p.Length.Seconds()) + "  " + console.Clock(p.Elapsed)
			v.screen.Show(slices.Concat([]string{""}, p.Carriers, []string{bar})...)
		}
		o.Reading = func(share float64) { v.screen.Show("", console.Bar(share)+"  read back") }
	}
	if v.screen.Live() || v.watch {
		o.Say = func(format string, args ...any) {
			v.screen.Say(time.Now().Format(layout) + " " + fmt.Sprintf(format, args...))
		}
	}
}

// printSummary prints what each fault did to clients, each objective with its value, the verdict and the report's path.
func printSummary(out io.Writer, r *report.Report) {
	fmt.Fprintln(out)
	if r.Measured() {
		if r.People != nil {
			printPeople(out, r.People)
		} else {
			for _, f := range r.Faults {
				fmt.Fprintln(out, " ", console.Wrap(f.Words()+": "+f.Recovery(), "    ", console.Width(out)))
			}
		}
		fmt.Fprintln(out)
		console.PrintObjectives(out, r.Rows())
		fmt.Fprintln(out)
	}
	if note := loads.BusyNote(r.OthersShare); note != "" {
		fmt.Fprintln(out, note)
	}
	fmt.Fprintf(out, "%s: %s (seed %d)\n", r.Name, r.Words(), r.Seed)
	for _, why := range r.Why {
		fmt.Fprintf(out, "  %s\n", why)
	}
	for _, f := range r.Findings {
		if len(f.First) > 0 {
			fmt.Fprintf(out, "  first failure of %s: %s\n", f.Name, f.First[0])
		}
	}
	fmt.Fprintln(out, "report:", filepath.Join(r.Dir, "report.html"))
}

func printPeople(out io.Writer, people *check.People) {
	for _, line := range people.Lines() {
		fmt.Fprintf(out, "  %s\n", line)
	}
}

// groups are the headings of `drill list`, by how a drill's row begins.
var groups = []struct{ row, heading string }{
	{"a whole carrier", "A whole carrier"},
	{"the line between", "The link between the carriers"},
	{"all of", "A whole subsystem"},
	{"display", "Display and code servers"},
	{"middle store", "Middle stores"},
	{"NATS", "NATS"},
	{"etcd", "etcd"},
	{"one node", "Single processes and minorities"},
	{"", "Canaries, which test the checks"},
}

func groupOf(d *drill.Drill) int {
	return slices.IndexFunc(groups, func(g struct{ row, heading string }) bool { return strings.HasPrefix(d.Row, g.row) })
}

// printList prints a line for each drill, with as much of its description as fits the width.
func printList(out io.Writer, all []*drill.Drill, width int) {
	for group, g := range groups {
		members := slices.DeleteFunc(slices.Clone(all), func(d *drill.Drill) bool { return groupOf(d) != group })
		names := 0
		for _, d := range members {
			names = max(names, len(d.Name))
		}
		fmt.Fprintln(out, g.heading)
		for _, d := range members {
			fmt.Fprintln(out, console.Clip(fmt.Sprintf("  %-*s %5s  %s", names, d.Name, console.Clock(d.Duration()), d.Says), width))
		}
		fmt.Fprintln(out)
	}
	fmt.Fprintln(out, "Start with: qianma drill run carrier-lost")
	fmt.Fprintln(out, "The times are minutes of traffic. qianma drill show NAME prints a whole drill.")
}
