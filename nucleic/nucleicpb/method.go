package nucleicpb

import (
	"slices"
	"strings"
	"unicode"
)

// vocabulary lists the lower-case terms that identify a kind of test.
type vocabulary struct {
	parts []string // found anywhere in a text
	words []string // found only where no letter or digit touches them
}

var (
	// otherTargets name analytes other than nucleic acid.
	otherTargets = vocabulary{
		parts: []string{"抗原", "抗体", "抗體", "血清学", "血清學", "免疫球蛋白", "antigen", "antibod", "serolog", "immunoglobulin"},
		words: []string{"igg", "igm", "iga"},
	}
	// otherFormats mean a test for antigen or antibodies unless nucleic acid is named too:
	// there are strips and self-tests for it, and an AB 7500 is a PCR machine.
	otherFormats = vocabulary{
		parts: []string{
			"自测", "自測", "自检", "胶体金", "膠體金", "乳胶法", "免疫层析", "酶联免疫", "化学发光",
			"self test", "selftest", "lateral flow", "colloidal gold", "immunoassay", "immunochromatograph", "chemiluminescen",
		},
		words: []string{"ag", "ab", "rat", "rdt", "lft", "lfd", "lfia", "elisa"},
	}
	nucleicAcid = vocabulary{
		parts: []string{"核酸", "扩增", "基因", "pcr", "nucleic", "amplification", "molecular", "crispr", "orf"},
		words: []string{"rna", "naa", "naat", "nat", "lamp", "tma", "7500"},
	}
)

// NotNucleicAcid reports whether a method or test name, in Chinese or English, describes an antigen or antibody
// test. The outcome of such a test does not count as a result. It returns false for a text that does not say which
// kind of test it is, such as the name of a kit.
func NotNucleicAcid(method string) bool {
	text := strings.Map(normalRune, method)
	return otherTargets.in(text) || otherFormats.in(text) && !nucleicAcid.in(text)
}

// normalRune maps a letter or digit to its lower-case, half-width form, and any other rune to a space.
func normalRune(r rune) rune {
	if r >= '！' && r <= '～' {
		r -= '！' - '!'
	}
	if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
		return ' '
	}
	return unicode.ToLower(r)
}

func (v *vocabulary) in(text string) bool {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ' ' || r > unicode.MaxASCII }) {
		if slices.Contains(v.words, word) {
			return true
		}
	}
	return slices.ContainsFunc(v.parts, func(part string) bool { return strings.Contains(text, part) })
}
