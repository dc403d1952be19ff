package oracle

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// list is one edition of an order for many people.
type list struct {
	Order
	n      int
	file   int // the step that first sent it
	at     time.Time
	opener string

	opened, approved event
	takenBack        event     // by its opener alone, which an approval at the other carrier overrules
	undone           event     // by two people
	withdrawnAt      time.Time // when either was first asked for
}

func (l *list) subject() string { return fmt.Sprint("list ", l.file) }

func (m *Model) withdrawn(l *list) bool {
	return m.knows(l.undone) || m.knows(l.takenBack) && !m.knows(l.approved)
}

func (m *Model) listWaits(l *list) bool {
	return m.knows(l.opened) && !m.knows(l.approved) && !m.withdrawn(l)
}

// stored reports whether a row of a list was sent, and is approved or was not taken off it.
func (m *Model) stored(r *row) bool {
	return m.knows(r.sent) && (m.knows(r.imposed) || !m.knows(r.dropped))
}

func (m *Model) rowsOf(l *list) []*row {
	return where(m.rows, func(r *row) bool { return r.list == l && m.stored(r) })
}

func sameFile(a, b *row) bool { return a.list != nil && b.list != nil && a.list.file == b.list.file }

// Upload opens a list and sends its rows. They restrict nobody until it is approved.
func (m *Model) Upload(by Hand, people []Person, o Order) Answer {
	if o.Source == "" {
		o.Source = by.Office
	}
	if !by.Is("officer", o.Source) {
		return Refused
	}
	if m.ambiguous(by, people, o) {
		return Unspecified
	}
	m.lists[m.step] = &list{Order: o, n: m.step, file: m.step, at: m.now, opener: by.Name, opened: m.recorded()}
	return m.Add(by, m.step, people)
}

// UploadAgain sends the file of a list to the carrier that a cut hides the list from.
func (m *Model) UploadAgain(by Hand, n int) Answer {
	l := m.lists[n]
	if l == nil || len(m.twins(l)) > 0 || m.knows(l.opened) {
		return Unspecified
	}
	o, people := m.OrderOf(n)
	if len(people) == 0 {
		return Unspecified
	}
	answer := m.Upload(by, people, o)
	if twin := m.lists[m.step]; twin != nil {
		twin.file = l.file
	}
	return answer
}

// twins are the other lists of the same file.
func (m *Model) twins(l *list) (out []*list) {
	for _, other := range m.lists {
		if other != l && other.file == l.file {
			out = append(out, other)
		}
	}
	return out
}

// withTwins is a list and the twins that stand and are one list with it.
func (m *Model) withTwins(l *list) []*list {
	return append(where(m.twins(l), func(t *list) bool { return m.knows(t.opened) && !m.withdrawn(t) && m.oneList(l, t) }), l)
}

// oneList reports whether two twins are one list: the first was neither withdrawn nor followed by
// another edition when the second was sent.
func (m *Model) oneList(a, b *list) bool {
	if a.at.After(b.at) {
		a, b = b, a
	}
	stood := func(l *list) bool { return !m.withdrawn(l) || l.withdrawnAt.After(b.at) }
	for _, e := range m.lists {
		if e.Source == a.Source && e.Reference == a.Reference && e.at.After(a.at) && e.at.Before(b.at) && m.knows(e.approved) && stood(e) {
			return false
		}
	}
	return stood(a)
}

// Add sends rows to a list. It is Refused if one of them is; the others are taken.
func (m *Model) Add(by Hand, n int, people []Person) Answer {
	l := m.lists[n]
	if l == nil || !m.listWaits(l) {
		return Unspecified
	}
	if !by.Is("officer", l.Source) {
		return Refused
	}
	if l.n != m.step && (!m.within(7*24, l.at) || m.ambiguous(by, people, l.Order) || slices.ContainsFunc(m.rows, func(r *row) bool { return r.list == l && slices.Contains(people, r.person) })) {
		return Unspecified
	}
	answer := Done
	for _, p := range people {
		r := m.newRow(by, p, l.Order)
		r.n, r.list, r.sender, r.sent = n, l, by.Name, m.recorded()
		if m.closed(r) || slices.ContainsFunc(m.asListed(r), m.closed) {
			answer = Refused
			continue
		}
		for _, before := range m.continued(r) {
			m.inherit(r, before)
		}
		m.rows = append(m.rows, r)
	}
	return answer
}

// Drop takes a person off a list that waits, and off its twin. That is for who opened it or sent the row.
func (m *Model) Drop(by Hand, n int, p Person) Answer {
	l := m.lists[n]
	if l == nil || !m.knows(l.opened) {
		return Unspecified
	}
	var rows []*row
	for _, one := range m.withTwins(l) {
		rows = append(rows, where(m.rowsOf(one), func(r *row) bool { return r.person == p && (m.listWaits(one) || m.knows(r.imposed)) })...)
	}
	if !m.listWaits(l) || len(rows) == 0 || slices.ContainsFunc(rows, func(r *row) bool {
		return m.knows(r.imposed) || by.Name != r.list.opener && by.Name != r.sender
	}) {
		return Refused
	}
	for _, r := range rows {
		m.record(&r.dropped)
	}
	return Done
}

// exposures are reasons of one kind, from the mildest.
var exposures = []string{"spacetime", "secondary_contact", "close_contact"}

func milderExposure(r, than *row) bool {
	is := slices.Index(exposures, r.Reason)
	return is >= 0 && is < slices.Index(exposures, than.Reason)
}

// asListed is a row under the documents whose editions it follows: its own or, where that has none, all of its person.
func (m *Model) asListed(r *row) (all []*row) {
	if slices.ContainsFunc(m.editions(r), m.decided) {
		return []*row{r}
	}
	for _, document := range m.documents(r.person) {
		under := *r
		under.person, all = document, append(all, &under)
	}
	return all
}

// continued are the rows in force that are about the same event as a new one. A graver kind of
// exposure is a new event, and so is any other reason or beginning.
func (m *Model) continued(r *row) []*row {
	var editions []*row
	for _, under := range m.asListed(r) {
		editions = append(editions, m.editions(under)...)
	}
	return where(editions, func(before *row) bool {
		return !r.Anew && m.newest(before) && !m.released(before) && (before.Reason == r.Reason || milderExposure(r, before) && r.Level <= before.Level)
	})
}

// ambiguous reports whether somebody's new row would continue both a rule service's and people's.
func (m *Model) ambiguous(by Hand, people []Person, o Order) bool {
	return slices.ContainsFunc(people, func(p Person) bool { return len(m.continued(m.newRow(by, p, o))) > 1 })
}

// inherit keeps what a row leaves out as it was: no clock starts again, and whom tests have freed
// stays free.
func (m *Model) inherit(r, before *row) {
	switch r.from = before.from; {
	case m.testedFree(before):
		r.Order, r.until = before.Order, m.endUnder(before, m.begun)
	case r.Hours != 0:
	case r.Reason == before.Reason:
		r.until = m.endUnder(before, m.begun)
	default:
		r.until = earlier(m.end(before), r.from.Add(hours(m.rule(r.Reason).Hours)))
	}
	r.Negatives = cmp.Or(r.Negatives, before.Negatives)
}

// news reports whether a waiting row would restrict its person anew or otherwise.
func (m *Model) news(r *row) bool {
	return m.now.Before(m.end(r)) && !m.released(r) && !m.testedFree(r) && !slices.ContainsFunc(where(m.editions(r), m.newest), func(e *row) bool {
		return e.at.After(r.at) || e.Reason == r.Reason && e.Level == r.Level && e.Negatives == r.Negatives && m.end(e).Equal(m.end(r))
	})
}

// reddens reports whether a waiting row would restrict somebody whom tests have freed from the edition
// before it, whose beginning it has or could not know.
func (m *Model) reddens(r *row) bool {
	return m.news(r) && slices.ContainsFunc(where(m.editions(r), m.newest), func(e *row) bool {
		return m.testedFree(e) && !m.released(e) && (e.Reason == r.Reason || milderExposure(r, e)) &&
			(e.from.Equal(r.from) || e.list != nil && r.at.Before(m.first(e.list.approved)))
	})
}

// ApproveList puts in force the rows of a list that its carrier has. Others never are, unless the other
// carrier approves them.
func (m *Model) ApproveList(by Hand, n int) Answer {
	l := m.lists[n]
	if l == nil || !m.knows(l.opened) || m.knows(l.approved) {
		return Unspecified
	}
	rows := m.rowsOf(l)
	switch {
	case !m.listWaits(l), !by.Is("approver", l.Source), by.Name == l.opener, slices.ContainsFunc(rows, func(r *row) bool { return r.sender == by.Name }):
		return Refused
	case !m.within(7*24, l.at), !slices.ContainsFunc(rows, m.news):
		return Unspecified
	case slices.ContainsFunc(rows, m.reddens):
		return Refused
	}
	m.record(&l.approved)
	for _, r := range rows {
		m.record(&r.imposed)
	}
	return Done
}

// WithdrawList undoes a list and its twin as if they had never been sent: their maker alone while
// they wait, two people afterwards.
func (m *Model) WithdrawList(by Hand, n int) Answer {
	l, asked := m.lists[n], m.now
	if l == nil || !m.knows(l.opened) || m.withdrawn(l) || m.pending(l.subject()) {
		return Unspecified
	}
	all := m.withTwins(l)
	switch {
	case slices.ContainsFunc(all, func(l *list) bool { return m.knows(l.approved) }), !by.Is("officer", l.Source):
		return m.propose(by, "officer", proposal{offices: []Office{l.Source}, subject: l.subject(), commit: func() Answer {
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
		if m.record(&l.takenBack); l.withdrawnAt.IsZero() {
			l.withdrawnAt = asked
		}
	}
	return Done
}

// Lists are those that wait, or those that are in force.
func (m *Model) Lists(waiting bool) (out []Matter) {
	for n, l := range m.lists {
		if !m.withdrawn(l) && m.knows(l.approved) != waiting {
			out = append(out, Matter{N: n, Office: l.Source, Maker: l.opener, Current: !waiting || m.within(7*24, l.at)})
		}
	}
	return sorted(out)
}

// Hidden are the lists that a cut hides from this carrier.
func (m *Model) Hidden() []Matter {
	return where(m.Lists(true), func(l Matter) bool { return !m.knows(m.lists[l.N].opened) })
}

// OrderOf is what a list imposes, and on whom.
func (m *Model) OrderOf(n int) (o Order, people []Person) {
	for _, r := range where(m.rows, func(r *row) bool { return r.list == m.lists[n] }) {
		people = append(people, r.person)
	}
	return m.lists[n].Order, people
}
