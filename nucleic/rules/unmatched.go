package rules

import (
	"cmp"
	"slices"

	"qianma/cluster/retention"
	"qianma/nucleic/nucleicpb"
)

// Unmatched returns the valid positive and inconclusive results that count for no swab, because the barcode was
// mistyped or the booth has not uploaded. For each test it returns the first report for which isSettled is false.
func (t *Tube) Unmatched(isSettled func(*nucleicpb.Resulted) bool) (unmatched []nucleicpb.Resulted) {
	var loose []nucleicpb.Resulted
	for _, r := range t.history.amended {
		if r.Outcome != nucleicpb.OutcomePending && nucleicpb.UseOf(t.Uses, &r) < 0 {
			loose = append(loose, r)
		}
	}
	slices.SortStableFunc(loose, func(a, b nucleicpb.Resulted) int {
		return cmp.Or(cmp.Compare(a.ReportedAt, b.ReportedAt), cmp.Compare(a.TestedAt, b.TestedAt))
	})
	for _, r := range loose {
		sameTest := func(o nucleicpb.Resulted) bool { return !nucleicpb.MoreThanApart(o.TestedAt, r.TestedAt) }
		revises := func(o nucleicpb.Resulted) bool { return sameTest(o) && o.Revision > r.Revision }
		switch {
		case r.Outcome != nucleicpb.OutcomePositive && r.Outcome != nucleicpb.OutcomeInconclusive:
		case r.TestedAt-retention.Margin < t.since: // its swab may just have expired
		case t.wasRedated(&r), isSettled(&r):
		case slices.ContainsFunc(loose, revises), slices.ContainsFunc(unmatched, sameTest):
		default:
			unmatched = append(unmatched, r)
		}
	}
	return unmatched
}

// wasRedated reports whether a result's test is dated before swabs that preceded its report, and those swabs have
// the same outcome by now. The lab wrote the wrong day, and has reported again.
func (t *Tube) wasRedated(r *nucleicpb.Resulted) bool {
	if len(t.Uses) == 0 {
		return false
	}
	first := &t.Uses[0]
	wrongDay := r.TestedAt < first.Opened && first.Opened <= r.ReportedAt
	return wrongDay && first.Verdict.Outcome == r.Outcome
}
