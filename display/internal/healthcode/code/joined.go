package code

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// findJoined adds the records of the person's linked documents, and returns those documents.
// If any document's records are incomplete, so are the person's.
func (h *Handler) findJoined(ctx context.Context, c *Evaluation, p identity.Person, seen pb.Marks) []identity.Person {
	found := h.JoinedAs(p, &c.state, c.basis, c.reread)
	c.others = append(c.others, found.States...)
	c.basis = found.Basis
	c.Input.Cut = found.Cut
	c.Unread = cmp.Or(c.Unread, found.Err)
	if len(found.Persons) == 0 {
		return nil
	}
	answers := make([]source.Answer, len(found.Persons))
	var wg sync.WaitGroup
	for i, other := range found.Persons {
		wg.Go(func() {
			answers[i] = h.Source.Get(ctx, pb.PersonID(other), seen)
			h.Source.Keep(pb.PersonID(other), &answers[i])
		})
	}
	wg.Wait()
	merged := new(pb.Person)
	for _, answer := range append(answers, c.source) {
		if answer.Kind == source.None {
			c.Input.Cut = true
			continue
		}
		merge(merged, answer.Person)
		c.otherMarks = c.otherMarks.Merge(answer.Batch.Marks)
	}
	sortRecords(merged)
	c.Person, c.joined = merged, answers
	return found.Persons
}

func sortRecords(p *pb.Person) {
	slices.SortStableFunc(p.Tubes, newestFirst)
	slices.SortStableFunc(p.Assays, func(a, b pb.Assay) int { return cmp.Compare(b.SampledAt, a.SampledAt) })
	slices.SortStableFunc(p.Doses.Doses, func(a, b pb.Dose) int { return cmp.Compare(a.Day, b.Day) })
}

func newestFirst(a, b pb.Tube) int { return cmp.Compare(b.SampledAt, a.SampledAt) }

// merge adds what is known about one document to what is known about a person.
func merge(into *pb.Person, p *pb.Person) {
	into.Tubes = append(into.Tubes, p.Tubes...)
	into.MoreTubes = into.MoreTubes || p.MoreTubes
	into.Cut = into.Cut || p.Cut
	into.Assays = append(into.Assays, p.Assays...)
	into.AssaysCut = into.AssaysCut || p.AssaysCut
	into.Immunisations.Doses = append(into.Immunisations.Doses, p.Immunisations.Doses...)
	into.HasImmunisations = into.HasImmunisations || p.HasImmunisations
	into.HasDoses = into.HasDoses || p.HasDoses

	existing, d := into.Doses.Doses, &into.Doses
	d.Count += p.Doses.Count
	d.Conflict = d.Conflict || p.Doses.Conflict
	d.LastDay = max(d.LastDay, p.Doses.LastDay)
	for _, dose := range p.Doses.Doses {
		if slices.ContainsFunc(existing, func(known pb.Dose) bool { return known.Day == dose.Day }) {
			d.Count-- // the same injection, recorded under two documents
			continue
		}
		d.Doses = append(d.Doses, dose)
	}
}

// findOlder fetches tests from before the rule set's usual window, if a restriction counts negatives from that far back.
// Without those tests the restriction may last too long, so a failure marks the code as stale.
func (h *Handler) findOlder(ctx context.Context, c *Evaluation, p identity.Person, others []identity.Person, now int64) {
	since := now - c.Rules.Reach().Milliseconds()
	oldest := countsFrom(&c.state, since, now)
	for i := range c.others {
		oldest = countsFrom(&c.others[i], oldest, now)
	}
	if oldest == since || c.Unheard() {
		return
	}
	extend := func(document identity.Person, first *source.Answer) (*pb.Person, bool) {
		all, ok := h.Source.Extend(ctx, pb.PersonID(document), oldest, first.Batch.Marks)
		if ok {
			c.otherMarks = c.otherMarks.Merge(all.Batch.Marks)
		}
		if !ok && c.Person.MoreTubes {
			c.behind = true
		}
		return all.Person, ok
	}
	all, ok := extend(p, &c.source)
	if !ok {
		return
	}
	if len(others) == 0 {
		c.Person = all
		return
	}
	tubes, cut := slices.Clone(all.Tubes), all.Cut
	for i, other := range others {
		more, ok := extend(other, &c.joined[i])
		if !ok {
			return
		}
		tubes = append(tubes, more.Tubes...)
		cut = cut || more.Cut
	}
	slices.SortStableFunc(tubes, newestFirst)
	c.Person.Tubes, c.Person.Cut = tubes, c.Person.Cut || cut // c.Person is findJoined's private copy
}

// countsFrom returns the earliest time from which tests count towards ending a restriction in force, or oldest if that is earlier.
func countsFrom(s *rules.State, oldest, now int64) int64 {
	for i := range s.Held {
		if h := &s.Held[i]; stored.EndsByTests(&h.Fact) && core.InForce(h, now) {
			for e := new(core.EndingOf(&h.Fact)); e != nil; e = e.Or {
				if e.Negatives > 0 {
					oldest = min(oldest, e.After)
				}
			}
		}
	}
	return oldest
}
