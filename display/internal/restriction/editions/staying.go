package editions

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// Staying are the restrictions that stay in force beside the row that was read last: all if it adds, and else
// those that its list has no row for, because that was not sent or their case is left out.
func (t *Table) Staying(adds bool, f *displaypb.Restricted, at int64) []*rules.Held {
	return slices.DeleteFunc(t.unexpired(f, at), func(h *rules.Held) bool { return !adds && !t.lacks(h) })
}

// isSent reports whether one of Listed is more than a note on another row.
func isSent(row *displaypb.Restricted) bool { return row.Person != displaypb.Person{} }

// lacks reports whether no row that was sent takes the place of a restriction.
func (t *Table) lacks(h *rules.Held) bool {
	if !t.Strict || !h.IsListRow() {
		return false
	}
	if references.OfSearch(&h.Fact) {
		return !slices.ContainsFunc(t.Listed, func(row *displaypb.Restricted) bool { return isSent(row) && references.SearchReplaces(row, &h.Fact) })
	}
	p, was, id := t.paired, t.contactOf(&h.Fact), t.episodeOf(h)
	if own := slices.DeleteFunc(slices.Clone(t.Listed), func(row *displaypb.Restricted) bool { return p.ids[t.contactOf(row)] != id }); len(own) > 0 {
		return !isSent(slices.MinFunc(own, func(a, b *displaypb.Restricted) int {
			return cmp.Or(trueFirst(t.contactOf(a) == was, t.contactOf(b) == was), trueFirst(a.Cause == h.Fact.Cause, b.Cause == h.Fact.Cause), trueFirst(isSent(a), isSent(b)))
		}))
	}
	lacks := h.Fact.Episode != 0 || was.caseName != "" && cmp.Or(p.find(id), &episode{}).listed
	for _, row := range t.Listed {
		switch e := p.find(p.ids[t.contactOf(row)]); {
		case e != nil && e.current:
		case !isSent(row): // it may have been rejected for its new reason
			lacks = lacks || e == nil || displaypb.SameText(row.Evidence, h.Fact.Evidence)
		case t.contactOf(row).cause == was.cause:
		case displaypb.SameText(was.caseName, row.Evidence), len(p.rows) == 1 && p.only(was.cause) != nil: // it has become something else
			return false
		}
	}
	return lacks
}

// Leaves reports whether the row that was read last takes the place of none of some restrictions.
func (t *Table) Leaves(live []*rules.Held) bool {
	return !slices.ContainsFunc(live, func(h *rules.Held) bool { return !t.lacks(h) })
}
