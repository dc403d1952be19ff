package rules

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// During a partition, two carriers can accept rows and decisions that a single carrier would refuse. If these
// affect a positive, its county is notified.

func isGrave(o nucleicpb.Outcome) bool {
	return o == nucleicpb.OutcomePositive || o == nucleicpb.OutcomeConflict
}

// samePersonAndUse reports whether two rows are of one person in one use.
func (l *history) samePersonAndUse(a, b *nucleicpb.Registered) bool {
	return bytes.Equal(a.Person, b.Person) && l.useAround(a.SampledAt) == l.useAround(b.SampledAt)
}

func (l *history) isGraveAt(at int64) bool {
	return len(l.uses) > 0 && isGrave(l.uses[l.useAround(at)].Verdict.Outcome)
}

// disputed returns the swabs in positive or conflicting uses that are marked single but share their tube, that a
// revision may have moved out of their use, or whose proposal is contested.
func (t *Tube) disputed() []nucleicpb.Registered {
	l, out := t.history, slices.Clone(t.contested)
	rows := slices.DeleteFunc(slices.Concat(l.swabs, l.revised), func(s nucleicpb.Registered) bool { return !l.isGraveAt(s.SampledAt) })
	for _, s := range rows {
		stays := func(o nucleicpb.Registered) bool { return l.samePersonAndUse(&s, &o) }
		shares := func(o nucleicpb.Registered) bool {
			return l.useAround(o.SampledAt) == l.useAround(s.SampledAt) && (!o.Pool.Single() || !bytes.Equal(o.Person, s.Person))
		}
		movedAway := !slices.ContainsFunc(l.swabs, stays)
		singleButShared := s.Pool.Single() && slices.ContainsFunc(l.swabs, shares)
		if movedAway || singleButShared || l.returnsPooled(&s) {
			out = append(out, s)
		}
	}
	for _, blind := range l.revisionsWithoutOriginal() {
		if i := slices.IndexFunc(rows, func(s nucleicpb.Registered) bool { return !nucleicpb.MoreThanApart(s.SampledAt, blind.SampledAt) }); i >= 0 {
			out = append(out, rows[i])
		}
	}
	return out
}

// returnsPooled reports whether s restored a void single swab as pooled, after its positive arrived.
func (l *history) returnsPooled(s *nucleicpb.Registered) bool {
	single := func(o nucleicpb.Registered) bool { return o.Pool.Single() && l.samePersonAndUse(s, &o) }
	before := func(r nucleicpb.Resulted) bool {
		return r.Outcome == nucleicpb.OutcomePositive && r.DoorAt < s.DoorAt && l.isAbout(&r, s.SampledAt)
	}
	rebinds := func(c nucleicpb.Corrected) bool {
		to, _ := c.Bound()
		return bytes.Equal(to.Person, s.Person) && to.Rev() == s.Rev()
	}
	becamePooled := !s.Pool.Single() && slices.ContainsFunc(l.voidSwabs, single)
	return becamePooled && slices.ContainsFunc(l.results, before) && !slices.ContainsFunc(l.voids, rebinds)
}

// revisionsWithoutOriginal lists the revisions that have no positive and whose original swab is not stored. The other
// carrier may have had the original in a positive pool.
func (l *history) revisionsWithoutOriginal() []nucleicpb.Registered {
	all := slices.Concat(l.swabs, l.revised, l.voidSwabs)
	return slices.DeleteFunc(slices.Clone(all), func(s nucleicpb.Registered) bool {
		first := func(o nucleicpb.Registered) bool { return bytes.Equal(o.Person, s.Person) && o.Rev() == 1 }
		positive := func(o nucleicpb.Registered) bool { return l.samePersonAndUse(&s, &o) && l.isGraveAt(o.SampledAt) }
		return s.Rev() == 1 || slices.ContainsFunc(all, first) || slices.ContainsFunc(l.swabs, positive)
	})
}

// VoidInPositives returns one void swab for each person who was removed from a use with a positive or a conflict.
func (t *Tube) VoidInPositives() (out []nucleicpb.Registered) {
	l := t.history
	for _, s := range t.void {
		twin := func(o nucleicpb.Registered) bool { return l.samePersonAndUse(&s, &o) }
		if l.isGraveAt(s.SampledAt) && !slices.ContainsFunc(l.swabs, twin) && !slices.ContainsFunc(out, twin) {
			out = append(out, s)
		}
	}
	return out
}

// readContested notes a swab for each site that a contested proposal concerns.
func (t *Tube) readContested(r machine.Reader) {
	prefix := pairKey(nil, tableContested, t.Code, nil)
	for _, e := range (Range{prefix, prefix, prefixEnd(prefix)}).List(r, nil, MaxTubeFacts) {
		effects := readProposal(r, e.Tube).Effects()
		var concerned []Member
		for _, m := range t.all {
			if m.SampledAt != 0 && slices.ContainsFunc(effects, func(e Effect) bool { return e.Person == [personSize]byte{} || bytes.Equal(e.Person[:], m.Person) }) {
				concerned = append(concerned, Member{Registered: m.Registered, Live: true})
			}
		}
		slices.SortStableFunc(concerned, func(a, b Member) int { return cmp.Compare(b.SampledAt, a.SampledAt) })
		t.contested = append(t.contested, firstOfEachSite(concerned)...)
	}
}

// addStrays appends each swab in more that needs a separate task, because its time or site is new.
func addStrays(strays, more []nucleicpb.Registered) []nucleicpb.Registered {
	for _, s := range more {
		if !slices.ContainsFunc(strays, func(o nucleicpb.Registered) bool { return o.SampledAt == s.SampledAt && bytes.Equal(o.Site, s.Site) }) {
			strays = append(strays, s)
		}
	}
	return strays
}
