package code

import (
	"cmp"
	"context"
	"slices"

	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// needsOlderTests reports whether tests from before the rules' reach may affect a person's code. They can end
// a restriction or meet its schedule, and they are compared with the tests of other documents, provinces and
// paper reports.
func needsOlderTests(s *rules.State, now int64) bool {
	unexpired := func(h rules.Held) bool { return now < h.Fact.Until }
	return len(s.Joins) > 0 || len(s.Extra) > 0 || slices.ContainsFunc(s.Held, unexpired)
}

// isOwnFinding reports whether a tube holds one person's swab, and is positive or in conflict. The person's task then
// depends on their older positives, because a case is called only once.
func isOwnFinding(t pb.Tube) bool {
	return t.Pool == 1 && (t.Conflict || t.Outcome == pb.OutcomePositive)
}

// loadFullAnswers replaces source.Recent answers by full ones, for people who need older tests or have their own finding.
func (h *Handler) loadFullAnswers(ctx context.Context, tests lookup, w source.Window, people []pb.PersonID, answers []source.Answer) error {
	c, bases := evaluations.Get().(*Evaluation), h.shardBases()
	defer evaluations.Put(c)
	var ids []pb.PersonID
	var indexes []int
	for i, a := range answers {
		if !a.Person.MoreTubes {
			continue
		}
		h.findLocalState(c, identity.Person(people[i]), bases)
		if needsOlderTests(&c.state, w.Now) || slices.ContainsFunc(a.Person.Tubes, isOwnFinding) {
			ids, indexes = append(ids, people[i]), append(indexes, i)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	w.Depth = source.Full
	full, err := tests.answers(ctx, ids, w)
	for i := range full {
		answers[indexes[i]] = full[i]
	}
	return err
}

// addOlderTests replaces answers of source.Recent by full answers, for those entries that need them. answerOf
// returns the answer for the entry with an index, or nil if the store has none.
func (r *population) addOlderTests(ctx context.Context, entries []rules.Entry, answerOf func(i int) *pb.Person) error {
	if r.window.Depth == source.Full {
		return nil
	}
	c := evaluations.Get().(*Evaluation)
	defer evaluations.Put(c)
	var ids []pb.PersonID
	var answers []*pb.Person
	for i := range entries {
		if r.fillState(c, &entries[i]); !needsOlderTests(&c.state, r.window.Now) {
			continue
		}
		if answer := answerOf(i); answer != nil && answer.MoreTubes {
			ids, answers = append(ids, pb.PersonID(entries[i].Person)), append(answers, answer)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	full, _, err := r.h.Source.ManyInTurn(ctx, ids, r.window.Since)
	if err != nil {
		return cmp.Or(ctx.Err(), errNoStore)
	}
	for i, answer := range answers {
		*answer = full.Persons[i]
	}
	return nil
}
