package oracle

import (
	"slices"
	"time"
)

// under is a row as if it stood under another document.
func under(r *row, document Person) *row {
	if r.person == document {
		return r
	}
	moved := *r
	moved.person = document
	return &moved
}

// everywhere is a row under each document of its person, its own first.
func (m *Model) everywhere(r *row) (all []*row) {
	for _, document := range m.papers(r.person) {
		all = append(all, under(r, document))
	}
	return all
}

// allEditions are the rows of a row's reference under all documents of its person.
func (m *Model) allEditions(r *row) (all []*row) {
	for _, one := range m.everywhere(r) {
		all = append(all, m.editions(one)...)
	}
	return all
}

// last is the newest row in force under a row's document and reference; nil: there is none.
func (m *Model) last(r *row) (last *row) {
	for _, e := range where(m.editions(r), m.decided) {
		if last == nil || e.at.After(last.at) {
			last = e
		}
	}
	return last
}

// asListed is a row under the document that has the newest edition of its reference.
func (m *Model) asListed(r *row) *row {
	best, own := r, m.last(r)
	for _, one := range m.everywhere(r) {
		if e, was := m.last(one), m.last(best); e != nil && (was == nil || e.at.After(was.at)) && (own == nil || own.list == nil || own.list != e.list) {
			best = one
		}
	}
	return best
}

// follows reports whether a row is a later list's word on the event of another.
func follows(e, r *row) bool {
	return e.list != nil && tellsMore(e, r)
}

// tellsMore is follows, or the same of a lead.
func tellsMore(e, r *row) bool {
	return (e.lead != nil || e.list != nil && e.list != r.list) && e.at.After(r.at) && sameEvent(e, r)
}

func (r *row) saw(joined *row) bool {
	return !joined.at.After(r.sawJoined) && slices.Contains(r.sawUnder, joined.person)
}

// superseded reports whether an edition under a joined document has taken a row's place.
func (m *Model) superseded(r *row) bool {
	return slices.ContainsFunc(m.allEditions(r), func(e *row) bool {
		return e.person != r.person && m.decided(e) && (follows(e, r) && !(e.beside && min(e.contact, r.contact) != "" && e.contact != r.contact) || e.saw(r))
	})
}

// released reports whether a release has ended a row, or the one under a joined document that it follows.
func (m *Model) released(r *row) bool {
	return m.releasedHere(r) || m.decided(r) && slices.ContainsFunc(m.allEditions(r), func(e *row) bool {
		return e.person != r.person && r.Level <= e.Level && (tellsMore(r, e) || e.lead != nil && tellsMore(e, r)) && (m.decided(e) && m.releasedHere(e) || slices.ContainsFunc(e.releases, m.counts))
	})
}

// endingWith adds to the rows of a release, with their horizons, those of their events under joined documents.
// Another event there stays, and so does another reason beside a row.
func (m *Model) endingWith(named map[*row]time.Time) map[*row]time.Time {
	all := map[*row]time.Time{}
	for r := range named {
		for _, e := range m.allEditions(r) {
			ends := follows(r, e) || e.Level <= r.Level && (r.saw(e) || tellsMore(e, r) || tellsMore(r, e) || e.list != nil && e.list == r.list && e.Reason == r.Reason)
			if e.person != r.person && ends && m.decided(e) && !m.released(e) {
				all[e] = m.horizon(e)
			}
		}
	}
	for r := range all {
		asked := slices.ContainsFunc(m.editions(r), func(e *row) bool { _, is := named[e]; return is })
		for _, e := range where(m.editions(r), m.decided) {
			_, ends := all[e]
			stays := !asked && !ends && m.newest(e) && !m.superseded(e) && !m.released(e)
			if stays || (!m.newest(r) || m.superseded(r)) && e.at.After(r.at) && !sameEvent(e, r) {
				all[r] = earlier(all[r], e.at.Add(-time.Millisecond))
			}
		}
	}
	for r, horizon := range named {
		all[r] = horizon
	}
	for r := range all {
		otherCase := len(m.documents(r.person)) > 1 && slices.ContainsFunc(where(m.allEditions(r), m.runs), func(e *row) bool {
			_, ends := named[e]
			return !ends && e.Level <= r.Level && otherContact(e, r)
		})
		if otherCase || m.newest(r) && !m.superseded(r) && slices.ContainsFunc(where(m.editions(r), m.applies), func(e *row) bool {
			_, ends := all[e]
			return !ends && (e.Reason != r.Reason || m.apart(e, r, m.editions(r)) || (e.byRule || r.byRule) && !sameEvent(e, r)) && (e.byRule || m.runs(e) && e.Level <= r.Level)
		}) {
			all[r] = time.Time{}
		}
	}
	for r := range named { // what a list's row leaves under one document, it leaves under all
		for _, e := range m.allEditions(r) {
			if _, ends := all[e]; ends && r.list != nil && all[r].IsZero() && len(m.documents(r.person)) > 1 {
				all[e] = time.Time{}
			}
		}
	}
	return all
}
