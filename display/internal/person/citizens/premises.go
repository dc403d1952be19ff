package citizens

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/approval/preview"
	"qianma/internal/domain/identity"
)

// RecheckCounties returns the office.Check that the person's county is still among a proposal's offices,
// for decisions that belong to that county. Two decisions are exempt: an appeal stays with the office to
// which it was assigned, and a discharge with the county at the time of the test.
func RecheckCounties(offices []string) office.Check {
	return func(snap *office.Snapshot, facts []displaypb.Body) error {
		if len(offices) == 0 || slices.ContainsFunc(facts, func(f displaypb.Body) bool { return f.Kind() == displaypb.KindAppealAnswered }) {
			return nil
		}
		for _, f := range facts {
			if responsible, err := stillResponsible(snap, f, offices); err != nil {
				return err
			} else if !responsible {
				return office.Outdated("another office has come to answer for the person")
			}
		}
		return nil
	}
}

// stillResponsible reports whether the offices are still responsible for a fact. Each case repeats the check that
// the fact's route made at proposal.
func stillResponsible(snap *office.Snapshot, fact displaypb.Body, offices []string) (bool, error) {
	person, inTerritory := identity.Person(displaypb.PersonOf(fact)), func(p identity.Person) bool { return !snap.IsOutside(p, offices, true) }
	switch f := fact.(type) {
	case *displaypb.Joined:
		return inTerritory(person) && inTerritory(identity.Person(f.Other)), nil
	case *displaypb.Parted:
		return inTerritory(person) && inTerritory(identity.Person(f.Other)), nil
	case *displaypb.Corrected: // the request may have named any linked document
		return slices.ContainsFunc(snap.Documents(person), inTerritory), nil
	case *displaypb.TestEntered: // a positive frees nobody, and is not held up
		return f.Test.Positive || inTerritory(person), nil
	case *displaypb.SetAside:
		return slices.ContainsFunc(snap.Documents(person), func(p identity.Person) bool { return !snap.IsOutside(p, offices, false) }), nil
	case *displaypb.Consented:
		if home, err := snap.HomeOf(person); err != nil || home != "" {
			return office.Meets(offices, home), err
		}
		return !snap.IsOutside(person, offices, false), nil
	}
	return true, nil
}

// RecheckEffect checks that a join or a parting does nothing that it would not have done when it was proposed.
func RecheckEffect(p *preview.Previewer, effect string) office.Check {
	return func(snap *office.Snapshot, facts []displaypb.Body) error {
		changed, err := p.Departs(snap.Context, facts, effect)
		if changed {
			return office.Outdated("what restricts its documents has changed, or some of them were parted")
		}
		return err
	}
}
