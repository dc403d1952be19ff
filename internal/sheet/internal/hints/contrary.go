package hints

import (
	"slices"
	"strings"
	"unicode/utf8"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// Labs have more names for a gene or a verdict than can be listed. So an unknown column never decides an outcome, but its
// cells may hold a negative, or put the test in doubt.

// UnknownColumn is a column or JSON field of a results file that maps to no field and no known test.
type UnknownColumn struct {
	Watched     bool // its cells are checked
	Finding     bool // its header sounds like a result
	Channel     bool // its numbers may be Ct values
	dye         bool // its Ct values may belong to the internal control
	alarm       bool // a yes in it contradicts a negative
	assures     bool // a no in it contradicts a negative
	assesses    bool // it rates the specimen, the run or the report
	Flags       bool // it has the result's abnormal flag
	Virus       bool // it has a SARS-CoV-2 result
	Descriptive bool // it has no result
	Disease     bool // it names the disease that was tested for
	mayNameTest bool
	Label       mapping.Label
}

// conditionWords match "if" and "when". 当日, "that day", is not a condition.
const conditionWords = `[若如]|当(?:[^日天晚时班次地]|$)`

var (
	ChannelHeader = lazyregexp.New(`基因|通道|靶|ct值|\b(?:c[tq][0-9]?|gene|fam|vic|hex|joe|rox|cy ?5)\b`)
	findingHeader = lazyregexp.New(`基因|靶|判[读定]|结[果论]|[标样]本(?:状态|质量)|\b(?:genes?|targets?|results?|interpretation|call)\b`)
	// contraryRemark matches a reported finding, but not "阳性复查", which is only the reason for testing.
	contraryRemark = lazyregexp.New(`(?:(?:复[检核查测]|基因|靶|orf|结果|[应实改]为|\brepeat|\bretest)[^未不没无非]{0,12}|^)(?:[单弱]阳性?|阳性|\bpositive$)(?:$| )`)
	// failedRemark says that the specimen or the run has failed, or that the report is not final.
	failedRemark = lazyregexp.New(`漏液|(?:管|[标样]本)(?:[渗泄洒]漏|破损|量?不足)|拒收$|(?:内标|内参|质控|[标样]本)(?:质量)?(?:未出|未起|未检出|[未无]扩增|失[败控]|异常|无效|不合格|[不未]通过)|` +
		`^(?:未审核|初步报告|qns)$|\b(?:specimen|sample|container|qc|control) (?:has |was )?(?:leak(?:ed|ing)|broken|rejected|failed)\b`)
	// notFailed matches text that denies a failure, says that it was fixed, or only warns of its effects.
	notFailed = lazyregexp.New(mapping.Earlier + `|(?:无|未见|未发[生现]|没有).{0,3}(?:漏|破损|异常|失控|不合格)|已[重复]|可[能致导]|假阴|[会可不]影响|\b(?:may|can)\b`)
	// guidance matches boilerplate that a lab prints under every result, or a remark about another test.
	guidance = lazyregexp.New(conditionWords + `|[<>≤≥]|抗体|混[管检采]|流感|[甲乙]流|\b(?:if|not?|false|flu|influenza|antigen)\b`)
)

// maxRemark is the length in bytes above which only a remark's first clause is read.
const maxRemark = 90

// IsContraryRemark reports whether a text plainly reports a finding or a failure, and so contradicts a negative.
func IsContraryRemark(text string) bool {
	if !celltext.ContainsAny(strings.ToLower(text), "阳性", "单阳", "弱阳", "positive", "漏", "破损", "不足", "拒收", "内标", "内参", "质控", "标本", "样本", "未审", "初步", "qns", "leak", "broken", "reject", "fail") { // fast path for nearly every cell
		return false
	}
	clauses := -1
	if len(text) > maxRemark {
		clauses = 1
	}
	return slices.ContainsFunc(clause.FindAllString(celltext.Spaced(text), clauses), func(c string) bool {
		c = strings.TrimSpace(c)
		return (reportsFinding(c) || reportsFailure(c)) && !guidance.MatchString(c)
	})
}

func reportsFinding(text string) bool {
	return contraryRemark.MatchString(text) && !mapping.ElsewhereHeader.MatchString(text)
}

func reportsFailure(text string) bool {
	return failedRemark.MatchString(text) && !notFailed.MatchString(strings.ReplaceAll(text, "原因", ""))
}

// contradicts reports whether a cell contradicts a negative. If the lab has stated a conclusion, the cell must plainly be a
// finding: 疑似 ("suspected") may be the type of patient.
func (c UnknownColumn) contradicts(cell string, concluded bool, l *lexicon.Lexicon) bool {
	switch {
	case cell == "", !c.Watched, c.Descriptive:
		return false
	case c.remarksAgainst(cell), c.raisesFlag(cell, l), c.showsAmplification(cell, concluded):
		return true
	case !c.Finding && !lexicon.SoundsPositive(cell):
		return false
	}
	outcome, err := l.Outcome(celltext.Clean(cell))
	if concluded && !c.Finding {
		return outcome == "positive" && utf8.RuneCountInString(cell) > 1 && !mapping.ElsewhereHeader.MatchString(cell)
	}
	return err == nil && outcome != "negative"
}

// remarksAgainst reports whether a cell's words speak against a negative.
func (c UnknownColumn) remarksAgainst(cell string) bool {
	isContrary := SpeaksAgainstNegative
	if c.Label.Foreign {
		isContrary = IsContraryRemark
	}
	return isContrary(cell) || c.assesses && fault.MatchString(celltext.Spaced(cell))
}

// raisesFlag reports whether a cell is an abnormal flag, a yes to an alarm, or a no to an assurance.
func (c UnknownColumn) raisesFlag(cell string, l *lexicon.Lexicon) bool {
	abnormal := c.Flags && l.Flag(cell) >= lexicon.FlagAbnormal
	alarmed := c.alarm && answers[true].MatchString(celltext.Spaced(cell))
	unassured := c.assures && answers[false].MatchString(celltext.Spaced(cell))
	return abnormal || alarmed || unassured
}

// showsAmplification reports whether a cell has a Ct value or signal that a negative would not have.
func (c UnknownColumn) showsAmplification(cell string, concluded bool) bool {
	unweighedCt := c.Channel && !concluded && parse.IsCtBelow(cell, parse.CtHighest)
	return unweighedCt || !c.dye && c.hasSignal(cell)
}

// hasSignal reports whether a cell holds a Ct value that no negative target has.
func (c UnknownColumn) hasSignal(cell string) bool {
	if !c.Watched || !c.Channel {
		return false
	}
	ct, ok := lexicon.LowestCt(cell)
	return ok && ct < parse.CtPositive
}

// besideTest matches a mention of an additional test, or of a place.
var besideTest = lazyregexp.New(`阴性|[已未加另]|[点室科所]$`)

// isOtherTest reports whether a cell names another test. 抗原阳性 does not: it is the reason for the visit.
func isOtherTest(l *lexicon.Lexicon, cell string) bool {
	marked := celltext.ContainsAny(cell, "核酸", "抗", "胶体金", "RNA", "PCR", "Ig", "Ag", "ntigen", "ntibod") // a cheap filter that rules out most cells
	return marked && l.NamesOtherTest(cell) && !isIncidental(cell)
}

// isIncidental reports whether a text names a test only in passing, such as the reason for a visit.
func isIncidental(text string) bool {
	return lexicon.ReasonWords.MatchString(text) || besideTest.MatchString(text)
}

// newUnknownColumn classifies the header of an unmapped column of results.
func newUnknownColumn(m *mapping.Meaning, header string) UnknownColumn {
	h := celltext.Spaced(header)
	_, isMapped := m.Words[m.Key(header)]
	irrelevant := isMapped || m.IsSilenced(header) || mapping.ElsewhereHeader.MatchString(h)
	c := UnknownColumn{
		Watched:     !irrelevant && m.Lexicon.Test(header).Class < lexicon.Control,
		Finding:     findingHeader.MatchString(h),
		Channel:     ChannelHeader.MatchString(h),
		dye:         dyeHeader.MatchString(h),
		alarm:       alarm.MatchString(h),
		assures:     assurance.MatchString(h),
		assesses:    assessment.MatchString(h),
		Flags:       lexicon.FlagHeader.MatchString(h),
		Label:       mapping.LabelOf(header),
		Disease:     DiseaseHeader.MatchString(celltext.HeaderKey(header)),
		mayNameTest: schema.MayNameTest(celltext.HeaderKey(header)),
		Descriptive: schema.IsDescriptive(celltext.HeaderKey(header)),
	}
	t := m.Lexicon.Test(header)
	namesWholeTest := t.Class == lexicon.Disease || t.Class == lexicon.NucleicAcid
	c.Virus = c.Watched && t.Virus && namesWholeTest
	return c
}

// UnknownColumns caches the classified headers of one file.
type UnknownColumns map[string]UnknownColumn

// Named returns the column under a header.
func (known UnknownColumns) Named(m *mapping.Meaning, header string) UnknownColumn {
	c, ok := known[header]
	if ok {
		return c
	}
	c = newUnknownColumn(m, header)
	if len(known) > lexicon.MaxNames {
		clear(known)
	}
	if len(header) <= lexicon.MaxNameBytes {
		known[header] = c
	}
	return c
}
