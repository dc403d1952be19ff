package editions

import (
	"slices"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/core"
)

// An edition restricts nobody again whom tests have freed, and loses nothing that it states: a negative may be voided, or be
// another person's. So a row that asks for other tests carries every condition that was met beside its own.

// KeepFree gives a row the condition of the restriction that it continues, if tests had met that at a moment. All negatives
// until then count for it, since any of them may be the one that stays.
func KeepFree(f, was *displaypb.Restricted, tests []colour.Test, at int64) {
	if ends := core.OwnEnding(was); ends.Reached(tests, at) {
		ends.By = tests[slices.IndexFunc(tests, func(t colour.Test) bool { return t.Outcome == colour.OutcomeNegative && t.Sampled <= at })].Sampled
		addMet(f, ends)
	}
}

// keepMet leaves a row that is read again the condition that it has from a restriction. The tests may not be known now.
func keepMet(reading, row, was *displaypb.Restricted) {
	for _, met := range core.MetEndings(row) {
		if sameCondition(met, core.OwnEnding(was)) {
			addMet(reading, met)
		}
	}
}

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
