package oracle

import (
	"slices"
	"time"
)

// under returns a row as if it were stored under another document.
func under(r *row, document Person) *row {
	if r.person == document {
		return r
	}
	moved := *r
	moved.person = document
	return &moved
}

// underEachDocument returns a copy of a row under each of its person's documents, the row's own document first.
func (m *Model) underEachDocument(r *row) (all []*row) {
	for _, document := range m.consideredDocuments(r.person) {
		all = append(all, under(r, document))
	}
	return all
}

// allVersions returns the rows with r's reference, under all of its person's documents.
func (m *Model) allVersions(r *row) (all []*row) {
	for _, one := range m.underEachDocument(r) {
		all = append(all, m.versions(one)...)
	}
	return all
}

// last is the newest row in force under a row's document and reference; nil: there is none.
func (m *Model) last(r *row) (last *row) {
	for _, e := range where(m.versions(r), m.decided) {
		if last == nil || e.at.After(last.at) {
			last = e
		}
	}
	return last
}

// asListed returns r under the document that has the newest version of r's reference.
func (m *Model) asListed(r *row) *row {
	best, own := r, m.last(r)
	for _, one := range m.underEachDocument(r) {
		if e, was := m.last(one), m.last(best); e != nil && (was == nil || e.at.After(was.at)) && (own == nil || own.list == nil || own.list != e.list) {
			best = one
		}
	}
	return best
}

// follows reports whether e is a later list's row about the same event as r.
func follows(e, r *row) bool {
	return e.list != nil && updatesEvent(e, r)
}

// updatesEvent is like follows, but e may also come from a lead.
func updatesEvent(e, r *row) bool {
	return (e.lead != nil || e.list != nil && e.list != r.list) && e.at.After(r.at) && sameEvent(e, r)
}

func (r *row) saw(joined *row) bool {
	return !joined.at.After(r.sawJoined) && slices.Contains(r.sawUnder, joined.person)
}

// superseded reports whether a version under a linked document has replaced a row.
func (m *Model) superseded(r *row) bool {
	return slices.ContainsFunc(m.allVersions(r), func(e *row) bool {
		return e.person != r.person && m.decided(e) && (follows(e, r) && !(e.beside && min(e.contact, r.contact) != "" && e.contact != r.contact) || e.saw(r))
	})
}

// released reports whether a release has ended a row, or the row that it follows under a linked document.
func (m *Model) released(r *row) bool {
	return m.releasedHere(r) || m.decided(r) && slices.ContainsFunc(m.allVersions(r), func(e *row) bool {
		return e.person != r.person && r.Level <= e.Level && (updatesEvent(r, e) || e.lead != nil && updatesEvent(e, r)) && (m.decided(e) && m.releasedHere(e) || slices.ContainsFunc(e.releases, m.counts))
	})
}

// endingWith extends a release's rows, with their horizons, by the rows of the same events under linked documents. Other
// events under those documents stay in force, and so do rows with another reason.
func (m *Model) endingWith(named map[*row]time.Time) map[*row]time.Time {
	all := map[*row]time.Time{}
	for r := range named {
		for _, e := range m.allVersions(r) {
			ends := follows(r, e) || e.Level <= r.Level && (r.saw(e) || updatesEvent(e, r) || updatesEvent(r, e) || e.list != nil && e.list == r.list && e.Reason == r.Reason)
			if e.person != r.person && ends && m.decided(e) && !m.released(e) {
				all[e] = m.horizon(e)
			}
		}
	}
	for r := range all {
		asked := slices.ContainsFunc(m.versions(r), func(e *row) bool { _, is := named[e]; return is })
		for _, e := range where(m.versions(r), m.decided) {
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
		otherCase := len(m.documents(r.person)) > 1 && slices.ContainsFunc(where(m.allVersions(r), m.runs), func(e *row) bool {
			_, ends := named[e]
			return !ends && e.Level <= r.Level && otherContact(e, r)
		})
		if otherCase || m.newest(r) && !m.superseded(r) && slices.ContainsFunc(where(m.versions(r), m.applies), func(e *row) bool {
			_, ends := all[e]
			return !ends && (e.Reason != r.Reason || m.apart(e, r, m.versions(r)) || (e.byRule || r.byRule) && !sameEvent(e, r)) && (e.byRule || m.runs(e) && e.Level <= r.Level)
		}) {
			all[r] = time.Time{}
		}
	}
	for r := range named { // a row that a list's release spares under one document is spared under all
		for _, e := range m.allVersions(r) {
			if _, ends := all[e]; ends && r.list != nil && all[r].IsZero() && len(m.documents(r.person)) > 1 {
				all[e] = time.Time{}
			}
		}
	}
	return all
}
