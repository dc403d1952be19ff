package rules

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// correctionFactsMax is a higher limit on facts for corrections, so that a tube at MaxTubeFacts can still be corrected.
const correctionFactsMax = MaxTubeFacts + MaxTubeFacts/2

// decideCorrected completes a correction from stored state, so that the fact itself names the voided row and its
// replacement. A consumer can then apply it without other data.
func (m *Machine) decideCorrected(r machine.Reader, c *nucleicpb.Corrected) machine.Decision {
	if m.version < versionUses || len(c.Person) > 0 {
		c.TestedAt = 0 // the first release has no such field
	}
	if m.version < versionAmendments || len(c.Person) > 0 {
		c.ReportedAt, c.Status = 0, nucleicpb.StatusFinal
	}
	t := m.tube(r, c.Tube)
	if m.isFull(t.head, t.sum.facts, c.CorrectedAt, correctionFactsMax) {
		return rejected(TubeCrowded)
	}
	if len(c.Person) == 0 {
		return m.voidResult(t, c)
	}
	return m.voidRegistration(r, t, c)
}

func (m *Machine) voidRegistration(r machine.Reader, t *tube, c *nucleicpb.Corrected) machine.Decision {
	bound, rebinds := c.Bound()
	swabs := t.swabsOf(r, c.Person)
	if m.version < versionUses {
		swabs = slices.DeleteFunc(swabs, func(s nucleicpb.Registered) bool { return s.Again != 0 })
	}
	held, ok := correctedSwab(swabs, bound.SampledAt)
	if !ok || c.Revision > held.Rev() {
		return rejected(RegistrationNone)
	}
	if c.Revision == 0 {
		c.Revision = held.Rev()
	}
	var twin *nucleicpb.Registered
	next := m.replacementSwab(t, c, held, bound)
	next.Outlives = m.findings.Outlives(r, m.retention(r), next)
	if code := cmp.Or(m.swabTooLate(r, &held), m.swabTooLate(r, next)); code != "" {
		return rejected(code)
	}
	if rebinds {
		if m.version >= versionAmendments && !bytes.Equal(next.Person, c.Person) && t.holds([personSize]byte(next.Person)) {
			if twin = t.swabInSameUse(r, next); twin == nil || twin.Again != 0 { // their place in the roster is taken by a swab of another use
				next.Again = 1
			}
		}
		c.Rebind = next.Append(nil)
	}
	checksRebinding := rebinds && m.version >= versionAmendments
	switch known, _ := findIdentity(t.head, m.fact.AppendIdentity(nil)); {
	case known && (!checksRebinding || t.reboundAs(c, &bound)):
		return duplicate
	case t.voided(c.Person) >= c.Revision:
		return rejected(AlreadyCorrected)
	case twin != nil && twin.Pool != next.Pool: // only one of the two would count
		return rejected(PoolMismatch)
	case checksRebinding && next.Pool.Cap() < held.Pool.Cap() && t.lacksRoom(r, next, c.Person):
		return rejected(PoolMismatch)
	}
	d := accepted(c.AppendFact(nil))
	lost := slices.DeleteFunc(swabs, func(s nucleicpb.Registered) bool {
		kept := bytes.Equal(bound.Person, c.Person) && bound.SampledAt == s.SampledAt
		return kept || s.Rev() <= t.voided(c.Person) || s.Rev() > c.Revision
	})
	if len(lost) > 1 || m.version >= VersionFindings && m.findings.VoidsAlong(r, c) {
		d.Code = OtherSwabsVoided
	}
	return d
}

// swabsOf lists a person's registrations in all uses of a label, void ones too.
func (t *tube) swabsOf(r machine.Reader, person []byte) []nucleicpb.Registered {
	swabs := slices.Collect(t.swabRows(r, tableOverflow))
	readVerdicts(t.head, func(f *nucleicpb.Fact) {
		if f.Kind == nucleicpb.KindRegistered {
			swabs = append(swabs, f.Registered)
		}
	})
	var first nucleicpb.Registered
	if body := t.registration(person); body != nil && first.Decode(body) == nil {
		swabs = append(swabs, first)
	}
	return slices.DeleteFunc(swabs, func(s nucleicpb.Registered) bool { return !bytes.Equal(s.Person, person) })
}

// correctedSwab returns the swab that a correction refers to. Among the swabs with the highest revision, that is the
// nearest to at, or the latest if at is 0.
func correctedSwab(swabs []nucleicpb.Registered, at int64) (_ nucleicpb.Registered, ok bool) {
	if len(swabs) == 0 {
		return nucleicpb.Registered{}, false
	}
	at = cmp.Or(at, math.MaxInt64)
	off := func(s *nucleicpb.Registered) int64 { return max(at, s.SampledAt) - min(at, s.SampledAt) }
	return slices.MaxFunc(swabs, func(a, b nucleicpb.Registered) int {
		return cmp.Or(cmp.Compare(a.Rev(), b.Rev()), cmp.Compare(off(&b), off(&a)))
	}), true
}

// swabInSameUse returns a swab that reg's person already has in the same use and that reg does not revise, or nil.
func (t *tube) swabInSameUse(r machine.Reader, reg *nucleicpb.Registered) *nucleicpb.Registered {
	l := historyOf(r, t, reg.SampledAt)
	l.computeUses(reg.SampledAt, nil)
	for _, s := range l.swabsOfUse(nucleicpb.UseAt(l.uses, reg.SampledAt)) {
		if bytes.Equal(s.Person, reg.Person) && s.Rev() >= reg.Rev() {
			return &s
		}
	}
	return nil
}

// lacksRoom reports whether other people already fill reg's pool; from is the person who loses the swab. A
// positive is exempt: a smaller pool does not lower its risk, and the change needs approval.
func (t *tube) lacksRoom(r machine.Reader, reg *nucleicpb.Registered, from []byte) bool {
	l := historyOf(r, t, reg.SampledAt)
	l.computeUses(reg.SampledAt, nil)
	return !l.isGraveAt(reg.SampledAt) && reg.Pool.Cap() <= len(slices.DeleteFunc(l.swabsOfUse(nucleicpb.UseAt(l.uses, reg.SampledAt)), func(s nucleicpb.Registered) bool {
		return bytes.Equal(s.Person, from) || bytes.Equal(s.Person, reg.Person)
	}))
}

// reboundAs reports whether the swab that c names was already reassigned with every value in stated.
func (t *tube) reboundAs(c *nucleicpb.Corrected, stated *nucleicpb.Registered) bool {
	return slices.ContainsFunc(readVerdicts(t.head, func(*nucleicpb.Fact) {}).voids, func(held nucleicpb.Corrected) bool {
		b, _ := held.Bound()
		sameSwab := bytes.Equal(held.Person, c.Person) && held.Revision == c.Revision
		sameDetails := unstatedOr(stated.Pool, b.Pool) && unstatedOr(stated.SampledAt, b.SampledAt)
		return sameSwab && sameDetails && bytes.Equal(b.Person, stated.Person)
	})
}

// replacementSwab fills in a replacement registration's missing fields from the old registration, and gives it a
// revision that is not void.
func (m *Machine) replacementSwab(t *tube, c *nucleicpb.Corrected, old, bound nucleicpb.Registered) *nucleicpb.Registered {
	next := old
	next.Tube, next.Person, next.Again, next.DoorAt = t.code, bound.Person, 0, c.DoorAt
	next.Flags, next.Recalls = bound.Flags, nil
	if len(bound.Division) > 0 || m.version < versionUses { // otherwise the swab keeps its county
		next.Division = bound.Division
	}
	if bound.Pool != nucleicpb.PoolUnknown {
		next.Pool = bound.Pool
	}
	if bound.SampledAt != 0 {
		next.SampledAt = bound.SampledAt
	}
	next.Revision = revisionFor(t, c, bound.Person)
	return &next
}

// revisionFor returns the revision at which a person can be registered again: one above the highest void revision,
// or the current revision if that is higher.
func revisionFor(t *tube, c *nucleicpb.Corrected, person []byte) uint32 {
	voided, revision := uint32(0), uint32(0)
	if m := t.find(person); m != nil {
		voided, revision = m.voided, m.revision
	}
	if bytes.Equal(person, c.Person) {
		voided = max(voided, c.Revision)
	}
	return max(voided+1, revision)
}

func (m *Machine) voidResult(t *tube, c *nucleicpb.Corrected) machine.Decision {
	v := readVerdicts(t.head, func(*nucleicpb.Fact) {})
	// A correction without a status refers to an amendment only if it matches no final result.
	anyStatus := c.Status == nucleicpb.StatusFinal && !slices.ContainsFunc(v.results, func(r nucleicpb.Resulted) bool {
		return r.Status == nucleicpb.StatusFinal && matchesResult(c, &r)
	})
	var found, void *nucleicpb.Resulted
	for i := range v.results {
		held := &v.results[i]
		switch {
		case !matchesResult(c, held), !anyStatus && held.Status != c.Status:
		case v.void(held):
			void = held
		case found == nil:
			found = held
		case m.version < versionUses, found.TestedAt != held.TestedAt, !sameReport(found, held):
			return rejected(ResultAmbiguous)
		}
	}
	switch {
	case found == nil && void != nil:
		return duplicate
	case found == nil:
		return rejected(ResultNone)
	case m.version < versionAmendments || found.Again == 0 && found.Status == nucleicpb.StatusFinal: // its copy at the other carrier may have another time
	case void != nil && nucleicpb.MoreThanApart(void.TestedAt, found.TestedAt): // it may be a repeat of an earlier use's
		return rejected(ResultAmbiguous)
	default:
		c.TestedAt = found.TestedAt // so that it spares later uses of the label
	}
	c.Lab, c.Outcome, c.Status = found.Lab, found.Outcome, found.Status
	return accepted(c.AppendFact(nil))
}

// matchesResult reports whether a result fits every field that a correction states.
func matchesResult(c *nucleicpb.Corrected, r *nucleicpb.Resulted) bool {
	if c.Revision != r.Revision {
		return false
	}
	timesFit := unstatedOr(c.TestedAt, r.TestedAt) && unstatedOr(c.ReportedAt, r.ReportedAt)
	labFits := len(c.Lab) == 0 || bytes.Equal(c.Lab, r.Lab)
	outcomeFits := c.Outcome == nucleicpb.OutcomeUnknown || c.Outcome == r.Outcome
	return timesFit && labFits && outcomeFits
}

// unstatedOr reports whether an optional field is zero or has the given value.
func unstatedOr[T comparable](field, value T) bool { return cmp.Or(field, value) == value }
