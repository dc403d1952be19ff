package nucleicpb

import (
	"bytes"
	"iter"
	"slices"
	"sort"
)

// Use is one life of a tube's label. Uses are computed from times and never
// stored, so they do not depend on the order in which facts arrive.
type Use struct {
	Opened  int64   // when its first swab was taken
	Verdict Verdict // of the results that belong to it

	firstTestAt    int64  // 0 until it has a result
	timelyRevision uint32 // the highest revision tested within Apart of firstTestAt
	findings       string
	reruns         *rerun // all reruns of the label; set only in its first use
}

// AppendUses appends the uses of one label to dst, oldest first, by the rules in the package
// comment. swabs are the sampling times in ascending order. results must exclude void results.
func AppendUses(dst []Use, swabs []int64, results []Resulted) []Use {
	return AppendUsesBeside(dst, swabs, results, nil)
}

// AppendUsesBeside is AppendUses for a label with void results. A void result counts for nobody,
// but shows which use its later revisions belong to.
func AppendUsesBeside(dst []Use, swabs []int64, results, void []Resulted) []Use {
	at := len(dst)
	dst = appendOpened(dst, swabs, results, void)
	uses, amended := dst[at:], Amend(swabs, results, void...)
	findFirstTests(uses, amended)
	for r, k := range claims(uses, amended) {
		if !uses[k].isLate(r) {
			uses[k].timelyRevision = max(uses[k].timelyRevision, r.Revision)
		}
	}
	for r, k := range claims(uses, amended) {
		if uses[k].counts(r) {
			uses[k].Verdict.Add(r)
		}
	}
	for r, k := range claims(uses, amended) {
		if contests(uses, k, r, amended) {
			uses[k].Verdict.Outcome = OutcomeConflict
		}
	}
	for i := range amended { // a correction is shown under its own number
		if r := &amended[i]; r.Status == StatusCorrected && r.Outcome != OutcomePending {
			if k := UseOf(uses, r); k >= 0 && uses[k].Verdict.ReportedAt == r.ReportedAt {
				uses[k].Verdict.Revision = max(uses[k].Verdict.Revision, results[i].Revision)
			}
		}
	}
	for k := range uses {
		uses[k].findings = findingsOf(uses, k, results, amended)
	}
	return dst
}

// appendOpened appends the uses without their verdicts. A test that was later corrected or
// withdrawn still ends a use, because it cannot have been about the swabs that followed it.
func appendOpened(dst []Use, swabs []int64, results, void []Resulted) []Use {
	out := appendSplit(dst, swabs, results, nil)
	if reruns := findReruns(out[len(dst):], results, void); reruns != nil { // a rerun ends no use
		out = appendSplit(dst, swabs, results, reruns)
		out[len(dst)].reruns = reruns
	}
	return out
}

// appendSplit divides swabs into uses by the rules Gap and Tested.
func appendSplit(dst []Use, swabs []int64, results []Resulted, reruns *rerun) []Use {
	tests := make([]int64, 0, 8)
	for i := range results {
		if results[i].Status != StatusWithdrawn && reruns.find(&results[i]) == nil {
			tests = append(tests, results[i].testedAt())
		}
	}
	slices.Sort(tests)
	for i, s := range swabs {
		afterGap := i == 0 || s-swabs[i-1] >= Apart.Milliseconds()
		afterTest := len(tests) > 0 && Stale(s, tests[0])
		if afterGap || afterTest {
			dst = append(dst, Use{Opened: s})
			for len(tests) > 0 && tests[0] < s {
				tests = tests[1:]
			}
		}
	}
	return dst
}

// findFirstTests sets when each use was first tested.
func findFirstTests(uses []Use, results []Resulted) {
	for i := range results {
		r := &results[i]
		k := useByTestTime(uses, PlacedAt(uses, r))
		if k < 0 || !r.isResult() {
			continue
		}
		if use := &uses[k]; use.firstTestAt == 0 || r.testedAt() < use.firstTestAt {
			use.firstTestAt = r.testedAt()
		}
	}
}

// claims yields each result that has an outcome, and the use that claims it.
func claims(uses []Use, results []Resulted) iter.Seq2[*Resulted, int] {
	return func(yield func(*Resulted, int) bool) {
		for i := range results {
			r := &results[i]
			if k := claimant(uses, r); k >= 0 && r.isResult() && !yield(r, k) {
				return
			}
		}
	}
}

func (m *Resulted) isResult() bool { return m.Outcome != OutcomePending && m.Status != StatusWithdrawn }

// NoPositiveSeen is the Alone of a change whose approver was shown no positive.
const NoPositiveSeen = 2

// contests is the rule Conflict: it reports whether r contradicts the verdict of use k.
func contests(uses []Use, k int, r *Resulted, results []Resulted) bool {
	verdict := uses[k].Verdict.Outcome
	if r.Outcome == OutcomeNegative || verdict == OutcomePositive {
		return false
	}
	return r.Outcome != verdict && !isOverruled(uses, k, r, results)
}

// isOverruled reports whether a higher revision in use k overrules r. A lab overrules its own
// result with a later report, or with any report of the same test. Overruling another lab
// takes a later report and an approver.
func isOverruled(uses []Use, k int, r *Resulted, results []Resulted) bool {
	return slices.ContainsFunc(results, func(other Resulted) bool {
		higher := other.isResult() && other.Revision > r.Revision
		if !higher || UseOf(uses, &other) != k {
			return false
		}
		reportedLater := other.ReportedAt >= r.ReportedAt
		if bytes.Equal(other.Lab, r.Lab) {
			return reportedLater || !uses[k].isLate(r)
		}
		return reportedLater && other.approvedOver(r.Outcome)
	})
}

// approvedOver reports whether m may overrule an outcome from another lab. An approval does not
// cover a positive that the approver was not shown.
func (m *Resulted) approvedOver(outcome Outcome) bool {
	if m.Alone == NoPositiveSeen {
		return outcome != OutcomePositive
	}
	return m.Alone == 0
}

// UseOf returns the index of the use in which a result counts, or -1 if the result waits for a
// swab or for an operator.
func UseOf(uses []Use, r *Resulted) int {
	if k := claimant(uses, r); k >= 0 && uses[k].counts(r) {
		return k
	}
	return -1
}

// UseAt returns the index of the use that a swab went into, or -1 if the swab precedes all uses.
func UseAt(uses []Use, sampledAt int64) int {
	return sort.Search(len(uses), func(k int) bool { return uses[k].Opened > sampledAt }) - 1
}

// MayBeNext reports whether the results of use k may belong to the next use instead: the next use
// has no result, and the tube was received and first tested within Skew before it was opened.
func MayBeNext(uses []Use, k int) bool {
	if k+1 == len(uses) || uses[k].firstTestAt == 0 || uses[k+1].firstTestAt != 0 {
		return false
	}
	return !Stale(uses[k+1].Opened, uses[k].firstTestAt) && !Stale(uses[k+1].Opened, uses[k].Verdict.ReceivedAt)
}

// useByTestTime returns the last use opened before a test, or -1. A test less than Apart before
// the first swab goes to the first use: a clock is probably wrong, and somebody must check it.
func useByTestTime(uses []Use, testedAt int64) int {
	if k := UseAt(uses, testedAt); k >= 0 {
		return k
	}
	if len(uses) > 0 && (testedAt == 0 || uses[0].Opened-testedAt < Apart.Milliseconds()) {
		return 0
	}
	return -1
}

// claimant returns the use that a result is assigned to, whether or not it counts there, or -1.
// A result that is late for its use goes to the next use, if that was opened within Skew of the test.
func claimant(uses []Use, r *Resulted) int {
	testedAt := PlacedAt(uses, r)
	k := useByTestTime(uses, testedAt)
	if k < 0 || k == len(uses)-1 {
		return k
	}
	late := testedAt-uses[k].firstTestAt > Apart.Milliseconds()
	if late && !Stale(uses[k+1].Opened, testedAt) {
		return k + 1
	}
	return k
}

// isLate reports whether r was tested more than Apart after the use's first test.
func (u *Use) isLate(r *Resulted) bool {
	return u.firstTestAt != 0 && r.testedAt()-u.firstTestAt > Apart.Milliseconds()
}

// counts is the rule Late: it reports whether r takes part in the use's verdict.
func (u *Use) counts(r *Resulted) bool { return !u.isLate(r) || r.Revision > u.timelyRevision }

// testedAt returns the time of the test, or of the report if the lab gave no other.
func (m *Resulted) testedAt() int64 {
	if m.TestedAt != 0 {
		return m.TestedAt
	}
	return m.ReportedAt
}
