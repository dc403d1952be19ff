package oracle

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"
)

// Order is a restriction as an office states it. Omitted terms come from the rules.
type Order struct {
	Source    Office
	Reference string
	Reason    string
	Level     Level
	Hours     int
	Negatives int    // number of single-person negative tests that end it
	Anew      bool   // for a list: it states its own start, as after a new contact
	Contact   int    // for a list: day of the last contact, as Today numbers days; 0: not stated
	Case      string // the case whom the person had contact with
	Adds      bool   // for a list: its rows add to the reference's rows, and replace none
	Territory bool   // for a list: people who live outside its office are handed to their county
	foreign   bool   // for a list: it was handed over
}

// reading holds the effective terms of a row: its order and its period.
type reading struct {
	Order
	termAt      time.Time // time of the version that imposed its term
	former      []string  // its higher-risk exposures before that, since formerAt
	formerAt    time.Time
	ended       []ending // conditions of earlier versions under which tests had freed the person
	contact     string   // which of the table's contacts it is about; "": not distinguished
	from, until time.Time
	out         bool // an approval has kept it out of force
	absent      bool // it exists only through an approval that does not count
}

// ending is a condition that ends a row: a number of negative tests, sampled up to a given time.
type ending struct {
	negatives int
	by        time.Time
}

// row is an order for one person.
type row struct {
	reading
	n      int // the step of the restriction, or of its list
	person Person
	at     time.Time // time of its version
	byRule bool
	cites  int // the rule set that imposed the row, or that a list's row was sent under
	list   *list
	lead   *list // the list whose lead identified the person

	said, asSent reading // for a list's row: as stated, and after inheriting at its upload
	stated       Level
	revisions    []revision
	beside       bool // an earlier row that stays in force beside its list's row
	unseen       bool // hidden from the row that is being re-evaluated

	sender    string
	sawJoined time.Time // for an officer's single row: time of its reference's newest row under a linked document
	sawUnder  []Person  // the linked documents that had such a row

	sent, dropped event // of a list's row
	imposed       event
	releases      []release
}

// release closes a reference. It does not end an event that began after its horizon, the newest row that it saw, unless
// it names that event. A release has no horizon if it comes from an appeal, or leaves another reason in force.
type release struct {
	event
	horizon        time.Time
	stopped        *event // the withdrawal of its proposal, which undoes it
	asked, reached Person // the documents that it was decided for and that it frees; it counts while they are linked
}

func (m *Model) counts(x release) bool {
	return m.knows(x.event) && !m.knows(*x.stopped) && (x.asked == x.reached || slices.Contains(m.consideredDocuments(x.reached), x.asked))
}

func (m *Model) newRow(by Caller, p Person, o Order) *row {
	rule := m.rule(o.Reason)
	r := &row{reading: reading{Order: o, termAt: m.now, from: m.now, until: m.now.Add(hours(cmp.Or(o.Hours, rule.Hours)))}, n: m.step, person: p, at: m.now, stated: o.Level}
	r.Source, r.Level = cmp.Or(o.Source, by.Office), cmp.Or(o.Level, rule.Level)
	if r.fromContact() {
		r.until = m.EndOfDay(o.Contact).Add(hours(rule.Hours))
	}
	return r
}

// keepTerm copies another row's whole term, so that rule sets shorten both rows alike.
func (r *row) keepTerm(of *row) {
	r.until, r.termAt, r.former, r.formerAt = of.until, of.termAt, of.former, of.formerAt
}

// fromContact reports whether a row's term is counted from its last contact.
func (r *row) fromContact() bool {
	return r.Contact != 0 && r.Hours == 0 && slices.Contains(exposures, r.Reason)
}

// versions returns the versions of a row: the rows with the same person, source and reference.
func (m *Model) versions(r *row) []*row {
	return where(m.rows, func(e *row) bool {
		return e == r || r.Reference != "" && e.person == r.person && e.Source == r.Source && e.Reference == r.Reference
	})
}

// decided reports whether a row was put in force, and not withdrawn.
func (m *Model) decided(r *row) bool {
	return m.knows(r.imposed) && !r.out && !r.unseen && (r.list == nil || !m.withdrawn(r.list)) && (r.lead == nil || !m.knows(r.lead.undone) || !m.knows(r.lead.approved))
}

// newest reports whether a row is decided and no later version replaces it. A rule service's row replaces nothing, since
// each step has its own evidence. A lead replaces only another version's lead that is no more severe.
func (m *Model) newest(r *row) bool { return m.newestAt(r, m.now.Add(time.Hour)) }

// newestAt is newest among the rows that are dated up to a moment.
func (m *Model) newestAt(r *row, at time.Time) bool {
	return m.decided(r) && !r.at.After(at) && !slices.ContainsFunc(m.versions(r), func(e *row) bool {
		again := r.lead != nil && e.lead != r.lead && e.from.Equal(r.from) && e.Reason == r.Reason && e.Level >= r.Level
		return m.decided(e) && e.at.After(r.at) && !e.at.After(at) && !e.byRule && (e.lead == nil || again) && !leavesMatch(e, r)
	})
}

// closed reports whether a row is refused because a release under any document has closed its reference at its level.
func (m *Model) closed(r *row) bool {
	return slices.ContainsFunc(m.underEachDocument(r), func(one *row) bool { return m.anyRelease(one, func(*row, release) bool { return true }) })
}

// releasedHere reports whether a release under the row's own document has ended the row. A release of a later version of
// the same event ends it at any level, even if that version is withdrawn.
func (m *Model) releasedHere(r *row) bool {
	return m.anyRelease(r, func(named *row, x release) bool {
		return named == r || m.saw(x.horizon, r) || slices.ContainsFunc(m.versions(r), func(e *row) bool {
			twin := e.list != named.list && sameFile(e, named) && e.Reason == named.Reason && m.stored(e)
			return (e == named || twin || listedAgain(e, named) && m.stored(e)) && sameEvent(r, e) && !m.apart(r, e, m.versions(r))
		})
	}) || (r.list == nil || !m.withdrawn(r.list)) && // else no withdrawal restores it
		slices.ContainsFunc(m.versions(r), func(e *row) bool {
			return e.list != nil && (m.withdrawn(e.list) || e.out) && e.at.After(r.at) && sameEvent(e, r) && slices.ContainsFunc(e.releases, func(x release) bool {
				return m.counts(x) && (e.Reason == r.Reason || !x.horizon.IsZero())
			})
		})
}

// apart reports whether r is about an event that one of rows had before was, or about another contact on was's list.
// Each step of a rule service has its own evidence, and so is a separate event.
func (m *Model) apart(r, was *row, rows []*row) bool {
	return r.byRule && was.byRule && r.n != was.n || otherContact(r, was) || m.stoodBefore(r, was, rows) || was.list != nil && min(r.Contact, was.Contact) > 0 && r.Contact != was.Contact &&
		slices.ContainsFunc(where(rows, m.decided), func(e *row) bool { return e.list == was.list && e.Reason == r.Reason && e.Contact == r.Contact })
}

// stoodBefore reports whether r has another reason than was, and a row among rows already restricted the person for that
// reason when was's event arrived.
func (m *Model) stoodBefore(r, was *row, rows []*row) bool {
	rows, came := where(rows, m.decided), was.at
	for _, e := range where(rows, func(e *row) bool { return e.Reason == was.Reason && e.from.Equal(was.from) }) {
		came = earlier(came, e.at)
	}
	rows = where(rows, func(e *row) bool { return e.Reason == r.Reason })
	return r.Reason != was.Reason && slices.ContainsFunc(rows, func(e *row) bool {
		return e.at.Before(came) && came.Before(e.until) && !slices.ContainsFunc(rows, func(named *row) bool {
			return named.from.Equal(e.from) && slices.ContainsFunc(named.releases, m.counts)
		})
	})
}

// saw reports whether a row's event, or a file that lists the event, is no later than a horizon.
func (m *Model) saw(horizon time.Time, r *row) bool {
	rows := where(m.versions(r), m.stored)
	began := !r.at.After(horizon) || slices.ContainsFunc(m.versions(r), func(e *row) bool {
		return (e.list == nil || m.stored(e)) && e.from.Equal(r.from) && !e.at.After(horizon)
	})
	return began || slices.ContainsFunc(rows, func(told *row) bool {
		return told.from.Equal(r.from) && slices.ContainsFunc(rows, func(e *row) bool { return sameFile(e, told) && !e.at.After(horizon) })
	})
}

func (m *Model) anyRelease(r *row, fits func(named *row, x release) bool) bool {
	gone := where(m.absent, func(e *row) bool { return e.person == r.person && e.Source == r.Source && e.Reference == r.Reference })
	return slices.ContainsFunc(append(m.versions(r), gone...), func(e *row) bool {
		return e.Level >= r.Level && slices.ContainsFunc(e.releases, func(x release) bool { return m.counts(x) && fits(e, x) })
	})
}

// horizon returns the time of the newest row in force that a release of r would see now. The horizon stays before any
// pending new event.
func (m *Model) horizon(r *row) (newest time.Time) {
	decided, limit := where(m.versions(r), m.decided), m.now
	for _, e := range m.versions(r) {
		continues := slices.ContainsFunc(decided, func(d *row) bool { return m.saysNoMore(e, d) })
		if m.decided(e) {
			newest = later(newest, e.at)
		}
		if !continues && m.isRowPending(e) {
			limit = earlier(limit, e.at.Add(-time.Millisecond))
		}
	}
	return earlier(newest, limit)
}

func (m *Model) isRowPending(r *row) bool {
	return r.list != nil && m.stored(r) && m.isListPending(r.list) && !m.lapsed(r.list)
}

// saysNoMore reports whether r is about the same event as was, or would be if it could have inherited from was.
func (m *Model) saysNoMore(r, was *row) bool {
	return aboutSame(r, was) && (r.from.Equal(was.from) || r.from.After(was.from) && m.beginsAtUpload(r) && !m.laterContact(r, was) && !otherContact(r, was))
}

// end returns when a row expires, after any shortening by rule sets.
func (m *Model) end(r *row) time.Time { return m.endUnder(r, m.published) }

func (m *Model) endUnder(r *row, counts func(*ruleSet) bool) time.Time {
	end := r.until
	for _, s := range m.ruleSets {
		if !counts(s) {
			continue
		}
		came := later(s.begins, m.first(s.published))
		for reason, h := range s.Shorten {
			applies := reason == r.Reason
			if !r.termAt.Before(came) {
				applies = slices.Contains(r.former, reason) && r.formerAt.Before(came)
			}
			if applies {
				end = earlier(end, later(r.from.Add(hours(h)), s.begins))
			}
		}
	}
	return end
}

// endedByTests reports whether enough consecutive single-person negative tests have followed the row's start.
func (m *Model) endedByTests(r *row) bool {
	return m.meetsEnding(r, ending{r.Negatives, m.now}) || slices.ContainsFunc(r.ended, func(e ending) bool { return m.meetsEnding(r, e) })
}

func (m *Model) meetsEnding(r *row, e ending) bool {
	negatives := 0
	for _, t := range m.tests(r.person) {
		switch {
		case t.sampled.Before(r.from), t.sampled.After(e.by), m.discharged(r.person, t):
		case t.outcome >= Inconclusive:
			negatives = 0
		case t.outcome == Negative && t.single:
			if negatives++; negatives == e.negatives {
				return true
			}
		}
	}
	return false
}

// runs reports whether a row is in force, ignoring negative tests.
func (m *Model) runs(r *row) bool { return m.now.Before(m.end(r)) && m.applies(r) }

func (m *Model) applies(r *row) bool { return m.newest(r) && !m.released(r) && !m.superseded(r) }

func (m *Model) restricts(r *row) bool { return m.runs(r) && !m.endedByTests(r) }

// restrictions are the rows that restrict a person now, under any of their documents.
func (m *Model) restrictions(p Person) []*row {
	documents := m.documents(p)
	return where(m.rows, func(r *row) bool { return slices.Contains(documents, r.person) && m.restricts(r) })
}

// Restrict imposes an order from now on. An officer's order needs an approval; a rule service's order does not.
func (m *Model) Restrict(by Caller, p Person, o Order) Answer {
	o.Case = strconv.Itoa(m.step) // each has its own evidence
	r := m.newRow(by, p, o)
	if by.Is("rules") {
		return m.restrictByRule(by, r)
	}
	if m.closed(r) {
		return Refused
	}
	if slices.ContainsFunc(m.rows, func(e *row) bool { return m.waitsAsSameDiagnosis(e, r) }) {
		return Unspecified // it is a repeat only if the product receives each request in the millisecond that it states
	}
	for _, e := range where(m.allVersions(r), func(e *row) bool { return e.person != p && m.decided(e) }) {
		r.sawJoined, r.sawUnder = later(r.sawJoined, e.at), append(r.sawUnder, e.person)
	}
	return m.proposeRow(by, r, proposal{offices: []Office{r.Source}})
}

// waitsAsSameDiagnosis reports whether e is proposed, and differs from the diagnosis r only in its evidence and times.
func (m *Model) waitsAsSameDiagnosis(e, r *row) bool {
	p := m.proposals[e.n]
	if p == nil || !m.waits(p) || r.Reason != "confirmed" || e.Reason != r.Reason {
		return false
	}
	sameTerms := e.Level == r.Level && e.Negatives == r.Negatives && e.Hours == r.Hours
	return sameTerms && e.person == r.person && e.Source == r.Source && e.Reference == r.Reference
}

func (m *Model) proposeRow(by Caller, r *row, p proposal) Answer {
	p.commit = func() Answer {
		if m.record(&r.imposed); m.released(r) {
			return Done | Refused
		}
		return Done
	}
	answer := m.propose(by, "officer", p)
	if answer == Waits {
		m.rows = append(m.rows, r)
	}
	return answer
}

// RestrictAgain repeats a request with the same idempotency key, at the carrier that has not seen its proposal because
// of a partition. The result is still one proposal and one restriction.
func (m *Model) RestrictAgain(by Caller, n int) Answer {
	if !slices.ContainsFunc(m.HiddenRestrictions(), func(x Target) bool { return x.N == n }) {
		return Unspecified
	}
	p := m.proposals[n]
	switch {
	case !by.Is("officer", p.offices...) && !by.Is("rules"):
		return Refused
	case by.Name != p.maker:
		return Unspecified
	}
	m.record(&p.made)
	return Waits
}

// HiddenRestrictions returns the proposals without a reference that the other carrier made within the last hour, during
// a partition in which the rules have not changed.
func (m *Model) HiddenRestrictions() (out []Target) {
	for _, r := range where(m.rows, func(r *row) bool { return r.Reference == "" && !r.byRule && m.isWithinHours(1, r.at) }) {
		if _, changing := m.changed["rules"]; !changing && !m.knows(m.proposals[r.n].made) {
			out = append(out, Target{N: r.n, Office: r.Source, Maker: m.proposals[r.n].maker, Current: true})
		}
	}
	return out
}

func (m *Model) restrictByRule(by Caller, r *row) Answer {
	rule := m.rule(r.Reason)
	if r.Negatives != 0 || r.Hours != 0 && r.Hours <= rule.Hours {
		return Unspecified
	}
	if !by.Is("rules", r.Source) || r.Level != rule.Level || r.Hours != 0 || m.closed(r) {
		return Refused
	}
	graver := where(m.versions(r), func(e *row) bool {
		return m.newest(e) && (e.Level > r.Level || e.Level == r.Level && e.until.After(r.until))
	})
	if slices.ContainsFunc(graver, func(e *row) bool { return m.restricts(e) && (e.Level > r.Level || m.end(e).After(r.until)) }) {
		return Refused
	}
	if len(graver) > 0 {
		return Unspecified // less severe than a row that has ended
	}
	r.byRule, r.cites, r.imposed = true, m.RulesInForce(), m.recorded()
	m.rows = append(m.rows, r)
	return Done
}

// RepeatRule sends a rule service's row again, as a new request. The row contains nothing new, so it changes nothing,
// even if it has been replaced since.
func (m *Model) RepeatRule(by Caller, n int) Answer {
	switch {
	case by.Is("officer") || !slices.ContainsFunc(m.RuleRows(), func(x Target) bool { return x.N == n }):
		return Unspecified
	case !by.Is("rules"):
		return Refused
	}
	return Done
}

// RuleRows returns the unexpired rows that the rules in force have imposed under an open reference.
func (m *Model) RuleRows() (out []Target) {
	for _, r := range where(m.rows, func(r *row) bool { return r.byRule && r.Reference != "" && m.decided(r) }) {
		if r.cites == m.RulesInForce() && m.now.Before(r.until) && !m.closed(r) {
			out = append(out, Target{N: r.n, Office: r.Source, Person: r.person, Current: true})
		}
	}
	return out
}

// Release proposes to end the restriction that a step has imposed on a person.
func (m *Model) Release(by Caller, p Person, n int) Answer {
	found := where(m.restrictions(p), func(r *row) bool { return r.n == n })
	if len(found) != 1 || m.oneOfLeads(found[0]) {
		return Unspecified
	}
	r, step := found[0], m.step
	lifts := m.endingWith(map[*row]time.Time{r: m.horizon(r)})
	var ends []string
	for lifted, horizon := range lifts {
		ends = append(ends, fmt.Sprint(lifted.n, lifted.person, horizon.UnixMilli()))
	}
	slices.Sort(ends)
	return m.propose(by, "officer", proposal{offices: []Office{by.Office, r.Source}, effect: fmt.Sprint("release ", p, ends), commit: func() Answer {
		m.release(p, lifts, m.proposals[step])
		return Done
	}})
}

// release records a proposal's release of the rows in lifts, each with its horizon.
func (m *Model) release(asked Person, lifts map[*row]time.Time, by *proposal) {
	for r, horizon := range lifts {
		r.releases = append(r.releases, release{m.recorded(), horizon, &by.stopped, asked, r.person})
	}
}

// Restrictions returns the restrictions that are in force now.
func (m *Model) Restrictions() (out []Target) {
	for _, r := range where(m.rows, m.restricts) {
		out = append(out, Target{N: r.n, Office: r.Source, Person: r.person, Current: true})
	}
	return out
}

// DocumentOf is the document under which a step has restricted a person.
func (m *Model) DocumentOf(p Person, n int) Person {
	for _, r := range m.restrictions(p) {
		if r.n == n {
			return r.person
		}
	}
	return p
}
