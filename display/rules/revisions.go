package rules

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/stored"
)

// takeAlone adds the form that a restriction has without linked documents. counts says whether that form applies.
func (s *State) takeAlone(f *displaypb.ReadAlone, r *displaypb.Restricted, counts bool) {
	sentAgain := func(h Held) bool { return h.Fact.Same(r) }
	if r == nil || s.isAfterUntil(r.At) || slices.ContainsFunc(s.Held, sentAgain) {
		return
	}
	alone := Held{ID: displaypb.FactID(f.Restriction), Fact: *r}
	i := slices.IndexFunc(s.Held, func(h Held) bool { return rowset.Unsigned(h.Fact) == f.InPlaceOf })
	switch {
	case counts && f.InPlaceOf == displaypb.ID{}:
		s.Held = append(s.Held, alone)
	case counts && i >= 0:
		r.Approver = s.Held[i].Fact.Approver
		s.Otherwise, s.Held[i].Fact = append(s.Otherwise, s.Held[i]), *r
	default:
		s.Otherwise = append(s.Otherwise, alone)
	}
}

func (s *State) takeRevisions(entries []stored.Entry, joined *rowset.Joined) {
	if len(entries) == 0 || joined.Lists == nil {
		return
	}
	all, counting := rowset.Revisions(entries, joined)
	for _, f := range all {
		s.Otherwise = append(s.Otherwise, s.revised(f)...)
	}
	for _, f := range counting {
		s.Revise(f)
	}
}

// revised returns a revision's restrictions, for those of its rows that the state has.
func (s *State) revised(f *displaypb.RowsRevised) (out []Held) {
	rows := slices.Concat(s.Held, s.Waiting)
	for _, revisedRow := range f.Rows {
		i := slices.IndexFunc(rows, func(h Held) bool { return cmp.Or(h.List, h.Row) == f.Of && h.Row == revisedRow.Row })
		restriction, ok := stored.DecodeRestricted(revisedRow.Restriction)
		if i < 0 || !ok {
			continue
		}
		h := Held{ID: revisedRow.ID, Fact: *restriction, List: rows[i].List, Matched: rows[i].Matched, Row: revisedRow.Row, Revision: f.Revision, Beside: revisedRow.Beside, KeptOut: revisedRow.KeptOut}
		if !h.KeptOut {
			h.Fact.Approver = rows[i].Fact.Approver
		}
		if s.Editions != nil {
			h.ShortenedTo = s.Editions.ShortenedTo(&h.Fact)
		}
		out = append(out, h)
	}
	return out
}

// Revise replaces the state's rows by their revised forms. It does not recompute replacements or releases.
func (s *State) Revise(f *displaypb.RowsRevised) {
	revised := s.revised(f)
	if len(revised) > 0 && revised[0].Matched != (displaypb.ID{}) {
		s.reviseMatch(revised[0])
		return
	}
	for _, rows := range [...]*[]Held{&s.Held, &s.Waiting} {
		*rows = slices.DeleteFunc(*rows, func(h Held) bool {
			isRevised := slices.ContainsFunc(revised, func(newer Held) bool { return newer.Row == h.Row })
			if isRevised {
				s.Otherwise = append(s.Otherwise, h)
			}
			return isRevised
		})
	}
	for _, h := range revised {
		if h.Fact.Approver != "" {
			s.Held = append(s.Held, h)
		} else {
			s.Waiting = append(s.Waiting, h)
		}
	}
}

// reviseMatch keeps the id and the approver of a match, of which each carrier may have its own.
func (s *State) reviseMatch(revised Held) {
	for _, rows := range [...][]Held{s.Held, s.Waiting} {
		for i := range rows {
			if h := &rows[i]; h.Row == revised.Row {
				revised.ID, revised.Fact.Approver = h.ID, h.Fact.Approver
				s.Otherwise, *h = append(s.Otherwise, *h), revised
			}
		}
	}
}
