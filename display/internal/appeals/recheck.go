package appeals

import (
	"slices"

	"qianma/cluster/identity"
	"qianma/display/displaypb"
	"qianma/display/internal/core"
	"qianma/display/internal/decisions"
	"qianma/display/internal/office"
	"qianma/display/rules"
)

// Recheck is an office.Check: the release of an acceptance still ends every restriction that its
// appeal is against, and no later event, nor an earlier one that is back. Otherwise its person would stay restricted, or be freed unseen.
// None has been sent since under a reference that it closes. And it frees no document that has been parted from the appellant's.
func Recheck(snap *office.Snapshot, facts []displaypb.Body) error {
	var answer *displaypb.AppealAnswered
	var freed []displaypb.Person
	released := map[displaypb.Person][]displaypb.ID{}
	for _, fact := range facts {
		switch f := fact.(type) {
		case *displaypb.AppealAnswered:
			answer = f
		case *displaypb.Released:
			released[f.Person], freed = f.Restrictions, append(freed, f.Person)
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
		return err // the judge refuses the answer
	}
	documents := snap.Documents(all[i].person())
	if slices.ContainsFunc(freed, func(p displaypb.Person) bool { return !slices.Contains(documents, identity.Person(p)) }) {
		return office.Outdated("it would free a document that is no longer joined to the appellant's")
	}
	against, err := all[i].against(snap)
	if err != nil {
		return err
	}
	x := historyOf(snap, all[i].person())
	stands := x.standing(against.Restrictions)
	for _, s := range x.states {
		for i := range s.Held {
			h := &s.Held[i]
			named := released[h.Fact.Person]
			isNew := core.InForce(h, snap.At) && x.anyNamed(named, func(was *rules.Held) bool {
				return decisions.SameReference(&h.Fact, &was.Fact) && x.laterEvent(h, was)
			})
			isBack := core.InForce(h, snap.At) && x.anyNamed(named, func(was *rules.Held) bool {
				return !slices.Contains(idsOf(stands), was.ID) && x.resumes(h, was)
			})
			closed, ended := reach(s, named, h)
			unseen := ended || closed && h.Fact.At > answer.At
			if meant := slices.Contains(stands, h); meant && !ended || !meant && (isNew && unseen || isBack && ended) {
				return office.Outdated("another edition has changed the restriction that the appeal is against")
			}
		}
	}
	return nil
}

// reach reports whether a release of some ids names a restriction or closes its reference, and whether
// it ends it too: it does not end a new event beyond its horizon.
func reach(s *rules.State, released []displaypb.ID, h *rules.Held) (closed, ended bool) {
	f := &h.Fact
	for _, named := range slices.Concat(s.Held, s.Waiting) {
		switch {
		case !slices.ContainsFunc(released, named.Is):
		case named.ID == h.ID:
			return true, true
		case f.Reference != "" && decisions.Under(&named.Fact, f.Source, f.Reference) && named.Fact.Level >= f.Level:
			like, horizon := decisions.HorizonID(f, named.Fact.Level, 0), int64(0)
			for _, id := range released {
				horizon = max(horizon, decisions.HorizonOf(id, like))
			}
			closed, ended = true, ended || !s.Beyond(h, horizon)
		}
	}
	return closed, ended
}
