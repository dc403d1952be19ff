package event

import (
	"cmp"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/store/territory"
	"qianma/internal/domain/identity"
)

// Under reports whether an office imposed row under the given reference.
func Under(row *displaypb.Restricted, office, reference string) bool {
	return row.Reference == reference && territory.Office(row.Source) == territory.Office(office)
}

// SameReference reports whether one office imposed both rows, under one reference or both without any.
func SameReference(a, b *displaypb.Restricted) bool { return Under(a, b.Source, b.Reference) }

func shareReference(a, b *displaypb.Restricted) bool { return a.Reference != "" && SameReference(a, b) }

// sameGrounds reports whether two rows have the same office, cause and evidence.
func sameGrounds(a, b *displaypb.Restricted) bool {
	return a.Cause == b.Cause && sameEvidence(a, b) && territory.Office(a.Source) == territory.Office(b.Source)
}

// TermAt returns when a row's term was imposed. An edition that keeps the term keeps this time.
func TermAt(row *displaypb.Restricted) int64 { return cmp.Or(row.TermAt, row.At) }

// EditionAt orders a row among the editions of its reference. A rule service's correction takes the
// place of the row that it corrects.
func EditionAt(row *displaypb.Restricted) int64 {
	if row.Corrects != 0 && ByRule(row) {
		return TermAt(row)
	}
	return row.At
}

// Supersedes reports whether row can replace an earlier row of its reference. A rule service
// replaces only its own rows about the same event, and corrects only what retracted rules gave.
func Supersedes(row, earlier *displaypb.Restricted) bool {
	if !ByRule(row) {
		return true
	}
	return ByRule(earlier) && !SeparateReports(row, earlier) && row.Corrects <= int64(earlier.RuleVersion)
}

// IsCopy reports whether a row without a reference repeats the original's office, cause, evidence
// and level. Only a rule service copies an original that has a reference. Two rows of a rule
// service may differ in level, because a new rule set is not a new event.
func IsCopy(row, original *displaypb.Restricted) bool {
	if row.Reference != "" || !sameGrounds(row, original) {
		return false
	}
	if ByRule(row) {
		return row.Level == original.Level || ByRule(original)
	}
	return row.Level == original.Level && original.Reference == ""
}

// SawJoined reports whether the officer who proposed row was shown an earlier row of a linked document.
func SawJoined(row, earlier *displaypb.Restricted) bool {
	return EditionAt(earlier) <= row.FollowsJoined && strings.Contains(row.FollowsUnder, identity.Person(earlier.Person).String())
}
