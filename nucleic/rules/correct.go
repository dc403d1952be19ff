package rules

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// correctionsMost gives corrections room of their own, so that a crowded tube can be set right.
const correctionsMost = MaxTubeFacts + MaxTubeFacts/2

// decideCorrected completes a correction with what is held here, so that the
// fact says by itself what it voids and what takes its place: whoever folds it
// needs nothing else.
func (m *Machine) decideCorrected(r machine.Reader, c *nucleicpb.Corrected) machine.Decision {
	if m.version < versionUses || len(c.Person) > 0 {
		c.TestedAt = 0 // the first release knows no such thing
	}
	if m.version < versionAmendments || len(c.Person) > 0 {
		c.ReportedAt, c.Status = 0, nucleicpb.StatusFinal
	}
	t := m.tube(r, c.Tube)
	if m.crowded(t.head, t.sum.facts, c.CorrectedAt, correctionsMost) {
		return rejected(TubeCrowded)
	}
	if len(c.Person) == 0 {
		return m.voidResult(t, c)
	}
	return m.voidRegistration(r, t, c)
}

func (m *Machine) voidRegistration(r machine.Reader, t *tube, c *nucleicpb.Corrected) machine.Decision {
	held, ok := t.binding(r, c.Person)
	if !ok || c.Revision > held.Rev() {
		return rejected(RegistrationNone)
	}
	if c.Revision == 0 {
		c.Revision = held.Rev()
	}
	if bound, ok := c.Bound(); ok {
		c.Rebind = completed(t, c, held, bound).Append(nil)
	}
	if known, _ := lookup(t.head, m.fact.AppendIdentity(nil)); known {
		return duplicate
	}
	if t.voided(c.Person) >= c.Revision {
		return rejected(AlreadyCorrected)
	}
	return accepted(c.AppendFact(nil))
}

// binding is the registration of a person that a correction is about: that of the highest
// revision, from the latest use that has a row of its own.
func (t *tube) binding(r machine.Reader, person []byte) (held nucleicpb.Registered, ok bool) {
	body := t.registration(person)
	ok = body != nil && held.Decode(body) == nil
	for reg := range t.overflow(r) {
		if bytes.Equal(reg.Person, person) && reg.Rev() >= held.Rev() {
			return reg, true
		}
	}
	return held, ok
}

// completed fills in what a rebinding leaves unsaid from the registration it
// replaces, and gives it the revision at which it holds.
func completed(t *tube, c *nucleicpb.Corrected, old, bound nucleicpb.Registered) *nucleicpb.Registered {
	next := old
	next.Tube, next.Person, next.Again, next.DoorAt = t.code, bound.Person, 0, c.DoorAt
	next.Flags = bound.Flags
	if len(bound.Division) > 0 { // else the swab stays its county's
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

// revisionFor is the revision at which a person may be bound again: one more
// than all that is void, or the one that stands.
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
	// A correction that states no status means an amendment only where it can mean no result.
	anyStatus := c.Status == nucleicpb.StatusFinal && !slices.ContainsFunc(v.results, func(r nucleicpb.Resulted) bool {
		return r.Status == nucleicpb.StatusFinal && names(c, &r)
	})
	var found *nucleicpb.Resulted
	void := false
	for i := range v.results {
		held := &v.results[i]
		switch {
		case !names(c, held), !anyStatus && held.Status != c.Status:
		case v.void(held):
			void = true
		case found == nil:
			found = held
		case found.Outcome != held.Outcome || found.Status != held.Status || found.TestedAt != held.TestedAt || !bytes.Equal(found.Lab, held.Lab):
			return rejected(ResultAmbiguous)
		}
	}
	switch {
	case found == nil && void:
		return duplicate
	case found == nil:
		return rejected(ResultNone)
	}
	c.Lab, c.Outcome, c.Status = found.Lab, found.Outcome, found.Status
	return accepted(c.AppendFact(nil))
}

// names reports whether a correction, as far as it says, means the result.
func names(c *nucleicpb.Corrected, r *nucleicpb.Resulted) bool {
	return c.Revision == r.Revision &&
		(c.TestedAt == 0 || c.TestedAt == r.TestedAt) &&
		(c.ReportedAt == 0 || c.ReportedAt == r.ReportedAt) &&
		(len(c.Lab) == 0 || bytes.Equal(c.Lab, r.Lab)) &&
		(c.Outcome == nucleicpb.OutcomeUnknown || c.Outcome == r.Outcome)
}
