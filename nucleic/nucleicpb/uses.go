package nucleicpb

import (
	"bytes"
	"iter"
	"slices"
	"sort"
	"time"
)

// Apart is how far apart two things happen that cannot be of one use of a tube:
// the last swab of one and the first of the next, or two results of one revision.
const Apart = 12 * time.Hour

// Use is one life of a tube. A code printed on a tube comes again: on the next
// roll of labels, or on a tube that was washed. Uses are worked out from times,
// never stored, so they do not depend on the order in which facts arrive.
type Use struct {
	Opened   int64   // its first swab
	Verdict  Verdict // of the results that are about it
	tested   int64   // its first result; 0: none
	settled  uint32  // the highest revision reported within Apart of that
	findings string
	reruns   *rerun // of the whole tube, in its first use
}

// AppendUses works out the uses of one tube behind dst, the oldest first. swabs
// are the times of what went into it, ascending; results those that are not void.
//
// A swab opens a new use when it comes Apart after the one before it, or Skew
// after a result of the use before. A result is about the last use that was
// opened before it (PlacedAt). One that was tested Apart after the first result of its use
// is about it only with a higher revision than was told till then: else the tube
// was used again, and the result waits for a swab. While one waits that is not
// negative, the use before it is in conflict: the tube may have been run again.
func AppendUses(dst []Use, swabs []int64, results []Resulted) []Use {
	return AppendUsesBeside(dst, swabs, results, nil)
}

// AppendUsesBeside is AppendUses for a tube with void results. They count for nobody, but tell which use their revisions are about.
func AppendUsesBeside(dst []Use, swabs []int64, results, void []Resulted) []Use {
	at := len(dst)
	dst = appendOpened(dst, swabs, results, void)
	uses, amended := dst[at:], Amend(swabs, results, void...)
	findFirstTests(uses, amended)
	for r, k := range claims(uses, amended) {
		if !uses[k].late(r) {
			uses[k].settled = max(uses[k].settled, r.Revision)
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

// appendOpened appends the uses, without their results. A test that was corrected or
// withdrawn since still ends a use: the swabs after it are not those that it was about.
func appendOpened(dst []Use, swabs []int64, results, void []Resulted) []Use {
	out := appendSplit(dst, swabs, results, nil)
	if reruns := findReruns(out[len(dst):], results, void); reruns != nil { // these end no use
		out = appendSplit(dst, swabs, results, reruns)
		out[len(dst)].reruns = reruns
	}
	return out
}

func appendSplit(dst []Use, swabs []int64, results []Resulted, reruns *rerun) []Use {
	tests := make([]int64, 0, 8)
	for i := range results {
		if results[i].Status != StatusWithdrawn && reruns.find(&results[i]) == nil {
			tests = append(tests, results[i].testedAt())
		}
	}
	slices.Sort(tests)
	for i, s := range swabs {
		if i == 0 || s-swabs[i-1] >= Apart.Milliseconds() || len(tests) > 0 && Stale(s, tests[0]) {
			dst = append(dst, Use{Opened: s})
			for len(tests) > 0 && tests[0] < s {
				tests = tests[1:]
			}
		}
	}
	return dst
}

// findFirstTests notes when each use was first tested.
func findFirstTests(uses []Use, results []Resulted) {
	for i := range results {
		t := results[i].testedAt()
		if k := useOf(uses, PlacedAt(uses, &results[i])); k >= 0 && results[i].isResult() && (uses[k].tested == 0 || t < uses[k].tested) {
			uses[k].tested = t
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

// contests reports whether a result that is not negative stands against the verdict of its use.
func contests(uses []Use, k int, r *Resulted, results []Resulted) bool {
	verdict := uses[k].Verdict.Outcome
	return r.Outcome != OutcomeNegative && r.Outcome != verdict && verdict != OutcomePositive && !answered(uses, k, r, results)
}

// answered reports whether a higher revision answers a result: one that was reported after it, or the same
// lab's of the same test. What a lab reported alone answers only its own results, and
// what was approved no positive that its approver could not see.
func answered(uses []Use, k int, r *Resulted, results []Resulted) bool {
	u := &uses[k]
	return slices.ContainsFunc(results, func(o Resulted) bool {
		own, seen := bytes.Equal(o.Lab, r.Lab), o.Alone == 0 || o.Alone == NoPositiveSeen && r.Outcome != OutcomePositive
		return o.isResult() && o.Revision > r.Revision && UseOf(uses, &o) == k && (own || seen) &&
			(o.ReportedAt >= r.ReportedAt || !u.late(r) && own)
	})
}

// UseOf is the index of the use that a result is about; -1: it waits for a swab, or for
// an operator.
func UseOf(uses []Use, r *Resulted) int {
	if k := claimant(uses, r); k >= 0 && uses[k].counts(r) {
		return k
	}
	return -1
}

// UseAt is the index of the use that a swab of the tube went into; -1: none is
// known.
func UseAt(uses []Use, sampledAt int64) int {
	return sort.Search(len(uses), func(k int) bool { return uses[k].Opened > sampledAt }) - 1
}

// MayBeNext reports whether the results of a use may be those of the next one, which has none: the tube
// was received and first tested within Skew before that was opened.
func MayBeNext(uses []Use, k int) bool {
	if k+1 == len(uses) || uses[k].tested == 0 || uses[k+1].tested != 0 {
		return false
	}
	return !Stale(uses[k+1].Opened, uses[k].tested) && !Stale(uses[k+1].Opened, uses[k].Verdict.ReceivedAt)
}

// useOf is the last use opened before a test; -1: none. A result that is a little
// older than all that is known of the tube is about its first use, and
// contradicts it: a clock is wrong, and people must look.
func useOf(uses []Use, testedAt int64) int {
	if k := UseAt(uses, testedAt); k >= 0 {
		return k
	}
	if len(uses) > 0 && (testedAt == 0 || uses[0].Opened-testedAt < Apart.Milliseconds()) {
		return 0
	}
	return -1
}

// claimant is useOf, but a use that was opened within Skew behind the test claims
// a result that comes too late for the use before.
func claimant(uses []Use, r *Resulted) int {
	testedAt := PlacedAt(uses, r)
	k := useOf(uses, testedAt)
	if k >= 0 && k+1 < len(uses) && testedAt-uses[k].tested > Apart.Milliseconds() && !Stale(uses[k+1].Opened, testedAt) {
		return k + 1
	}
	return k
}

// late reports whether a result comes Apart after the first one of the use.
func (u *Use) late(r *Resulted) bool {
	return u.tested != 0 && r.testedAt()-u.tested > Apart.Milliseconds()
}

func (u *Use) counts(r *Resulted) bool { return !u.late(r) || r.Revision > u.settled }

// testedAt is when the tube was tested, as far as the lab says it.
func (m *Resulted) testedAt() int64 {
	if m.TestedAt != 0 {
		return m.TestedAt
	}
	return m.ReportedAt
}
