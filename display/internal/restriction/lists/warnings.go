package lists

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
)

// newRow holds what batch.matchDraft has found out about a row that is not a duplicate.
type newRow struct {
	fact         *displaypb.Restricted // as it will be stored
	reading      editions.Reading
	live         []*rules.Held // the running restrictions that the row could replace
	listedTwice  bool          // the person has another row on this list
	alreadyEnded bool          // time or tests have already ended the row
	cellUnread   bool          // the row inherits a value in place of a cell that could not be read
}

// warningFor returns the code of the warning for a row's sender, or "". A row gets only one warning, so
// the cases are in order of importance.
func (b *batch) warningFor(d *draft, rec *roster.Record, table *editions.Table, said *editions.Said, row *newRow) string {
	in, f, now := d.in, row.fact, b.snap.At
	read, continued, live := &row.reading, row.reading.Continued, row.live
	level, term, _ := b.snap.RuleSet.For(in.Reason)
	belowRules := f.Level < displaypb.Level(level)
	belowRulesAndNotRed := belowRules && f.Level < displaypb.Red
	continuesAndIsOver := row.alreadyEnded && continued != nil
	newBesideLive := continued == nil && len(live) > 0
	switch {
	case row.cellUnread:
		return rest.CodeCellUnread
	case belowRulesAndNotRed && (d.handedOver || read.LeftOver):
		return rest.CodeBelowRules
	case d.handedOver && !read.LeftOver:
		return rest.CodeHandedOver
	case continuesAndIsOver && !slices.ContainsFunc(live, func(h *rules.Held) bool { return h.ID == continued.ID }):
		return rest.CodeAlreadyEnded
	case continuesAndIsOver && f.Cause != continued.Fact.Cause && !in.Adds: // the row ends a running restriction
		return rest.CodeChanged
	case row.alreadyEnded || f.From > now+rules.Skew.Milliseconds():
		return rest.CodeOutsidePeriod
	case d.flags.Doubt() != "":
		return rest.CodeDoubtful
	case read.LeftOver:
		return rest.CodeLeftOver
	case read.Again:
		return rest.CodeBeginsAgain
	case belowRules:
		return rest.CodeBelowRules
	case !row.listedTwice && !in.Adds && editions.KeepsEnd(said.Stated(), read, live, term):
		return rest.CodeEndKept
	case row.listedTwice, newBesideLive && len(said.Others) > 0:
		return rest.CodeListedTwice
	case len(live) > 0 && in.Adds, newBesideLive && table.Leaves(live):
		return rest.CodeAdded
	case len(live) > 0:
		return rest.CodeChanged
	case !b.req.Office.HasCovidIn(f.Source, now):
		return rest.CodeNoCovidHere
	case !b.req.Visit.Knows(in.Division):
		return rest.CodeHomeUnknown
	case slices.ContainsFunc(rec.Held, func(h rules.Held) bool { return h.Fact.Level >= f.Level && rec.Restricts(&h, now) }):
		return rest.CodeAlready
	}
	return ""
}

// yieldsToCaseCorrection reports whether rest.CodeCaseCorrected replaces a warning when both apply.
func yieldsToCaseCorrection(warning string) bool {
	switch warning {
	case rest.CodeChanged, rest.CodeAlreadyEnded, rest.CodeListedTwice, rest.CodeBelowRules, rest.CodeOutsidePeriod:
		return true
	}
	return false
}
