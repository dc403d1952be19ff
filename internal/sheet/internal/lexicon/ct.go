package lexicon

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/lazyregexp"
)

// NoSignal lists the words that instruments write in place of a Ct value.
var NoSignal = []string{"undetermined", "undet", "und", "noct", "nocq", "无ct", "无ct值", "无扩增", "未扩增"}

// IsMeasure reports whether a value is a Ct value, or says that there is none.
func IsMeasure(value string) bool {
	key := celltext.WordKey(value)
	return celltext.IsAmount(strings.TrimLeft(celltext.Plain(value), "<>≤≥= ")) || celltext.IsNothing(value) || slices.Contains(NoSignal, key) || value != "" && (key == "" || key == "-" || key == "na")
}

func SoundsPositive(value string) bool {
	return celltext.ContainsAny(strings.ToLower(value), "阳", "陽", "检出", "疑", "+", "pos", "detect", "reactive")
}

// besideCt matches the text around a cell's Ct values: gene names, punctuation, and the control with its own value.
var besideCt = lazyregexp.New(`(?i)(?:内[标参]|\bic\b)[^0-9;/]*[0-9.]*|orf ?1 ?a/?b|orf|rdrp|\b(?:[nes][12]?|fam|vic|hex|rox)\b|\bct|基因|值|[:=/,;、|()]`)

var signGap = lazyregexp.New(`([<>≤≥]) +`)

// LowestCt returns the lowest Ct value in a cell such as "28.1/29.4", "ORF1ab:32.1 N:31" or "<30", or CtControl if no gene
// amplified. ok is false if the cell has anything else.
func LowestCt(value string) (lowest float64, ok bool) {
	parts := []string{strings.Replace(celltext.Plain(value), ",", ".", 1)}
	if !IsMeasure(parts[0]) {
		parts = strings.Fields(signGap.ReplaceAllString(besideCt.ReplaceAllString(celltext.Plain(value), " "), "$1"))
	}
	lowest = parse.CtControl
	for _, part := range parts {
		bound := strings.TrimLeft(part, "<≤= ")
		ct, err := strconv.ParseFloat(bound, 64)
		switch {
		case err != nil && !IsMeasure(part), len(parts) > 1 && ct >= 100: // a text, or the day of a scan
			return 0, false
		case ct > parse.CtLowest && strings.HasPrefix(part, "<"):
			lowest = min(lowest, math.Nextafter(ct, 0))
		case ct > parse.CtLowest:
			lowest = min(lowest, ct)
		}
	}
	return lowest, true
}

// IsBareCt reports whether this is a Ct value that names no test. It may precede its test, follow it, or follow a whole
// panel. So among several tests it belongs to none, unless each of them has exactly one right after it.

func (t Test) IsBareCt() bool { return t.Class == Threshold && !t.Virus && t.Listed.Test == nil }

// MayHaveCt reports whether this is the conclusion of a test for a pathogen, other than by antigen or antibodies.
func (t Test) MayHaveCt(name string) bool {
	if l := t.Listed; l.Test != nil {
		return !l.Measure && !l.Test.Methods.Immuno
	}
	return t.Class == OtherTest && NamesPathogen(name) || t.Virus && t.Class <= NucleicAcid
}
