package nucleicpb

import "testing"

func TestAResultWithoutItsSecondsIsTheSameFinding(t *testing.T) {
	findings := func(tested ...int64) string {
		var results []Resulted
		for i, at := range tested {
			results = append(results, Resulted{Lab: []byte("lab"), Outcome: OutcomePositive, Revision: 1, TestedAt: at, ReportedAt: int64(100+i) * minute})
		}
		return AppendUses(nil, []int64{minute}, results)[0].Findings()
	}
	const tested = 60*minute + 37_000
	if first := findings(tested); first == "" || findings(tested, 60*minute) != first || findings(tested, 61*minute) == first {
		t.Errorf("%q, without seconds %q, a minute later %q", first, findings(tested, 60*minute), findings(tested, 61*minute))
	}
}
