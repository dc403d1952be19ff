package rules

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// To keep swabs cheap, a roster holds one swab per person, and a middle store does not record who was swabbed in a span
// (five minutes). If that would lose swabs that the uses depend on, the fact carries copies of them ("recalls"), and both
// stores keep the copies. A single swab always carries a copy of itself, because the other carrier may hold a row that
// replaces it, or another person in its tube.

// withRecalls adds Recalls to the fact that was just validated.
func (m *Machine) withRecalls(r machine.Reader, raw []byte) []byte {
	switch f := &m.fact; {
	case f.Kind == nucleicpb.KindCorrected, f.Kind == nucleicpb.KindDecided: // raw may void or reassign a swab
	case f.Kind != nucleicpb.KindRegistered, !f.Registered.Pool.Single() && !m.tube(r, f.Registered.Tube).mayRecall(r, &f.Registered):
		return raw
	}
	var f nucleicpb.Fact
	switch kind, _ := f.Decode(raw); {
	case kind == nucleicpb.KindRegistered && f.Registered.Pool.Single() && len(m.tube(r, f.Tube()).members) == 0: // nothing to read
		f.Registered.Recalls = nucleicpb.AppendRecalled(nil, f.Registered)
	case kind == nucleicpb.KindRegistered:
		f.Registered.Recalls = m.tube(r, f.Tube()).recalls(r, &f)
	case kind == nucleicpb.KindCorrected && len(f.Corrected.Person) > 0:
		f.Corrected.Recalls = m.tube(r, f.Tube()).recalls(r, &f)
	default:
		return raw
	}
	return f.Append(make([]byte, 0, 2*len(raw)))
}

func (t *tube) mayRecall(r machine.Reader, reg *nucleicpb.Registered) bool {
	return reg.Rev() > 1 || t.sum.corrected || t.awaitsUpgrade(r, reg)
}

// awaitsUpgrade reports whether a swab may begin another use of a barcode that has no fact of versionAmendments.
// The swab then recalls itself, which makes it such a fact: see index.go.
func (t *tube) awaitsUpgrade(r machine.Reader, reg *nucleicpb.Registered) bool {
	return reg.Person != nil && (t.mayOpenUse(reg.SampledAt) || t.sum.results > 1) && !t.upgraded(r)
}

// recalls encodes the swab that f displaces from the roster, and the swabs that share a span with a void swab.
func (t *tube) recalls(r machine.Reader, f *nucleicpb.Fact) (out []byte) {
	l := historyOf(r, t, f.Registered.SampledAt).with(f)
	for _, s := range l.sharingSpanWithVoid() {
		out = nucleicpb.AppendRecalled(out, s)
	}
	var loser nucleicpb.Registered
	reg := swabOf(f)
	if body := t.registration(reg.Person); reg.Again == 0 && body != nil && loser.Decode(body) == nil && idOf(&reg) != idOf(&loser) {
		if loser.StandsOver(nil, &reg, nil) {
			loser = reg
		}
		out = nucleicpb.AppendRecalled(out, loser)
	}
	if reg.Pool.Single() || out == nil && t.awaitsUpgrade(r, &reg) {
		return nucleicpb.AppendRecalled(out, reg)
	}
	return out
}

// sharingSpanWithVoid lists the swabs that share a span with a void swab, and that no fact has yet recalled for middle stores.
func (l *history) sharingSpanWithVoid() []nucleicpb.Registered {
	void, named := appendSpans(nil, l.voidSwabs), l.named()
	return slices.DeleteFunc(slices.Concat(l.swabs, l.revised), func(s nucleicpb.Registered) bool {
		return !slices.Contains(void, nucleicpb.SpanOf(s.SampledAt)) || named[idOf(&s)]
	})
}

// named returns the IDs of the swabs that were recalled, created by a rebinding, or anonymised.
func (l *history) named() map[swabID]bool {
	ids := idsOf(l.recalled)
	for i := range l.swabs {
		if s := &l.swabs[i]; nucleicpb.IsNameless(s.Person) {
			ids[idOf(s)] = true
		}
	}
	for i := range l.voids {
		if b, ok := l.voids[i].Bound(); ok {
			ids[idOf(&b)] = true
		}
	}
	return ids
}

// swabID identifies a registration within its tube.
type swabID struct {
	person    [personSize]byte
	sampledAt int64
	revision  uint32
}

func idOf(s *nucleicpb.Registered) swabID {
	id := swabID{sampledAt: s.SampledAt, revision: s.Rev()}
	copy(id.person[:], s.Person)
	return id
}

func idsOf(lists ...[]nucleicpb.Registered) map[swabID]bool {
	ids := map[swabID]bool{}
	for _, swabs := range lists {
		for i := range swabs {
			ids[idOf(&swabs[i])] = true
		}
	}
	return ids
}

func (m *Machine) foldRecalls(tx machine.Tx, tube, recalls []byte) {
	for s := range nucleicpb.Recalled(tube, recalls) {
		t := m.tube(tx, tube)
		m.value = s.Append(m.value[:0])
		m.storeSwab(tx, t, tableRecalled, &s, m.value)
		t.tally = nil
	}
}

// addRecalled adds the swabs that are stored only as recalls. They matter only with a correction, a revision or a finding.
func (l *history) addRecalled(r machine.Reader, t *tube) {
	if !t.sum.corrected && !t.sum.hasNonNegative && !slices.ContainsFunc(l.voidSwabs, isNameless) &&
		!slices.ContainsFunc(t.members, func(m member) bool { return m.revision > 1 }) {
		return
	}
	held := idsOf(l.swabs, l.voidSwabs)
	for s := range t.swabRows(r, tableRecalled) {
		if s.SampledAt < l.since {
			return
		}
		s.Again = 1 // it has no place in the roster
		list := &l.swabs
		if s.Rev() <= t.voided(s.Person) {
			list = &l.voidSwabs
		}
		if l.recalled = append(l.recalled, s); !held[idOf(&s)] {
			*list = append(*list, s)
		}
	}
}
