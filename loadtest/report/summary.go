package report

import (
	"fmt"
	"io"
	"strings"

	"qianma/loadtest/console"
)

// PrintSummary prints the report for people: each objective beside its value and verdict.
// It does not print the outcome of a run that did not pass: that is the command's error.
func (r *Result) PrintSummary(w io.Writer, verbose bool) {
	fmt.Fprintf(w, "%s\n%s\n", r.headline(), r.findings(verbose))
	console.PrintObjectives(w, r.Objectives())
	fmt.Fprintln(w)
	if note := BusyNote(r.OthersShare()); note != "" {
		fmt.Fprintln(w, note)
	}
	if r.Code() == Held {
		fmt.Fprintln(w, r.Profile+":", console.Paint(w, console.Passed))
	}
}

// BusyNote says that other programs used a share of the machine. It returns "" if the share is too small to matter.
func BusyNote(share float64) string {
	if share < .1 {
		return ""
	}
	return fmt.Sprintf("Other programs used %.0f%% of this machine, so times are longer than usual.", 100*share)
}

// Outcome is the verdict in plain words, with what decided it.
func (r *Result) Outcome() string {
	switch r.Code() {
	case Held:
		return "passed"
	case InvalidRun:
		return "invalid: " + strings.Join(r.Invalid, "; ")
	}
	var failed []string
	for _, o := range r.Objectives() {
		if o.Verdict == console.Failed {
			failed = append(failed, o.What+" "+o.Value)
		}
	}
	return "failed: " + strings.Join(failed, "; ")
}

// Objectives lists everything that the verdict rests on, and what was not measured.
func (r *Result) Objectives() (rows []console.Objective) {
	for _, c := range r.Checks {
		rows = append(rows, r.objective(c))
	}
	none := func(what string, n int64) {
		rows = append(rows, console.Objective{Verdict: console.PassedIf(n == 0), What: what, Value: count(n), Limit: "none"})
	}
	if r.Ledger != nil {
		none("tests lost or wrong, of "+count(r.Ledger.Checked)+" read back", r.Lost+r.Wrong)
	}
	if r.RepeatedChecked {
		none("tests stored twice", r.Repeated)
	}
	if r.Facts != nil && r.Facts.Unmeasured == "" {
		none("facts that nobody sent", r.Facts.Excess())
	}
	for _, what := range r.NotMeasured {
		rows = append(rows, console.Objective{Verdict: console.Skipped, What: what})
	}
	return rows
}

// objective takes a check's unit from its name, as results of every release have it.
func (r *Result) objective(c Check) console.Objective {
	what, format := c.What, number
	switch {
	case strings.HasSuffix(what, inTimeCheck):
		what, format = r.offered(strings.TrimSuffix(what, inTimeCheck))+", acknowledged in time", percent
	case strings.Contains(what, "share"):
		what, format = strings.TrimSuffix(strings.TrimPrefix(what, "share of the "), " share"), percent
	case strings.Contains(what, "p99 ms"):
		what, format = strings.Replace(what, "p99 ms", "p99", 1), func(v float64) string { return number(v) + " ms" }
	}
	limit := "at most " + format(c.Want)
	switch {
	case isMinimum(c):
		limit = "at least " + format(c.Want)
	case c.Want == 0:
		limit = "none"
	}
	if c.Held {
		what, _, _ = strings.Cut(what, " (load the people first") // advice for a failure
	}
	return console.Objective{Verdict: console.PassedIf(c.Held), What: what, Value: format(c.Got), Limit: limit}
}

func isMinimum(c Check) bool {
	return strings.HasSuffix(c.What, inTimeCheck) || strings.Contains(c.What, "showed a test") || strings.HasPrefix(c.What, "goodput")
}

// offered names a stream with its rate.
func (r *Result) offered(stream string) string {
	for i := range r.Streams {
		if s := &r.Streams[i]; s.Name == stream {
			return console.Count(s.OfferedPerS) + " " + stream + " a second"
		}
	}
	return stream
}
