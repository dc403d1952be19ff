package editions

import (
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/core"
)

// An edition restricts nobody again whom tests have freed, and loses nothing that it states: a negative may be voided, or be
// another person's. So a row that asks for other tests carries the condition that was met beside its own.

// KeepFree gives a row the condition of the restriction that it continues, if tests had met that at a moment.
func KeepFree(f, was *displaypb.Restricted, tests []colour.Test, at int64) {
	ends := core.RestrictionOf(was).Ends
	if last, met := ends.MetAt(tests, at); met && ends != core.RestrictionOf(f).Ends && !ends.Earlier.Reached(tests, at) {
		f.EndedNegatives, f.EndedHoursApart, f.EndedPoolsCount = was.Negatives, was.HoursApart, was.PoolsCount
		f.EndedAfter, f.EndedBy = ends.After, max(last, f.At)
	}
}

// keepEnded leaves a row that is read again the condition that it has from a restriction. The tests may not be known now.
func keepEnded(reading, row, was *displaypb.Restricted) {
	ends, kept := core.RestrictionOf(was).Ends, core.RestrictionOf(row).Ends.Earlier
	if row.EndedBy > reading.EndedBy && kept == ends.Until(row.EndedBy) {
		copyEnded(reading, row)
	}
}

func copyEnded(to, from *displaypb.Restricted) {
	to.EndedNegatives, to.EndedHoursApart, to.EndedPoolsCount = from.EndedNegatives, from.EndedHoursApart, from.EndedPoolsCount
	to.EndedAfter, to.EndedBy = from.EndedAfter, from.EndedBy
}
