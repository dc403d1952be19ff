package oracle

import (
	"reflect"
	"slices"
	"time"
)

// lead is a row of a list that has only a phone number.
type lead struct {
	list  *list
	in    Office // the office that has to identify the person
	at    time.Time
	sent  event
	taken bool // an officer has claimed it
}

func (m *Model) takesLeads(l *list) bool {
	return l != nil && m.knows(l.opened) && !m.withdrawn(l) && m.isWithinHours(29*24, l.at) && l.parent == nil
}

// Lead adds a lead to a list, for an office to identify. A lead restricts no one.
func (m *Model) Lead(by Caller, n int, in Office) Answer {
	switch l := m.lists[n]; {
	case !m.takesLeads(l):
		return Unspecified
	case !by.Is("officer", l.Source):
		return Refused
	default:
		m.leads[m.step] = &lead{list: l, in: in, at: m.now, sent: m.recorded()}
		return Done
	}
}

// Leads returns the unclaimed leads, each with the office that has to identify it.
func (m *Model) Leads() (out []Target) {
	for n, x := range m.leads {
		if !x.taken {
			out = append(out, Target{N: n, Office: x.in, Current: m.takesLeads(x.list)})
		}
	}
	return sorted(out)
}

// ListOf returns the step of a lead's list.
func (m *Model) ListOf(lead int) int { return m.leads[lead].list.n }

// Match has an officer identify p as the person behind a lead that list n gave to the office in. sent is the step that
// sent the lead, or 0 to send it now. If the list is pending and belongs to the officer, the person becomes a row of the
// list, unless a later version lists them. Otherwise two people restrict the person under the list's reference. They
// must belong to the list's office if that office has restricted the person more severely under the reference.
func (m *Model) Match(by Caller, n int, in Office, sent int, p Person, level Level) Answer {
	l, x := m.lists[n], m.leads[sent]
	if sent == 0 {
		x = &lead{list: l, in: in, at: m.now, sent: m.recorded()}
	}
	if !m.takesLeads(l) || x == nil || x.list != l || x.in != in || x.taken || !m.knows(x.sent) {
		return Unspecified
	}
	if !by.Is("officer", in) {
		return Refused
	}
	o := Order{Source: l.Source, Reference: l.Reference, Reason: l.Reason, Level: level}
	if m.ambiguous(by, []Person{p}, o) {
		return Unspecified
	}
	if x.waitsElsewhere(m, m.newRow(by, p, o)) {
		return Unspecified // whether it adds to the row that waits in the other county
	}
	overtaken := slices.ContainsFunc(m.allVersions(m.newRow(by, p, o)), func(e *row) bool { return m.mayCount(e) && e.list.at.After(l.at) })
	if m.isListPending(l) && !m.lapsed(l) && by.Is("officer", l.Source) && !overtaken {
		if m.hasRowOf(l, m.documents(p)...) {
			return Unspecified
		}
		x.taken = true
		return m.send(by, l, []Person{p}, o)
	}
	r, answer := x.found(m, m.newRow(by, p, o))
	if x.taken = answer != Unspecified; answer != Waits {
		return answer
	}
	if !x.keepAlone(m, r, m.newRow(by, p, o)) {
		x.taken = false
		return Unspecified
	}
	office := by.Office
	if slices.ContainsFunc(where(m.versions(r), m.newest), func(e *row) bool {
		fewerTests := r.Negatives > 0 && (e.Negatives == 0 || r.Negatives < e.Negatives)
		return !m.released(e) && !m.superseded(e) && m.now.Before(e.until) && (e.Level > r.Level || m.end(e).After(r.until) || fewerTests)
	}) {
		office = l.Source
	}
	answer = m.proposeRow(by, r, proposal{offices: []Office{office}, outdated: func() bool { return m.withdrawn(l) || m.hasWithdrawnTerm(r) }})
	if answer == Waits {
		waits := m.proposals[m.step]
		waits.recheck = x.recheck(m, r, func() *row { return m.newRow(by, p, o) })
	}
	return answer
}

// recheck returns the check that runs when a match is approved. The match stands if its table is unchanged, and is
// refused if it would now inherit different terms from a row.
func (x *lead) recheck(m *Model, r *row, fresh func() *row) func() Answer {
	table := func() (state []any) {
		for _, e := range where(m.table(r), func(e *row) bool { return e != r && (m.decided(e) || m.released(e)) }) {
			state = append(state, e.n, e.reading, m.decided(e), m.released(e), m.rule(r.Reason).Hours)
		}
		return state
	}
	before := table()
	return func() Answer {
		if x.waitsElsewhere(m, r) {
			return Unspecified
		}
		if reflect.DeepEqual(before, table()) {
			return Done
		}
		if now, answer := x.found(m, fresh()); answer == Waits && now.from.Equal(r.from) && now.until.Equal(r.until) && now.Negatives+r.Negatives == 0 {
			return Done
		}
		continued, closed := m.follow(m.asMoved(fresh()))
		if !closed && len(continued) == 1 && !continued[0].at.After(r.at) && !continued[0].from.Equal(r.from) {
			return Refused
		}
		return Unspecified
	}
}

// mayCount reports whether a row is on a list that is in force, or may come to be.
func (m *Model) mayCount(r *row) bool {
	return r.list != nil && m.stored(r) && !m.withdrawn(r.list) && !m.lapsed(r.list)
}

// keepAlone stores how a match would read if its documents were unlinked, and reports whether the model specifies that.
func (x *lead) keepAlone(m *Model, r, fresh *row) bool {
	others := where(m.documentsWithRows(r), func(p Person) bool { return p != r.person })
	if len(others) == 0 {
		return true
	}
	m.withoutLinks = true
	m.applyRevisions()
	alone, answer := x.found(m, fresh)
	m.withoutLinks = false
	m.applyRevisions()
	if answer != Waits || !alone.at.Equal(r.at) {
		return false
	}
	r.asSent, r.revisions = alone.reading, []revision{{r.reading, m.recorded(), others}}
	return true
}

// found returns the restriction that a lead results in, given the row fresh that the rules alone would give. It is
// evaluated as if it had been sent with the lead. The answer is Done if the restriction adds nothing.
func (x *lead) found(m *Model, fresh *row) (*row, Answer) {
	at, asRow := x.date(m, fresh), *m.asMoved(fresh)
	continued, closed := m.follow(&asRow)
	if closed {
		return nil, Refused
	}
	if m.closed(&asRow) {
		return nil, Unspecified // whether the release spares it, as it has what it continues
	}
	if len(continued) > 1 && slices.ContainsFunc(where(m.allVersions(fresh), m.decided), func(e *row) bool { return e.lead == x.list }) {
		return nil, Unspecified // whether it repeats the list's earlier match
	}
	if len(continued) == 0 || asRow.Reference == fresh.Reference && continued[0].at.After(at) && replacesLead(continued[0], fresh.person) {
		continued = where(m.allVersions(fresh), func(e *row) bool { return m.newestAt(e, at) && !m.released(e) && m.continues(fresh, e) })
	}
	r := *fresh
	switch {
	case differ(continued):
		return nil, Unspecified
	case len(continued) > 0:
		m.inherit(&r, continued[0])
	default:
		r.from = x.beginning(m, fresh, at)
		r.until = r.from.Add(fresh.until.Sub(fresh.from))
	}
	r.Source, r.Reference, r.at, r.lead = fresh.Source, fresh.Reference, at, x.list
	r.asSent, r.said = r.reading, fresh.reading
	r.said.from, r.said.termAt = at, later(at, r.termAt)
	r.said.until = at.Add(hours(m.rulesAt(r.said.termAt, m.published).rule(r.Reason).Hours))
	own := where(continued, func(e *row) bool { return (e.list == x.list || e.lead == x.list) && e.Level >= r.Level })
	switch {
	case !m.now.Before(m.endUnder(&r, m.begun)) || m.endedByTests(&r):
		return nil, Done
	case len(own) > 0 && len(own) < len(continued):
		return nil, Unspecified // which of them it repeats
	case len(own) > 0:
		return nil, Done
	case slices.ContainsFunc(m.versions(fresh), func(e *row) bool { return e.lead != nil && e.at.Equal(at) && e.Level != r.Level }):
		return nil, Unspecified // which of two leads is the later
	}
	return &r, Waits
}

// leavesMatch reports whether r is a matched lead that the list row e does not replace, because their reasons differ.
func leavesMatch(e, r *row) bool {
	return r.lead != nil && e.list != nil && e.Reason != r.Reason && !(slices.Contains(exposures, e.Reason) && slices.Contains(exposures, r.Reason))
}

// waitsElsewhere reports whether r's person was handed over to a county that has not decided yet, either by the lead's
// list, or by an earlier list while r has no row to follow.
func (x *lead) waitsElsewhere(m *Model, r *row) bool {
	follows := slices.ContainsFunc(m.table(r), func(e *row) bool { return e.list != nil && m.decided(e) && e.Reason == r.Reason })
	return slices.ContainsFunc(m.table(r), func(e *row) bool {
		return m.mayCount(e) && !m.decided(e) && (e.list.parent == x.list || e.list.parent != nil && e.list.parent.at.Before(x.list.at) && !follows)
	})
}

func replacesLead(e *row, document Person) bool {
	return e.list != nil || e.person == document && e.lead == nil && !e.byRule
}

// date returns the version time of a match. It is the time of the lead's list, but later than that list's rows, rows
// about other events, and rows that had another reason before the lead arrived.
func (x *lead) date(m *Model, r *row) time.Time {
	at := x.list.at.Add(-time.Microsecond) // it was opened before its rows came
	for _, e := range where(m.allVersions(r), func(e *row) bool { return m.stored(e) || m.knows(e.imposed) }) {
		replaces := e.Reason == r.Reason || e.at.After(x.at) && slices.Contains(exposures, e.Reason) && slices.Contains(exposures, r.Reason)
		if e.list == x.list || !replaces {
			at = later(at, e.at.Add(time.Millisecond))
		}
	}
	return at
}

// beginning returns the start of the first later version that would have continued the lead, or now. A version in force takes
// precedence.
func (x *lead) beginning(m *Model, r *row, at time.Time) time.Time {
	rows := where(m.allVersions(r), func(e *row) bool {
		return m.mayCount(e) && (m.decided(e) || m.beginsAtUpload(e)) && e.at.After(at) && e.from.After(at) && (e.Reason == r.Reason || milderExposure(e, r))
	})
	if rows = append(where(rows, m.decided), rows...); len(rows) > 0 {
		return rows[0].from
	}
	return m.now
}

// oneOfLeads reports whether a row is one of several running matches, which look alike, so that a step cannot name it.
func (m *Model) oneOfLeads(r *row) bool {
	return r.lead != nil && len(where(m.versions(r), func(e *row) bool { return e.lead != nil && m.runs(e) })) > 1
}
