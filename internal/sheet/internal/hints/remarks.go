package hints

import (
	"hash/maphash"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/lazyregexp"
)

// A remark on results may appear anywhere, and say anything about a tube. A remark with a row's barcode holds that row's
// negative, unless all its words are known to be harmless. A remark that reports a finding holds all negatives, because it
// may refer to the tube by its well or number, or misspell the barcode.

var (
	// tubeLabel may be the barcode of a tube; noTube are the other words with digits in a lab's notice.
	tubeLabel = lazyregexp.New(`[A-Za-z0-9-]*[0-9][A-Za-z0-9-]*`)
	noTube    = lazyregexp.New(`(?i)^(?:orf ?1.*|.*(?:cov|covid).*|c[tq][0-9-]*|[0-9]{1,2}-[0-9]{1,2}|20[0-9]{2}(?:-[0-9]{1,2}){0,2})$`)
	lotNumber = lazyregexp.New(`(?i)(?:[批型]号|\blot(?: no)?)[ :.#为]*[a-z0-9-]+`)
	// tubePlace matches a reference to a tube by its position: 2号管, A02孔, 第三管.
	tubePlace = lazyregexp.New(`(?:^|[^月0-9])[0-9一二三四五六七八九十]+[号#孔]|第[0-9一二三四五六七八九十]+[管行份个支]|[序编管孔][号位] ?[a-h]?[0-9]|\b[a-h][0-9]{1,2}\b`)
	// definition matches text that defines a positive. ofPositives matches a count of positives, or a statement about all of
	// them.
	definition  = lazyregexp.New(conditionWords + `|[<>≤≥]|[小大低高]于|[的者时则即].*[为报]|视为|表示|代表|不能?排除|假阳|阴性.?阳性|阳性.?阴性`)
	ofPositives = lazyregexp.New(`^(?:其中)?阳性|[0-9一二两三四五六七八九十][人支份条管例个]为?阳性|阳性\p{Han}{0,3}[ :]*[0-9]`)
	// harmlessOfTube matches the words for a range of barcodes, or for a negative.
	harmlessOfTube = lazyregexp.New(`(?:复[检核查测]后?(?:结果)?)?均?为?阴性|试?管|[编条][号码]|范围|起止|[至到从和及]|\bnegative\b`)
)

// cutLabels splits a text into the words that may be tube barcodes, and the rest.
func cutLabels(text string) (labels []string, rest string) {
	rest = tubeLabel.ReplaceAllStringFunc(lotNumber.ReplaceAllString(celltext.Plain(text), " "), func(word string) string {
		if len(word) < 4 || noTube.MatchString(word) {
			return word
		}
		labels = append(labels, word)
		return " "
	})
	return labels, rest
}

// reportsTubeFinding reports whether a text reports a finding for some tube. isRemark means that the text is a remark, not a title.
func reportsTubeFinding(text string, isRemark bool) bool {
	labels, rest := cutLabels(text)
	if len(labels) > 0 && SpeaksAgainstNegative(rest) {
		return true
	}
	s := celltext.Spaced(rest)
	if !strings.Contains(s, "阳性") || resolved.MatchString(s) {
		return false
	}
	return slices.ContainsFunc(clause.FindAllString(s, -1), func(c string) bool {
		if definition.MatchString(c) || !mentionsPositive(c) {
			return false
		}
		if tubePlace.MatchString(s) {
			return true
		}
		return isRemark && !someRows.MatchString(s) && !ofPositives.MatchString(c)
	})
}

// mentionsPositive reports whether a clause has a positive finding, or says where a positive tube is.
func mentionsPositive(text string) bool {
	if strings.Contains(otherFinding.ReplaceAllString(text, " "), "阳性") {
		return true
	}
	return tubePlace.MatchString(text) && ofPositives.MatchString(text)
}

// noteRemarked records in m.Remarked the barcodes that a text names, unless the text is harmless.
func noteRemarked(m *mapping.Meaning, name, text string, place func() string) {
	labels, rest := cutLabels(text)
	if len(labels) == 0 || saysNothingOfTubes(m, name, rest) {
		return
	}
	if m.Remarked == nil {
		m.Remarked = map[uint64]string{}
	}
	where := place()
	for _, label := range labels {
		if tube := TubeKey(label); tube != TubeKey("") && len(m.Remarked) <= MaxDoubts {
			m.Remarked[tube] = where
		}
	}
}

// saysNothingOfTubes reports whether a named text is routine. The text is given without its barcodes.
func saysNothingOfTubes(m *mapping.Meaning, name, text string) bool {
	harmless := func(s string) bool { return IsRoutine(m, "", harmlessOfTube.ReplaceAllString(s, " ")) }
	switch {
	case routineLabel.MatchString(celltext.Spaced(name)):
		return true
	case !harmless(celltext.Spaced(text)):
		return false
	}
	return name == "" || mapping.FreeLabel.MatchString(celltext.Spaced(name)) || harmless(name)
}

func noteContraryFooter(m *mapping.Meaning, place string, lastRow int) {
	if m.Footers == nil {
		m.Footers = map[string]mapping.ContraryFooter{}
	}
	if lastRow > m.Footers[m.Sheet].LastRow {
		m.Footers[m.Sheet] = mapping.ContraryFooter{Place: place, LastRow: lastRow}
	}
}

const MaxDoubts = 1 << 18

var DoubtSeed = maphash.MakeSeed()

// TubeKey returns the hash of a tube's barcode, as the key that covers all reports of that tube.
func TubeKey(cell string) uint64 {
	tube, _ := parse.TubeCode(celltext.Clean(cell), nil) // an invalid barcode matches no tube
	return maphash.Comparable(DoubtSeed, tube)
}
