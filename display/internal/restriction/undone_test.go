package restriction_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

var undoneStories = flag.Int("undone-stories", 8, "stories of TestAMistakeThatIsUndoneLeavesNoTrace")

// story is what happens to person 1: editions, their approvals in any order, withdrawals and negatives.
type story struct {
	*Enforced
	tubes            map[identity.Person][]pb.Tube
	waiting, inForce []string
	told             []string
}

func (s *story) tested(name string, p identity.Person, outcome pb.Outcome) {
	at := s.Clock.Now().UnixMilli()
	s.tubes[p] = slices.Insert(s.tubes[p], 0, pb.Tube{Tube: fmt.Sprint(name, at), Pool: 1, Outcome: outcome, SampledAt: at})
	s.Stores.Know(p, pb.Person{Tubes: slices.Clone(s.tubes[p])})
}

// edition is the cells of a row.
func (s *story) edition(r *rand.Rand) (cells string) {
	for _, choices := range [][]string{
		{"", "", `,"level":"yellow"`, `,"level":"orange"`},
		{"", "", "", `,"reason":"secondary_contact"`},
		{"", ByOneTest, `,"ends_with":{"negatives":2}`, byThreeTests},
		{"", "", s.Cell("until", 5*WholeDay), s.Cell("until", 24*WholeDay)},
		{"", "", "", "", `,"adds":true`},
	} {
		cells += choices[r.IntN(len(choices))]
	}
	return cells
}

func (s *story) step(n int, r *rand.Rand) {
	take := func(lists *[]string) (int, string) {
		i := r.IntN(len(*lists))
		list := (*lists)[i]
		*lists = slices.Delete(*lists, i, i+1)
		return i, list
	}
	switch what := r.IntN(10); {
	case what < 5 && len(s.waiting) > 0:
		i, list := take(&s.waiting)
		s.ApproveAsShown(list)
		s.inForce, s.told = append(s.inForce, list), append(s.told, fmt.Sprint("approve ", i))
	case what < 7 || n == 0:
		cells := s.edition(r)
		list := s.Sent(fmt.Sprint("edition", n), cells, Somebody(1))
		s.Says(Maker, RowsPath, RowsJSON(list, `,"reason":"control_zone"`, Somebody(10+n)), Taken) // something to approve, under any rules
		s.waiting, s.told = append(s.waiting, list), append(s.told, "send "+cells)
	case what == 7 && len(s.inForce) > 1:
		i, list := take(&s.inForce)
		s.Undo(list)
		s.told = append(s.told, fmt.Sprint("withdraw ", i))
	default:
		s.tested("own", Somebody(1), pb.OutcomeNegative)
		s.told = append(s.told, "negative")
	}
}

// Goal: once a mistake is put right, a person's colours are those that they would have had without it.
// Method: a random story is played without the mistake, and with it between two of its steps.
func TestAMistakeThatIsUndoneLeavesNoTrace(t *testing.T) {
	p, other := Somebody(1), Somebody(2)
	type mistake struct{ make, undo func(*story) }
	void := func(s *story) {
		s.tubes[p] = slices.DeleteFunc(s.tubes[p], func(t pb.Tube) bool { return strings.HasPrefix(t.Tube, "wrong") })
		s.Stores.Know(p, pb.Person{Tubes: slices.Clone(s.tubes[p])})
	}
	mistakes := map[string]mistake{
		"a negative is voided": {func(s *story) { s.tested("wrong", p, pb.OutcomeNegative) }, void},
		"a positive is voided": {func(s *story) { s.tested("wrong", p, pb.OutcomePositive) }, void},
		"a join is parted":     {func(s *story) { s.tested("wrong", other, pb.OutcomeNegative); s.Decides("/v1/joins", other, p) }, func(s *story) { s.Decides("/v1/partings", other, p) }},
		"rules are taken back": {func(s *story) { s.Shorten(1, 6, s.Clock.Now()) }, func(s *story) { s.ApproveRules(s.ProposeTakingBack("guizhou@1")) }},
	}
	play := func(t *testing.T, seed uint64, m mistake) (levels string, told []string) {
		const steps = 10
		s, r := &story{Enforced: NewEnforced(t), tubes: map[identity.Person][]pb.Tube{}}, rand.New(rand.NewPCG(seed, 3))
		made, began := 2+r.IntN(steps-4), s.Clock.Now()
		undone := made + 1 + r.IntN(steps-made)
		until := func(hours int) { s.Later(began.Add(time.Duration(hours) * time.Hour).Sub(s.Clock.Now())) }
		for n := range steps + 1 {
			if until(4 * n); n == made {
				m.make(s)
				s.told = append(s.told, "the mistake")
			} else if n == undone {
				m.undo(s)
				s.told = append(s.told, "put right")
			}
			until(4*n + 2)
			s.step(n, r)
		}
		for day := range 27 {
			until(48 + 24*day)
			levels += s.Show(p, "").Level[:1]
		}
		return levels, s.told
	}
	seeds := []uint64{81, 100, 151, 160} // a milder exposure, or a row that adds, while rules have freed the person
	for seed := range uint64(*undoneStories) {
		seeds = append(seeds, seed)
	}
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			want, _ := play(t, seed, mistake{func(*story) {}, func(*story) {}})
			for name, m := range mistakes {
				if got, told := play(t, seed, m); got != want {
					t.Errorf("%s: day by day\n%s, want\n%s, after\n%s", name, got, want, strings.Join(told, "\n"))
				}
			}
		})
	}
}
