package citizens

import (
	"slices"

	"qianma/cluster/identity"
	"qianma/display/displaypb"
	"qianma/display/internal/office"
	"qianma/display/internal/preview"
)

// RecheckCounties checks that what is a matter of a person's county is still one of a proposal's offices. An appeal stays with
// the office that it went to, and a discharge with the county of the time of its test.
func RecheckCounties(offices []string) office.Check {
	return func(snap *office.Snapshot, facts []displaypb.Body) error {
		var people []displaypb.Person
		for _, fact := range facts {
			switch f := fact.(type) {
			case *displaypb.AppealAnswered:
				return nil
			case *displaypb.Joined:
				people = append(people, f.Person, f.Other)
			case *displaypb.Parted:
				people = append(people, f.Person, f.Other)
			case *displaypb.Corrected, *displaypb.Consented:
				people = append(people, f.PersonOf())
			}
		}
		if len(offices) > 0 && slices.ContainsFunc(people, func(p displaypb.Person) bool { return snap.IsOutside(identity.Person(p), offices) }) {
			return office.Outdated("another county has come to answer for the person")
		}
		return nil
	}
}

// RecheckEffect checks that a join or a parting gives nobody a level that it was not proposed with.
func RecheckEffect(p *preview.Previewer, effect string) office.Check {
	return func(snap *office.Snapshot, facts []displaypb.Body) error {
		departs, err := p.Departs(snap.Context, facts, effect)
		if departs {
			return office.Outdated("the colours that it leads to have changed")
		}
		return err
	}
}
