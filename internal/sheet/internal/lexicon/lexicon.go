package lexicon

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
	"qianma/vaccine/schedule"
)

// Status is the state of a lab's result. If a result has two statuses, the constant listed later wins.
type Status uint8

const (
	Final Status = iota
	Corrected
	Preliminary
	Withdrawn
	Training // or debugging, or a sample for quality control
)

var statusTerms = []string{"final", "corrected", "preliminary", "withdrawn", "training"}

func (s Status) String() string { return statusTerms[s] }

// statusWord reads the words of labs, and the letters of HL7's table 0085.
var statusWord = parse.Choice(parse.ValueWords["status"], map[string]string{"无效": "this may speak of the test or of the report"}, `已审核, 已更正, 已作废 or 初步, or say with --columns what the word means: {"WORD": "status=final"}`)

// finished matches statuses that mean Final, because they name only completed reviews or the report's later handling:
// "审核完毕" (reviewed), "报告已发布" (published), "已审核/未打印" (reviewed, not printed).
var finished = lazyregexp.New(`^(?:(?:报告|结果)?(?:` +
	`已?(?:审核?|[二终]审|复核|批准|确认|签发|发布|出具|报告|完成|归档)(?:完[成毕]|通过|成功)?|已(?:检|出|发|报|结束|处理)(?:检测)?|检[测验]完[成毕]|` +
	`[已未待]?(?:(?:自助)?打印|阅读|查看|上传|上报|推送|同步|发送|回传|反馈|领取|导[入出])(?:成功|失败|完成)?` +
	`)(?:报告|结果)?[/、+-]?)+$`)

// ownTests are the terms to which a lab may map its own test codes and names.
var ownTests = map[string]Test{
	"nucleic_acid": {Class: NucleicAcid, Virus: true}, "gene": {Class: Gene, Virus: true}, "ct": {Class: Threshold, Virus: true}, "control": {Class: Control, Virus: true},
	"antigen": {Class: Immunoassay}, "antibody": {Class: Immunoassay}, "other": {Class: OtherTest},
}

// Lexicon reads tests, statuses and outcomes: first by a lab's own words, then by the usual ones.
type Lexicon struct {
	Own   map[[2]string]string // the sender's mapping: {"test", WordKey("XG01")} gives "nucleic_acid"
	Tests map[string]Test      // a cache of identified names

	Published *Published // nil if no other disease is published

	vaccines  map[string]Vaccine  // a cache of identified vaccine names
	Catalogue *schedule.Catalogue // nil: COVID-19 alone is known
	// MetAnother is set once a row has named a vaccine other than COVID-19's. From then on, a row
	// whose vaccine is only presumed to be COVID-19's is rejected.
	MetAnother bool
}

// Limits on the names of tests.
const (
	MaxNameBytes = 1 << 10 // a longer name is not identified
	MaxNames     = 1 << 10 // the size of a cache of names
)

// AliasedFields are the fields in which a sender may map its own word to any value: "加强": "dose=3".
var AliasedFields = []string{"pool", "dose", "channel", "site", "lab", "division", "means", "kind", parse.DocumentKind}

// Add records an entry of a saved mapping, such as "XG01": "test=nucleic_acid". It returns false for other kinds of entry.
func (l *Lexicon) Add(word, meaning string) (bool, error) {
	field, term, _ := strings.Cut(meaning, "=")
	allowedByField := map[string][]string{
		"vaccine": {term}, "city": {term}, // any term; a city is checked below
		"test": slices.Sorted(maps.Keys(ownTests)), "outcome": slices.Sorted(maps.Keys(parse.Outcomes)),
		"status": statusTerms, "product": {"covid", "other"},
	}
	terms := allowedByField[field]
	if slices.Contains(AliasedFields, field) {
		terms = []string{term}
	}
	if terms == nil || field == meaning { // an unknown field, or no "="
		return false, nil
	}
	isOtherDiseasesTest := field == "test" && strings.Contains(term, "/") // DISEASE/TEST
	if !slices.Contains(terms, term) && !isOtherDiseasesTest {
		return true, fmt.Errorf("the saved mapping calls %q %q; after %s= may stand: %s", celltext.Clip(word), celltext.Clip(meaning), field, strings.Join(terms, ", "))
	}
	if field == "city" {
		var err error
		if term, err = parse.Stop(term, nil); err != nil {
			return true, fmt.Errorf("the saved mapping calls %q %q; after city= may stand a city's name, as 成都市, its code, or 境外", celltext.Clip(word), celltext.Clip(meaning))
		}
	}
	if l.Own == nil {
		l.Own = map[[2]string]string{}
	}
	l.Own[[2]string{field, celltext.WordKey(word)}] = term
	return true, nil
}

// Term returns the term to which the sender has mapped a word, or else the word itself.
func (l *Lexicon) Term(field, word string) string {
	if l.Own != nil {
		if term, ok := l.Own[[2]string{field, celltext.WordKey(word)}]; ok {
			return term
		}
	}
	return word
}

func (l *Lexicon) Outcome(word string) (string, error) {
	return parse.Outcome(l.Term("outcome", word), nil)
}

func (l *Lexicon) Status(words string) (Status, error) {
	s := Final
	for word := range strings.SplitSeq(words, celltext.PartsApart) {
		if word == "" || celltext.IsNothing(word) {
			continue
		}
		term, err := statusWord(l.Term("status", word), nil)
		if err != nil && finished.MatchString(celltext.WordKey(word)) {
			continue
		}
		if err != nil {
			return s, err
		}
		s = max(s, Status(slices.Index(statusTerms, term)))
	}
	return s, nil
}

func (l *Lexicon) Test(names string) Test {
	if names == "" {
		return Test{}
	}
	if len(names) > MaxNameBytes {
		return Test{Class: Ambiguous}
	}
	t, known := l.Tests[names]
	if known {
		return t
	}
	for name := range strings.SplitSeq(names, celltext.PartsApart) {
		term := l.Own[[2]string{"test", celltext.WordKey(name)}]
		if own, ok := ownTests[term]; ok {
			t, known = t.combine(own), true
		} else if term != "" {
			t, known = l.Published.list(term, Test{Class: OtherTest}), true
			break
		}
	}
	if !known {
		t = l.Published.list(names, identify(names))
	}
	if l.Tests == nil || len(l.Tests) == MaxNames {
		l.Tests = map[string]Test{}
	}
	l.Tests[strings.Clone(names)] = t
	return t
}

// AboutTest matches the header of a column with a test's details rather than its result.
var AboutTest = lazyregexp.New(`(?i)时间|日期|方法|方式|类型|项目|试剂|机构|单位|编号|条码|次数|人|员|是否|参考|time|date|method|type|kit|\b(?:id|lot|by|at)\b|_at$`)

// Column returns the test whose results a column holds, if its header names something more specific than "result": a gene,
// the control, antibodies, influenza.
func (l *Lexicon) Column(header string) (Test, bool) {
	t := l.Test(header)
	_, isMapped := l.Own[[2]string{"test", celltext.WordKey(header)}]
	isSpecific := t.Class == Panel || t.Class >= Gene // from Gene on, no class is the lab's conclusion on COVID-19
	return t, isMapped || t.Listed.Test.IsKnown() || isSpecific && !AboutTest.MatchString(header)
}

// WithOwnCities makes a kind's city columns apply the sender's own words first.
func WithOwnCities(k *schema.Kind, l *Lexicon) {
	k.Columns = slices.Clone(k.Columns)
	for i, c := range k.Columns {
		if c.Field == "city" || c.Field == "from" || c.Field == "to" {
			k.Columns[i].Read = func(s string, zone *time.Location) (string, error) { return c.Read(l.Term("city", s), zone) }
		}
	}
}

// Named formats the name of a test for a message.
func Named(names string) string {
	if names == "" {
		return "the result"
	}
	return fmt.Sprintf("%q", TestName(names))
}

func TestName(names string) string {
	r := []rune(strings.ReplaceAll(names, celltext.PartsApart, " "))
	if len(r) > 60 {
		r = append(r[:60], '…')
	}
	return string(r)
}
