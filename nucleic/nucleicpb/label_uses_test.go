package nucleicpb

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

const anHour = 60 * minute

func tested(at int64, revision uint32, o Outcome) Resulted {
	return Resulted{Lab: []byte("L"), Revision: revision, Outcome: o, TestedAt: at, ReportedAt: at + minute}
}

func TestUsesNamedCases(t *testing.T) {
	const neg, pos, none, conflict = OutcomeNegative, OutcomePositive, OutcomePending, OutcomeConflict
	h := func(n int64) int64 { return 1000*anHour + n*anHour }
	for _, c := range []struct {
		name    string
		swabs   []int64
		results []Resulted
		want    []Outcome // of each use
		waiting int       // results that are about none
	}{
		{"nobody has heard of it", nil, nil, nil, 0},
		{"a result before any swab waits", nil, []Resulted{tested(h(3), 1, pos)}, nil, 1},
		{"a pool", []int64{h(0), h(0) + 9*minute, h(1)}, []Resulted{tested(h(6), 1, neg)}, []Outcome{neg}, 0},
		{"two labs contradict one another", []int64{h(0)}, []Resulted{tested(h(6), 1, neg), tested(h(7), 1, pos)}, []Outcome{conflict}, 0},
		{"the next day's swab is another use", []int64{h(0), h(24)}, []Resulted{tested(h(4), 1, neg)}, []Outcome{neg, none}, 0},
		{"each day has its result", []int64{h(0), h(24)}, []Resulted{tested(h(4), 1, neg), tested(h(28), 1, pos)}, []Outcome{neg, pos}, 0},
		{"also of a higher revision", []int64{h(0), h(24)}, []Resulted{tested(h(4), 1, neg), tested(h(28), 1, pos), tested(h(29), 2, neg)}, []Outcome{neg, neg}, 0},
		{"a swab after the test, the same day", []int64{h(0), h(5)}, []Resulted{tested(h(3), 1, pos)}, []Outcome{pos, none}, 0},
		{"a swab after the test by two clocks", []int64{h(0), h(4)}, []Resulted{tested(h(3), 1, pos)}, []Outcome{pos}, 0},
		{"a late result waits for its swab", []int64{h(0)}, []Resulted{tested(h(4), 1, pos), tested(h(28), 1, neg)}, []Outcome{pos}, 1},
		{"but a positive not beside a negative", []int64{h(0)}, []Resulted{tested(h(4), 1, neg), tested(h(28), 1, pos)}, []Outcome{conflict}, 1},
		{"a late correction does not", []int64{h(0)}, []Resulted{tested(h(4), 1, neg), tested(h(28), 2, pos)}, []Outcome{pos}, 0},
		{"a lab that takes days", []int64{h(0)}, []Resulted{tested(h(60), 1, pos)}, []Outcome{pos}, 0},
		{"a test a little before a swab that claims it", []int64{h(0), h(24)}, []Resulted{tested(h(4), 1, neg), tested(h(24)-30*minute, 1, pos)}, []Outcome{neg, pos}, 0},
		{"a test some hours before all swabs contradicts them", []int64{h(12)}, []Resulted{tested(h(2), 1, neg)}, []Outcome{neg}, 0},
		{"a test a day before them is of a use that nobody registered", []int64{h(24)}, []Resulted{tested(h(2), 1, pos)}, []Outcome{none}, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			uses := AppendUses(nil, c.swabs, c.results)
			var got []Outcome
			for i := range uses {
				got = append(got, uses[i].Verdict.Outcome)
			}
			waiting := 0
			for i := range c.results {
				if UseOf(uses, &c.results[i]) < 0 {
					waiting++
				}
			}
			if !slices.Equal(got, c.want) || waiting != c.waiting {
				t.Errorf("%v and %d waiting, want %v and %d", got, waiting, c.want, c.waiting)
			}
		})
	}
}

// TestEachDayKeepsItsOwnResult: whatever was found in a tube on one day, and in
// whatever order it was told, says nothing about who was in it on another. The
// model keeps the days in separate lists.
func TestEachDayKeepsItsOwnResult(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var swabs []int64
		var results []Resulted
		days := rapid.IntRange(1, 4).Draw(t, "days")
		want := make([]Verdict, days)
		for day := range days {
			morning := 24 * anHour * int64(1000+day)
			for range rapid.IntRange(1, 5).Draw(t, "swabs") {
				swabs = append(swabs, morning+rapid.Int64Range(0, 60).Draw(t, "swab")*minute)
			}
			for range rapid.IntRange(0, 4).Draw(t, "results") {
				r := tested(morning+anHour+rapid.Int64Range(0, 600).Draw(t, "test")*minute, rapid.Uint32Range(1, 3).Draw(t, "revision"), Outcome(rapid.IntRange(1, 4).Draw(t, "outcome")))
				results = append(results, r)
				want[day].Add(&r)
			}
		}
		slices.Sort(swabs)
		r := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
		r.Shuffle(len(results), func(i, j int) { results[i], results[j] = results[j], results[i] })
		uses := AppendUses(nil, swabs, append(results, results...))
		for _, s := range swabs {
			day := int(s/(24*anHour)) - 1000
			if got := uses[UseAt(uses, s)].Verdict; got != want[day] {
				t.Fatalf("swabbed on day %d of %d: %+v, want %+v", day, days, got, want[day])
			}
		}
	})
}

// A middle store computes uses for every code, so converting results for package tubeuse must stay on the stack.
func TestUsesOfNegativesDoNotAllocate(t *testing.T) {
	swabs := []int64{anHour, 25 * anHour}
	results := []Resulted{tested(4*anHour, 1, OutcomeNegative), tested(28*anHour, 1, OutcomeNegative)}
	uses := make([]Use, 0, len(swabs))
	allocations := testing.AllocsPerRun(10, func() {
		if use := UseOf(AppendUses(uses, swabs, results), &results[1]); use != 1 {
			t.Errorf("the second result is in use %d", use)
		}
	})
	if allocations != 0 {
		t.Errorf("%v allocations, want 0", allocations)
	}
}
