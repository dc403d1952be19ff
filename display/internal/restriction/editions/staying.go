package editions

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// Staying returns the earlier restrictions that remain in force beside f, which must be the row last
// passed to Follow. If the row only adds to the table, all unexpired restrictions remain. Otherwise a
// restriction remains if the list has no row to replace it, because that row was rejected or skipped, or
// the file omits its case.
func (t *Table) Staying(adds bool, f *displaypb.Restricted, at int64) []*rules.Held {
	return slices.DeleteFunc(t.unexpired(f, at), func(h *rules.Held) bool { return !adds && !t.lacksReplacement(h) })
}

// isSent reports whether an element of Table.Listed was really sent. The others are only mentioned by
// another row, and have no Person.
func isSent(row *displaypb.Restricted) bool { return row.Person != displaypb.Person{} }

// lacksReplacement reports whether the list being read has no sent row that replaces the earlier restriction h.
func (t *Table) lacksReplacement(h *rules.Held) bool {
	if !t.Strict || !h.IsListRow() {
		return false
	}
	if references.OfSearch(&h.Fact) {
		return !slices.ContainsFunc(t.Listed, func(row *displaypb.Restricted) bool { return isSent(row) && references.SearchReplaces(row, &h.Fact) })
	}
	p, oldContact, id := t.paired, t.contactOf(&h.Fact), t.episodeOf(h)
	// If rows of the file are paired with h's episode, the closest of them must have been sent.
	if pairedRows := slices.DeleteFunc(slices.Clone(t.Listed), func(row *displaypb.Restricted) bool { return p.ids[t.contactOf(row)] != id }); len(pairedRows) > 0 {
		return !isSent(slices.MinFunc(pairedRows, func(a, b *displaypb.Restricted) int {
			return cmp.Or(trueFirst(t.contactOf(a) == oldContact, t.contactOf(b) == oldContact), trueFirst(a.Cause == h.Fact.Cause, b.Cause == h.Fact.Cause), trueFirst(isSent(a), isSent(b)))
		}))
	}
	// No row is paired with h's episode. A known episode then stays, unless a row replaces it with another cause.
	stays := h.Fact.Episode != 0 || oldContact.caseName != "" && cmp.Or(p.find(id), &episode{}).listed
	for _, row := range t.Listed {
		switch e := p.find(p.ids[t.contactOf(row)]); {
		case e != nil && e.current: // the row continues another episode
		case !isSent(row): // possibly h's own row, rejected because of its new cause
			stays = stays || e == nil || displaypb.SameText(row.Evidence, h.Fact.Evidence)
		case t.contactOf(row).cause == oldContact.cause:
		case displaypb.SameText(oldContact.caseName, row.Evidence), len(p.rows) == 1 && p.only(oldContact.cause) != nil: // h's cause has changed, as from contact to case
			return false
		}
	}
	return stays
}

// Leaves reports whether all of the given restrictions remain in force beside the row last passed to Follow.
func (t *Table) Leaves(live []*rules.Held) bool {
	return !slices.ContainsFunc(live, func(h *rules.Held) bool { return !t.lacksReplacement(h) })
}
