package lab

import (
	"cmp"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/hl7"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/reject"
)

// findingValue is OBX-5 of a published test as one cell. A number has its unit (OBX-6), and the outcome
// that the lab has flagged it with (OBX-8).
func (h *hl7Rows) findingValue(obx *hl7.Segment) string {
	value := h.value(obx)
	switch obx.Get(2, 1) {
	case "SN":
		value = strings.TrimPrefix(obx.Get(5, 1), "=") + obx.Get(5, 2) + obx.Get(5, 3) + obx.Get(5, 4)
	case "CE", "CWE", "CNE":
		if all := h.findingOutcomes(obx); len(all) > 1 {
			return strings.Join(all, " and ")
		}
		if _, err := h.lexicon.Outcome(value); err != nil {
			return cmp.Or(lexicon.OfSerum[obx.Get(5, 1)], lexicon.OfSerum[celltext.WordKey(obx.Get(5, 2))], value)
		}
		return value
	}
	statement, err := h.lexicon.Statement(value)
	if err != nil || statement.Number == "" {
		return value
	}
	statement.Unit = cmp.Or(statement.Unit, celltext.Solid(obx.Get(6, 1)), celltext.Solid(obx.Get(6, 2)))
	for _, flag := range []string{obx.Get(8, 1), obx.Get(8, 2)} {
		outcome, _ := h.lexicon.FindingOutcome(flag) // "high" is not an outcome
		statement.Outcome = cmp.Or(statement.Outcome, outcome, flaggedOutcomes[flag])
	}
	return statement.String()
}

// findingOutcomes returns the distinct outcomes among the codes, texts and repetitions of OBX-5.
func (h *hl7Rows) findingOutcomes(obx *hl7.Segment) (all []string) {
	d := obx.Delims
	for repetition := range strings.SplitSeq(obx.Field(5), d.Repetition) {
		for _, n := range []int{1, 2, 4, 5, 9} {
			if word := d.Text(hl7.Piece(repetition, d.Component, n)); word != "" {
				if term, err := h.lexicon.FindingOutcome(word); err == nil && !slices.Contains(all, term) {
					all = append(all, term)
				}
			}
		}
	}
	return all
}

// flaggedOutcomes are the codes of table 0078 that mean an outcome but are not among the usual outcome words.
var flaggedOutcomes = map[string]string{"DET": "positive", "RR": "positive", "WR": "positive", "NR": "negative", "IND": "inconclusive", "E": "inconclusive"}

// contradictingComment returns the text that contradicts a negative in obx, from OBX-8 or from a comment below obx. If there
// is no such text, it returns the order's comment.
func (h *hl7Rows) contradictingComment(o *hl7.Order, obx *hl7.Segment, comment string) string {
	if h.flagOf(obx) == lexicon.FlagFinding || h.flagOf(obx) == lexicon.FlagAbnormal && !slices.Contains([]string{"NM", "SN"}, obx.Get(2, 1)) {
		return "OBX-8 (positive)"
	}
	test := cmp.Or(h.lexicon.Test(codedNames(obx, 3)).Listed.Test, h.lexicon.Test(codedNames(o.Request, 4)).Listed.Test)
	next, _ := slices.BinarySearchFunc(o.Observations, obx.Line+1, func(s *hl7.Segment, line int) int { return s.Line - line })
	from, _ := slices.BinarySearchFunc(o.Comments, obx.Line, func(s *hl7.Segment, line int) int { return s.Line - line })
	negative := hints.NothingFound(false)
	for _, s := range o.Comments[from:] {
		if next < len(o.Observations) && s.Line > o.Observations[next].Line {
			break
		}
		if s.Name() != "NTE" {
			continue
		}
		text := s.Get(3, 1)
		if h.disputes(text, negative) {
			return cutToComment(text)
		}
		if test.IsKnown() && h.disputes(text, hints.NegativeFor(test)) && !h.disputes(comment, negative) {
			comment = cutToComment(text)
		}
	}
	return comment
}

// rejectPartialCancellation adds a rejected row to a cancelled order that lists results, and may have had more.
func (r *hl7Row) rejectPartialCancellation(ordered lexicon.Test, results []*hl7.Segment) error {
	o, first := r.order, cmp.Or(results...)
	withdrawsResults := first != nil && o.IsCancelled() && r.status() == lexicon.Withdrawn.String()
	if !withdrawsResults || len(r.lexicon.Published.All) == 0 || ordered.Listed.Test.IsKnown() {
		return nil
	}
	name := codedNames(o.Request, 4)
	isListed := func(x *hl7.Segment) bool { return r.lexicon.Test(codedNames(x, 3)).Listed.Test != nil }
	if ordered.Listed.Test == nil && !mayBePanel(ordered, name, true) && !slices.ContainsFunc(results, isListed) {
		return nil
	}
	return r.emit(cmp.Or(o.Request, first).Line, r.identifyingCells(), &reject.Reject{Code: reject.CodeUnknownTest, Subject: lexicon.TestName(name),
		Message: "the order " + lexicon.Named(name) + " is cancelled, but only the results that it lists are withdrawn; any others still stand",
		Fix:     "nothing if it lists all that were reported; else withdraw each of the others, with W in OBX-11"})
}
