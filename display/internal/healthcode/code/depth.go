package code

import (
	"cmp"
	"context"
	"slices"

	"qianma/display/rules"
	"qianma/display/source"
	pb "qianma/middle-store/middlestorepb"
)

// needsOlderTests reports whether tests from before the rules' reach may affect a person's code. They can end
// a restriction or meet its schedule, and they are compared with the tests of other documents, provinces and
// paper reports.
func needsOlderTests(s *rules.State, now int64) bool {
	unexpired := func(h rules.Held) bool { return now < h.Fact.Until }
	return len(s.Joins) > 0 || len(s.Extra) > 0 || slices.ContainsFunc(s.Held, unexpired)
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
