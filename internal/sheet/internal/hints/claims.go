package hints

import (
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
	"qianma/vaccine/schedule"
)

// A Claim is a row's assertion, such as that a dose was given. Only Dispute can evaluate it.
type Claim struct {
	isDisputedBy func(m *mapping.Meaning, header, cell string) bool
}

// Dispute returns the first of a row's unread cells that contradicts a claim, or nil. The sender's decisions take
// precedence: descriptive or ignored columns and confirmed values dispute nothing.
func Dispute(m *mapping.Meaning, cells []record.OtherCell, claim Claim) *record.OtherCell {
	for i := range cells {
		c := &cells[i]
		if claim.isDisputedBy(m, c.Name, c.Cell) && !m.IsSilenced(c.Name) && !IsWaived(m, c.Name, c.Cell) {
			return c
		}
	}
	return nil
}

// Given claims that a dose was given. A refusal or an amount of zero disputes it.
func Given() Claim {
	return Claim{func(_ *mapping.Meaning, header, cell string) bool {
		refused := schedule.SaysNotGiven(cell) && !strings.HasPrefix(cell, "无") && ownState.MatchString(bareHeader(header))
		return refused || strings.Contains(header, "剂量") && noAmount.MatchString(celltext.Plain(cell))
	}}
}

// Included claims that a person gets the decision that all rows of a roster get.
// Any status or remark disputes it: 继续隔离 must not be lifted with the rest.
func Included() Claim {
	return Claim{func(m *mapping.Meaning, header, cell string) bool {
		if celltext.IsNothing(cell) || NewStatusColumn(m, header).Screens { // Screen has decided
			return false
		}
		h, text := celltext.Spaced(header), celltext.Spaced(cell)
		declined := yesNoHeader.MatchString(h) && answers[false].MatchString(text)
		remarked := ownState.MatchString(h) && !RoutineValue.MatchString(cell)
		return declined || remarked || absent.MatchString(text) || ExclusionsOf(m).IsPhrase(cell)
	}}
}

// Graded claims that a risk area has a grade. A cell that names another grade disputes it.
func Graded(grade string) Claim {
	return Claim{func(_ *mapping.Meaning, _, cell string) bool {
		named := GradesIn([]string{cell})
		if whole, err := parse.AreaGrade(cell, nil); err == nil {
			named = append(named, whole)
		}
		return slices.ContainsFunc(named, func(other string) bool { return other != grade })
	}}
}

// OfCovid claims that a swab or a result which names no disease is about COVID-19. A cell with nothing but the name
// of a published disease disputes it, as 采样目的: 流感 does. A diagnosis or a sentence does not say what was tested.
func OfCovid() Claim {
	return Claim{func(m *mapping.Meaning, header, cell string) bool {
		if !MentionsDisease(m, cell) || schema.IsDescriptive(celltext.HeaderKey(header)) || mapping.LabelOf(header).Foreign {
			return false
		}
		rest := lexicon.OtherWords.ReplaceAllString(strings.ToLower(celltext.Plain(cell)), "")
		return m.Sought.Diseases[celltext.Folded(cell)] != "" || !celltext.Leaves(lexicon.Fillers, strings.Trim(rest, "甲乙型"))
	}}
}

// OfNucleicAcid claims that a result which names no test is of SARS-CoV-2 nucleic acid. The name of another test disputes it.
func OfNucleicAcid(columns UnknownColumns) Claim {
	return Claim{func(m *mapping.Meaning, header, cell string) bool {
		c := columns.Named(m, header)
		if !c.Watched || !c.mayNameTest || c.Label.Zone {
			return false
		}
		return cellSense(m, c.Label, cell).Other
	}}
}

// Negative claims that a test found nothing. concluded means that the lab states this, not only the genes. A finding or a
// fault disputes it. The claim counts signals, so use a new claim for each row.
func Negative(columns UnknownColumns, concluded bool) Claim {
	signals := 0 // the first may be the internal control
	return Claim{func(m *mapping.Meaning, header, cell string) bool {
		c := columns.Named(m, header)
		if c.hasSignal(cell) {
			signals++
		}
		return signals > 1 || c.contradicts(cell, concluded, &m.Lexicon)
	}}
}

// NothingFound is Negative for text without a header, such as a comment in HL7. A coded value may
// answer a question about the patient, so it disputes the claim only if it plainly reports a finding.
func NothingFound(coded bool) Claim {
	return Claim{func(_ *mapping.Meaning, _, text string) bool {
		if coded {
			return IsContraryRemark(text)
		}
		return SpeaksAgainstNegative(text)
	}}
}

// NegativeFor claims that a published test found nothing. A remark that its pathogen was found disputes it.
func NegativeFor(test *lexicon.PublishedTest) Claim {
	return Claim{func(m *mapping.Meaning, header, cell string) bool {
		return isFoundIn(test, cell) && !mapping.LabelOf(header).Foreign && m.Lexicon.Test(header).Class != lexicon.Immunoassay
	}}
}
