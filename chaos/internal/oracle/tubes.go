package oracle

import (
	"fmt"
	"slices"
	"time"
)

// Outcome is a tube's result. The values are ordered from lowest to highest risk.
type Outcome int

// The outcomes. No lab reports Pending or Conflict.
const (
	Pending Outcome = iota
	Negative
	Invalid
	Inconclusive
	Conflict
	Positive
)

// Outcomes holds the names of the outcomes.
var Outcomes = []string{"pending", "negative", "invalid", "inconclusive", "conflict", "positive"}

// Report is a result as a lab reports it.
type Report struct {
	Outcome  Outcome
	Revision int
	Status   string // "", "corrected" or "withdrawn"
}

type result struct {
	Report
	n            int
	lab          string
	unapproved   bool // no second person has approved it
	made, voided event
}

// swab is a registration. A correction voids it, and makes another.
type swab struct {
	person       Person
	sampled      time.Time
	single       bool
	made, voided event
	discharged   event     // from its positive, and from all its other findings
	lifted       []lifting // from some results
}

// lifting frees a swab from some results: an accepted appeal, for the results that stood when the appeal was filed, or the
// discharge of a conflict.
type lifting struct {
	release
	results []*result
	single  bool // it also covers a single-person swab: it was not about a positive pool
}

type tube struct {
	n         int
	booth     Caller
	opened    time.Time
	pooled    bool
	made      event
	swabs     []*swab
	results   []*result // in the order in which they came
	receivers []string  // the labs that received it before another lab reported
	amended   bool      // a result with a status was sent
}

func (t *tube) subject() string { return fmt.Sprint("tube ", t.n) }

// has reports whether a lab has the tube: the lab received it or, if no lab did, reported first.
func (t *tube) has(lab string) bool {
	return slices.Contains(t.receivers, lab) || len(t.receivers) == 0 && (len(t.results) == 0 || t.results[0].lab == lab)
}

// validResults returns the results that are neither voided nor replaced or withdrawn by their lab.
func (m *Model) validResults(results []*result) (out []*result) {
	for _, r := range where(results, func(r *result) bool { return m.knows(r.made) && !m.knows(r.voided) }) {
		if r.Status != "" {
			out = where(out, func(before *result) bool { return before.lab != r.lab })
		}
		if r.Status != "withdrawn" {
			out = append(out, r)
		}
	}
	return out
}

// outcome returns the outcome of the highest revision, or Conflict if another outcome has the same revision. Unless the
// highest revision is positive, any other non-negative result is a conflict too, if it is not superseded by a higher
// revision: its own lab's, or a later result that a second person has approved.
func (m *Model) outcome(results []*result) Outcome {
	counting := m.validResults(results)
	if len(counting) == 0 {
		return Pending
	}
	top := slices.MaxFunc(counting, func(a, b *result) int { return a.Revision - b.Revision })
	for _, r := range counting {
		if r.Outcome != top.Outcome && (r.Revision == top.Revision || r.Outcome != Negative && top.Outcome != Positive && !r.answered(counting)) {
			return Conflict
		}
	}
	return top.Outcome
}

func (r *result) answered(counting []*result) bool {
	return slices.ContainsFunc(counting, func(a *result) bool {
		return a.Revision > r.Revision && (a.lab == r.lab || !a.unapproved && a.n > r.n)
	})
}

// test is a swab that counts, with its tube's outcome.
type test struct {
	*tube
	*swab
	outcome Outcome
	found   []*result // the results that the outcome rests on
}

// found returns the results that have a tube's outcome. In a conflict, it returns the positive and inconclusive results
// whose outcome stands, except an inconclusive below a positive's revision; invalid results only if there are no others.
func (m *Model) found(t *tube) []*result {
	outcome, counting := m.outcome(t.results), m.validResults(t.results)
	if outcome != Conflict {
		return where(counting, func(r *result) bool { return r.Outcome == outcome })
	}
	top := map[Outcome]int{}
	for _, r := range where(counting, func(r *result) bool { return !r.answered(counting) }) {
		top[r.Outcome] = max(top[r.Outcome], r.Revision+1)
	}
	return where(counting, func(r *result) bool {
		return top[r.Outcome] > 0 && (r.Outcome == Positive || r.Outcome == Inconclusive && top[Inconclusive] >= top[Positive]) ||
			r.Outcome == Invalid && top[Positive]+top[Inconclusive] == 0
	})
}

// tests returns the tests of all of a person's documents, oldest first.
func (m *Model) tests(p Person) (out []test) {
	documents := m.documents(p)
	for _, t := range m.tubes {
		for _, s := range t.swabs {
			if slices.Contains(documents, s.person) && m.knows(s.made) && !m.knows(s.voided) {
				out = append(out, test{t, s, m.outcome(t.results), m.found(t)})
			}
		}
	}
	slices.SortStableFunc(out, func(a, b test) int { return a.sampled.Compare(b.sampled) })
	return out
}

// Swab takes people's swabs at a site, into one new tube.
func (m *Model) Swab(by Caller, site string, people []Person) Answer {
	if !by.Is("booth") || site != by.Unit {
		return Refused
	}
	t := &tube{n: m.step, booth: by, opened: m.now, pooled: len(people) > 1, made: m.recorded()}
	for _, p := range people {
		t.swabs = append(t.swabs, &swab{person: p, sampled: t.opened, single: !t.pooled, made: t.made})
	}
	m.tubes[m.step] = t
	m.contested(t.subject())
	return Done
}

// tube returns the tube of step n, or nil if the model cannot specify a change of it.
func (m *Model) tube(n int) *tube {
	if t := m.tubes[n]; t != nil && !m.contested(t.subject()) {
		return t
	}
	return nil
}

// Receive has a lab take a tube in.
func (m *Model) Receive(by Caller, n int) Answer {
	t := m.tube(n)
	switch {
	case t == nil:
		return Unspecified
	case !by.Is("lab"):
		return Refused
	case len(m.validResults(t.results)) < len(t.results):
		return Unspecified
	case !slices.ContainsFunc(t.results, func(r *result) bool { return r.lab != by.Unit }):
		t.receivers = append(t.receivers, by.Unit)
	}
	return Done
}

// changeTube applies a change at once if alone is true. Otherwise the change waits for an approver of the swabs' county,
// whose approval covers only its effect on the tube's current state.
func (m *Model) changeTube(by Caller, t *tube, alone bool, change func()) Answer {
	if alone {
		change()
		return Done
	}
	if m.pending(t.subject()) {
		return Unspecified
	}
	state := func() string { return fmt.Sprint(m.validResults(t.results), m.swabs(t), t.receivers) }
	shown, outcome := state(), m.outcome(t.results)
	by.Office = t.booth.Office
	return m.propose(by, by.Roles[0], proposal{offices: []Office{t.booth.Office}, subject: t.subject(), commit: func() Answer {
		if state() != shown || m.outcome(t.results) != outcome {
			return Unspecified
		}
		change()
		return Done
	}})
}

// changeResults applies a lab's change of the results. It needs no approval if the lab has the tube, or if it is a
// finding that lowers no risk. But lowering the risk of a tube in which another lab has a non-negative result always
// needs an approval.
func (m *Model) changeResults(by Caller, t *tube, after []*result, finding bool, change func()) Answer {
	counting := m.validResults(t.results)
	milder := m.outcome(after) < m.outcome(t.results)
	others := slices.ContainsFunc(counting, func(r *result) bool { return r.lab != by.Unit && r.Outcome != Negative })
	switch {
	case milder && others:
		return m.changeTube(by, t, false, change)
	case t.has(by.Unit), finding && !milder:
		return m.changeTube(by, t, true, change)
	case len(counting) < len(t.results):
		return Unspecified // unclear whether a lab keeps a tube after retracting its result
	}
	return m.changeTube(by, t, false, change)
}

// Report is a lab's result, its correction or its withdrawal.
func (m *Model) Report(by Caller, n int, report Report) Answer {
	t := m.tube(n)
	if t == nil {
		return Unspecified
	}
	if !by.Is("lab") {
		return Refused
	}
	r := &result{Report: report, n: m.step, lab: by.Unit, made: m.recorded()}
	own := where(m.validResults(t.results), func(e *result) bool { return e.lab == r.lab })
	numbered := slices.ContainsFunc(t.results, func(e *result) bool { return e.Revision > 1 || m.knows(e.voided) })
	repeated := slices.ContainsFunc(t.results, func(e *result) bool {
		return e.lab == r.lab && (e.Revision > r.Revision || e.Revision == r.Revision && e.Outcome == r.Outcome)
	})
	if r.Status != "" && (numbered || r.Revision > 1 || len(own) == 0 || m.pending(t.subject())) || r.Status == "" && (repeated || t.amended) {
		return Unspecified // a lab numbers its revisions, or gives them a status
	}
	t.amended = t.amended || r.Status != "" // even if the result is still pending
	return m.changeResults(by, t, append(slices.Clip(t.results), r), r.Outcome > Negative, func() {
		r.made, r.unapproved = m.recorded(), m.step == r.n
		t.results = append(t.results, r)
	})
}

// VoidResult voids the result that a step has reported.
func (m *Model) VoidResult(by Caller, n, reported int) Answer {
	t := m.tube(n)
	if t == nil || t.amended {
		return Unspecified
	}
	counting := m.validResults(t.results)
	at := slices.IndexFunc(counting, func(r *result) bool { return r.n == reported })
	if at < 0 {
		return Unspecified
	}
	void := func() { m.record(&counting[at].voided) }
	switch {
	case by.Is("lab") && by.Unit == counting[at].lab:
		return m.changeResults(by, t, slices.Concat(counting[:at], counting[at+1:]), false, void)
	case by.Is("officer", t.booth.Office):
		return m.changeTube(by, t, false, void)
	}
	return Refused
}

func (m *Model) swabs(t *tube) []*swab {
	return where(t.swabs, func(s *swab) bool { return !m.knows(s.voided) })
}

// Rebinding is the correction of a swab: its real owner, and the booth's other mistakes.
type Rebinding struct {
	Owner   Person // "": none
	Earlier time.Duration
	Single  bool
}

// VoidSwab takes a person out of a tube, and gives the swab to its owner if one is named. That may be the same person.
func (m *Model) VoidSwab(by Caller, n int, p Person, to Rebinding) Answer {
	t := m.tube(n)
	if t == nil || to.Owner != p && slices.ContainsFunc(t.swabs, func(s *swab) bool { return s.person == to.Owner }) {
		return Unspecified
	}
	next := &swab{person: to.Owner, sampled: t.opened.Add(-to.Earlier), single: to.Single || !t.pooled}
	found := where(m.swabs(t), func(s *swab) bool { return s.person == p })
	switch {
	case len(found) == 0, to.Owner == p && found[0].sampled.Equal(next.sampled) && found[0].single == next.single:
		return Unspecified
	case !(by.Is("booth") && by.Unit == t.booth.Unit) && !by.Is("officer", t.booth.Office):
		return Refused
	case to.Owner != "" && next.single && !found[0].single && len(m.swabs(t)) > 1 && m.outcome(t.results) < Conflict:
		return Refused
	}
	return m.changeTube(by, t, m.outcome(t.results) == Pending, func() {
		if m.record(&found[0].voided); to.Owner != "" {
			next.made = m.recorded()
			t.swabs = append(t.swabs, next)
		}
	})
}

// discharged reports whether a person is discharged from a tube's outcome, under any document. A discharge survives a
// correction of the swab's time. An accepted appeal, or the discharge of a conflict, covers only its own results.
func (m *Model) discharged(p Person, t test) bool {
	left := t.found
	for _, s := range where(t.swabs, func(s *swab) bool { return slices.Contains(m.documents(p), s.person) }) {
		if m.knows(s.discharged) && s.covers(t) && t.outcome >= Inconclusive {
			return true
		}
		for _, l := range where(s.lifted, func(l lifting) bool { return m.counts(l.release) && (l.single || !t.single) }) {
			left = where(left, func(r *result) bool { return !slices.Contains(l.results, r) })
		}
	}
	return t.outcome >= Inconclusive && len(t.found) > 0 && len(left) == 0
}

// reached returns a person's swabs in the tube of an appealed test, whatever their time and outcome are now.
func (m *Model) reached(p Person, t test) []test {
	return where(m.tests(p), func(now test) bool { return now.tube == t.tube && (t.outcome == Inconclusive || t.covers(now)) })
}

// covers reports whether a decision about a swab also covers a test of its tube. A decision about a positive pool does
// not cover the person's single swab.
func (s *swab) covers(t test) bool { return s.single || !t.single }

// dischargeable are the positive and contradictory tests, own and pooled, that colour a person now.
func (m *Model) dischargeable(p Person) []test {
	return where(m.colouringTests(p), func(t test) bool { return t.outcome >= Conflict })
}

// unchanged reports whether a test is still the person's under any document, with the same time, and
// still positive or resting on one of its results.
func (m *Model) unchanged(p Person, t test) bool {
	return slices.ContainsFunc(m.tests(p), func(now test) bool {
		same := now.outcome == Positive && t.outcome == Positive || slices.ContainsFunc(now.found, func(r *result) bool { return slices.Contains(t.found, r) })
		return now.tube == t.tube && slices.Contains(m.documents(t.person), now.person) && same && now.sampled.Equal(t.sampled) && t.covers(now)
	})
}

// Discharge proposes that a positive or contradictory test no longer colours the code. The officer must cover the county
// where the person lives or was swabbed.
func (m *Model) Discharge(by Caller, p Person, n int) Answer {
	found := where(m.dischargeable(p), func(t test) bool { return t.n == n && t.person == p })
	if len(found) == 0 || slices.ContainsFunc(m.tests(p), func(t test) bool { return t.n == n && t.sampled.After(found[0].sampled) }) {
		return Unspecified // a request without a time means the newest swab
	}
	t, county := found[0], m.home(p)
	if county != unknownCounty && !by.Office.Covers(county) {
		county = t.booth.Office
	}
	effect := fmt.Sprint("discharge ", p, n, t.sampled.UnixMilli(), t.outcome)
	for _, r := range t.found {
		effect += fmt.Sprint(" ", r.n)
	}
	outdated := func() bool { return !m.unchanged(t.person, t) }
	return m.propose(by, "officer", proposal{offices: []Office{by.Office, county}, subject: "discharge " + string(p), effect: effect, outdated: outdated, commit: func() Answer {
		if t.outcome == Positive {
			m.record(&t.discharged)
		} else {
			t.lifted = append(t.lifted, lifting{release{event: m.recorded(), stopped: new(event)}, t.found, t.single})
		}
		return Done
	}})
}

// Swabs returns the swabs that count, in tubes with one of the given outcomes, or in all tubes if none is given.
func (m *Model) Swabs(with ...Outcome) (out []Target) {
	for n, t := range m.tubes {
		for _, s := range m.swabs(t) {
			if len(with) == 0 || slices.Contains(with, m.outcome(t.results)) {
				out = append(out, Target{N: n, Office: t.booth.Office, Person: s.person, Maker: t.booth.Name, Current: m.isWithinHours(7*24, t.opened)})
			}
		}
	}
	return sorted(out)
}

// Results returns a tube's results that count. Maker is the lab.
func (m *Model) Results(n int) (out []Target) {
	for _, r := range m.validResults(m.tubes[n].results) {
		out = append(out, Target{N: r.n, Office: m.tubes[n].booth.Office, Maker: r.lab, Current: true})
	}
	return out
}
