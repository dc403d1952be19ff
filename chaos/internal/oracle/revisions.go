package oracle

import (
	"cmp"
	"reflect"
	"slices"
)

// revision is a row's reading after the approval of a list: the row's own list, or an earlier version.
type revision struct {
	reading
	event
	documents []Person // the documents whose rows it depends on; it counts while they are linked
}

// applyRevisions sets each row's reading to its last revision that counts.
func (m *Model) applyRevisions() {
	all := slices.Concat(m.rows, m.absent)
	for _, r := range where(all, func(r *row) bool { return r.list != nil || r.lead != nil || len(r.revisions) > 0 }) {
		r.reading = r.asSent
		for _, x := range r.revisions {
			if m.knows(x.event) && !slices.ContainsFunc(x.documents, func(p Person) bool { return !slices.Contains(m.consideredDocuments(r.person), p) }) {
				r.reading = x.reading
			}
		}
	}
	m.rows, m.absent = where(all, func(r *row) bool { return !r.absent }), where(all, func(r *row) bool { return r.absent })
}

// readings returns the current reading of every row.
func (m *Model) readings() map[*row]reading {
	all := map[*row]reading{}
	for _, r := range slices.Concat(m.rows, m.absent) {
		all[r] = r.reading
	}
	return all
}

// keepReadings records a revision for each changed row, and for the rows of the same list and document.
func (m *Model) keepReadings(readings map[*row]reading, changed []*row, documents func(*row) []Person) {
	for r, as := range readings {
		if slices.ContainsFunc(changed, func(c *row) bool { return c == r || c.list != nil && c.list == r.list && c.person == r.person }) {
			r.revisions = append(r.revisions, revision{as, m.recorded(), documents(r)})
		}
	}
}

// documentsWithRows returns the documents of r's person that have rows.
func (m *Model) documentsWithRows(r *row) []Person {
	return where(m.documents(r.person), func(p Person) bool {
		return slices.ContainsFunc(m.rows, func(e *row) bool { return e.person == p && (m.stored(e) || m.knows(e.imposed)) })
	})
}

// consideredDocuments are the documents under which a person's rows are read.
func (m *Model) consideredDocuments(p Person) []Person {
	if m.withoutLinks {
		return []Person{p}
	}
	return m.documents(p)
}

// revise evaluates the rows of a list that is being approved against the earlier versions, and then re-evaluates the
// later versions that now follow them. It returns the rows that changed.
func (m *Model) revise(l *list) (changed []*row, specified bool) {
	own := m.rowsOf(l)
	rows := where(m.rows, func(e *row) bool {
		return slices.Contains(own, e) || e.list != nil && !e.beside && m.decided(e) && slices.ContainsFunc(own, func(r *row) bool {
			return e.at.After(r.at) && slices.Contains(m.allVersions(r), e)
		})
	})
	slices.SortStableFunc(rows, func(a, b *row) int { return a.at.Compare(b.at) })
	imposed := map[*row]event{} // behind a cut
	for _, r := range m.rows {
		imposed[r] = r.imposed
	}
	m.revising = true
	defer func() {
		m.revising = false
		for _, r := range m.rows {
			if r.unseen = false; r.list == l {
				r.imposed = imposed[r]
			}
		}
	}()
	for _, r := range rows {
		fresh := func(e *row) bool { return e.list == l || slices.Contains(changed, e) }
		for _, e := range m.rows {
			e.unseen = false
		}
		if m.isRevisionUnspecified(r, l) || m.caseTwice(r) || r.list != l && m.released(r) {
			return nil, false
		}
		for _, e := range m.rows {
			if e.unseen = e.list == r.list || e.at.After(r.at); slices.Contains(own, e) {
				e.imposed = m.recorded()
			}
		}
		again := *r
		again.reading, again.releases = m.statement(r), nil
		continued, closed := m.read(&again)
		last := where(m.versions(m.asListed(&again)), m.newest)
		if differ(continued) || r.list != l && (r.Adds || m.mayKeep(r) || m.mayKeep(&again) || slices.ContainsFunc(continued, m.endedByTests) || slices.ContainsFunc(where(m.allVersions(r), m.decided), m.released)) {
			return nil, false
		}
		switch {
		case r.list == l && closed && !m.releasedHere(&again):
			r.out, changed = true, append(changed, r)
			continue
		case r.list != l && !slices.ContainsFunc(append(last, continued...), fresh):
		case r.list != l && len(where(own, func(e *row) bool { return slices.Contains(m.consideredDocuments(r.person), e.person) })) > 1:
			return nil, false // each document is read by itself
		case r.list != l && again.from.After(r.from) && !r.from.Equal(r.said.from):
			r.out, changed = true, append(changed, r, m.add(again))
		case !reflect.DeepEqual(r.reading, again.reading):
			r.reading, changed = again.reading, append(changed, r)
		}
		standing := where(m.allVersions(r), func(e *row) bool {
			return (e.person == r.person || e.person == m.asListed(&again).person) && m.now.Before(e.until) && m.applies(e)
		})
		for _, e := range standing {
			stays := leavesMatch(r, e) && !slices.ContainsFunc(standing, func(other *row) bool { return other != e && !leavesMatch(other, e) })
			if (r.said.Adds && !stays || m.leavesCase(r, e)) && !reflect.DeepEqual(e.reading, r.reading) {
				kept := again
				kept.reading, kept.beside = e.reading, true
				changed = append(changed, m.add(kept))
			}
		}
	}
	return changed, true
}

// add adds a row that exists only in a revision.
func (m *Model) add(r row) *row {
	r.asSent, r.revisions = r.reading, nil
	r.asSent.absent = true
	m.rows = append(m.rows, &r)
	return &r
}

// statement returns a row's terms without inheritance, under the current rules if its own rule set was reverted.
func (m *Model) statement(r *row) reading {
	said := row{reading: r.said}
	if s := m.ruleSets[r.cites]; s != nil && !m.published(s) {
		rule, from := m.rule(said.Reason), said.from
		if said.Level = cmp.Or(r.stated, rule.Level); said.fromContact() {
			from = m.EndOfDay(said.Contact)
		}
		said.until = from.Add(hours(cmp.Or(said.Hours, rule.Hours)))
	}
	return said.reading
}

// isRevisionUnspecified reports whether the model leaves a row's reading at an approval unspecified: a later restriction of
// its table will not follow the row, or has inherited from a withdrawn version.
func (m *Model) isRevisionUnspecified(r *row, l *list) bool {
	return slices.ContainsFunc(m.table(r), func(e *row) bool {
		inherits := slices.ContainsFunc(m.allVersions(r), func(x *row) bool {
			return m.knows(x.imposed) && x.list != l && !m.decided(x) && !x.out && follows(e, x)
		})
		unfollowing := r.list == l && (e.list == nil || !slices.Contains(m.allVersions(r), e)) && aboutSame(e, r)
		return m.decided(e) && !e.at.Before(r.at) && (inherits || unfollowing)
	})
}

// hiddenFrom reports whether the re-evaluation of r ignores e's release, because e is on r's list or will follow r.
func (m *Model) hiddenFrom(r, e *row) bool {
	return e.unseen && (e.list == r.list || e.list != nil && m.knows(e.imposed) && !m.withdrawn(e.list) && slices.Contains(m.allVersions(r), e))
}
