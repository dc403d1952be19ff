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

// keptByMeasure reports whether one of the person's measures keeps the candidate from deletion.
//
// A measure that stays keeps every later fact, because a later fact may end or replace it. For example,
// deleting a release before its restriction would restrict the person again.
//
// expiring is true if the candidate would be deleted for its age, and false for an erasure. On expiry a
// measure also keeps earlier facts: all of them during its term, and afterwards the releases of its
// reference.
func (c *candidate) keptByMeasure(expiring bool) bool {
	if c.kind.Retention != retention.Measures || c.kind.About != kinds.Person {
		return false
	}
	keeps := c.isKept
	if !expiring && endsNothing(c.body) { // only a preserved measure keeps such a fact from an erasure
		keeps = c.preserves
	}
	for e := range c.record().All() {
		f := stored.MeasureIn(e)
		measure := kinds.LifetimeOf(f)
		if f == nil || !keeps(measure) {
			continue
		}
		if measure.At <= c.At {
			return true
		}
		withinTerm := measure.Until >= c.t.At-retention.Margin
		if expiring && (withinTerm || c.closesReferenceOf(f)) {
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

func (c *candidate) record() stored.Record {
	return stored.RecordOf(c.reader, displaypb.PersonOf(c.body))
}

// enteredStays reports whether a manually entered test stays, in which case its voiding must stay too.
func (c *candidate) enteredStays(test displaypb.ReportedTest) bool {
	for e := range c.record().All() {
		if e.Tag != stored.TagEntered {
			continue
		}
		if f, ok := stored.DatedFact[*displaypb.TestEntered](e.Value); ok && f.Test == test && c.isKept(kinds.LifetimeOf(f)) {
			return true
		}
	}
	return false
}

// closesReferenceOf reports whether the candidate is a release of a restriction's reference.
func (c *candidate) closesReferenceOf(measure displaypb.Body) bool {
	release, _ := c.body.(*displaypb.Released)
	f, _ := measure.(*displaypb.Restricted)
	if release == nil || f == nil {
		return false
	}
	for level := displaypb.Yellow; level <= displaypb.Purple; level++ {
		for _, id := range decisions.ReferenceIDs(f.Source, f.Reference, level) {
			if slices.Contains(release.Restrictions, id) {
				return true
			}
		}
	}
	return false
}

// isNeeded reports whether an expired candidate must be kept because another fact that stays depends on it.
func (c *candidate) isNeeded() bool {
	switch f := c.body.(type) {
	case *displaypb.Declared:
		return c.displacesPreserved() && c.record().MayHaveDisplaced(displaypb.FactID(c.fact))
	case *displaypb.Documented, *displaypb.ContactListed:
		return c.displacesPreserved()
	case *displaypb.Consented: // a guardian's consent may never end, so the newest is kept as long as the binding
		toGuardian := kinds.PersonIn(f.Holder) != displaypb.Person{}
		return (toGuardian && c.isStored()) || c.displacesPreserved()
	case *displaypb.DeclarationWithdrawn:
		return c.targetStays(f.Declaration)
	case *displaypb.Corrected:
		return c.targetStays(f.Target) || stored.HoldsCitizen(c.reader, f.Person, f.Target)
	case *displaypb.SlipIssued:
		return c.anySession(func(s *displaypb.SessionOpened, _ displaypb.ID) bool { return s.Slip == f.Slip })
	case *displaypb.SessionEnded:
		return c.anySession(func(_ *displaypb.SessionOpened, id displaypb.ID) bool { return id == f.Session })
	case *displaypb.Discharged:
		return !c.t.Expires(retention.Tests, f.Person, f.SampledAt)
	case *displaypb.Arrived:
		return c.isKept(c.NeededUntil(stored.KeptUntil(c.record(), f.Arrival, f.Until)))
	case *displaypb.PeerReached: // the newest fact overwrites the earlier facts
		return c.displacesPreserved()
	case *displaypb.Heard:
		return c.isKept(c.NeededUntil(max(stored.KeptUntil(c.record(), f.Arrival, f.Until), stored.TestsKeptUntil(c.record()))))
	case *displaypb.SetAside:
		return c.isKept(c.NeededUntil(stored.TestsKeptUntil(c.record())))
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
		return c.taskStays()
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
		return hasKey(c.reader, stored.ProposalContentKey(f.Made))
	case *displaypb.ProposalDecided:
		return c.proposalIsStored(f.Proposal)
	case *displaypb.ProposalApplied:
		return c.proposalIsStored(f.Proposal)
	}
	return false
}

// taskStays reports whether the lead or any act of the candidate's task stays.
func (c *candidate) taskStays() bool {
	if c.task.Lead != nil && c.isKept(kinds.LifetimeOf(c.task.Lead)) {
		return true
	}
	return slices.ContainsFunc(c.task.Acts, func(x displaypb.FollowedUp) bool { return c.isKept(kinds.LifetimeOf(&x)) })
}

// targetStays reports whether id names a guardian's binding, or a declaration that is unexpired or preserved.
func (c *candidate) targetStays(id displaypb.ID) bool {
	for e := range c.record().All() {
		if stored.KeepsNewest(e.Tag) && bytes.HasSuffix(e.Key, id[:]) {
			at := timeIn(e.Key)
			return e.Tag == stored.TagGuardian || !c.isPastHorizon(at) || c.preserves(kinds.Lifetime{People: c.People, Until: at})
		}
	}
	return false
}

// isStored reports whether the shard still has any of the candidate's rows. A newer fact may have
// overwritten them.
func (c *candidate) isStored() bool { return c.machine.rowsOf(c.fact).anyIn(c.reader) }

// displacesPreserved reports whether the candidate may have overwritten an older fact that is preserved. If
// the candidate were deleted, a replica that is rebuilt from the remaining facts would show the older fact
// again.
func (c *candidate) displacesPreserved() bool {
	return c.preserves(kinds.Lifetime{People: c.People, Until: c.Until}) && c.isStored()
}

// anyFact reports whether matches returns true for any fact under a prefix.
func (c *candidate) anyFact(prefix []byte, matches func(displaypb.Body, []byte) bool) (found bool) {
	c.reader.Scan(prefix, stored.After(prefix), func(_, fact []byte) bool {
		f, err := displaypb.Decode(fact)
		found = err == nil && matches(f, fact)
		return !found
	})
	return found
}

func (c *candidate) anySession(matches func(*displaypb.SessionOpened, displaypb.ID) bool) bool {
	p := displaypb.PersonOf(c.body)
	return c.anyFact(slices.Concat([]byte{stored.SpaceSession}, p[:]), func(f displaypb.Body, fact []byte) bool {
		s, ok := f.(*displaypb.SessionOpened)
		return ok && matches(s, displaypb.FactID(fact)) && c.isKept(kinds.LifetimeOf(s))
	})
}

// proposalIsStored reports whether a proposal's ProposalMade is still stored. The later facts of a proposal
// must outlive it, or the proposal would look unfinished and be committed again.
func (c *candidate) proposalIsStored(proposal string) bool {
	return c.anyFact(stored.ProposalPrefix(proposal), func(f displaypb.Body, _ []byte) bool { return f.Kind() == displaypb.KindProposalMade })
}

// undoesEnding reports whether the record still has what a contest of id undoes: a release, or an unlinking
// or discharge that the acceptance of an appeal caused.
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
	p := displaypb.PersonOf(c.body)
	return c.anyFact(slices.Concat([]byte{stored.SpaceAppeal}, p[:], id[:]), func(f displaypb.Body, _ []byte) bool { return c.isKept(kinds.LifetimeOf(f)) })
}

// listStays reports whether any decision about a list stays. The list's people are in other shards and
// cannot be checked here, so the list also stays while anybody's measures from that time are preserved.
func (c *candidate) listStays(id displaypb.ID) bool {
	stays := func(l kinds.Lifetime) bool { return c.isKept(l) || c.mayBePreserved(l) }
	signed := rowset.SignedAt(c.reader, id)
	if signed != 0 && stays(kinds.LifetimeOf(&displaypb.RowsSigned{At: signed})) {
		return true
	}
	return c.anyFact(append([]byte{stored.SpaceList}, id[:]...), func(f displaypb.Body, _ []byte) bool { return stays(kinds.LifetimeOf(f)) })
}

// mayBePreserved reports whether anybody's measures are preserved during the lifetime l.
func (c *candidate) mayBePreserved(l kinds.Lifetime) bool {
	return c.preserves(l.ErasedWith(c.machine.preserved.in(c.t)...))
}

// preservedCache caches, for one value of Terms, the people whose measures are preserved.
type preservedCache struct {
	terms  *retention.Terms
	people []displaypb.Person
}

func (n *preservedCache) in(t *retention.Terms) []displaypb.Person {
	if n.terms != t {
		*n = preservedCache{terms: t}
		for _, p := range t.PreservedPeople() {
			if t.Preserves(retention.Measures, p, 0, math.MaxInt64) {
				n.people = append(n.people, p)
			}
		}
	}
	return n.people
}
