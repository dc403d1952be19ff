package forget

import (
	"math"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/disease"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/index"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
)

// Dated implements retention.Forgetter.
func (m *Machine) Dated(fact []byte) (retention.Class, int64) {
	f, k := m.decode(fact)
	if l := kinds.LifetimeOf(f); k != nil && l.At != 0 {
		return k.Retention, l.Until
	}
	return machine.Forever, math.MaxInt64
}

// Keep implements retention.Forgetter. It returns the fact itself, a redacted replacement, or nil to delete
// the fact. Preservation takes precedence over erasure, and erasure over expiry. A fact that is kept still
// loses its mentions of erased people.
func (m *Machine) Keep(r machine.Reader, t *retention.Terms, fact []byte) []byte {
	f, k := m.decode(fact)
	c := candidate{machine: m, reader: r, t: t, fact: fact, body: f, kind: k, Lifetime: kinds.LifetimeOf(f)}
	if k == nil || !c.Finite {
		return fact
	}
	c.loadTask()
	erased := c.isErased()
	switch made, _ := f.(*displaypb.ProposalMade); {
	case c.preserves(c.Lifetime):
		return fact
	case made != nil && made.KeyID != "":
		return c.keepProposal(made)
	case erased && !c.keptByMeasure(false) && !Erased(c.erasureOf).spares(r, f):
		return c.tombstone()
	case c.hasExpired():
		return nil
	case t.ErasedSum == 0:
		return fact
	}
	fact = withoutGuardian(fact, f, func(p displaypb.Person) bool { return t.Erases(k.Retention, p, c.At) })
	return index.Redact(fact, m.erasedIdentifiers(t, k.Retention, c.At))
}

// isErased reports whether an erasure covers the candidate, or the person to whom its lead was matched.
func (c *candidate) isErased() bool {
	if c.erases(c.Lifetime) {
		return true
	}
	return c.task != nil && isErasedTask(c.task, c.erases)
}

// candidate is a fact that a sweep considers for deletion.
type candidate struct {
	kinds.Lifetime
	machine *Machine
	reader  machine.Reader
	t       *retention.Terms
	fact    []byte
	body    displaypb.Body
	kind    *kinds.Kind
	task    *rules.Task // the task of a lead or an act, or nil
}

// The next methods apply the sweep's terms to a time or Lifetime. That may be the candidate's own, or
// belong to another fact of the same retention class.

func (c *candidate) isPastHorizon(at int64) bool { return c.t.Horizons.Passed(c.kind.Retention, at) }

func (c *candidate) erases(l kinds.Lifetime) bool { return Erased(c.erasureOf).covers(l) }

func (c *candidate) erasureOf(p displaypb.Person) retention.Erasure { return c.t.ErasureOf(p) }

func (c *candidate) preserves(l kinds.Lifetime) bool {
	isPreserved := func(p displaypb.Person) bool { return c.t.Preserves(c.kind.Retention, p, l.At, l.Until) }
	return c.t.PreservedSum != 0 && (isPreserved(displaypb.Person{}) || slices.ContainsFunc(l.People, isPreserved))
}

// isKept reports whether a fact is kept regardless of other facts: it is preserved, or neither erased nor
// expired. The result does not depend on stored rows, so it is the same at every point of a sweep.
func (c *candidate) isKept(l kinds.Lifetime) bool {
	if c.preserves(l) {
		return true
	}
	return !c.erases(l) && !c.isPastHorizon(l.Until)
}

// loadTask sets c.task if the candidate is a lead or an act. It also adds the matched person to the
// candidate's Lifetime, so that erasing the person erases the lead.
func (c *candidate) loadTask() {
	switch f := c.body.(type) {
	case *displaypb.Lead:
		c.task = rules.TaskOf(c.reader, f.List, f.Person)
	case *displaypb.FollowedUp:
		c.task = rules.TaskOf(c.reader, f.About, f.Person)
	default:
		return
	}
	c.Lifetime = c.ErasedWith(c.task.Match)
}

// erasedMatch replaces an erased person in the match of a lead. The remaining act is a tombstone under the
// telephone's pseudonym, by which the same lead is refused later.
var erasedMatch = displaypb.Person{15: 1}

// anonymousMatch encodes a match without its person, officer and note.
func anonymousMatch(match *displaypb.FollowedUp) []byte {
	return displaypb.Append(nil, &displaypb.FollowedUp{Person: match.Person, About: match.About, Act: match.Act, Match: erasedMatch, At: match.At})
}

// isErasedTask reports whether a lead was found to be somebody who is erased.
func isErasedTask(t *rules.Task, erased func(kinds.Lifetime) bool) bool {
	return slices.ContainsFunc(t.Acts, func(x displaypb.FollowedUp) bool {
		return x.Act == displaypb.Matched && (x.Match == erasedMatch || erased(kinds.LifetimeOf(&x)))
	})
}

// hasExpired reports whether the fact's retention period is over, and no other fact depends on it.
func (c *candidate) hasExpired() bool {
	if c.At == 0 || !c.isPastHorizon(c.Until) {
		return false
	}
	return !c.keptByMeasure(true) && !c.isNeeded()
}

// tombstone returns the part of an erased fact that other facts still need, or nil.
func (c *candidate) tombstone() []byte {
	if c.isPastHorizon(c.Until) && c.task == nil {
		return nil
	}
	row := displaypb.RowErased{Row: displaypb.FactID(c.fact), At: c.At, Until: c.Until}
	switch f := c.body.(type) {
	case *displaypb.PreservationOrdered: // the order may be in force, if the erasure's check did not see it
		if c.preserves(kinds.Lifetime{People: c.People, At: f.From, Until: f.From}) {
			return c.fact
		}
	case *displaypb.PreservationLifted:
		return displaypb.Append(nil, &displaypb.PreservationLifted{Terms: f.Terms, At: f.At})
	case *displaypb.Proposed:
		if restriction, err := displaypb.Decode(f.Restriction); err == nil && restriction.Kind() == displaypb.KindRestricted {
			row.Events = eventDigests(restriction.(*displaypb.Restricted))
		}
		row.List = f.List
		if len(f.Restriction) > 0 {
			return displaypb.Append(nil, &row)
		}
	case *displaypb.Restricted:
		if event.ByRule(f) {
			row.Events = []displaypb.ID{eventDigest(f, 0)}
			return displaypb.Append(nil, &row)
		}
	case *displaypb.MeasureImposed:
		row.Events = []displaypb.ID{disease.IDOf(f)}
		return displaypb.Append(nil, &row)
	case *displaypb.VehicleApplied:
		row.Events = []displaypb.ID{f.Pass}
		return displaypb.Append(nil, &row)
	case *displaypb.RowsRevised:
		row.List, row.Revises = f.List, true
		if !f.Undoes {
			return displaypb.Append(nil, &row)
		}
	case *displaypb.FollowedUp:
		matchesOtherPerson := func(x displaypb.FollowedUp) bool { return x.Match != erasedMatch && x.Match != f.Match }
		if f.Act != displaypb.Matched {
			return nil
		}
		if !c.isPastHorizon(c.Until) || c.task.Lead != nil || slices.ContainsFunc(c.task.Acts, matchesOtherPerson) {
			return anonymousMatch(f)
		}
	}
	return nil
}
