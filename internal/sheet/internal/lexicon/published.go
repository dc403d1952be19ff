package lexicon

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
	"qianma/nucleic/nucleicpb"
)

// Published has the tests for diseases other than COVID-19 that a province accepts. It is immutable, so many files may share
// it.
type Published struct {
	Unknown  bool
	All      []*PublishedTest
	Codes    map[string]*PublishedTest // by codeKey
	words    map[string]*PublishedTest // by folded
	bare     map[string]*PublishedTest // by bareKey; nil if two tests share the key
	Diseases map[string]string         // ids, by their folded names
}

// NotKnown stands in for the published tests when they could not be fetched from the province. A row whose test might be
// published is then rejected rather than omitted.
var NotKnown = &Published{Unknown: true}

// AnyTest is the placeholder test of a row that is rejected because of NotKnown.
var AnyTest = new(PublishedTest)

const codeTestsUnknown = "tests_unknown"

func TestsUnknown() *reject.Reject {
	return &reject.Reject{Code: codeTestsUnknown, Message: "the province could not be asked which tests are published", Fix: "send the row again as it is, once the province answers"}
}

type PublishedTest struct {
	ID     string
	Name   map[string]string
	Codes  []string
	Words  []string
	Number *struct {
		Unit     string
		Units    []string
		Min, Max *float64
	}

	Disease   string
	Called    []string // the names of its disease
	Methods   Methods
	Pathogens []string // the pathogens in its own names and its disease's names
}

var influenzaWords = lazyregexp.New(`流|flu|^h[0-9]n`)

// PathogensIn lists the pathogens other than SARS-CoV-2 that some names mention.
func PathogensIn(names string) []string {
	all := OtherWords.FindAllString(strings.ToLower(celltext.Plain(names)), -1)
	for i, word := range all {
		if influenzaWords.MatchString(word) {
			all[i] = "influenza"
		}
	}
	return all
}

// IsDeniedBy reports whether a name mentions pathogens, none of which is this test's.
func (t *PublishedTest) IsDeniedBy(name string) bool {
	all := PathogensIn(name)
	return len(all) > 0 && !slices.ContainsFunc(all, func(p string) bool { return slices.Contains(t.Pathogens, p) })
}

// Methods records which test methods some names mention.
type Methods struct{ nucleic, Immuno bool }

func MethodsOf(names string) Methods {
	return Methods{nucleicWords.MatchString(strings.ToLower(celltext.Plain(names))), nucleicpb.NotNucleicAcid(names)}
}

// Excludes reports whether one side is only nucleic acid, and the other only antigen or antibodies.
func (m Methods) Excludes(o Methods) bool {
	return m.nucleic != m.Immuno && o.nucleic != o.Immuno && m != o
}

// ParsePublished reads the answer of GET /v1/tests.
func ParsePublished(raw []byte) (*Published, error) {
	var in struct {
		Diseases json.RawMessage
	}
	var diseases []struct {
		ID    string
		Name  map[string]string
		Tests []*PublishedTest
	}
	if json.Unmarshal(raw, &in) != nil || json.Unmarshal(in.Diseases, &diseases) != nil {
		return nil, errors.New("the response is not a list of diseases and their tests")
	}
	p := &Published{Codes: map[string]*PublishedTest{}, words: map[string]*PublishedTest{}, bare: map[string]*PublishedTest{}, Diseases: map[string]string{}}
	for _, d := range diseases {
		names := []string{d.ID, d.Name["zh"], d.Name["en"]}
		for _, name := range names {
			if name != "" && len(d.Tests) > 0 {
				p.Diseases[celltext.Folded(name)] = d.ID
			}
		}
		for _, t := range d.Tests {
			if t != nil {
				t.Disease, t.Called, p.All = d.ID, names, append(p.All, t)
				p.add(t, names)
			}
		}
	}
	return p, nil
}

// add indexes a test by its codes, its words, and its names prefixed with its disease's names. A word that means SARS-CoV-2
// nucleic acid, such as 核酸, keeps that meaning.
func (p *Published) add(t *PublishedTest, disease []string) {
	isFree := func(word string) bool {
		c := identify(word).Class
		return celltext.Folded(word) != "" && (c == Unidentified || c == Remark || c >= OtherTest || c == Unnamed && celltext.IsASCII(word) && bareKey(word) != "")
	}
	own := []string{t.ID, t.Name["zh"], t.Name["en"]}
	t.Methods = MethodsOf(strings.Join(slices.Concat(own, t.Words), " "))
	t.Pathogens = PathogensIn(strings.Join(slices.Concat(disease, own, t.Words, t.Codes), ", "))
	p.Codes[codeKey(t.Disease+"/"+t.ID)] = t
	for _, code := range t.Codes {
		if isFree(code) {
			p.Codes[codeKey(code)] = t
		}
	}
	loose := slices.Clone(t.Words)
	for _, word := range t.Words {
		if isFree(word) {
			p.words[celltext.Folded(word)] = t
		}
	}
	for _, d := range disease {
		for _, name := range slices.Concat(own, t.Words) {
			if d == "" || name == "" {
				continue
			}
			if loose = append(loose, d+" "+name); strings.Contains(celltext.Folded(name), celltext.Folded(d)) {
				loose = append(loose, name)
			}
		}
	}
	for _, name := range loose {
		key := bareKey(name)
		if other, taken := p.bare[key]; taken && other != t {
			p.bare[key] = nil
		} else if key != "" && isFree(name) {
			p.bare[key] = t
		}
	}
}

func codeKey(code string) string { return strings.ToLower(celltext.Solid(celltext.Plain(code))) }

var (
	// sayNothing are words that a lab may add to the name of a test, or leave out.
	sayNothing = lazyregexp.New(`检[测验查]|测定|定性|结[果论]|病毒|\[presence\].*|\b(?:tests?|results?|virus|qualitative)\b`)
	// numberWords mark a name as referring to the test's measured value.
	numberWords = lazyregexp.New(`\bc[tq]\b(?:值| values?)?|cycle threshold|循环阈值|滴度|效价|定量|数值|浓度|\btit(?:re|er)s?\b`)
	HeadedUnit  = lazyregexp.New(`\(([^()]+/[^()]+)\)$`)
)

func bareKey(name string) string {
	return celltext.Folded(sayNothing.ReplaceAllString(strings.ToLower(celltext.Plain(name)), ""))
}

// Listing is the published test that a line's names refer to.
type Listing struct {
	Test    *PublishedTest // nil if the test is not published
	Measure bool           // the line has the measured value, not the conclusion
	Unit    string         // the unit that the name states
	ByCode  bool           // only a lab's code identifies the test
}

// list reclassifies a test by looking it up among the published tests. Names of SARS-CoV-2 keep their class.
func (p *Published) list(names string, t Test) Test {
	t = p.match(names, t)
	if p != nil && len(p.All) > 0 && t.Listed.Test == nil && (t.IsForeign() || t.Class == Unidentified) && p.resembles(names) {
		return Test{Class: max(t.Class, OtherTest), Listed: Listing{Test: UnlistedTest}}
	}
	return t
}

// match looks the names up among the codes and words of the published tests.
func (p *Published) match(names string, t Test) Test {
	if p == nil || !p.Unknown && len(p.Codes) == 0 || t.Class == Ambiguous && strings.Contains(names, celltext.PartsApart) && NamesVirus(names) {
		return t
	}
	if p.Unknown {
		if t.IsForeign() && !NamesVirus(names) {
			t.Listed.Test = AnyTest
		}
		return t
	}
	var coded, worded *PublishedTest
	var l Listing
	standard, clash := false, false
	for name := range strings.SplitSeq(names, celltext.PartsApart) {
		found, to := p.Codes[codeKey(name)], &coded
		if code := LoincCode.FindString(name); code != "" && isLOINC(code) && p.Codes[code] != nil {
			found, standard = p.Codes[code], true
		}
		if found == nil {
			found, to = p.byWords(name, &l), &worded
		}
		if found != nil {
			clash, *to = clash || *to != nil && *to != found, found
		}
	}
	switch l.Test = cmp.Or(coded, worded); {
	case l.Test == nil, NamesVirus(names) && (!standard || t.Class != Panel):
		return t
	case coded == nil && l.Test.Methods.Excludes(MethodsOf(names)): // "Flu A" beside the code and the name of its antigen
		return t
	case clash, coded != nil && worded != nil && coded.Disease != worded.Disease:
		return Test{Class: Ambiguous}
	case worded == nil && !standard && coded.IsDeniedBy(names): // another lab has the same code for another test
		return Test{Class: Ambiguous}
	}
	if l.ByCode = worded == nil && !standard && !t.IsForeign() && !strings.Contains(names, "/"); !t.IsForeign() {
		t = Test{Class: OtherTest}
	}
	t.Listed = l
	return t
}

// byWords looks up the test of one name, and records in l whether the name means a measured value, and its unit.
func (p *Published) byWords(name string, l *Listing) *PublishedTest {
	if t := p.words[celltext.Folded(name)]; t != nil {
		return t
	}
	if t := p.bare[bareKey(name)]; t != nil {
		return t
	}
	name = celltext.Plain(name)
	if unit := HeadedUnit.FindStringSubmatch(name); unit != nil {
		name, l.Unit = strings.TrimSuffix(name, unit[0]), unit[1]
	}
	name = strings.ToLower(name)
	key := bareKey(numberWords.ReplaceAllString(name, " "))
	l.Measure = l.Measure || numberWords.MatchString(name)
	if bareCT.MatchString(name) {
		l.Unit = UnitCt
		return cmp.Or(p.bare[key], p.bare[key+"核酸"], p.bare[key+"rna"])
	}
	return p.bare[key]
}

// NamesVirus reports whether SARS-CoV-2 is among some names, by a word or a code.
func NamesVirus(names string) bool {
	names = strings.ToLower(celltext.Plain(names))
	return VirusWords.MatchString(names) || ownGeneWords.MatchString(names) || slices.ContainsFunc(LoincCode.FindAllString(names, -1), func(code string) bool {
		return loinc[code].Virus || loinc[code].Class == Immunoassay
	})
}

// SwabbedFor reads the column disease of registrations. COVID-19 is sent as no disease at all.
func SwabbedFor(published func() *Published) func(string, *time.Location) (string, error) {
	return func(cell string, _ *time.Location) (string, error) {
		if NamesVirus(cell) && !deniesVirus(cell) {
			return "", nil
		}
		switch p := published(); {
		case p == nil:
		case p.Unknown:
			return "", TestsUnknown().Problem()
		case p.Diseases[celltext.Folded(cell)] != "":
			return p.Diseases[celltext.Folded(cell)], nil
		}
		return "", reject.Invalid("no disease of this name is published", "write its id or its name as GET /v1/tests has them, or leave the cell empty for COVID-19")
	}
}

// UnlistedTest is the placeholder test of a row that may be about a published test but matches none. Such a row is rejected:
// if it were omitted, a positive or its withdrawal could be lost.
var UnlistedTest = new(PublishedTest)

// IsKnown reports whether this is a real published test, not nil or a placeholder.
func (t *PublishedTest) IsKnown() bool { return t != nil && t != AnyTest && t != UnlistedTest }

// Namesakes matches unrelated terms that contain a disease's name, such as parainfluenza.
var Namesakes = lazyregexp.New(`副流感?|流感嗜血|荨麻疹|parainfluenza|influenzae`)

// resembles reports whether some names mention a published disease, by a method that one of its tests may have.
func (p *Published) resembles(names string) bool {
	text, how := Namesakes.ReplaceAllString(strings.ToLower(celltext.Plain(names)), " "), MethodsOf(names)
	if how == (Methods{}) && remarkWords.MatchString(text) { // 流感疫苗接种史
		return false
	}
	pathogens := PathogensIn(text)
	return slices.ContainsFunc(p.All, func(t *PublishedTest) bool {
		return !t.Methods.Excludes(how) && (slices.ContainsFunc(t.Called, func(name string) bool { return SpeaksOfName(text, name) }) ||
			slices.ContainsFunc(pathogens, func(name string) bool { return slices.Contains(t.Pathogens, name) }))
	})
}

var betweenLatinWords = lazyregexp.New(`[^a-z0-9]+`)

// SpeaksOfName reports whether a lower-case text contains a name. A name in Latin letters must match whole words.
func SpeaksOfName(text, name string) bool {
	if name = strings.ToLower(celltext.Plain(name)); !celltext.IsASCII(name) {
		return strings.Contains(text, name)
	}
	return celltext.Folded(name) != "" && strings.Contains(betweenLatinWords.ReplaceAllString(" "+text+" ", " "), betweenLatinWords.ReplaceAllString(" "+name+" ", " "))
}

func NamesPathogen(text string) bool { return len(PathogensIn(WithoutSetting(text))) > 0 }

func deniesVirus(text string) bool {
	return deniedVirus.MatchString(strings.ToLower(celltext.Plain(text)))
}

func NamesVirusAlone(text string) bool {
	return NamesVirus(text) && !deniesVirus(text) && !NamesPathogen(text)
}
