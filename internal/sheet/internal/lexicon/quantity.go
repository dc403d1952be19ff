package lexicon

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

const UnitCt = "Ct"

// The error codes that the province uses for the same faults.
const (
	CodeWrongUnit  = "wrong_unit"
	CodeOutOfRange = "value_out_of_range"
)

// Statement is a lab's result for a published test: its outcome, its measured value, or both.
type Statement struct {
	Outcome string
	Number  string // "28.1", ">40" or "1:160"
	Unit    string
}

func (r Statement) String() string {
	return strings.TrimSpace(r.Outcome + " " + r.Number + " " + r.Unit)
}

var (
	quantity = lazyregexp.New(`(?i)(\bc[tq](?:值| value)?[ :=]*)?([<>]=?|[≤≥]|=)? *(-?[0-9]+(?:\.[0-9]+)?(?:e[+-]?[0-9]{1,2})?)(?: *: *([0-9]+))?`)
	unitWord = lazyregexp.New(`^ *([^ (),;]+)`)
	// OfSerum are outcomes of tests for antibodies, with their codes in SNOMED CT.
	OfSerum     = map[string]string{"reactive": "positive", "有反应": "positive", "11214006": "positive", "无反应": "negative", "131194007": "negative"}
	comparators = strings.NewReplacer("≤", "<=", "≥", ">=")
)

// FindingOutcome is Outcome for another disease's test. It rejects a value that names SARS-CoV-2.
func (l *Lexicon) FindingOutcome(word string) (string, error) {
	if term, ok := OfSerum[celltext.WordKey(word)]; ok {
		return term, nil
	}
	if strings.Contains(word, parse.SnomedVirus) || VirusWords.MatchString(strings.ToLower(word)) {
		return "", reject.Invalid("the value names SARS-CoV-2, and the test is for another disease", "fix whichever is wrong")
	}
	term, err := parse.OneOutcome(l.Term("outcome", word), nil)
	if err != nil {
		return parse.RepeatedOutcome(word, err)
	}
	return term, nil
}

// Statement reads a cell such as "阳性", "阳性(Ct 28.1)", "1:160" or "35.2 IU/mL 阳性".
func (l *Lexicon) Statement(cell string) (r Statement, err error) {
	if cell == "" || celltext.IsNothing(cell) || slices.Contains(NoSignal, celltext.WordKey(cell)) {
		return r, nil
	}
	cell = celltext.Plain(cell)
	at := quantity.FindStringSubmatchIndex(cell)
	if r.Outcome, err = l.FindingOutcome(cell); err == nil || at == nil || NamesVirus(cell) || strings.Contains(cell, parse.SnomedVirus) {
		return r, err
	}
	m, words, after := quantity.FindStringSubmatch(cell), cell[:at[0]], cell[at[1]:]
	if m[1] != "" && m[4] != "" { // "Ct1:22" names a channel, and is not a titre
		return r, err
	}
	if n, err := strconv.ParseFloat(m[3], 64); err == nil && strings.ContainsAny(m[3], "eE") {
		m[3] = strconv.FormatFloat(n, 'f', -1, 64)
	}
	r.Number = strings.TrimSuffix(comparators.Replace(strings.TrimPrefix(m[2], "="))+m[3]+":"+m[4], ":")
	if m[1] != "" {
		r.Unit = UnitCt
	}
	if _, err := l.FindingOutcome(after); err != nil {
		if unit := unitWord.FindStringSubmatch(after); unit != nil {
			r.Unit, after = unit[1], after[len(unit[0]):]
		}
	}
	if words += " " + after; celltext.Folded(words) == "" {
		return r, nil
	}
	r.Outcome, err = l.FindingOutcome(strings.Trim(words, " ()"))
	return r, err
}

func UnitKey(unit string) string { return strings.Trim(codeKey(unit), "{}[]") }

// Measure validates a statement's number for this test, and sets the published unit. If the test is published without a
// number, only the outcome is kept.
func (t *PublishedTest) Measure(r *Statement) error {
	n := t.Number
	if r.Number == "" || n == nil {
		r.Number, r.Unit = "", ""
		return nil
	}
	digits := strings.TrimLeft(r.Number, "<>=")
	_, dilution, titre := strings.Cut(digits, ":")
	value, _ := strconv.ParseFloat(cmp.Or(dilution, digits), 64) // cannot fail: the pattern matched a number
	switch fits := slices.ContainsFunc(append([]string{n.Unit}, n.Units...), func(u string) bool { return UnitKey(u) == UnitKey(r.Unit) }); {
	case r.Unit == "" && (titre || t.IsCt()), fits:
	case r.Unit == "":
		return problem.New(CodeWrongUnit, "the number has no unit", "write "+n.Unit+" behind it, or in a column unit, if it is in that unit")
	default:
		return problem.New(CodeWrongUnit, "the unit is not that of the test, "+n.Unit, "convert the number, and write "+n.Unit)
	}
	r.Unit = n.Unit
	switch {
	case n.Min != nil && value < *n.Min:
		return problem.New(CodeOutOfRange, fmt.Sprintf("the number is below %g %s, the least that the test can give", *n.Min, n.Unit), "ask the lab, and fix the value")
	case n.Max != nil && value > *n.Max:
		return problem.New(CodeOutOfRange, fmt.Sprintf("the number is above %g %s, the most that the test can give", *n.Max, n.Unit), "ask the lab, and fix the value")
	}
	return nil
}

func (t *PublishedTest) IsCt() bool { return t.Number != nil && UnitKey(t.Number.Unit) == "ct" }

// Add merges another statement on the same test, and reports whether the two agree. The lowest Ct value wins.
func (r *Statement) Add(o Statement) bool {
	if r.Outcome != "" && o.Outcome != "" && r.Outcome != o.Outcome {
		return false
	}
	r.Outcome = cmp.Or(r.Outcome, o.Outcome)
	own, _ := LowestCt(r.Number)
	other, _ := LowestCt(o.Number)
	switch {
	case o.Number == "", o.Number == r.Number:
	case r.Number != "" && UnitKey(r.Unit) != "ct":
		return false
	case r.Number == "", other < own:
		r.Number, r.Unit = o.Number, o.Unit
	}
	return true
}
