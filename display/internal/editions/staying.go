package editions

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
	"qianma/display/rules"
)

// staying are the restrictions that stay in force beside a row: all if it adds, and else those that
// its list has no row for, because that was rejected or their case is left out.
func (p *pass) staying(t *Table, said *Said, row *rules.Held, at int64) []*rules.Held {
	f := &row.Fact
	if said.Adds {
		return t.unexpired(f, at)
	}
	stored := FactsOn(p.states, row.List)
	i := slices.Index(stored, f)
	if !t.Strict || i < 0 {
		return nil
	}
	stored[i] = &said.Fact
	return slices.DeleteFunc(t.unexpired(f, at), func(h *rules.Held) bool {
		stays := h.List != displaypb.ID{} && (t.lacksRow(FactsOn(p.states, row.List), said, h) || decisions.IsExposure(f.Cause) && t.lacksCase(stored, h))
		return !stays
	})
}

// lacksRow reports whether the file has a row for a restriction that is not among the stored ones.
func (t *Table) lacksRow(stored []*displaypb.Restricted, said *Said, h *rules.Held) bool {
	isFor := func(row *displaypb.Restricted) bool {
		return row.Cause == h.Fact.Cause && t.contactOf(row).with == t.contactOf(&h.Fact).with && !t.otherContact(Stated{}, row, h)
	}
	unsent := func(row *displaypb.Restricted) bool { // it may have been rejected for its new reason or day
		return t.contactOf(row).with == t.contactOf(&h.Fact).with && !slices.ContainsFunc(stored, func(f *displaypb.Restricted) bool {
			sent := f.Cause == row.Cause && f.Evidence == row.Evidence && (row.LastContact == 0 || f.LastContact == row.LastContact)
			return sent || t.continues(Stated{Contact: f.LastContact}, f, h)
		})
	}
	others := said.withOthers(nil)
	return (slices.ContainsFunc(others, isFor) || slices.ContainsFunc(others, unsent)) && !slices.ContainsFunc(stored, isFor)
}

// lacksCase reports whether all exposures among the stored rows are to other cases than a restriction's.
func (t *Table) lacksCase(stored []*displaypb.Restricted, h *rules.Held) bool {
	tellsOf := func(row *displaypb.Restricted) bool {
		in := Stated{Contact: row.LastContact}
		return row.Evidence == h.Fact.Evidence || decisions.IsExposure(row.Cause) && !(t.NamesCase(row) && (t.otherContact(in, row, h) || t.laterContact(in, row, h)))
	}
	return decisions.IsExposure(h.Fact.Cause) && !slices.ContainsFunc(stored, tellsOf) && t.NamesCase(&h.Fact)
}
