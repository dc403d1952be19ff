package hints

import (
	"cmp"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

// Headers and wordings are endless, but categories of people are few. So any unread cell of a list puts its row in doubt if
// the cell, or the header of a filled cell, mentions a category other than the row's reason. The word lists here are the
// exceptions to that rule: an unlisted word puts the row in doubt, and never causes a wrong colour.

// Categories that a text may mention, besides the reasons.
const (
	notRestricted = "none"     // people who are not restricted: 一般接触者
	unzoned       = "unzoned"  // a zone without restrictions: 防范区
	someInfection = "infected" // a finding that fits any kind of case: 阳性
)

const (
	aContact = `密切?接触?者?`
	aKind    = `(?:` + aCase + `|次密切?接?触?者?|` + aContact + `|入境(?:人员)?|境外|时空伴随(?:人员|者)?|封控区?|管控区|[中高]+风险地?区)`
	aPerson  = `(?:(?:确诊|阳性|(?:无症状)?感染|疑似)+(?:病例|患者|病人|人员|者)|入境人员|次?` + aContact + `)`
	kin      = `(?:同[住车乘行餐班楼机]|` + relative + `)`
	relative = `(?:同[事学]|同[住车乘行餐班楼机](?:人员?|者)|家[人属]|亲[属戚]|朋友|邻居|室友|配偶|丈夫|妻子|[父母]亲?|儿子|女儿)`
	whoseOf  = `(?:[0-9a-z#号]*[^\P{Han}后的转为]{0,3}的)` // a number or a name, and 的
)

// mentionWords are tried in this order, and each match is removed from the text.
var mentionWords = []struct {
	reason string
	words  *lazyregexp.Regexp
}{
	{"secondary_contact", lazyregexp.New(`(?:次|二[级代])密切?接?触?者?|密接\(次\)|\bsecond(?:ary)? contact`)},
	{"close_contact", lazyregexp.New(`密切?接|密切_|^密$|\bclose contact`)},
	{notRestricted, lazyregexp.New(`(?:一般|普通)接触|\b(?:general|casual) contact`)},
	{"confirmed", lazyregexp.New(`确诊|\bconfirmed\b`)},
	{"asymptomatic", lazyregexp.New(`无症状感染|[转为]无症状`)},
	{someInfection, infected},
	{"entrant", lazyregexp.New(`入境|境外|[回归]国|\bentrant`)},
	{"spacetime", lazyregexp.New(`时空(?:伴随|交集|重合)`)},
	{"sealed_zone", lazyregexp.New(`封控`)},
	{"control_zone", lazyregexp.New(`管控区`)},
	{unzoned, lazyregexp.New(`防范区`)},
	{"risk_area", lazyregexp.New(`[中高]风险地?区`)},
}

var (
	simplified      = strings.NewReplacer("確", "确", "診", "诊", "陽", "阳", "觸", "触", "區", "区", "隨", "随", "不排除", "?", "未排除", "?", "不能排除", "?", "待排除", "?")
	contactsContact = lazyregexp.New(aContact + whoseOf + aContact)
	// shortFinding and shortContact match shorthand for 阳性 (positive) and 密接 (close contact).
	shortFinding = lazyregexp.New(`(?:核酸|抗原|[混单]管|复[核检查测]|初筛|拭子|pcr)(?:检测)?(?:结果)?[ :为呈]*(?:阳性?|检出|异常|可疑|\++(?:$|[,;。)]))|[两二双2][道条]杠`)
	shortContact = lazyregexp.New(`([转升]级?[为成]?密)($|[^切接云码])`)
	// notOwn matches a mention that is negated, is plainly about another person, or is not a category of person.
	notOwn = lazyregexp.New(`(?:[未不没无非]|[排解]除)(?:[有是见]|属于)?(?:发现|检出|转为?)?` + aKind + `|` + aKind + `已?[排解]除` +
		`|(?:接触过?|关联|与|(?:^|曾)和)` + aPerson + `|` + aPerson + `(?:` + whoseOf + kin + `|(?:\p{Han}{2,3}之|之)(?:[夫妻子女父母]|` + relative + `)|` + relative + `)|(?:(?:^|[ ,;。、(其])` + relative + `|其[夫妻子女兄弟姐妹])[为是系]` + aPerson + `|(?:其` + kin + `|家[人属])已?` + aCase +
		`|\b(?:not?|never|contact (?:of|with)(?: an?)?) ` + aCase + `|感染科|呼吸道感染|出入境`)
	// ofCase matches a case followed by the row's person's relation to it. changed matches a former category followed by the
	// new.
	ofCase  = lazyregexp.New(`(?:确诊|阳性|(?:无症状)?感染)+(?:病例|患者|病人|人员|者)(?:` + whoseOf + `|[^\P{Han}后的转为]{2,3})??(次?密[切接]|时空伴随|一般接触|同[住事学车乘行餐班楼机])`)
	changed = lazyregexp.New(`(?:次密切?接?触?者?|` + aContact + `|时空伴随|一般接触者?)\(?已?(?:转|升级|调整|改判?|→)[为成]?(` + aKind + `)`)

	// Headers about, in order: a person whom the row's person met or lives with; identity; either kind of contact.
	sourceHeader = lazyregexp.New(`^(?:(?:关联|指示|源头)的?(?:确诊|阳性|病例|感染者|患者|密接|密切接触者|对象|人员)|(?:接触的?|来源|上一?[级代])(?:确诊|阳性)?病例|对应的?(?:病例|密接)|病例信息|传染源|感染来?源|(?:接触|伴随)对象|同住人|家属|配偶|(?:index|source|related) case)[^及和/]*$`)
	whoHeader    = lazyregexp.New(`(?:姓名|电话|性别|年龄|[住地]址|关系|证号|号码)$`)
	bothContacts = lazyregexp.New(aContact + `[/、或及和]次密|次密切?接?触?者?[/、或及和]密`)
	// verdictHeader matches a header under which any word for a reason counts as a reason: 无症状, 发热.
	verdictHeader = lazyregexp.New(mapping.WhyListed.String() + `|转归|诊断|[判认]定|研判`)
	// planHeader matches a header about tests but not their results. noFinding matches the words for a negative or pending
	// test.
	planHeader = lazyregexp.New(`要求|频[率次]|类[型别]|方案|项目|计划|安排|周期|天数|间隔|地址|地点|部位|对象|原因|试剂|姓名|电话|编号|条码`)
	noFinding  = lazyregexp.New(`(?:未|没有?|无)(?:检出|见?异常)|(?:复[核检查测])?阴性?|正常|合格|无效|[未待已无]需?(?:出|[采检测做查送]+样?|完成|回报)|[检采][测样]中|暂[无未]|等待|待定|不详|未知|结果|报告|核酸|抗原|[鼻咽口]+拭子|[单混][采检管]|[均为全部第共]|连续|[一二两三四五六七0-9]+ ?(?:[年月日号天次检轮时]|小时|h)|` +
		`[0-9]{4}[ ./][0-9]+[ ./][0-9]+|\b(?:1[0-2]|0?[1-9])[ ./][0-9]{1,2}\b|[0-9]+:[0-9:]+|\b(?:neg(?:ative)?|not detected|normal|pending|n/a)\b|[ ,;:.。、/()—]`)
	denial = lazyregexp.New(`^(?:阴性?|正常|(?:否|无|没有|不是|不详|不适用|未\p{Han}{0,3}|非\p{Han}{0,5}|[×✗✘]|n|no|f|false|0|0\.0|neg|negative)(?:\(.*\))?)$`)
)

// mentions returns the categories of people that a text names, except those that cannot refer to the row's person.
func mentions(text string) (reasons []string) {
	if !strings.ContainsAny(text, "密诊診染境伴封疑舱陽+＋杠") && !strings.HasSuffix(text, "阳") && // fast path for nearly every cell
		!celltext.ContainsAny(strings.ToLower(text), "阳性", "转阳", "初阳", "复阳", "弱阳", "酸阳", "原阳", "管阳", "核阳", "检阳", "筛阳", "果阳", "检出", "异常", "病例", "接触", "控区", "防范", "风险", "定点", "症状", "时空", "回国", "归国", "con", "pos", "infected", "entrant") {
		return nil
	}
	s := shortFinding.ReplaceAllStringFunc(simplified.Replace(celltext.Spaced(text)), func(said string) string {
		if strings.HasSuffix(said, "阳性") {
			return said
		}
		return "阳性"
	})
	s = contactsContact.ReplaceAllString(shortContact.ReplaceAllString(s, "${1}接$2"), "次密接")
	s = notOwn.ReplaceAllString(ofCase.ReplaceAllString(changed.ReplaceAllString(s, "转为$1"), "_$1"), "_")
	for _, w := range mentionWords {
		if w.words.MatchString(s) {
			reasons, s = append(reasons, w.reason), w.words.ReplaceAllString(s, "_")
		}
	}
	return reasons
}

func isZone(reason string) bool {
	return reason == "sealed_zone" || reason == "control_zone" || reason == unzoned
}

func isContact(reason string) bool { return reason == "close_contact" || reason == "secondary_contact" }

// conflictsWith reports whether a mentioned category conflicts with a row's reason. A case was once a contact, and a contact lives
// in some zone, so such mentions conflict only if they have a higher risk, or are stated as the person's category.
func conflictsWith(mentioned, rowReason string, stated bool) bool {
	switch {
	case mentioned == rowReason:
		return false
	case rowReason == "recovered":
		return stated && !parse.IsInfection(mentioned) && mentioned != someInfection
	case mentioned == someInfection:
		return !parse.IsInfection(rowReason)
	case isZone(mentioned) && isZone(rowReason):
		return true
	case mentioned == notRestricted, mentioned == unzoned:
		return stated || mentioned == notRestricted && !parse.IsInfection(rowReason)
	case parse.IsInfection(rowReason), isZone(mentioned), slices.Contains([]string{"risk_area", "symptomatic", "missed_test", "recovered"}, mentioned):
		return stated || parse.IsHigherLevel(parse.UsualLevel(mentioned), parse.UsualLevel(rowReason))
	}
	return true
}

// categoryCheck checks an unread column of a list for mentions of other categories of people.
type categoryCheck struct {
	named                  []string // the categories that the header names; a filled cell affirms them
	source, stated, graded bool
	either                 bool // the header is for close and secondary contacts alike
	tests                  bool // the column holds test results

	cache map[[2]string]string // the results of conflict by cell and reason, since most columns have few distinct values
}

// newCategoryCheck returns the categoryCheck for a header, or nil if the column is about the past.
func newCategoryCheck(header string) *categoryCheck {
	h := celltext.Spaced(celltext.Brackets.ReplaceAllStringFunc(celltext.Plain(header), func(said string) string {
		if instruction.MatchString(said) {
			return ""
		}
		return said
	}))
	if mapping.OfPast.MatchString(h) {
		return nil
	}
	w := &categoryCheck{source: sourceHeader.MatchString(h), stated: verdictHeader.MatchString(h) || mapping.Classifies.MatchString(h) && !mapping.OfState.MatchString(h),
		graded: gradesPlace.MatchString(h), either: bothContacts.MatchString(h), cache: map[[2]string]string{}}
	if !w.source && !whoHeader.MatchString(h) {
		w.named = mentions(strings.Replace(h, "是否", " ", 1))
		w.tests = headsTestResults(h)
	}
	return w
}

// headsTestResults reports whether a spaced header is about the person's own test results.
func headsTestResults(h string) bool {
	switch {
	case !testHeader.MatchString(h):
		return false
	case circumstanceHeader.MatchString(h), planHeader.MatchString(h), othersHeader.MatchString(h):
		return false
	}
	return !yesNoHeader.MatchString(h) || celltext.ContainsAny(h, "异常", "检出")
}

// conflict returns a category that the cell assigns to the row's person and that conflicts with the listed reason, or "".
func (w *categoryCheck) conflict(cell, listed string) string {
	if w == nil || cell == "" || celltext.IsNothing(cell) {
		return ""
	}
	key := [2]string{cell, listed}
	other, known := w.cache[key]
	if !known {
		if other = w.findConflict(cell, listed); len(w.cache) < maxCachedCells && len(cell) <= maxCachedCells {
			w.cache[[2]string{strings.Clone(cell), strings.Clone(listed)}] = other
		}
	}
	return other
}

// maxCachedCells limits the number of cells that a categoryCheck caches, and the length of each.
const maxCachedCells = 256

func (w *categoryCheck) findConflict(cell, listed string) string {
	named := mentions(cell)
	if len(named) == 0 && w.stated {
		if reason, err := parse.Cause(cell, nil); err == nil {
			named = []string{reason}
		}
	}
	affirmed := len(named) == 0 && len(w.named) > 0 && !denial.MatchString(celltext.Spaced(cell))
	if affirmed {
		named = w.named
	}
	isTestResult := len(named) == 0 && w.tests
	if s := celltext.Spaced(cell); isTestResult && !denial.MatchString(s) && noFinding.ReplaceAllString(s, "") != "" {
		named = []string{someInfection}
	}
	if len(named) == 0 {
		return ""
	}
	listed, err := parse.Cause(listed, nil)
	if err != nil { // a row without a valid reason is rejected anyway
		return ""
	}
	for _, reason := range named {
		switch bothAreContacts := isContact(reason) && isContact(listed); {
		case w.source && mayBeSourceOf(reason, listed):
		case w.graded && reason == "risk_area":
		case affirmed && w.either && bothAreContacts:
		case conflictsWith(reason, listed, w.stated && !affirmed && !w.source):
			return reason
		}
	}
	return ""
}

// mayBeSourceOf reports whether a person with the given reason may have exposed a person with the listed reason.
func mayBeSourceOf(reason, listed string) bool {
	if reason == "close_contact" && listed == "secondary_contact" {
		return true
	}
	return !isContact(reason) && reason != "spacetime"
}

// otherKind returns the conflicting category that a cell of this column names, or "". See categoryCheck.conflict.
func (c *StatusColumn) otherKind(cell string, values []string) string {
	if c.categoryCheck == nil {
		return ""
	}
	return c.categoryCheck.conflict(cmp.Or(c.words[cell], cell), values[c.reason])
}

func (c *StatusColumn) rejectOtherKind() *reject.Reject {
	return &reject.Reject{Code: reject.CodeInDoubt, Subject: c.Header, Message: c.place() + " names another kind of person, or a finding, than the row's reason",
		Fix: "if that is what the person is now, write it as the row's reason in a column 人员类别; if not, " + c.remedy()}
}
