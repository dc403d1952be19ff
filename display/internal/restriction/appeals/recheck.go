package appeals

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Recheck is the office.Check for an acceptance. The proposed releases must still end every appealed
// restriction, and the proposal must not free a document that has since been unlinked from the
// appellant's.
func Recheck(snap *office.Snapshot, facts []displaypb.Body) error {
	var answer *displaypb.AppealAnswered
	var freed []displaypb.Person
	var released []displaypb.ID
	for _, fact := range facts {
		switch f := fact.(type) {
		case *displaypb.AppealAnswered:
			answer = f
		case *displaypb.Released:
			released = append(released, f.Restrictions...)
			freed = append(freed, f.Person)
		case *displaypb.Discharged:
			freed = append(freed, f.Person)
		}
	}
	if answer == nil {
		return nil
	}
	all, err := ofPerson(snap, identity.Person(answer.Person))
	i := slices.IndexFunc(all, func(a Appeal) bool { return a.ID == answer.Appeal && a.Closed == nil })
	if i < 0 {
		return err // the appeal is closed or unknown, so the state machine will reject the answer
	}
	documents := snap.Documents(all[i].person())
	if slices.ContainsFunc(freed, func(p displaypb.Person) bool { return !slices.Contains(documents, identity.Person(p)) }) {
		return office.Outdated("it would free a document that is no longer joined to the appellant's")
	}
	against, err := all[i].against(snap)
	if err != nil {
		return err
	}
	x := historyOf(snap, all[i].person(), all[i].Fact.At)
	x.answered = answer.At
	for _, h := range x.unexpired(against.Restrictions) {
		if !x.anyNamed(released, func(named *rules.Held) bool { return releaseEnds(named, h) }) {
			return office.Outdated("another edition or a copy has changed the restriction that the appeal is against")
		}
	}
	return nil
}
