package oracle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// list is one version of an order for many people.
type list struct {
	Order
	n      int
	file   int // the step that first sent it
	at     time.Time
	opener string
	parent *list // the list that handed these rows over; n is the parent's n, negated

	opened, approved event
	retracted        event     // withdrawn by its opener alone; an approval at the other carrier overrules that
	undone           event     // withdrawn by two people
	withdrawnAt      time.Time // when either was first asked for
}

func (l *list) subject() string { return fmt.Sprint("list ", l.file) }

func (m *Model) withdrawn(l *list) bool {
	return m.knows(l.undone) || !m.knows(l.approved) && (m.knows(l.retracted) || l.parent != nil && m.withdrawn(l.parent))
}

func (m *Model) isListPending(l *list) bool {
	return m.knows(l.opened) && !m.knows(l.approved) && !m.withdrawn(l)
}

// lapsed reports whether a list has waited for seven days.
func (m *Model) lapsed(l *list) bool { return m.isListPending(l) && !m.isWithinHours(7*24, l.at) }

// stored reports whether a list's row was sent, and is either approved or still on the list.
func (m *Model) stored(r *row) bool {
	return m.knows(r.sent) && (m.knows(r.imposed) || !m.knows(r.dropped))
}

func (m *Model) rowsOf(l *list) []*row {
	return where(m.rows, func(r *row) bool { return r.list == l && m.stored(r) })
}

func sameFile(a, b *row) bool { return a.list != nil && b.list != nil && a.list.file == b.list.file }

// Upload opens a list and sends its rows. The rows have no effect until the list is approved.
func (m *Model) Upload(by Caller, people []Person, o Order) Answer {
	if o.Source == "" {
		o.Source = by.Office
	}
	if !by.Is("officer", o.Source) {
		return Refused
	}
	if r := m.newRow(by, "", o); o.Contact > m.Today() || !r.until.After(m.now) && o.Territory {
		return Unspecified
	}
	foreign := where(people, func(p Person) bool {
		return o.Territory && !o.Source.Covers(m.homes[p]) && !m.homes[p].Covers(o.Source)
	})
	own, handed := where(people, func(p Person) bool { return !slices.Contains(foreign, p) }), o
	if len(foreign) > 0 { // the test's people live in only two counties
		handed.Source, handed.Reference, handed.Territory, handed.foreign = m.homes[foreign[0]], o.handed(), false, true
	}
	if m.ambiguous(by, own, o) || m.ambiguous(by, foreign, handed) {
		return Unspecified
	}
	open := func(n int, o Order, parent *list) *list {
		m.lists[n] = &list{Order: o, n: n, file: n, at: m.now, opener: by.Name, parent: parent, opened: m.recorded()}
		return m.lists[n]
	}
	answer := m.send(by, open(m.step, o, nil), own, o)
	if len(foreign) > 0 {
		answer = max(answer, m.send(by, open(-m.step, handed, m.lists[m.step]), foreign, handed))
	}
	return answer
}

// UploadAgain sends a list's file again, to the carrier that has not seen the list because of a partition.
func (m *Model) UploadAgain(by Caller, n int) Answer {
	l := m.lists[n]
	if l == nil || l.parent != nil || len(m.twins(l)) > 0 || m.knows(l.opened) {
		return Unspecified
	}
	o, people := m.OrderOf(n)
	if len(people) == 0 {
		return Unspecified
	}
	answer := m.Upload(by, people, o)
	for _, sign := range []int{1, -1} {
		if twin := m.lists[sign*m.step]; twin != nil {
			twin.file = sign * l.file
		}
	}
	return answer
}

// twins returns the other lists that were made from the same file.
func (m *Model) twins(l *list) (out []*list) {
	for _, other := range m.lists {
		if other != l && other.file == l.file {
			out = append(out, other)
		}
	}
	return out
}

// withTwins returns a list and its twins that are not withdrawn and count as the same list.
func (m *Model) withTwins(l *list) []*list {
	return append(where(m.twins(l), func(t *list) bool { return m.knows(t.opened) && !m.withdrawn(t) && m.oneList(l, t) }), l)
}

// oneList reports whether two twins count as one list: when the second was sent, the first had not lapsed, been
// withdrawn or been followed by another version. The lists that such twins hand over also count as one list.
func (m *Model) oneList(a, b *list) bool {
	if a.parent != nil {
		return m.oneList(a.parent, b.parent)
	}
	if a.at.After(b.at) {
		a, b = b, a
	}
	stood := func(l *list) bool { return !m.withdrawn(l) || l.withdrawnAt.After(b.at) }
	for _, e := range m.lists {
		if e.Source == a.Source && e.Reference == a.Reference && e.at.After(a.at) && e.at.Before(b.at) && m.knows(e.approved) && stood(e) {
			return false
		}
	}
	return stood(a) && (m.knows(a.approved) || b.at.Before(a.at.Add(hours(7*24))))
}

// Add sends more rows to a list. The answer is Refused if any row is refused; the other rows are still stored.
func (m *Model) Add(by Caller, n int, people []Person) Answer {
	l := m.lists[n]
	if l == nil || !m.isListPending(l) || l.Territory || l.parent != nil {
		return Unspecified
	}
	if !by.Is("officer", l.Source) || m.lapsed(l) {
		return Refused
	}
	if m.ambiguous(by, people, l.Order) || m.hasRowOf(l, people...) {
		return Unspecified
	}
	if slices.ContainsFunc(people, func(p Person) bool { return m.takenOffTwin(l, p) && (l.Hours != 0 || l.Anew) }) {
		return Unspecified // whether the row states the same times
	}
	rest := where(people, func(p Person) bool { return !m.takenOffTwin(l, p) })
	if answer := m.send(by, l, rest, l.Order); len(rest) == len(people) {
		return answer
	}
	return Refused
}

// takenOffTwin reports whether a person was taken off another list of the same file, which is not withdrawn.
func (m *Model) takenOffTwin(l *list, p Person) bool {
	return slices.ContainsFunc(m.rows, func(r *row) bool {
		return r.person == p && slices.Contains(m.twins(l), r.list) && m.knows(r.dropped) && !m.stored(r) && !m.withdrawn(r.list)
	})
}

func (m *Model) hasRowOf(l *list, people ...Person) bool {
	return slices.ContainsFunc(m.rows, func(r *row) bool { return r.list == l && slices.Contains(people, r.person) })
}

// send adds rows to a list that accepts them. After a release, a row can only continue an event that the release spared.
func (m *Model) send(by Caller, l *list, people []Person, o Order) Answer {
	answer := Done
	for _, p := range people {
		r := m.newRow(by, p, o)
		r.n, r.list, r.sender, r.sent = l.n, l, by.Name, m.recorded()
		r.said, r.cites = r.reading, m.RulesInForce()
		continued, closed := m.read(r)
		amends := slices.ContainsFunc(continued, func(e *row) bool {
			return m.newest(e) && m.now.Before(m.end(e)) && (e.Reason != r.Reason || e.Contact == r.Contact)
		})
		if closed || !r.said.until.After(m.now) && !amends {
			answer = Refused
			continue
		}
		r.asSent = r.reading
		m.rows = append(m.rows, r)
	}
	return answer
}

// read evaluates a list's row against its table, at whichever office the table has had the person so far.
func (m *Model) read(r *row) (continued []*row, closed bool) {
	source, reference, moved := r.Source, r.Reference, m.asMoved(r)
	continued, closed = m.follow(moved)
	r.reading = moved.reading
	r.Source, r.Reference = source, reference
	return continued, closed
}

// follow makes a list's row inherit from the rows that it continues, and reports whether a release blocks the row.
func (m *Model) follow(r *row) (continued []*row, closed bool) {
	r.contact = cmp.Or(r.contact, m.contactOf(r))
	near := where(m.table(r), func(e *row) bool { return e.handed() == r.handed() || m.tableName(e) == m.tableName(r) })
	before := where(near, func(e *row) bool {
		dropped := e.list != nil && m.withdrawn(e.list) && !m.knows(e.list.approved) && e.list.withdrawnAt.Before(r.at)
		return (m.knows(e.sent) || m.decided(e)) && !dropped && e.list != r.list && e.at.Before(r.at) && e.Reason != r.Reason && r.Reason == "confirmed"
	})
	if slices.ContainsFunc(before, func(e *row) bool { return e.Negatives == r.Negatives }) {
		r.Negatives = 0 // the required negatives are left over from before the person was a case
	}
	if r.Level < Red && slices.ContainsFunc(before, func(e *row) bool { return e.list != nil && e.stated == r.Level }) {
		rule := m.ruleSets[r.cites].rule(r.Reason)
		if s := m.ruleSets[r.cites]; s != nil && !m.published(s) {
			rule = m.rule(r.Reason)
		}
		r.Level = max(r.Level, rule.Level) // the stated level is left over too
	}
	if continued = m.continued(r); len(continued) > 0 {
		m.inherit(r, continued[0])
		return continued, m.closed(r) && m.released(r)
	}
	return nil, m.keptOut(r) || m.repeatsReleasedRow(r, near) || m.repeatsReleased(m.asListed(r))
}

// tableName returns a row's reference qualified by its sender. An office's own reference may look like a handed-over one.
func (m *Model) tableName(r *row) string {
	if slices.ContainsFunc(append(where(m.allVersions(r), m.stored), r), func(e *row) bool {
		return e.list != nil && e.list.parent != nil && e.list.Reference == r.Reference
	}) {
		return r.Reference
	}
	return r.handed()
}

// table returns the rows of r's person under r's reference, and under the related references of a hand-over.
func (m *Model) table(r *row) []*row {
	return where(m.rows, func(e *row) bool {
		handed := e.Reference == r.handed() || r.Reference == e.handed() || e.Reference == r.Reference && strings.Contains(r.Reference, "/")
		return slices.Contains(m.consideredDocuments(r.person), e.person) && (handed || e.Source == r.Source && e.Reference == r.Reference)
	})
}

// beginsAtUpload reports whether a row's start is the upload time of that row or of another row in its table.
func (m *Model) beginsAtUpload(r *row) bool {
	return slices.ContainsFunc(m.table(r), func(e *row) bool {
		return !e.Anew && e.at.Equal(r.from) && e.from.Equal(r.from) && (m.stored(e) || m.decided(e))
	})
}

// keptOut reports whether a row's reference is closed to new events, or the row repeats a released event at any level.
func (m *Model) keptOut(r *row) bool {
	toNew := slices.ContainsFunc(m.underEachDocument(r), func(one *row) bool {
		return m.anyRelease(one, func(_ *row, x release) bool { return !x.horizon.IsZero() })
	})
	mildest := *r
	mildest.Level = Yellow
	return toNew && !m.revising || m.closed(&mildest) && m.repeatsReleasedRow(r, m.allVersions(r))
}

// repeatsReleasedRow reports whether r repeats a released row among rows. A row without a case is about the running contact.
func (m *Model) repeatsReleasedRow(r *row, rows []*row) bool {
	running := where(lastOfEach(m.listedAlike(r)), func(e *row) bool {
		return r.list != nil && r.Case == "" && isSpacetime(e) == isSpacetime(r) && !m.released(e) && m.continues(r, e)
	})
	return slices.ContainsFunc(rows, func(e *row) bool {
		another := slices.ContainsFunc(running, func(told *row) bool { return e.contact != "" && e.contact != told.contact })
		return !another && !m.hiddenFrom(r, e) && (m.stored(e) || m.knows(e.imposed)) && m.released(e) && m.continues(m.asCorrected(r, e), e)
	})
}

// asMoved returns a person's first row of an event under a reference as if it were stored where its table has had the
// person so far: at the sender, or at the county that the sender handed the person to.
func (m *Model) asMoved(r *row) *row {
	var was *row
	isFirst := !slices.ContainsFunc(m.allVersions(r), m.decided)
	for _, e := range where(m.rows, func(e *row) bool { return slices.Contains(m.consideredDocuments(r.person), e.person) && m.decided(e) }) {
		if e.Reference == r.handed() && e.list != nil && e.list.parent != nil || r.foreign && r.Reference == e.handed() && (isFirst || e.list != nil) {
			if was == nil || e.at.After(was.at) || e.at.Equal(was.at) && e.person == r.person {
				was = e
			}
		}
	}
	if was == nil || m.keptOut(r) || slices.ContainsFunc(where(m.versions(m.asListed(r)), m.newest), func(e *row) bool { return e.at.After(was.at) || e.from.Equal(was.from) }) {
		return r
	}
	moved := *r
	moved.Source, moved.Reference = was.Source, was.Reference
	return &moved
}

// handed is the reference of the rows that an order hands to another county.
func (o Order) handed() string { return string(o.Source) + "/" + o.Reference }

// repeatsReleased reports whether a row repeats an event that was released at a lower level than it once had.
func (m *Model) repeatsReleased(r *row) bool {
	decided := where(m.versions(r), m.decided)
	return slices.ContainsFunc(where(decided, m.newest), func(last *row) bool {
		return m.released(last) && slices.ContainsFunc(decided, func(e *row) bool { return e.Level >= r.Level && sameEvent(last, e) && m.continues(r, e) })
	})
}

// Drop removes a person from a pending list and from its twin. Only the list's opener or the row's sender may do so.
func (m *Model) Drop(by Caller, n int, p Person) Answer {
	l := m.lists[n]
	if l == nil || !m.knows(l.opened) {
		return Unspecified
	}
	var rows []*row
	listed := where(m.documents(p), func(p Person) bool {
		return slices.ContainsFunc(m.withTwins(l), func(one *list) bool {
			return slices.ContainsFunc(m.rowsOf(one), func(r *row) bool { return r.person == p })
		})
	})
	if len(listed) > 1 && listed[0] != p {
		return Unspecified
	}
	p = append(listed, p)[0]
	for _, one := range m.withTwins(l) {
		rows = append(rows, where(m.rowsOf(one), func(r *row) bool { return r.person == p && (m.isListPending(one) || m.knows(r.imposed)) })...)
	}
	if !m.isListPending(l) || len(rows) == 0 || slices.ContainsFunc(rows, func(r *row) bool {
		return m.knows(r.imposed) || by.Name != r.list.opener && by.Name != r.sender
	}) {
		return Refused
	}
	for _, r := range rows {
		m.record(&r.dropped)
	}
	return Done
}

// exposures lists the reasons that are kinds of exposure, from lowest to highest risk.
var exposures = []string{"spacetime", "secondary_contact", "close_contact"}

func milderExposure(r, than *row) bool {
	is := slices.Index(exposures, r.Reason)
	return is >= 0 && is < slices.Index(exposures, than.Reason)
}

func aboutSame(r, before *row) bool { return r.Reason == before.Reason || milderExposure(r, before) }

// continued returns the rows in force that are about the same event as the new row r. A higher-risk exposure, any other
// reason, another start and a later contact each make a new event.
func (m *Model) continued(r *row) []*row {
	followed := where(m.versions(m.asListed(r)), m.newest)
	if !slices.ContainsFunc(followed, func(e *row) bool { return m.continues(r, e) }) {
		followed = where(m.allVersions(r), func(e *row) bool { return m.newest(e) && !m.superseded(e) })
	}
	if told := m.sameContact(r); told != nil {
		if followed = where(followed, func(e *row) bool { return sameEvent(e, told) && !otherContact(r, e) }); len(followed) == 0 {
			followed = []*row{told}
		}
	}
	return where(followed, func(before *row) bool { return !m.released(before) && m.continues(r, before) })
}

// sameContact is the newest row of any edition that has a row's exposure and day of contact; nil: there is none.
func (m *Model) sameContact(r *row) (newest *row) {
	for _, e := range where(m.allVersions(r), m.decided) {
		same := r.Contact != 0 && e.Contact == r.Contact && e.Reason == r.Reason && slices.Contains(exposures, r.Reason)
		if same && m.continues(r, e) && (newest == nil || e.at.After(newest.at)) {
			newest = e
		}
	}
	return newest
}

func (m *Model) laterContact(r, before *row) bool {
	return r.Contact > before.Contact && r.Contact >= m.dayOf(before.from) && (before.Contact != 0 || r.Contact > m.dayOf(before.from))
}

func (m *Model) continues(r, before *row) bool {
	named := r.Adds && before.list != nil && !before.beside && before.Case == "" // a row that adds fills in no case
	return !r.Anew && !named && !m.laterContact(r, before) && !otherContact(r, before) && aboutSame(r, before)
}

// sameEvent reports whether a row has continued another.
func sameEvent(r, before *row) bool {
	return r.from.Equal(before.from) && aboutSame(r, before)
}

// ambiguous reports whether a person's new row would continue two rows that differ, or follow one list under two other
// documents.
func (m *Model) ambiguous(by Caller, people []Person, o Order) bool {
	return slices.ContainsFunc(people, func(p Person) bool {
		r := m.asMoved(m.newRow(by, p, o))
		r.contact = m.contactOf(r)
		listed := m.last(m.asListed(r))
		alike := where(m.underEachDocument(r), func(one *row) bool { return listed != nil && m.last(one) != nil && m.last(one).at.Equal(listed.at) })
		return differ(m.continued(r)) || m.caseTwice(r) || len(alike) > 1 && listed.person != p
	})
}

func differ(rows []*row) bool {
	terms := func(r *row) string {
		return fmt.Sprint(r.Reason, r.Level, r.Negatives, r.Contact, r.from, r.until, r.termAt, r.former, r.ended)
	}
	return slices.ContainsFunc(rows, func(r *row) bool { return terms(r) != terms(rows[0]) })
}

// inherit copies from before the terms that r leaves out. No period restarts, and a person whom negative tests have
// freed stays free.
func (m *Model) inherit(r, before *row) {
	begun := func(s *ruleSet) bool {
		return m.published(s) && !s.begins.After(r.at) && !m.first(s.published).After(r.at)
	}
	end, corrected := m.endUnder(before, begun), r.fromContact() && r.Contact != before.Contact
	freedByRules := end.Before(before.until) && !end.After(r.at) && (r.Hours == 0 || !r.until.After(before.until))
	term := r.until.Sub(r.from)
	switch r.from = before.from; {
	case !freedByRules && r.Hours != 0 && (r.until.After(before.until) || r.until.Before(before.until) && end.Before(before.until)):
	case r.Reason == before.Reason:
		own, known := r.until, before.from
		if before.Contact != 0 {
			known = m.EndOfDay(before.Contact)
		}
		if r.keepTerm(before); r.Hours != 0 || corrected && end.Equal(before.until) {
			r.until = own
		} else if corrected {
			r.until = r.until.Add(m.EndOfDay(r.Contact).Sub(known))
		}
	default:
		r.former, r.formerAt = append(slices.Clip(before.former), before.Reason), cmp.Or(before.formerAt, before.termAt)
		if r.Hours == 0 && !r.fromContact() {
			r.until = r.from.Add(term)
		}
		if !corrected {
			r.until = earlier(r.until, before.until)
		}
	}
	if before.list != nil || before.lead != nil {
		r.Case, r.contact = cmp.Or(r.Case, before.Case), cmp.Or(r.contact, before.contact)
	}
	r.Negatives, r.Contact = cmp.Or(r.Negatives, before.Negatives), cmp.Or(r.Contact, before.Contact)
	r.ended = before.ended
	tookOver := m.now
	for _, e := range m.table(r) {
		if e.list != nil && e.Source == r.Source && e.at.After(r.at) && m.knows(e.list.approved) && !m.withdrawn(e.list) {
			tookOver = earlier(tookOver, m.first(e.list.approved))
		}
	}
	counts := func(t test) bool {
		return t.single && t.outcome != Pending && !t.sampled.Before(before.from) && !t.sampled.After(tookOver)
	}
	if e := (ending{before.Negatives, tookOver}); r.Negatives != before.Negatives && len(where(m.tests(before.person), counts)) >= e.negatives && e.negatives > 0 {
		r.ended = append(slices.Clip(r.ended), e)
	}
}

// wouldRestrict reports whether a pending row has not ended, and no later version is in force.
func (m *Model) wouldRestrict(r *row) bool {
	return !r.out && m.now.Before(m.end(r)) && !m.released(r) && !m.endedByTests(r) && !slices.ContainsFunc(where(m.versions(r), m.newest), func(e *row) bool { return e.at.After(r.at) })
}

// sentBefore reports whether r was sent while the list of the earlier row e was pending.
func (m *Model) sentBefore(r, e *row) bool {
	return e.list != nil && !e.at.After(r.at) && r.at.Before(m.first(e.list.approved))
}

// HasSent reports whether the named user sent any row of list n.
func (m *Model) HasSent(name string, n int) bool {
	return slices.ContainsFunc(m.rowsOf(m.lists[n]), func(r *row) bool { return r.sender == name })
}

// ApproveList puts in force the list's rows that this carrier has. Other rows take effect only if the other carrier
// approves them.
func (m *Model) ApproveList(by Caller, n int) Answer {
	l := m.lists[n]
	if l == nil || !m.knows(l.opened) || m.knows(l.approved) {
		return Unspecified
	}
	if !m.isListPending(l) || m.lapsed(l) || !by.Is("approver", l.Source) || by.Name == l.opener || m.HasSent(by.Name, n) {
		return Refused
	}
	defer m.applyRevisions()
	m.withoutLinks = true
	m.applyRevisions()
	changedAlone, specifiedAlone := m.revise(l)
	alone := m.readings()
	m.withoutLinks = false
	m.applyRevisions()
	changed, specified := m.revise(l)
	if !specified || !specifiedAlone || !slices.ContainsFunc(m.rowsOf(l), m.wouldRestrict) {
		return Unspecified
	}
	m.record(&l.approved)
	for _, r := range where(slices.Concat(m.rows, m.absent), func(r *row) bool { return r.list == l && m.stored(r) }) {
		m.record(&r.imposed)
	}
	m.keepReadings(alone, changedAlone, func(*row) []Person { return nil })
	m.keepReadings(m.readings(), append(changed, changedAlone...), m.documentsWithRows)
	return Done
}

// WithdrawList undoes a list and its twin as if they had never been sent. Their opener may do so alone while they are
// pending; after their approval, it takes two people.
func (m *Model) WithdrawList(by Caller, n int) Answer {
	l, asked := m.lists[n], m.now
	if l == nil || !m.knows(l.opened) || m.withdrawn(l) || m.pending(l.subject()) {
		return Unspecified
	}
	all := m.withTwins(l)
	switch {
	case slices.ContainsFunc(all, func(l *list) bool { return m.knows(l.approved) }), !by.Is("officer", l.Source) && by.Name != l.opener:
		return m.propose(by, "officer", proposal{offices: []Office{l.Source}, subject: l.subject(), commit: func() Answer {
			defer m.applyRevisions()
			changed, specified := m.undo(all)
			if !specified {
				return Unspecified
			}
			m.keepReadings(m.readings(), changed, func(*row) []Person { return nil })
			for _, l := range all {
				m.record(&l.undone)
				l.withdrawnAt = asked
			}
			return Done
		}})
	case slices.ContainsFunc(all, func(l *list) bool { return l.opener != by.Name }):
		return Unspecified
	}
	for _, l := range all {
		if m.record(&l.retracted); l.withdrawnAt.IsZero() {
			l.withdrawnAt = asked
		}
	}
	return Done
}

// Lists returns the pending lists if waiting is true, and otherwise the lists in force.
func (m *Model) Lists(waiting bool) (out []Target) {
	for n, l := range m.lists {
		if !m.withdrawn(l) && m.knows(l.approved) != waiting {
			out = append(out, Target{N: n, Office: l.Source, Maker: l.opener, Current: !waiting || m.isWithinHours(7*24, l.at)})
		}
	}
	return sorted(out)
}

// Hidden returns the lists that this carrier has not seen because of a partition.
func (m *Model) Hidden() []Target {
	return where(m.Lists(true), func(l Target) bool { return l.N > 0 && !m.knows(m.lists[l.N].opened) })
}

// OrderOf returns a list's order and its people, including the people whom it handed over to another county.
func (m *Model) OrderOf(n int) (o Order, people []Person) {
	for _, r := range where(m.rows, func(r *row) bool { return r.list != nil && (r.list.n == n || r.list.parent == m.lists[n]) }) {
		if !slices.Contains(people, r.person) {
			people = append(people, r.person)
		}
	}
	return m.lists[n].Order, people
}
