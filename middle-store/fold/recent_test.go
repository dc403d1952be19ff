package fold_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
)

// Goal: with NegativeBy, an answer is the beginning of the full answer. What it leaves out is older than
// both Since and a negative that it has.
func TestARecentAnswerLacksOnlyWhatANegativeSupersedes(t *testing.T) {
	shortened := 0
	rapid.Check(t, func(rt *rapid.T) {
		someTime := func() int64 { return noon + hour*rapid.Int64Range(-100, 100).Draw(rt, "hours") }
		entries := someEntries(rt)
		for tube := 100; tube < 108; tube++ {
			at, outcome := someTime(), nucleicpb.Outcome(rapid.IntRange(1, 4).Draw(rt, "outcome"))
			entries = append(entries, registered(1, tube, at), resulted(tube, 1, outcome, at+6*hour))
			if rapid.IntRange(0, 5).Draw(rt, "scanned again") == 5 {
				entries = append(entries, registered(1, tube, at-3*hour))
			}
		}
		rows, w := folded(t, entries...), fold.Window{Tubes: 32, All: true, Since: someTime()}
		full := look(rows, w, 0, 1, 2, 3, 4)
		w.NegativeBy = someTime()
		supersedes := func(t middlestorepb.Tube) bool {
			return t.Outcome == middlestorepb.OutcomeNegative && t.SampledAt <= w.NegativeBy
		}
		for who, got := range look(rows, w, 0, 1, 2, 3, 4) {
			all, n := full[who].Tubes, len(got.Tubes)
			if !slices.Equal(got.Tubes, all[:n]) {
				rt.Fatalf("got %+v, want the beginning of %+v", got.Tubes, all)
			}
			if n == len(all) {
				continue
			}
			shortened++
			if all[n].SampledAt >= w.Since || !got.MoreTubes || !slices.ContainsFunc(got.Tubes, supersedes) {
				rt.Fatalf("%+v ends after %d of %+v", w, n, all)
			}
		}
	})
	if shortened == 0 {
		t.Error("no answer was shorter")
	}
}
