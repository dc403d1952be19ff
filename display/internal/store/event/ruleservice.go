package event

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/territory"
)

// ByRule reports whether a rule service imposed row: it rests on a published rule and has no approver.
func ByRule(row *displaypb.Restricted) bool { return row.Rule != "" && row.Approver == "" }

func bothByRule(a, b *displaypb.Restricted) bool { return ByRule(a) && ByRule(b) }

// isTracked reports whether a rule service sent row while access was enforced. A tracked row keeps
// its start when the service repeats it, so another start means another event.
func isTracked(row *displaypb.Restricted) bool { return ByRule(row) && row.Follows != 0 }

func eitherTracked(a, b *displaypb.Restricted) bool { return isTracked(a) || isTracked(b) }

// editsReport reports whether row is an officer's edition of an event that a rule service reported.
func editsReport(row *displaypb.Restricted) bool { return row.EventFrom != 0 }

func stemsFromReport(row *displaypb.Restricted) bool { return ByRule(row) || editsReport(row) }

// statesStart reports whether the sender gave a start. Otherwise a row starts when it is sent.
func statesStart(row *displaypb.Restricted) bool { return row.From != row.At }

// BeginsAnew reports whether row is a rule service's report of a later event than an earlier row,
// or an officer's edition of such a report.
func BeginsAnew(row, earlier *displaypb.Restricted) bool {
	if row.From == earlier.From {
		return false
	}
	if isTracked(row) {
		if editsReport(earlier) && EditionAt(row) > earlier.At {
			// An earlier start counts too: unlinking a document may have removed the edited event.
			return row.From != earlier.EventFrom
		}
		if stemsFromReport(earlier) || statesStart(row) {
			return row.From > Start(earlier)
		}
	}
	return row.EventFrom > Start(earlier)
}

// HasNewEvidence reports whether a rule service sent row after an earlier row, with other evidence.
// That is another event, whenever it starts.
func HasNewEvidence(row, earlier *displaypb.Restricted) bool {
	return isTracked(row) && EditionAt(row) > earlier.At && !sameEvidence(row, earlier)
}

// SeparateReports reports whether two rows stem from a rule service's reports of different events,
// whatever their starts. An officer may change a report's cause, so editions differ only by evidence.
func SeparateReports(a, b *displaypb.Restricted) bool {
	if !stemsFromReport(a) || !stemsFromReport(b) {
		return false
	}
	if editsReport(a) || editsReport(b) {
		return !sameEvidence(a, b)
	}
	return eitherTracked(a, b) && (a.Cause != b.Cause || !sameEvidence(a, b))
}

// SecondReport reports whether row is a later event than a rule service's first report of what an
// officer had imposed. Both reports may start before the officer's row, if that stated no start.
func SecondReport[R any](row, imposed *displaypb.Restricted, all []R, fact func(*R) *displaypb.Restricted) bool {
	if ByRule(imposed) || row.From == imposed.From || Start(row) == Start(imposed) {
		return false
	}
	for i := range all {
		first := fact(&all[i])
		sentBetween := imposed.At < first.At && first.At < row.At
		if !ByRule(first) || !sentBetween {
			continue
		}
		if SameReference(first, imposed) && Same(first, false, imposed) && BeginsAnew(row, first) {
			return true
		}
	}
	return false
}

// SameMatter reports whether two rows of a rule service have the same office, cause and evidence,
// and do not name different references.
func SameMatter(a, b *displaypb.Restricted) bool {
	return bothByRule(a, b) && sameGroundsAndReference(a, b)
}

// ReportsImposed is SameMatter for a rule service's row and a row that an officer imposed.
func ReportsImposed(row, imposed *displaypb.Restricted) bool {
	return !ByRule(imposed) && sameGroundsAndReference(row, imposed)
}

func sameGroundsAndReference(a, b *displaypb.Restricted) bool {
	referencesAgree := a.Reference == b.Reference || a.Reference == "" || b.Reference == ""
	return referencesAgree && sameGrounds(a, b)
}

// Tied reports whether two rows of a rule service report one event, and therefore end together.
func Tied(a, b *displaypb.Restricted) bool {
	return a.From == b.From && eitherTracked(a, b) && SameMatter(a, b)
}

// Reference returns a row's reference. A rule service's row without a reference borrows it from
// a single tied row, so that it never ties two references together.
func Reference[R any](row *displaypb.Restricted, all []R, fact func(*R) *displaypb.Restricted) string {
	if row.Reference != "" {
		return row.Reference
	}
	// Rows of the same document come first, then older rows.
	precedes := func(a, b *displaypb.Restricted) bool {
		if aOwn, bOwn := a.Person == row.Person, b.Person == row.Person; aOwn != bOwn {
			return aOwn
		}
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Reference, b.Reference)) < 0
	}
	source := row
	for i := range all {
		other := fact(&all[i])
		if other.Reference == "" || !Tied(other, row) {
			continue
		}
		if source == row || precedes(other, source) {
			source = other
		}
	}
	return source.Reference
}

// Corrects reports whether a rule service's row replaces an earlier row about its event, because
// the rules that gave the earlier row were retracted.
func Corrects(row, earlier *displaypb.Restricted) bool {
	byRetractedRules := row.Corrects != 0 && row.Corrects <= int64(earlier.RuleVersion)
	if !byRetractedRules || earlier.At > row.At || !SameMatter(row, earlier) {
		return false
	}
	if row.Reference != earlier.Reference || territory.Scope(row.Scope) != territory.Scope(earlier.Scope) {
		return false
	}
	repeatWithinTerm := !statesStart(earlier) && row.From < earlier.From && earlier.From < row.Until
	changesOutcome := earlier.Level != row.Level || earlier.Until-earlier.From != row.Until-row.From
	return (earlier.From == row.From || repeatWithinTerm) && changesOutcome
}

// EachCorrection calls fn with each correction and each row that it corrects. The oldest correction
// comes first, because it may be corrected in turn.
func EachCorrection[R any](rows []R, fact func(*R) *displaypb.Restricted, fn func(correction, corrected *R)) {
	var corrections []*R
	for i := range rows {
		if fact(&rows[i]).Corrects != 0 {
			corrections = append(corrections, &rows[i])
		}
	}
	slices.SortStableFunc(corrections, func(a, b *R) int { return cmp.Compare(fact(a).At, fact(b).At) })
	for _, correction := range corrections {
		for i := range rows {
			if Corrects(fact(correction), fact(&rows[i])) {
				fn(correction, &rows[i])
			}
		}
	}
}
