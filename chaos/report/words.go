package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/chaos/check"
	"qianma/chaos/fault"
	"qianma/loadtest/console"
)

// Words returns the verdict as text for users. JSON has the Verdict itself.
func (v Verdict) Words() string {
	return cmp.Or(map[Verdict]string{Held: "passed", Missed: "failed an objective", Broken: "failed a check of the data"}[v], string(v))
}

// Words returns the report's verdict as text for users. A canary passes if the checks find its planted fault.
func (r *Report) Words() string {
	switch {
	case r.MustFail == "" || r.Judged() == r.Verdict:
		return r.Verdict.Words()
	case r.Judged() == Held:
		return "passed, because the checks found the planted fault"
	}
	return "failed, because the checks missed the planted fault"
}

// Measured reports whether the drill ran to its end.
func (r *Report) Measured() bool {
	return r.Verdict != Refused && r.Verdict != Aborted && !r.endedEarly
}

// measure is a figure of every drill with traffic, and the drill's objective for it.
type measure struct {
	name, words  string  // in Why, and for people
	value, limit float64 // ms, or percent; a limit of 0 is none
	isPercent    bool
}

func (m measure) met() bool {
	if m.isPercent {
		return m.value >= m.limit
	}
	return m.limit == 0 || m.value >= 0 && m.value <= m.limit
}

func (r *Report) measures() []measure {
	o := r.Objectives
	ms := func(d fault.Duration) float64 { return float64(d) / float64(time.Millisecond) }
	return []measure{
		{"longest write gap", "longest pause in uploads", r.LongestWriteGap, ms(o.WriteGap), false},
		{"display p99", "p99 of codes", r.DisplayP99, ms(o.DisplayP99), false},
		{"first sign", "time until the fault's first sign", r.DetectedMS, ms(o.Detected), false},
		{"recovered", "time until the last slow or failed request", r.RecoveredMS, ms(o.Recovered), false},
		{"converged", "time until replicas were equal", r.ConvergedMS, ms(o.Converged), false},
		{"upload success", "uploads that succeeded", r.UploadSuccess, o.UploadSuccess, true},
		{"display success", "codes that were served", r.DisplaySuccess, o.DisplaySuccess, true},
	}
}

// violations describes the violations that each check counts.
var violations = map[string]string{
	check.Lost:         "acknowledged tests lost, wrong or repeated",
	check.Linearizable: "tubes whose history is not linearizable",
	check.Receipts:     "receipts that claim too much",
	check.Repeats:      "repeated requests with another receipt",
	check.Monotonic:    "codes that went back in time silently",
	check.StaleGreen:   "codes that were stale silently",
	check.Decided:      "colours against an officer's decision",
	check.Equal:        "differences between replicas",
	check.Resources:    "processes that leak memory or goroutines",
	check.Sheds:        "late failures of uploads, or no recovery",
	check.RetryAfter:   "refusals without Retry-After",
	check.Seats:        "bookings lost or doubled",
	check.Areas:        "risk areas lost or doubled",
	check.Vehicles:     "vehicle passes lost or doubled",
	check.Visits:       "wrong results of contact searches",
	check.CodeColours:  "wrong colours at code servers",
	check.CodeAnswers:  "requests that code servers did not answer",
}

// Rows is the table of a drill that ran to its end: its objectives, its checks, and then the
// figures that have no objective, without a verdict.
func (r *Report) Rows() []console.Objective {
	if !r.Measured() {
		return nil
	}
	var rows, unjudged []console.Objective
	for _, m := range r.measures() {
		format, bound := console.Millis, "at most "
		if m.isPercent {
			format, bound = console.Percent, "at least "
		}
		row := console.Objective{What: m.words, Value: format(m.value)}
		if m.limit > 0 {
			row.Verdict, row.Limit = console.PassedIf(m.met()), bound+format(m.limit)
			rows = append(rows, row)
		} else if r.People == nil && m.name != "recovered" { // each fault has its own recovery
			unjudged = append(unjudged, row)
		}
	}
	for _, f := range r.Findings {
		row := console.Objective{Verdict: console.PassedIf(Passes(f)), What: cmp.Or(violations[f.Name], "failures of the check "+f.Name), Value: console.Count(f.Broken), Limit: "none"}
		if f.Name != check.Equal {
			row.Value += " of " + console.Count(f.Looked)
		}
		rows = append(rows, row)
	}
	return append(rows, unjudged...)
}

// Passes reports whether a check examined something, reached a result, and found no violation.
func Passes(f check.Finding) bool { return f.Looked > 0 && f.Broken == 0 && f.Unsure == "" }

// verbs maps a fault to its past-tense verb, if it has one.
var verbs = map[string]string{"kill": "killed", "pause": "paused", "destroy": "destroyed", "restart": "restarted", "cut": "partitioned"}

// Words describes the fault and its targets, such as "killed carrier:unicom (13 processes)".
func (f *Fault) Words() string {
	const namesMax = 3
	target := f.Spec.Target
	switch n := len(f.Targets); {
	case n > namesMax:
		target += fmt.Sprintf(" (%d processes)", n)
	case n > 0 && !strings.HasPrefix(target, "link:"):
		target = strings.Join(f.Targets, ", ")
	}
	if target == "" {
		return f.Spec.Fault
	}
	return cmp.Or(verbs[f.Spec.Fault], f.Spec.Fault+" at") + " " + target
}

// Recovery says how long clients noticed the fault, and whether they noticed its undo.
func (f *Fault) Recovery() string {
	text := "clients were not interrupted"
	if f.RecoveredMS > 0 {
		text = "clients recovered " + console.Millis(f.RecoveredMS) + " after the fault"
	}
	if recoveredFirst := f.From+f.RecoveredMS < f.Undoing; recoveredFirst && f.UndoSlowestMS > 1000 {
		text += "; while it was undone, the slowest request took " + console.Millis(f.UndoSlowestMS)
	}
	return text
}

// Event is a line of the timeline.
type Event struct {
	At   time.Duration // after the beginning of the traffic
	What string
	Who  []string
}

// Timeline joins the changes of one kind that were seen within a second.
func (r *Report) Timeline() (events []Event) {
	for _, c := range r.Changes {
		who, state, _ := strings.Cut(c.What, ": ")
		group, isLeader := strings.CutPrefix(who, "leader of ")
		switch {
		case isLeader && state == "nobody":
			who, state = group, "no leader"
		case isLeader:
			who, state = group+": "+state, "new leader"
		case state == "held": // by the supervisor, after a kill
			state = "killed"
		}
		at := c.At - r.TrafficStart
		if i := slices.IndexFunc(events, func(e Event) bool { return e.What == state && at-e.At < time.Second }); i >= 0 {
			events[i].Who = append(events[i].Who, who)
		} else {
			events = append(events, Event{at, state, []string{who}})
		}
	}
	return events
}
