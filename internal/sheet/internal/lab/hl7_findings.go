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
func (h *hl7Rows) findingValue(x *hl7.Segment) string {
	value := h.value(x)
	switch x.Get(2, 1) {
	case "SN":
		value = strings.TrimPrefix(x.Get(5, 1), "=") + x.Get(5, 2) + x.Get(5, 3) + x.Get(5, 4)
	case "CE", "CWE", "CNE":
		if all := h.findingOutcomes(x); len(all) > 1 {
			return strings.Join(all, " and ")
		}
		if _, err := h.lexicon.Outcome(value); err != nil {
			return cmp.Or(lexicon.OfSerum[x.Get(5, 1)], lexicon.OfSerum[celltext.WordKey(x.Get(5, 2))], value)
		}
		return value
	}
	said, err := h.lexicon.Statement(value)
	if err != nil || said.Number == "" {
		return value
	}
	said.Unit = cmp.Or(said.Unit, celltext.Solid(x.Get(6, 1)), celltext.Solid(x.Get(6, 2)))
	for _, flag := range []string{x.Get(8, 1), x.Get(8, 2)} {
		outcome, _ := h.lexicon.FindingOutcome(flag) // "high" is not an outcome
		said.Outcome = cmp.Or(said.Outcome, outcome, flaggedOutcomes[flag])
	}
	return said.String()
}

// findingOutcomes returns the distinct outcomes among the codes, texts and repetitions of OBX-5.
func (h *hl7Rows) findingOutcomes(x *hl7.Segment) (all []string) {
	d := x.Delims
	for repetition := range strings.SplitSeq(x.Field(5), d.Repetition) {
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

// againstFinding returns text from OBX-8, or from a comment below x, that contradicts x's negative, or else the order's
// comment.
func (h *hl7Rows) againstFinding(o *hl7.Order, x *hl7.Segment, comment string) string {
	if h.flagOf(x) == lexicon.FlagFinding || h.flagOf(x) == lexicon.FlagAbnormal && !slices.Contains([]string{"NM", "SN"}, x.Get(2, 1)) {
		return "OBX-8 (positive)"
	}
	own := cmp.Or(h.lexicon.Test(codedNames(x, 3)).Listed.Test, h.lexicon.Test(codedNames(o.Request, 4)).Listed.Test)
	next, _ := slices.BinarySearchFunc(o.Observations, x.Line+1, func(s *hl7.Segment, line int) int { return s.Line - line })
	from, _ := slices.BinarySearchFunc(o.Comments, x.Line, func(s *hl7.Segment, line int) int { return s.Line - line })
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
		if own.IsKnown() && h.disputes(text, hints.NegativeFor(own)) && !h.disputes(comment, negative) {
			comment = cutToComment(text)
		}
	}
	return comment
}

// doubtCancellation adds a rejected row to a cancelled order that lists results, and may have had more.
func (r *hl7Row) doubtCancellation(ordered lexicon.Test, results []*hl7.Segment) error {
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
	return r.hand(cmp.Or(o.Request, first).Line, r.unread(), &reject.Reject{Code: reject.CodeUnknownTest, Subject: lexicon.TestName(name),
		Message: "the order " + lexicon.Named(name) + " is cancelled, but only the results that it lists are withdrawn; any others still stand",
		Fix:     "nothing if it lists all that were reported; else withdraw each of the others, with W in OBX-11"})
}
