package oracle

import (
	"reflect"
	"slices"
)

// undo re-evaluates the later versions of the lists as if the lists did not exist, as their withdrawal does. It returns
// the rows that changed.
func (m *Model) undo(lists []*list) (changed []*row, specified bool) {
	isGone := func(e *row) bool { return slices.Contains(lists, e.list) || slices.Contains(lists, e.lead) }
	gone := where(m.rows, func(e *row) bool { return isGone(e) && m.decided(e) && (e.lead == nil || m.knows(e.lead.approved)) })
	rows := where(m.rows, func(e *row) bool {
		return (e.list != nil || e.lead != nil) && !isGone(e) && m.decided(e) && !m.released(e) && slices.ContainsFunc(gone, func(x *row) bool {
			return e.at.After(x.at) && slices.Contains(m.allVersions(x), e)
		})
	})
	slices.SortStableFunc(rows, func(a, b *row) int { return a.at.Compare(b.at) })
	m.revising = true
	defer func() { m.revising = false }()
	for _, r := range rows {
		if r.said.Adds || m.mayKeep(r) || slices.ContainsFunc(m.table(r), func(e *row) bool { return e.person != r.person || e.Source != r.Source || m.released(e) }) {
			return nil, false
		}
		again, touched, specified := m.without(r, gone, changed)
		if !specified {
			return nil, false
		}
		if touched && !reflect.DeepEqual(r.reading, again) {
			r.reading, changed = again, append(changed, r)
		}
	}
	return changed, true
}

// without returns r's reading without the rows in gone. touched reports whether r had followed a gone or changed row.
func (m *Model) without(r *row, gone, changed []*row) (_ reading, touched, specified bool) {
	hide := func(rows []*row) {
		for _, e := range m.rows {
			e.unseen = e == r || r.list != nil && e.list == r.list || e.at.After(r.at) || slices.Contains(rows, e)
		}
	}
	defer func() {
		for _, e := range m.rows {
			e.unseen = false
		}
	}()
	hide(nil)
	touched = slices.ContainsFunc(m.versions(r), func(e *row) bool { return slices.Contains(gone, e) && (updatesEvent(r, e) || m.newest(e)) })
	hide(gone)
	again := *r
	again.reading, again.releases = m.statement(r), nil
	again.contact = r.contact
	continued, _ := m.read(&again)
	touched = touched || slices.ContainsFunc(append(where(m.versions(r), m.newest), continued...), func(e *row) bool { return slices.Contains(changed, e) })
	left := where(m.versions(r), func(e *row) bool {
		return m.knows(e.imposed) && !e.out && updatesEvent(r, e) && (slices.Contains(gone, e) || e.list != nil && m.withdrawn(e.list))
	})
	if len(continued) == 0 && len(left) > 0 {
		if was := m.remnant(left[len(left)-1], &again); len(left) > 1 || slices.ContainsFunc(where(m.versions(r), m.decided), func(e *row) bool { return !e.at.Before(was.at) }) {
			return reading{}, false, false
		} else if m.continues(&again, was) {
			m.inherit(&again, was)
			return again.reading, touched, true
		}
	}
	touched = touched && (r.lead == nil || len(continued) > 0)
	return again.reading, touched, !differ(continued) && !slices.ContainsFunc(continued, m.endedByTests)
}

// remnant returns the withdrawn row was without its test conditions, and without the contact and end that by omits.
func (m *Model) remnant(was, by *row) *row {
	left, from := *was, was.from
	if left.Negatives, left.ended = 0, nil; by.fromContact() && by.Contact == was.Contact {
		from = m.EndOfDay(was.Contact)
	} else {
		left.Contact = 0
	}
	if by.Hours == 0 {
		if len(was.former) == 0 {
			left.termAt = earlier(left.from, left.at)
		}
		left.until = from.Add(hours(m.rulesAt(left.termAt, m.published).rule(was.Reason).Hours))
	}
	return &left
}

// hasWithdrawnTerm reports whether a match has a start, an end or test conditions that only a withdrawn version stated.
func (m *Model) hasWithdrawnTerm(r *row) bool {
	only := func(stated bool, said reading, same func(reading) bool) bool {
		return stated && same(said) && !slices.ContainsFunc(m.table(r), func(e *row) bool { return m.decided(e) && same(e.reading) })
	}
	return slices.ContainsFunc(m.table(r), func(e *row) bool {
		said, before := row{reading: e.said}, !e.at.After(r.at)
		return e.list != nil && m.knows(e.imposed) && m.withdrawn(e.list) &&
			(only(said.Anew, e.said, func(x reading) bool { return x.from.Equal(r.from) }) ||
				before && only(said.Hours != 0 || said.fromContact(), e.said, func(x reading) bool { return x.until.Equal(r.until) }) ||
				before && only(said.Negatives > 0, e.said, func(x reading) bool { return x.Negatives == r.Negatives }))
	})
}
