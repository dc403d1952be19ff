package main

import (
	"fmt"
	"time"

	"qianma/loadtest/hist"
	"qianma/loadtest/internal/crowd"
	"qianma/loadtest/report"
)

// The targets of every overload. They share a row of the table.
var (
	served   = &goal{target: .85}
	wait     = &goal{target: 1000, atMost: true} // ms
	recovery = &goal{target: 5, atMost: true}    // s
)

const overloadWanted = "0.85 of capacity served, p99 1 s, no 5xx, normal after 5 s"

var (
	phoneOverload   = &goal{name: "more people than a slowed code server can serve", wanted: overloadWanted, target: served.target}
	boothOverload   = &goal{name: "more booths than a slowed nucleic can serve", wanted: overloadWanted + ", no row lost", target: served.target}
	urgentAtServers = &goal{name: "people without a saved code, at the overloaded code server", wanted: "0.99 served within 3 s", target: nearlyAll}
	urgentAtProxy   = &goal{name: "the same at an overloaded proxy", wanted: urgentAtServers.wanted, target: nearlyAll}
	carrierLost     = &goal{name: "a carrier is lost during the overload", wanted: "0.85 of the survivor's capacity served", target: served.target}
	gateRefusesRed  = &goal{name: "meanwhile, saved green codes of people who turn red", wanted: "a gate passes none after 60 s", target: 60, atMost: true}

	surgeGoals = []*goal{phoneOverload, urgentAtServers, urgentAtProxy, carrierLost, gateRefusesRed}
)

// combine adds further conditions to a measurement.
func combine(m measurement, more ...measurement) measurement {
	for _, other := range more {
		m.verdict = max(m.verdict, other.verdict)
		m.text += "; " + other.text
		m.figures = append(m.figures, other.figures...)
	}
	return m
}

// nextOverload begins the text of each overload after the first.
const nextOverload = "then "

// worstOf makes one measurement of several overloads.
func worstOf(all []measurement) measurement {
	m := all[0]
	for _, other := range all[1:] {
		other.text = nextOverload + other.text
		m = combine(m, other)
		m.value = min(m.value, other.value)
	}
	return m
}

// surgeRun is a finished run that began with an overload.
type surgeRun struct {
	visits   crowd.Visits
	overload crowd.Phase
	capacity float64
}

// maxLag is how late the generator may send 1% of the people. Their wait includes the lag.
const maxLag = 500 * time.Millisecond

// steady counts the overload from when its queues are full. Before that, even a server that collapses looks healthy.
func (s surgeRun) steady() (c crowd.Count, seconds float64) {
	from := min(crowd.Patience, s.overload.Length/2)
	return s.visits.Between(from, s.overload.Length), (s.overload.Length - from).Seconds()
}

func (s surgeRun) measurement(g *goal, value float64, text string) measurement {
	m := measurement{verdict: heldIf(g.meets(value)), value: value, text: g.ratio(value) + ": " + text, figures: s.figures()}
	if c, _ := s.steady(); c.LagP99 > maxLag {
		return combine(m, measurement{verdict: invalid, text: "the generator was late"})
	}
	return m
}

func (s surgeRun) judgeShare() measurement {
	c, seconds := s.steady()
	rate := float64(c.Outcomes[crowd.Served]) / seconds
	m := s.measurement(served, rate/s.capacity, fmt.Sprintf("%s of %s people/s, capacity %s", whole(rate), whole(s.overload.Rate), whole(s.capacity)))
	if m.value > capacityError {
		m.verdict = invalid
		m.text += ", which was measured too low"
	}
	if shed, useless := c.Outcomes[crowd.Shed], c.Outcomes[crowd.Useless]; shed+useless > 0 {
		m.text += fmt.Sprintf("; the servers shed %d and gave %d old codes", shed, useless)
	}
	return m
}

func (s surgeRun) judgeServed() measurement {
	c := s.visits.Between(0, s.overload.Length)
	p99, failed, unanswered := hist.Millis(c.P99), c.Outcomes[crowd.Failed], c.Outcomes[crowd.Unanswered]
	inTime := wait.meets(p99) && unanswered <= c.People/100
	text := fmt.Sprintf("p99 %s ms, %d failed, %d unanswered", whole(p99), failed, unanswered)
	return combine(s.judgeShare(), measurement{verdict: heldIf(inTime && failed == 0), text: text})
}

func (s surgeRun) judgeUrgent() measurement {
	c, _ := s.steady()
	text := fmt.Sprintf("%d of %d, at %s people/s and a capacity of %s; %d of all %d people showed a code",
		c.UrgentServed, c.Urgent, whole(s.overload.Rate), whole(s.capacity), c.WithCode(), c.People)
	return s.measurement(urgentAtServers, float64(c.UrgentServed)/float64(max(1, c.Urgent)), text)
}

// judgeRecovery finds the second after the overload from which everybody is served in time.
func (s surgeRun) judgeRecovery(calm time.Duration) measurement {
	took := calm
	for ; took > 0; took -= time.Second {
		end := s.overload.Length + took
		c := s.visits.Between(end-time.Second, end)
		if c.Outcomes[crowd.Served] < c.People || !wait.meets(hist.Millis(c.P99)) {
			break
		}
	}
	if took == calm {
		return measurement{verdict: missed, text: "not normal within " + whole(calm.Seconds()) + " s"}
	}
	return measurement{verdict: heldIf(recovery.meets(took.Seconds())), text: "normal after " + whole(took.Seconds()) + " s"}
}

func (s surgeRun) figures() []report.Figure {
	plot := &report.Plot{Title: "people a second", Note: ", by the time of their arrival", Unit: "s"}
	line := func(name string, of func(crowd.Count) int) {
		plot.Line(name, int(s.overload.Length.Seconds()), func(i int) (x, y float64) {
			from := time.Duration(i) * time.Second
			return float64(i), float64(of(s.visits.Between(from, from+time.Second)))
		})
	}
	line("arrived", func(c crowd.Count) int { return c.People })
	line("got a fresh code", func(c crowd.Count) int { return c.Outcomes[crowd.Served] })
	line("had no code to show", func(c crowd.Count) int { return c.People - c.WithCode() })
	return []report.Figure{plot.Figure()}
}

// judgeRows requires that each booth request is accepted in time or refused for overload,
// and that every accepted row is stored.
func judgeRows(l load) measurement {
	t, b := pageRequests(l), l.Ledger
	failed := t.Started - t.OK - t.Codes["overloaded"]
	p99 := hist.Millis(t.Service.Quantile(.99))
	m := measurement{verdict: heldIf(failed == 0 && wait.meets(p99))}
	m.text = fmt.Sprintf("accepted at p99 %s ms, %d failed, %d of %d rows lost", whole(p99), failed, b.Lost, b.Checked)
	if l.Code() == report.LedgerBroke {
		m.verdict = broken
	}
	return m
}
