package hints

import (
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
	"qianma/internal/sheet/profile"
)

// ProposeRole proposes a role for an unmapped column, given some of its cells.
func ProposeRole(m *mapping.Meaning, header string, cells []string) string {
	h := celltext.Spaced(header)
	_, isTest := m.TestColumn(header)
	namesCovidTest := func(cell string) bool {
		test := m.Lexicon.Test(cell)
		return test.Virus || test.Class == lexicon.NucleicAcid
	}
	switch {
	case ExclusionsOf(m) == nil:
		return profile.Descriptive
	case m.Kind.Name == schema.Residents.Name && (isOtherState(bareHeader(header)) || matchesAny(h, AboutRow, yesNoHeader)): // it may say who has died or left
		return profile.Watched
	case isTest, m.IsList(), mapping.LabelOf(header).Zone, m.Kind.Name == schema.Vehicles.Name:
		return profile.Auto
	case schema.IsDescriptive(celltext.HeaderKey(header)):
		if schema.MayNameTest(celltext.HeaderKey(header)) {
			return profile.Auto
		}
		return profile.Descriptive
	case m.Kind.Tested() && mayHoldResults(m, header, cells):
		return profile.Auto
	case NewStatusColumn(m, header).Screens, header == CommentColumn, matchesAny(h, ownState, mapping.FreeLabel, specimenHeader, alarm, assurance, assessment):
		return profile.Watched
	case slices.ContainsFunc(cells, func(cell string) bool { return ProposeDecision(m, header, cell) != profile.Take }):
		return profile.Watched
	case len(cells) == 0, matchesAny(h, AboutRow, yesNoHeader, mapping.SubjectLabel), ExclusionsOf(m).Word.MatchString(h):
		return profile.Auto
	case slices.ContainsFunc(cells, namesCovidTest): // a later file may name another test there
		if m.Kind.Tested() {
			return profile.Watched
		}
		return profile.Auto
	}
	return profile.Descriptive
}

// mayHoldResults reports whether the rules of results read a column, or compare it with the outcome.
func mayHoldResults(m *mapping.Meaning, header string, cells []string) bool {
	if matchesAny(celltext.HeaderKey(header), ChannelHeader, LaterResult, lexicon.FlagHeader, DiseaseHeader, ValueHeader, UnitHeader) {
		return true
	}
	return !mapping.FreeLabel.MatchString(celltext.Spaced(header)) && slices.ContainsFunc(cells, func(cell string) bool {
		outcome, _ := m.Lexicon.Outcome(cell) // any other word is not a result
		return outcome == "negative" || outcome == "positive"
	})
}

func matchesAny(text string, patterns ...*lazyregexp.Regexp) bool {
	return slices.ContainsFunc(patterns, func(p *lazyregexp.Regexp) bool { return p.MatchString(text) })
}

// ProposeDecision proposes take, hold or omit for a cell. It returns profile.Take if the cell holds no row without a
// profile.
func ProposeDecision(m *mapping.Meaning, header, cell string) string {
	column, v := NewStatusColumn(m, header), Counts
	if column.evaluate != nil {
		v = column.VerdictOf(cell)
	}
	alone := []record.OtherCell{{OtherColumn: mapping.OtherColumn{Name: header}, Cell: cell}}
	disputes := func(claim Claim) bool { return Dispute(m, alone, claim) != nil }
	switch {
	case v == excluded:
		return profile.Omit
	case v == InDoubt, cellSense(m, column.label, cell) != Sense{}, disputes(OfCovid()):
		return profile.Hold
	case m.Kind.Tested() && disputes(Negative(UnknownColumns{}, false)):
		return profile.Hold
	case m.Kind.At("product") >= 0 && disputes(Given()):
		return profile.Hold
	}
	return profile.Take
}

// Headers of the columns that only rows of published tests have.
var (
	DiseaseHeader = lazyregexp.New(`^(?:disease|检测病种|检测疾病)$`)
	ValueHeader   = lazyregexp.New(`^(?:value|数值|定量结果|结果值|测定值|检测值|滴度|效价|浓度|titre|titer)$`)
	UnitHeader    = lazyregexp.New(`^(?:units?|单位|结果单位|计量单位)$`)
)

const CommentColumn = "hl7_comment"
