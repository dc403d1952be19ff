package oracle

import (
	"slices"
	"strings"
)

// A history has two cases. In one table, they are either two separate contacts, or two names for the same contact.

// added is the prefix of a contact's name if another contact has, or had, the same case.
const added = "added"

func isExposure(r *row) bool { return slices.Contains(exposures, r.Reason) }

func isSpacetime(r *row) bool { return r.Reason == "spacetime" }

func sameKind(a, b *row) bool { return a.Reason == b.Reason || isExposure(a) && isExposure(b) }

// listedAlike returns the list rows in r's table that have the same kind of reason as r, oldest first.
func (m *Model) listedAlike(r *row) []*row {
	rows := where(m.table(r), func(e *row) bool {
		return e.list != nil && !e.beside && e.contact != "" && (m.decided(e) || !m.hiddenFrom(r, e) && slices.ContainsFunc(e.releases, func(x release) bool { return m.knows(x.event) })) &&
			sameKind(e, r) && m.tableName(e) == m.tableName(r)
	})
	slices.SortStableFunc(rows, func(a, b *row) int { return a.at.Compare(b.at) })
	return rows
}

// isFurtherContact reports whether r is a second contact after rows, which belong to one contact. r must name another case,
// and either be marked as adding, or have a new case and also a new day or kind of exposure.
func (m *Model) isFurtherContact(r *row, rows []*row) bool {
	if len(rows) == 0 {
		return false
	}
	last, known := rows[len(rows)-1], slices.ContainsFunc(rows, func(e *row) bool { return e.Case == r.Case })
	otherDay := isExposure(r) && (min(last.Contact, r.Contact) != 0 && r.Contact != last.Contact || m.laterContact(r, last))
	return r.Case != last.Case && r.Case != "" && last.Case != "" && (r.Adds || !known && (otherDay || isSpacetime(r) != isSpacetime(last)))
}

// contactOf returns the name of the contact that a list's row is about: the first case that the contact had.
func (m *Model) contactOf(r *row) string {
	rows := m.listedAlike(r)
	same := where(rows, func(e *row) bool { return e.Case == r.Case })
	newest := where(lastOfEach(rows), func(e *row) bool { return e.Case == r.Case })
	alike := where(newest, func(e *row) bool { return isSpacetime(e) == isSpacetime(r) })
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
	case m.isFurtherContact(r, rows) && rows[0].contact == r.Case:
		return added
	case m.isFurtherContact(r, rows):
		return r.Case
	}
	return rows[0].contact
}

// twoContacts reports whether a row's table has had a second contact.
func (m *Model) twoContacts(r *row) bool {
	rows := m.listedAlike(r)
	return slices.ContainsFunc(rows, func(e *row) bool { return e.contact != rows[0].contact })
}

// otherContact reports whether two rows of a table are about different contacts.
func otherContact(r, was *row) bool {
	namesDiffer := r.contact != "" && was.contact != "" && r.contact != was.contact
	eitherAdded := strings.HasPrefix(r.contact, added) || strings.HasPrefix(was.contact, added)
	return sameKind(r, was) && namesDiffer && (r.Case != was.Case || eitherAdded)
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
	had := slices.ContainsFunc(slices.Concat(m.allVersions(e), m.allVersions(m.asMoved(&said))), func(o *row) bool {
		return o.contact != "" && sameKind(o, &said) && !otherContact(o, r) && o.list != r.list && m.newest(o) && !m.superseded(o)
	})
	nameless := slices.ContainsFunc(m.allVersions(e), func(o *row) bool { // a match, to which a row has added a case
		return e.Adds && o.Case == "" && o.list != nil && !o.beside && sameKind(o, e) && m.decided(o) && o.at.Before(e.at)
	})
	return had || said.Case != e.Case && (nameless || m.twoContacts(e) && !m.joinedAlike(e))
}

// joinedAlike reports whether the contacts of a row's table have come to say the same, under documents that are joined.
func (m *Model) joinedAlike(r *row) bool {
	return m.caseTwice(r) && !slices.ContainsFunc(lastOfEach(m.listedAlike(r)), func(e *row) bool {
		return e.Case != r.Case || e.Contact != r.Contact || isSpacetime(e) != isSpacetime(r)
	})
}

// lastOfEach returns the newest row of each contact.
func lastOfEach(rows []*row) []*row {
	return where(rows, func(e *row) bool {
		return !slices.ContainsFunc(rows, func(o *row) bool { return o.contact == e.contact && o.at.After(e.at) })
	})
}

// mayKeep reports whether a case may stay beside a row.
func (m *Model) mayKeep(r *row) bool {
	return slices.ContainsFunc(m.allVersions(r), func(e *row) bool { return e.beside && e.list == r.list || e.at.Before(r.at) && m.leavesCase(r, e) })
}

// caseTwice reports whether linking documents has left one case as two contacts in a row's table. The manual does not say
// which of the two a new row continues.
func (m *Model) caseTwice(r *row) bool {
	rows := m.listedAlike(r)
	return slices.ContainsFunc(rows, func(a *row) bool {
		return slices.ContainsFunc(rows, func(b *row) bool { return a.person != b.person && a.Case == b.Case && a.contact != b.contact })
	})
}

// listedAgain reports whether r began at its upload, although it has the exposure, case and day of the earlier row was.
func listedAgain(r, was *row) bool {
	beganAtUpload := !r.Anew && r.from.Equal(r.at)
	sameExposure := r.Reason == was.Reason && isExposure(r)
	sameCase := r.contact == was.contact || r.Case == was.Case
	sameDay := r.Contact != 0 && r.Contact == was.Contact
	return beganAtUpload && r.at.After(was.at) && sameExposure && sameCase && sameDay
}

// asCorrected returns r with the contact of e, a row that is not in force, if e has r's case and is the last row to name that
// contact. Otherwise it returns r.
func (m *Model) asCorrected(r, e *row) *row {
	if r.Case == "" || r.Case != e.Case || slices.ContainsFunc(lastOfEach(m.listedAlike(r)), func(o *row) bool {
		return o.contact == e.contact && (!o.at.Before(e.at) || o.Case == e.Case && isSpacetime(o) == isSpacetime(e))
	}) {
		return r
	}
	same := *r
	same.contact = e.contact
	return &same
}
