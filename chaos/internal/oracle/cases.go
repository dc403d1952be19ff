package oracle

import (
	"slices"
	"strings"
)

// A history has two cases. On one table they are two contacts, or two names of one.

// added begins the name of a contact whose case another one has or had.
const added = "added"

func exposed(r *row) bool { return slices.Contains(exposures, r.Reason) }

func nearby(r *row) bool { return r.Reason == "spacetime" }

func sameKind(a, b *row) bool { return a.Reason == b.Reason || exposed(a) && exposed(b) }

// listedAlike are the rows of its kind that lists have stated on a row's table, the oldest first.
func (m *Model) listedAlike(r *row) []*row {
	rows := where(m.table(r), func(e *row) bool {
		return e.list != nil && !e.beside && e.contact != "" && (m.decided(e) || !m.hiddenFrom(r, e) && slices.ContainsFunc(e.releases, func(x release) bool { return m.knows(x.event) })) &&
			sameKind(e, r) && m.tableName(e) == m.tableName(r)
	})
	slices.SortStableFunc(rows, func(a, b *row) int { return a.at.Compare(b.at) })
	return rows
}

// further reports whether a row is a second contact after some rows of one: it names another case and adds, or
// its case is new and its day or its kind of exposure too.
func (m *Model) further(r *row, rows []*row) bool {
	if len(rows) == 0 {
		return false
	}
	last, known := rows[len(rows)-1], slices.ContainsFunc(rows, func(e *row) bool { return e.Case == r.Case })
	otherDay := exposed(r) && (min(last.Contact, r.Contact) != 0 && r.Contact != last.Contact || m.laterContact(r, last))
	return r.Case != last.Case && r.Case != "" && last.Case != "" && (r.Adds || !known && (otherDay || nearby(r) != nearby(last)))
}

// contactOf names the contact of a list's row by the case that it first had.
func (m *Model) contactOf(r *row) string {
	rows := m.listedAlike(r)
	same := where(rows, func(e *row) bool { return e.Case == r.Case })
	newest := where(lastOfEach(rows), func(e *row) bool { return e.Case == r.Case })
	alike := where(newest, func(e *row) bool { return nearby(e) == nearby(r) })
	switch {
	case r.Case == "":
		return ""
	case len(rows) == 0:
		return r.Case
	case len(alike) > 0:
		return alike[len(alike)-1].contact
	case r.Adds && len(newest) > 0:
		return added + r.at.String()
	case m.twoContacts(r) && len(same) > 0:
		return same[len(same)-1].contact
	case m.further(r, rows) && rows[0].contact == r.Case:
		return added
	case m.further(r, rows):
		return r.Case
	}
	return rows[0].contact
}

// twoContacts reports whether a row's table has had a second contact.
func (m *Model) twoContacts(r *row) bool {
	rows := m.listedAlike(r)
	return slices.ContainsFunc(rows, func(e *row) bool { return e.contact != rows[0].contact })
}

// otherContact reports whether a table has told two rows apart.
func otherContact(r, was *row) bool {
	return sameKind(r, was) && r.contact != "" && was.contact != "" && r.contact != was.contact && (r.Case != was.Case || strings.HasPrefix(r.contact, added) || strings.HasPrefix(was.contact, added))
}

// leavesCase reports whether an earlier contact stays beside a row of a list: that is another contact, or
// a reason that the contact has not become.
func (m *Model) leavesCase(r, e *row) bool {
	said := *r
	if said.reading = r.said; r.list == nil || e.list == nil || e.contact == "" {
		return false
	}
	if sameKind(&said, e) {
		return otherContact(r, e)
	}
	had := slices.ContainsFunc(slices.Concat(m.allEditions(e), m.allEditions(m.asMoved(&said))), func(o *row) bool {
		return o.contact != "" && sameKind(o, &said) && !otherContact(o, r) && o.list != r.list && m.newest(o) && !m.superseded(o)
	})
	nameless := slices.ContainsFunc(m.allEditions(e), func(o *row) bool { // a match, to which a row has added a case
		return e.Adds && o.Case == "" && o.list != nil && !o.beside && sameKind(o, e) && m.decided(o) && o.at.Before(e.at)
	})
	return had || said.Case != e.Case && (nameless || m.twoContacts(e) && !m.joinedAlike(e))
}

// joinedAlike reports whether the contacts of a row's table have come to say the same, under documents that are joined.
func (m *Model) joinedAlike(r *row) bool {
	return m.caseTwice(r) && !slices.ContainsFunc(lastOfEach(m.listedAlike(r)), func(e *row) bool {
		return e.Case != r.Case || e.Contact != r.Contact || nearby(e) != nearby(r)
	})
}

// lastOfEach is the newest row of each contact.
func lastOfEach(rows []*row) []*row {
	return where(rows, func(e *row) bool {
		return !slices.ContainsFunc(rows, func(o *row) bool { return o.contact == e.contact && o.at.After(e.at) })
	})
}

// mayKeep reports whether a case may stay beside a row.
func (m *Model) mayKeep(r *row) bool {
	return slices.ContainsFunc(m.allEditions(r), func(e *row) bool { return e.beside && e.list == r.list || e.at.Before(r.at) && m.leavesCase(r, e) })
}

// caseTwice reports whether a join has left a row's table with one case as two contacts. The manual does not say which a row is.
func (m *Model) caseTwice(r *row) bool {
	rows := m.listedAlike(r)
	return slices.ContainsFunc(rows, func(a *row) bool {
		return slices.ContainsFunc(rows, func(b *row) bool { return a.person != b.person && a.Case == b.Case && a.contact != b.contact })
	})
}

// listedAgain reports whether a row began at its upload, though it has the exposure, case and day of an earlier one.
func listedAgain(r, was *row) bool {
	return !r.Anew && r.from.Equal(r.at) && r.at.After(was.at) && r.Reason == was.Reason && exposed(r) && (r.contact == was.contact || r.Case == was.Case) && r.Contact != 0 && r.Contact == was.Contact
}

// asCorrected is a row with the contact of one that is not in force, if that is the last to name the contact, and has the row's case.
func (m *Model) asCorrected(r, e *row) *row {
	if r.Case == "" || r.Case != e.Case || slices.ContainsFunc(lastOfEach(m.listedAlike(r)), func(o *row) bool {
		return o.contact == e.contact && (!o.at.Before(e.at) || o.Case == e.Case && nearby(o) == nearby(e))
	}) {
		return r
	}
	same := *r
	same.contact = e.contact
	return &same
}
