package tubeuse

import "slices"

// Use is one sampling under a label (barcode). The caller stores its conclusions in the use: a verdict of type V,
// and findings. No rule reads either.
type Use[V any] struct {
	Opened  int64 // when its first swab was taken
	Verdict V     // of the results that belong to it

	firstTestAt    int64  // 0 until it has a result
	timelyRevision uint32 // the highest revision tested within Apart of firstTestAt
	findings       string
	reruns         *rerun // all reruns of the label; set only in its first use
}

// Findings returns the IDs of the results that the verdict is based on.
func (u *Use[V]) Findings() string { return u.findings }

// Uses are all uses of one label, oldest first. Its methods identify a use by its index.
type Uses[V any] []Use[V]

// SetFindings sets the Findings of use k.
func (uses Uses[V]) SetFindings(k int, findings string) { uses[k].findings = findings }

// Append appends the uses of one label to dst. swabs are the sampling times in ascending order.
//
// results are the reports as the labs sent them. A test that was later corrected or withdrawn still
// ends a use, because it cannot have been about the swabs that followed it. A void report ends no
// use, but shows which use its later revisions belong to.
func Append[V any](dst Uses[V], swabs []int64, results, void []Report) Uses[V] {
	out := appendSplit(dst, swabs, results, nil)
	if reruns := out[len(dst):].findReruns(results, void); reruns != nil { // a rerun ends no use
		out = appendSplit(dst, swabs, results, reruns)
		out[len(dst)].reruns = reruns
	}
	return out
}

// appendSplit divides swabs into uses by the rules Gap and Tested.
func appendSplit[V any](dst Uses[V], swabs []int64, results []Report, reruns *rerun) Uses[V] {
	tests := make([]int64, 0, 8)
	for i := range results {
		if !results[i].Withdrawn && reruns.find(&results[i]) == nil {
			tests = append(tests, results[i].TestTime())
		}
	}
	slices.Sort(tests)
	for i, s := range swabs {
		afterGap := i == 0 || s-swabs[i-1] >= Apart.Milliseconds()
		afterTest := len(tests) > 0 && Stale(s, tests[0])
		if afterGap || afterTest {
			dst = append(dst, Use[V]{Opened: s})
			for len(tests) > 0 && tests[0] < s {
				tests = tests[1:]
			}
		}
	}
	return dst
}

// Assign records when each use was first tested, and the revision that a late result must exceed.
// Call it once, before asking about any report.
func (uses Uses[V]) Assign(results []Report) {
	uses.findFirstTests(results)
	for i := range results {
		r := &results[i]
		if k := uses.Claimant(r); k >= 0 && r.HasOutcome && !uses.IsLate(k, r) {
			uses[k].timelyRevision = max(uses[k].timelyRevision, r.Revision)
		}
	}
}

// findFirstTests sets when each use was first tested.
func (uses Uses[V]) findFirstTests(results []Report) {
	for i := range results {
		r := &results[i]
		k := uses.byTestTime(uses.PlacedAt(r))
		if k < 0 || !r.HasOutcome {
			continue
		}
		if use := &uses[k]; use.firstTestAt == 0 || r.TestTime() < use.firstTestAt {
			use.firstTestAt = r.TestTime()
		}
	}
}
