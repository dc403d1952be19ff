package approvals

import (
	"context"
	"maps"
	"slices"

	"qianma/cluster/access"
	"qianma/display/displaypb"
	"qianma/display/internal/store/forget"
)

// peopleByProposal has the people of each waiting proposal, by its id, so that a search by person decrypts only that person's
// proposals. A value is never changed once it is shared.
type peopleByProposal map[string]map[displaypb.Person]bool

// peopleOf returns the people whom a fact is about. For a fact about no person, it returns the zero Person.
func peopleOf(f displaypb.Body) []displaypb.Person {
	switch f := f.(type) {
	case *displaypb.Joined:
		return []displaypb.Person{f.Person, f.Other}
	case *displaypb.Parted:
		return []displaypb.Person{f.Person, f.Other}
	}
	return []displaypb.Person{displaypb.PersonOf(f)}
}

// currentPeople returns the people of each proposal that may be waiting, and updates the cache.
func (s *Service) currentPeople(ctx context.Context, v view) (peopleByProposal, error) {
	cached, _ := s.peopleCache.Load().(peopleByProposal)
	current := make(peopleByProposal, len(cached))
	for id := range maps.Collect(indexWaiting.since(v, s.now()-proposalLifetime+1)) {
		if current[id] = cached[id]; current[id] != nil {
			continue
		}
		p, err := factSource{s}.find(ctx, v, id)
		if err != nil {
			return nil, err
		}
		if p == nil {
			continue
		}
		current[id] = map[displaypb.Person]bool{}
		for _, f := range p.facts {
			for _, person := range peopleOf(f) {
				current[id][person] = true
			}
		}
	}
	s.peopleCache.Store(current)
	return current, nil
}

// waitingAbout returns the waiting proposals that the caller may see, and that have a row about any of the people or
// are among ids. The oldest comes first.
func (s *Service) waitingAbout(ctx context.Context, visit *access.Visit, people []displaypb.Person, ids ...string) (found []*proposal, err error) {
	err = s.read(ctx, func(v view) error {
		all, err := s.currentPeople(ctx, v)
		if err != nil {
			return err
		}
		for id, about := range all {
			if slices.ContainsFunc(people, func(p displaypb.Person) bool { return about[p] }) {
				ids = append(ids, id)
			}
		}
		slices.Sort(ids)
		for _, id := range slices.Compact(ids) {
			p, err := s.find(ctx, v, id)
			if err != nil {
				return err
			}
			if p != nil && mayView(visit, p) && (viewer{s}).needsDecision(ctx, p) {
				found = append(found, p)
			}
		}
		return nil
	})
	slices.SortFunc(found, func(a, b *proposal) int { return position{a.at, a.id}.compare(position{b.at, b.id}) })
	return found, err
}

// unerased returns the facts of a waiting proposal that no erasure hides.
func (s *Service) unerased(p *proposal) []displaypb.Body {
	return forget.Shown(s.cfg.Erased, p.facts, p.facts, true)
}

// Pending is the part of a person's record with the decisions that await approval.
type Pending struct {
	Proposals []proposalJSON `json:"proposals,omitempty"`
}

// PendingFor returns the proposals about a person's documents, each with only their rows. lists are the lists that have
// rows about them.
func (s *Service) PendingFor(ctx context.Context, visit *access.Visit, documents []displaypb.Person, lists []displaypb.ID) (out Pending, err error) {
	if visit.Caller == nil {
		return out, nil
	}
	var ids []string
	for _, list := range lists {
		ids = append(ids, ListID(list, Seen{}))
	}
	found, err := s.waitingAbout(ctx, visit, documents, ids...)
	if err != nil {
		return out, err
	}
	isOwn := func(p displaypb.Person) bool { return slices.Contains(documents, p) }
	for _, p := range found {
		p.facts = slices.DeleteFunc(slices.Clone(p.facts), func(f displaypb.Body) bool { return !slices.ContainsFunc(peopleOf(f), isOwn) })
		if len(p.facts) > 0 && len(s.unerased(p)) == 0 {
			continue
		}
		entry, err := viewer{s}.briefView(ctx, visit, p)
		if err != nil {
			return out, err
		}
		out.Proposals = append(out.Proposals, entry)
	}
	return out, nil
}
