package nucleicpb

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// Goal: corrections, withdrawals and late results come to the same whichever arrives first
// and however often. Method: each case in twenty orders, with repeats.
func TestWhatALabMeant(t *testing.T) {
	const neg, pos, grey, none, conflict = OutcomeNegative, OutcomePositive, OutcomeInconclusive, OutcomePending, OutcomeConflict
	h := func(n int64) int64 { return 1000*anHour + n*anHour }
	report := func(s Status) func(o Outcome, tested, reported int64) Resulted {
		return func(o Outcome, tested, reported int64) Resulted {
			return Resulted{Lab: []byte("L"), Revision: 1 + uint32(s), Status: s, Outcome: o, TestedAt: h(tested), ReportedAt: h(reported)}
		}
	}
	final, corrected, withdrawn := report(StatusFinal), report(StatusCorrected), report(StatusWithdrawn)
	elsewhere := func(r Resulted) Resulted { r.Lab = []byte("M"); return r }
	second := func(r Resulted) Resulted { r.Revision = 2; return r }
	type reports = []Resulted
	for _, c := range []struct {
		name    string
		results reports
		want    []Outcome // of the swabs at hour 0 and, if there are two, at hour 24
	}{
		{"corrected", reports{final(neg, 4, 5), corrected(pos, 4, 6)}, []Outcome{pos}},
		{"corrected under the same times", reports{final(pos, 4, 5), corrected(neg, 4, 5)}, []Outcome{neg}},
		{"corrected alone", reports{corrected(pos, 4, 6)}, []Outcome{pos}},
		{"corrected twice", reports{final(neg, 4, 5), corrected(pos, 4, 6), corrected(neg, 4, 7)}, []Outcome{neg}},
		{"corrected two ways at once", reports{corrected(pos, 4, 6), corrected(neg, 4, 6)}, []Outcome{conflict}},
		{"corrected by a rerun days later", reports{final(pos, 4, 5), corrected(neg, 60, 61)}, []Outcome{neg}},
		{"a second revision is corrected", reports{final(neg, 4, 5), second(final(pos, 4, 6)), corrected(neg, 4, 7)}, []Outcome{neg}},
		{"a result after the correction", reports{final(pos, 4, 5), corrected(neg, 4, 6), final(pos, 7, 8)}, []Outcome{conflict}},
		{"a correction overrules no other lab", reports{elsewhere(final(pos, 4, 5)), final(grey, 4, 5), corrected(neg, 4, 6)}, []Outcome{conflict}},
		{"a correction of yesterday's use", reports{final(neg, 4, 5), final(neg, 28, 29), corrected(pos, 4, 30)}, []Outcome{pos, neg}},
		{"a correction of today's use", reports{final(pos, 4, 5), corrected(neg, 28, 30)}, []Outcome{pos, neg}},

		{"withdrawn", reports{final(pos, 4, 5), withdrawn(none, 4, 6)}, []Outcome{none}},
		{"withdrawn under the same times", reports{final(pos, 4, 5), withdrawn(none, 4, 5)}, []Outcome{none}},
		{"withdrawn alone", reports{withdrawn(pos, 4, 6)}, []Outcome{none}},
		{"withdrawn with its rerun", reports{final(neg, 4, 5), corrected(pos, 40, 41), withdrawn(pos, 40, 42)}, []Outcome{none}},
		{"withdrawn with its first revision", reports{final(neg, 4, 5), second(final(pos, 40, 41)), withdrawn(pos, 40, 42)}, []Outcome{none}},
		{"withdrawn, then found again", reports{final(pos, 4, 5), withdrawn(pos, 4, 6), final(pos, 4, 7)}, []Outcome{pos}},
		{"withdrawn, then run the next day", reports{final(pos, 4, 5), withdrawn(pos, 4, 6), final(neg, 30, 31)}, []Outcome{neg}},
		{"withdrawn and replaced in one message", reports{final(neg, 4, 5), withdrawn(none, 4, 6), final(pos, 4, 6)}, []Outcome{pos}},
		{"a withdrawn negative leaves a positive", reports{final(neg, 4, 5), final(pos, 4, 6), withdrawn(neg, 4, 7)}, []Outcome{pos}},
		{"a withdrawn run leaves a graver rerun", reports{final(grey, 4, 5), final(pos, 7, 8), withdrawn(grey, 4, 9)}, []Outcome{pos}},
		{"and a graver revision", reports{final(OutcomeInvalid, 4, 5), second(final(grey, 7, 8)), withdrawn(OutcomeInvalid, 4, 9)}, []Outcome{grey}},
		{"also if it was never reported", reports{final(pos, 7, 8), withdrawn(OutcomeInvalid, 4, 9)}, []Outcome{pos}},
		{"or is named by its time alone", reports{final(neg, 4, 5), final(pos, 7, 8), withdrawn(OutcomeUnknown, 4, 9)}, []Outcome{pos}},
		{"the last run's time takes all back", reports{final(pos, 4, 5), second(final(neg, 7, 8)), withdrawn(OutcomeUnknown, 7, 9)}, []Outcome{none}},
		{"a withdrawal leaves another lab", reports{elsewhere(final(pos, 4, 5)), final(neg, 4, 5), withdrawn(none, 4, 6)}, []Outcome{pos}},
		{"a withdrawal leaves another use", reports{final(pos, 4, 5), final(pos, 28, 29), withdrawn(pos, 28, 30)}, []Outcome{pos, none}},
		{"a withdrawal of a use that nobody registered", reports{final(pos, 4, 5), withdrawn(pos, 28, 30)}, []Outcome{pos}},

		{"positive the next morning", reports{final(neg, 4, 5), final(pos, 18, 19)}, []Outcome{conflict}},
		{"inconclusive days later, at another lab", reports{final(neg, 4, 5), elsewhere(final(grey, 90, 91))}, []Outcome{conflict}},
		{"positive after a second revision", reports{second(final(neg, 4, 5)), final(pos, 18, 19)}, []Outcome{conflict}},
		{"positive at another lab after a second revision", reports{second(final(neg, 4, 5)), elsewhere(final(pos, 6, 7))}, []Outcome{conflict}},
		{"a late result weakens no positive", reports{final(pos, 4, 5), final(grey, 18, 19), final(neg, 40, 41)}, []Outcome{pos}},
		{"a late positive goes to its swab", reports{final(neg, 4, 5), final(pos, 28, 29)}, []Outcome{neg, pos}},
		{"a late positive is answered by a revision", reports{final(neg, 4, 5), final(pos, 18, 19), second(final(neg, 20, 21))}, []Outcome{neg}},
		{"a late positive is withdrawn", reports{final(neg, 4, 5), final(pos, 18, 19), withdrawn(pos, 18, 20)}, []Outcome{neg}},
		{"a late positive is corrected", reports{final(neg, 4, 5), final(pos, 18, 19), corrected(neg, 18, 20)}, []Outcome{neg}},
	} {
		t.Run(c.name, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(1, 2))
			for range 20 {
				results := slices.Concat(c.results, c.results[:rng.IntN(len(c.results))])
				rng.Shuffle(len(results), func(i, j int) { results[i], results[j] = results[j], results[i] })
				var got []Outcome
				for _, u := range AppendUses(nil, []int64{h(0), h(24)}[:len(c.want)], results) {
					got = append(got, u.Verdict.Outcome)
				}
				if !slices.Equal(got, c.want) {
					t.Fatalf("%v, want %v, of %+v", got, c.want, results)
				}
			}
		})
	}
}
