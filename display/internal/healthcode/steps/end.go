package steps

import (
	"time"

	"qianma/display/colour"
)

// latestEnd returns when the last restriction, declaration or test result stops colouring the code. known is
// false if the person has no restriction or declaration, if data is missing, or if another disease colours the
// code, because its term would disclose the disease.
func latestEnd(rules *colour.RuleSet, in *colour.Input, v *colour.Verdict) (end int64, known bool) {
	for i := range v.Reasons {
		r := &v.Reasons[i]
		if r.Level <= colour.Green {
			continue
		}
		if isOtherDisease(r) {
			return 0, false
		}
		end = max(end, r.Until)
	}
	if end == 0 || v.Blind {
		return 0, false
	}
	for i := range in.Tests {
		test := &in.Tests[i]
		if until := test.Sampled + termOf(rules, test).Milliseconds(); until > end && rules.Colours(in.Tests, i, in.Now) {
			end = until
		}
	}
	return afterAnnounced(in, end), true
}

// isOtherDisease reports whether r is about a disease other than COVID-19, even if the disease was concealed.
func isOtherDisease(r *colour.Reason) bool { return r.Other != nil || r.Says != nil }

// termOf returns for how long after its swab a test can colour a code.
func termOf(rules *colour.RuleSet, test *colour.Test) time.Duration {
	var term colour.Duration
	switch {
	case test.Outcome == colour.OutcomePositive && test.Single:
		term = rules.Positive
	case test.Outcome == colour.OutcomePositive:
		term = rules.PoolPositive
	case test.Outcome == colour.OutcomeConflict:
		term = rules.Conflict
	case test.Outcome == colour.OutcomeInconclusive:
		term = rules.Inconclusive
	}
	return time.Duration(term.Hours) * time.Hour
}

// afterAnnounced moves end past the restrictions that have not started yet, and will be in force at that time.
func afterAnnounced(in *colour.Input, end int64) int64 {
	for i := range in.Restrictions {
		next := &in.Restrictions[i]
		announced := next.From > in.Now && next.Scope == ""
		inForceAtEnd := next.From <= end && end < next.Until
		if announced && inForceAtEnd && !next.Ends.Reached(in.Tests, in.Now) {
			return afterAnnounced(in, next.Until)
		}
	}
	return end
}
