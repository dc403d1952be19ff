package forget

import (
	"bytes"
	"math"
	"slices"

	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/stored"
)

// heldByMeasure reports whether a measure on the person keeps the candidate from deletion. A measure that
// stays keeps every later fact, since a later fact may end or replace it. With older, the measure also
// keeps earlier facts: all of them during its term, and afterwards the releases of its reference.
func (c *candidate) heldByMeasure(older bool) bool {
	if c.kind.Retention != retention.Measures || c.kind.About != kinds.Person {
		return false
	}
	holds := c.stays
	if !older && endsNothing(c.body) { // a measure that merely outlasts an erasure saves none of these from it
		holds = c.preserves
	}
	for e := range c.record().All() {
		f := stored.MeasureIn(e)
		measure := kinds.LifetimeOf(f)
		if f == nil || !holds(measure) {
			continue
		}
		if measure.At <= c.At {
			return true
		}
		withinTerm := measure.Until >= c.t.At-retention.Margin
		if older && (withinTerm || c.closes(f)) {
			return true
		}
	}
	return false
}

// endsNothing reports whether a fact has only names, numbers or words, which change no measure.
func endsNothing(f displaypb.Body) bool {
	switch f.(type) {
	case *displaypb.Documented, *displaypb.ContactListed, *displaypb.FollowedUp, *displaypb.Appealed, *displaypb.AppealDetailed:
		return true
	}
	return false
}

func (c *candidate) record() stored.Record { return stored.RecordOf(c.r, c.body.PersonOf()) }

func (c *candidate) enteredStays(test displaypb.ReportedTest) bool {
	for e := range c.record().All() {
		if e.Tag != stored.TagEntered {
			continue
		}
		if f, ok := stored.DatedFact[*displaypb.TestEntered](e.Value); ok && f.Test == test && c.stays(kinds.LifetimeOf(f)) {
			return true
		}
	}
	return false
}

// closes reports whether the candidate is a release of a restriction's reference.
func (c *candidate) closes(measure displaypb.Body) bool {
	release, _ := c.body.(*displaypb.Released)
	f, _ := measure.(*displaypb.Restricted)
	for level := displaypb.Yellow; release != nil && f != nil && level <= displaypb.Purple; level++ {
		for _, id := range decisions.ReferenceIDs(f.Source, f.Reference, level) {
			if slices.Contains(release.Restrictions, id) {
				return true
			}
		}
	}
	return false
}

// needed reports whether something that stays needs a candidate whose own time is over.
func (c *candidate) needed() bool {
	switch f := c.body.(type) {
	case *displaypb.Declared:
		return c.displacesPreserved() && c.record().MayHaveDisplaced(displaypb.FactID(c.fact))
	case *displaypb.Documented, *displaypb.ContactListed:
		return c.displacesPreserved()
	case *displaypb.Consented: // a guardian's may have no end, so the last word is kept like the binding
		return kinds.PersonIn(f.Holder) != displaypb.Person{} && c.isHeld() || c.displacesPreserved()
	case *displaypb.DeclarationWithdrawn:
		return c.targetStays(f.Declaration)
	case *displaypb.Corrected:
		return c.targetStays(f.Target) || stored.HoldsCitizen(c.r, f.Person, f.Target)
	case *displaypb.SlipIssued:
		return c.anySession(func(s *displaypb.SessionOpened, _ displaypb.ID) bool { return s.Slip == f.Slip })
	case *displaypb.SessionEnded:
		return c.anySession(func(_ *displaypb.SessionOpened, id displaypb.ID) bool { return id == f.Session })
	case *displaypb.Discharged:
		return !c.t.Expires(retention.Tests, f.Person, f.SampledAt)
	case *displaypb.Arrived:
		return c.stays(c.NeededUntil(stored.KeptUntil(c.record(), f.Arrival, f.Until)))
	case *displaypb.PeerReached: // the newest stands in the place of those before it
		return c.displacesPreserved()
	case *displaypb.Heard:
		return c.stays(c.NeededUntil(max(stored.KeptUntil(c.record(), f.Arrival, f.Until), stored.TestsKeptUntil(c.record()))))
	case *displaypb.SetAside:
		return c.stays(c.NeededUntil(stored.TestsKeptUntil(c.record())))
	case *displaypb.EnteredTestVoided:
		return c.enteredStays(f.Test)
	case *displaypb.ReleaseContested:
		return c.undoesEnding(f.Release)
	case *displaypb.Appealed:
		return c.appealStays(displaypb.FactID(c.fact))
	case *displaypb.AppealDetailed:
		return c.appealStays(f.Appeal)
	case *displaypb.AppealAnswered:
		return c.appealStays(f.Appeal)
	case *displaypb.Lead, *displaypb.FollowedUp:
		return c.task.Lead != nil && c.stays(kinds.LifetimeOf(c.task.Lead)) ||
			slices.ContainsFunc(c.task.Acts, func(x displaypb.FollowedUp) bool { return c.stays(kinds.LifetimeOf(&x)) })
	case *displaypb.ListOpened:
		return c.listStays(displaypb.FactID(c.fact))
	case *displaypb.ListApproved:
		return c.listStays(f.List)
	case *displaypb.ListWithdrawn:
		return c.listStays(f.List)
	case *displaypb.RowsSigned:
		return c.listStays(f.List)
	case *displaypb.ListSeen:
		return c.listStays(f.List)
	case *displaypb.ProposalCleared:
		return holds(c.r, stored.ProposalContentKey(f.Made))
	case *displaypb.ProposalDecided:
		return c.proposalIsHeld(f.Proposal)
	case *displaypb.ProposalApplied:
		return c.proposalIsHeld(f.Proposal)
	}
	return false
}

// targetStays reports whether an id is that of a binding, or of a declaration that may stay.
func (c *candidate) targetStays(id displaypb.ID) bool {
	for e := range c.record().All() {
		if stored.KeepsNewest(e.Tag) && bytes.HasSuffix(e.Key, id[:]) {
			at := timeIn(e.Key)
			return e.Tag == stored.TagGuardian || !c.passed(at) || c.preserves(kinds.Lifetime{People: c.People, Until: at})
		}
	}
	return false
}

// isHeld reports whether the candidate is in the rows, and not displaced by a newer fact.
func (c *candidate) isHeld() bool { return c.m.rowsOf(c.fact).anyIn(c.r) }

// displacesPreserved reports whether the candidate may stand in the place of an older fact that is
// preserved. A holder that folds what is left would show that one again.
func (c *candidate) displacesPreserved() bool {
	return c.preserves(kinds.Lifetime{People: c.People, Until: c.Until}) && c.isHeld()
}

// anyFact reports whether some row under a prefix holds a fact that fits.
func (c *candidate) anyFact(prefix []byte, fits func(displaypb.Body, []byte) bool) (found bool) {
	c.r.Scan(prefix, stored.After(prefix), func(_, fact []byte) bool {
		f, err := displaypb.Decode(fact)
		found = err == nil && fits(f, fact)
		return !found
	})
	return found
}

func (c *candidate) anySession(fits func(*displaypb.SessionOpened, displaypb.ID) bool) bool {
	p := c.body.PersonOf()
	return c.anyFact(slices.Concat([]byte{stored.SpaceSession}, p[:]), func(f displaypb.Body, fact []byte) bool {
		s, ok := f.(*displaypb.SessionOpened)
		return ok && fits(s, displaypb.FactID(fact)) && c.stays(kinds.LifetimeOf(s))
	})
}

// proposalIsHeld has decisions go after their proposal: without its last fact it would be committed again.
func (c *candidate) proposalIsHeld(proposal string) bool {
	return c.anyFact(stored.ProposalPrefix(proposal), func(f displaypb.Body, _ []byte) bool { return f.Kind() == displaypb.KindProposalMade })
}

// undoesEnding reports whether a release, or a parting or discharge that an acceptance brought, is held.
func (c *candidate) undoesEnding(id displaypb.ID) bool {
	for e := range c.record().All() {
		isRelease := e.Tag == stored.TagRelease && bytes.Equal(e.Key, id[:])
		fromAcceptance := e.Tag == stored.TagAccepted && bytes.HasPrefix(e.Value, id[:])
		if isRelease || fromAcceptance {
			return true
		}
	}
	return false
}

func (c *candidate) appealStays(id displaypb.ID) bool {
	p := c.body.PersonOf()
	return c.anyFact(slices.Concat([]byte{stored.SpaceAppeal}, p[:], id[:]), func(f displaypb.Body, _ []byte) bool { return c.stays(kinds.LifetimeOf(f)) })
}

// listStays reports whether any decision about a list does. Who is on it is not known in its shard,
// so it also stays while anybody's measures of its time are preserved.
func (c *candidate) listStays(id displaypb.ID) bool {
	stays := func(l kinds.Lifetime) bool { return c.stays(l) || c.mayBePreserved(l) }
	signed := rowset.SignedAt(c.r, id)
	return signed != 0 && stays(kinds.LifetimeOf(&displaypb.RowsSigned{At: signed})) ||
		c.anyFact(append([]byte{stored.SpaceList}, id[:]...), func(f displaypb.Body, _ []byte) bool { return stays(kinds.LifetimeOf(f)) })
}

// mayBePreserved reports whether anybody's measures of a time are.
func (c *candidate) mayBePreserved(l kinds.Lifetime) bool {
	return c.preserves(l.ErasedWith(c.m.named.in(c.t)...))
}

// named are the people whose measures some terms preserve.
type named struct {
	terms  *retention.Terms
	people []displaypb.Person
}

func (n *named) in(t *retention.Terms) []displaypb.Person {
	if n.terms != t {
		*n = named{terms: t}
		for _, p := range t.PreservedPeople() {
			if t.Preserves(retention.Measures, p, 0, math.MaxInt64) {
				n.people = append(n.people, p)
			}
		}
	}
	return n.people
}
