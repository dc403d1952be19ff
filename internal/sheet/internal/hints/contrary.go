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

// Labs have more names for a gene or a verdict than can be listed. So a column that is not
// known decides nothing, but what it says may keep a negative back, or leave the test in doubt.

// UnknownColumn is a column of results, or a field in JSON, that means no field and no known test.
type UnknownColumn struct {
	Watched     bool // its cells are looked at
	Finding     bool // its header sounds like a result
	Channel     bool // its numbers may be Ct values
	dye         bool // which may be those of the internal control
	alarm       bool // a yes in it does not fit a negative
	assures     bool // a no in it does not
	assesses    bool // it says what the lab thinks of the specimen, the run or the report
	Flags       bool // it marks the result
	Virus       bool // it holds what was found of SARS-CoV-2
	Descriptive bool // it says nothing of what was found
	Disease     bool // it names the disease that was tested for
	mayNameTest bool
	Label       mapping.Label
}

// conditionWords begin a condition. 当日 is a day.
const conditionWords = `[若如]|当(?:[^日天晚时班次地]|$)`

var (
	ChannelHeader = lazyregexp.New(`基因|通道|靶|ct值|\b(?:c[tq][0-9]?|gene|fam|vic|hex|joe|rox|cy ?5)\b`)
	findingHeader = lazyregexp.New(`基因|靶|判[读定]|结[果论]|[标样]本(?:状态|质量)|\b(?:genes?|targets?|results?|interpretation|call)\b`)
	// contraryRemark tells of a finding, where "阳性复查" only tells why somebody was tested.
	contraryRemark = lazyregexp.New(`(?:(?:复[检核查测]|基因|靶|orf|结果|[应实改]为|\brepeat|\bretest)[^未不没无非]{0,12}|^)(?:[单弱]阳性?|阳性|\bpositive$)(?:$| )`)
	// failedRemark says that the specimen or the run has failed, or that the report is not final.
	failedRemark = lazyregexp.New(`漏液|(?:管|[标样]本)(?:[渗泄洒]漏|破损|量?不足)|拒收$|(?:内标|内参|质控|[标样]本)(?:质量)?(?:未出|未起|未检出|[未无]扩增|失[败控]|异常|无效|不合格|[不未]通过)|` +
		`^(?:未审核|初步报告|qns)$|\b(?:specimen|sample|container|qc|control) (?:has |was )?(?:leak(?:ed|ing)|broken|rejected|failed)\b`)
	// notFailed denies that, says that it was made good, or warns of what it would do.
	notFailed = lazyregexp.New(mapping.Earlier + `|(?:无|未见|未发[生现]|没有).{0,3}(?:漏|破损|异常|失控|不合格)|已[重复]|可[能致导]|假阴|[会可不]影响|\b(?:may|can)\b`)
	// guidance is what a lab prints under every result, or says of another test.
	guidance = lazyregexp.New(conditionWords + `|[<>≤≥]|抗体|混[管检采]|流感|[甲乙]流|\b(?:if|not?|false|flu|influenza|antigen)\b`)
)

// maxRemark bounds the bytes of a remark that is read beyond its first clause.
const maxRemark = 90

// IsContraryRemark reports whether a text speaks against a negative.
func IsContraryRemark(text string) bool {
	if !celltext.ContainsAny(strings.ToLower(text), "阳性", "单阳", "弱阳", "positive", "漏", "破损", "不足", "拒收", "内标", "内参", "质控", "标本", "样本", "未审", "初步", "qns", "leak", "broken", "reject", "fail") { // as nearly every cell
		return false
	}
	clauses := -1
	if len(text) > maxRemark {
		clauses = 1
	}
	return slices.ContainsFunc(clause.FindAllString(celltext.Spaced(text), clauses), func(c string) bool {
		c = strings.TrimSpace(c)
		return (tellsOfFinding(c) || tellsOfFailure(c)) && !guidance.MatchString(c)
	})
}

func tellsOfFinding(text string) bool {
	return contraryRemark.MatchString(text) && !mapping.ElsewhereHeader.MatchString(text)
}

func tellsOfFailure(text string) bool {
	return failedRemark.MatchString(text) && !notFailed.MatchString(strings.ReplaceAll(text, "原因", ""))
}

// contradicts reports whether a cell does not fit a negative. Where the lab has concluded,
// it has to be plainly a finding: 疑似 may be the kind of patient.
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

// besideTest speaks of a further test, or of a place.
var besideTest = lazyregexp.New(`阴性|[已未加另]|[点室科所]$`)

// isOtherTest reports whether a cell names another test. 抗原阳性 does not: it says why somebody came.
func isOtherTest(l *lexicon.Lexicon, cell string) bool {
	marked := celltext.ContainsAny(cell, "核酸", "抗", "胶体金", "RNA", "PCR", "Ig", "Ag", "ntigen", "ntibod") // spares most cells a closer look
	return marked && l.NamesOtherTest(cell) && !isIncidental(cell)
}

// isIncidental reports whether a text names a test only in passing, such as the reason for a visit.
func isIncidental(text string) bool {
	return lexicon.ReasonWords.MatchString(text) || besideTest.MatchString(text)
}

// newUnknownColumn reads the header of a column of results that means no field.
func newUnknownColumn(m *mapping.Meaning, header string) UnknownColumn {
	h := celltext.Spaced(header)
	_, meant := m.Words[m.Key(header)]
	irrelevant := meant || m.IsSilenced(header) || mapping.ElsewhereHeader.MatchString(h)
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

// UnknownColumns remembers what the headers of one file say.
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
