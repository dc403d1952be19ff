package approvals

import (
	"bytes"
	"context"
	"slices"

	"qianma/cluster/access"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
)

// waitingDuplicate returns a waiting proposal that already has each of the decisions, or nil. An outdated proposal does not
// count, because it cannot be approved.
func (s *Service) waitingDuplicate(ctx context.Context, v *access.Visit, decisions []displaypb.Body) (*proposal, error) {
	if slices.ContainsFunc(decisions, func(f displaypb.Body) bool { return !sameDecision(f, f) }) {
		return nil, nil
	}
	candidates, err := s.waitingAbout(ctx, v, peopleOf(decisions[0]))
	for _, p := range candidates {
		if hasAll(s.unerased(p), decisions) && p.outdatedReason(ctx, v, s.cfg.Recheck) == nil {
			return p, nil
		}
	}
	return nil, err
}

func hasAll(proposed, decisions []displaypb.Body) bool {
	byPerson := map[displaypb.Person][]displaypb.Body{}
	for _, f := range proposed {
		byPerson[displaypb.PersonOf(f)] = append(byPerson[displaypb.PersonOf(f)], f)
	}
	for _, f := range decisions {
		if !slices.ContainsFunc(byPerson[displaypb.PersonOf(f)], func(other displaypb.Body) bool { return sameDecision(f, other) }) {
			return false
		}
	}
	return true
}

// sameDecision reports whether two facts have the same effect, ignoring their proposer, time and wording. It returns
// false for kinds that it cannot compare, so sameDecision(f, f) tests whether f is comparable.
func sameDecision(a, b displaypb.Body) bool {
	first, isRestriction := a.(*displaypb.Restricted)
	if second, ok := b.(*displaypb.Restricted); ok && isRestriction {
		return sameRestriction(first, second)
	}
	effect := effectOf(a)
	return effect != nil && bytes.Equal(effect, effectOf(b))
}

// effectOf encodes a decision without its signers, time and grounds. It returns nil for other kinds.
func effectOf(f displaypb.Body) []byte {
	switch f := f.(type) {
	case *displaypb.Released:
		return displaypb.Append(nil, &displaypb.Released{Person: f.Person, Restrictions: f.Restrictions, Through: f.Through})
	case *displaypb.Discharged:
		effect := *f
		effect.Evidence, effect.Operator, effect.Approver, effect.Source, effect.At = "", "", "", "", 0
		return displaypb.Append(nil, &effect)
	case *displaypb.ListWithdrawn:
		return displaypb.Append(nil, &displaypb.ListWithdrawn{List: f.List})
	case *displaypb.Corrected:
		return displaypb.Append(nil, &displaypb.Corrected{Person: f.Person, Target: f.Target})
	case *displaypb.Joined:
		return displaypb.Append(nil, &displaypb.Joined{Person: f.Person, Other: f.Other, Source: f.Source})
	case *displaypb.Parted:
		return displaypb.Append(nil, &displaypb.Parted{Person: f.Person, Other: f.Other, Joins: f.Joins, Acceptance: f.Acceptance})
	case *displaypb.MeasureLifted:
		return displaypb.Append(nil, &displaypb.MeasureLifted{Person: f.Person, Measures: f.Measures})
	}
	return nil
}

// sameRestriction reports whether two restrictions have the same terms. Evidence counts, because it tells exposures
// apart, except for a diagnosis: a person is diagnosed only once.
func sameRestriction(a, b *displaypb.Restricted) bool {
	terms := func(f *displaypb.Restricted) []byte {
		t := displaypb.Restricted{
			Person: f.Person, Level: f.Level, Cause: f.Cause, Source: f.Source, Scope: f.Scope, Reference: f.Reference,
			Negatives: f.Negatives, NegativesAfter: f.NegativesAfter, HoursApart: f.HoursApart, PoolsCount: f.PoolsCount,
		}
		if !core.IsCase(f.Cause) {
			t.Evidence = f.Evidence
		}
		return displaypb.Append(nil, &t)
	}
	samePeriod := a.From == b.From && a.Until == b.Until
	if bothBeginAtOnce := a.From == a.At && b.From == b.At; bothBeginAtOnce {
		samePeriod = a.Until == b.Until || a.Until-a.From == b.Until-b.From
	}
	return samePeriod && bytes.Equal(terms(a), terms(b))
}
