package nucleicpb

import (
	"bytes"
	"iter"
	"slices"
)

// completeVerdicts adds conflicts, the revisions of corrections, and findings to uses whose results have been
// counted. amended is the output of Amend for results.
func completeVerdicts(uses labelUses, results, amended []Resulted) {
	for i := range amended {
		r := &amended[i]
		if !r.isResult() || r.Outcome == OutcomeNegative {
			continue
		}
		if k := claimant(uses, r); k >= 0 && contests(uses, k, r, amended) {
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
		uses.SetFindings(k, findingsOf(uses, k, results, amended))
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

// NoPositiveSeen is the value of Alone in a change whose approver was shown no positive.
const NoPositiveSeen = 2

// contests is the rule Conflict: it reports whether r, which is not negative, contradicts the verdict of use k.
func contests(uses labelUses, k int, r *Resulted, results []Resulted) bool {
	verdict := uses[k].Verdict.Outcome
	if verdict == OutcomePositive {
		return false
	}
	return r.Outcome != verdict && !isOverruled(uses, k, r, results)
}

// isOverruled reports whether a higher revision in use k overrules r. A lab overrules its own
// result with a later report, or with any report of the same test. Overruling another lab
// takes a later report and an approver.
func isOverruled(uses labelUses, k int, r *Resulted, results []Resulted) bool {
	return slices.ContainsFunc(results, func(other Resulted) bool {
		higher := other.isResult() && other.Revision > r.Revision
		if !higher || UseOf(uses, &other) != k {
			return false
		}
		reportedLater := other.ReportedAt >= r.ReportedAt
		if bytes.Equal(other.Lab, r.Lab) {
			return reportedLater || !uses.IsLate(k, r.report())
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
