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

// A remark on results may stand anywhere, and say anything of a tube. One with the label of a row keeps that row's
// negative back unless all of its words are known to be harmless. One that tells of a finding keeps all back:
// it may call the tube by its well or its number, or misspell the label.

var (
	// tubeLabel may be the barcode of a tube; noTube are the other words with digits in a lab's notice.
	tubeLabel = lazyregexp.New(`[A-Za-z0-9-]*[0-9][A-Za-z0-9-]*`)
	noTube    = lazyregexp.New(`(?i)^(?:orf ?1.*|.*(?:cov|covid).*|c[tq][0-9-]*|[0-9]{1,2}-[0-9]{1,2}|20[0-9]{2}(?:-[0-9]{1,2}){0,2})$`)
	lotNumber = lazyregexp.New(`(?i)(?:[批型]号|\blot(?: no)?)[ :.#为]*[a-z0-9-]+`)
	// tubePlace calls a tube by where it stands: 2号管, A02孔, 第三管.
	tubePlace = lazyregexp.New(`(?:^|[^月0-9])[0-9一二三四五六七八九十]+[号#孔]|第[0-9一二三四五六七八九十]+[管行份个支]|[序编管孔][号位] ?[a-h]?[0-9]|\b[a-h][0-9]{1,2}\b`)
	// definition says what counts as positive; ofPositives counts them, or speaks of them all.
	definition  = lazyregexp.New(conditionWords + `|[<>≤≥]|[小大低高]于|[的者时则即].*[为报]|视为|表示|代表|不能?排除|假阳|阴性.?阳性|阳性.?阴性`)
	ofPositives = lazyregexp.New(`^(?:其中)?阳性|[0-9一二两三四五六七八九十][人支份条管例个]为?阳性|阳性\p{Han}{0,3}[ :]*[0-9]`)
	// harmlessOfTube are the words of a range of labels, or of a negative.
	harmlessOfTube = lazyregexp.New(`(?:复[检核查测]后?(?:结果)?)?均?为?阴性|试?管|[编条][号码]|范围|起止|[至到从和及]|\bnegative\b`)
)

// cutLabels takes the words that may be labels of tubes out of a text.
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

// tellsOfTube reports whether a text has a finding of some tube. free: it is a remark, and no title.
func tellsOfTube(text string, free bool) bool {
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
		return free && !someRows.MatchString(s) && !ofPositives.MatchString(c)
	})
}

// mentionsPositive reports whether a clause has a positive finding, or says where a positive tube is.
func mentionsPositive(text string) bool {
	if strings.Contains(otherFinding.ReplaceAllString(text, " "), "阳性") {
		return true
	}
	return tubePlace.MatchString(text) && ofPositives.MatchString(text)
}

// noteRemarked keeps the labels that a text names, unless it says nothing of them.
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
		if tube := AnyReport(label); tube != AnyReport("") && len(m.Remarked) <= MaxDoubts {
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

// AnyReport stands for all reports of a tube.
func AnyReport(cell string) uint64 {
	tube, _ := parse.TubeCode(celltext.Clean(cell), nil) // what is no tube matches none
	return maphash.Comparable(DoubtSeed, tube)
}
