package editions

import (
	"slices"
	"time"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
)

// A new edition may change which tests end a restriction. It must not restrict a person again who met the
// old condition. But the new condition cannot be discarded either, because a negative may later be
// voided, or turn out to be somebody else's. So the row stores the old conditions in Restricted.Met, in
// addition to its own.
//
// For example, Monday's row ends with two negatives, which the person has by Wednesday. Thursday's
// edition asks for three. Its row also keeps "two negatives among the swabs so far", so the person stays
// free.

// labClockSkew is how far ahead a lab's clock may be, in milliseconds. Within this bound, reading a row
// again later gives the same result.
const labClockSkew = int64(time.Hour / time.Millisecond)

// KeepFree adds to f.Met the test condition of old, the restriction that f continues, if the results
// known at the given time could meet that condition.
//
// It treats every result as negative, because a result's outcome and owner may still be corrected. A
// swab's time may be corrected too, up to the time of its result, so the condition covers swabs until
// then.
func KeepFree(f, old *displaypb.Restricted, tests []colour.Test, at int64) {
	condition, lastSwab, asIfNegative := core.OwnEnding(old), f.At, slices.Clone(tests)
	for i, t := range tests {
		if t.Outcome != colour.OutcomeNone {
			asIfNegative[i].Outcome, asIfNegative[i].Discharged = colour.OutcomeNegative, false
		}
		if t.Sampled <= at {
			lastSwab = max(lastSwab, t.Sampled, min(t.Reported, at+labClockSkew))
		}
	}
	if condition.Reached(asIfNegative, at) {
		condition.By = lastSwab
		addMet(f, condition)
	}
}

// keepMet copies the test condition of old from row.Met, if it is there, to the new reading of that row.
// KeepFree alone could lose the condition, because the tests may be unavailable now.
func keepMet(reading, row, old *displaypb.Restricted) {
	for _, met := range core.MetEndings(row) {
		if sameCondition(met, core.OwnEnding(old)) {
			addMet(reading, met)
		}
	}
}

// addMet adds a condition to f.Met, or extends the equal condition there to later swabs. It does nothing
// if the condition is f's own.
func addMet(f *displaypb.Restricted, met colour.Ending) {
	all := core.MetEndings(f)
	if i := slices.IndexFunc(all, func(e colour.Ending) bool { return sameCondition(e, met) }); i >= 0 {
		all[i].By = max(all[i].By, met.By)
	} else {
		all = append(all, met)
	}
	if !sameCondition(met, core.OwnEnding(f)) {
		core.SetMetEndings(f, all)
	}
}

func sameCondition(a, b colour.Ending) bool {
	a.By = b.By
	return a == b
}
