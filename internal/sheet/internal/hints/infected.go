package hints

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

// A contact's observation also ends when they become a case or a closer contact, and registers mark that as an end too. The
// ways to say so are endless, in cells and in headers. So a row is omitted only if each of its other cells has a header
// known to be about something else, or has only words known to be harmless. An unlisted word therefore puts the row in
// doubt, and never drops a person.

const (
	infectedWord = `(?:确诊|(?:无症状)?感染|阳性|(?:^|[转初复弱为呈已 :/]|核酸|抗原|结果)阳(?:$|\P{Han})|[转初复]阳|疑似|[转为成]病例|方舱(?:医院|$)|定点医院|^\+{1,4}$|\(\+\)|\b(?:confirmed|positive|pos|infected)\b)`
	aCase        = infectedWord + `+(?:病例|患者|病人|人员|者)?`
	aMeasure     = `(?:集中|居家)?(?:隔离)?(?:医学|健康)?(?:隔离|观察|监测|管[控理]|赋码)`
	anEnd        = `(?:解除|结束|完成)`
)

var (
	infected = lazyregexp.New(infectedWord)
	// notInfected matches a mention of infection that is negated, or that refers to the case whom the person met.
	notInfected = lazyregexp.New(`(?:[未不没无非]|排除)[有是见]?(?:发现|检出|转为?)?` + aCase + `|(?:接触过?|关联|与|(?:^|曾)和)` + aCase +
		`|` + aCase + `(?:已?排除|的?次?密[接切](?:接?触者?)?)|\b(?:not?|never|contact (?:of|with)(?: an?)?) ` + aCase)
	// endedMeasure is a measure or a second test together with its end. Neither is harmless alone.
	endedMeasure = lazyregexp.New(anEnd + `了?` + aMeasure + `|` + aMeasure + `(?:[0-9]+天)?[已期]*(?:满|到期|` + anEnd + `)|[复审]核(?:结果)?为?(?:阴性?|正常|合格)|\b(?:quarantine|observation) completed\b`)
	// harmless matches the words for an observation that ended well. A negation matches only together with the word it
	// negates.
	harmless = lazyregexp.New(`(?:[未不没无]有?[见发]?[现生]?|排除)(?:异常|不适|发热|发病|特殊|检出|新冠(?:肺炎)?)|阴性?|正常|健康|良好|合格` +
		`|检测|核酸|抗原|结果|结束|完成|到期|自动|人工|[返回][回家乡校岗]|家中|社区|复[工学]|转?为?绿码|核实|判定|记录|人员|名单` +
		`|次?密切?接触?者?|同[住事学车乘行餐班楼]人?|家[人属]|亲[属戚]|朋友|邻居|[0-9一二两三]+ ?[年月日号天次]|[0-9]{4}[ ./][0-9]+[ ./][0-9]+|[0-9]+:[0-9:]+|[已经于后均为的第满且并了]|予以|连续` +
		`|\b(?:negative|neg|not detected|normal|healthy|well|completed)\b|[_ ,;:.。、/()]`)
	// revokedRelease matches text that has excluding words but ends no restriction, such as a revoked release.
	revokedRelease = lazyregexp.New(`无效|\binvalid\b|(?:取消|撤[销回]|作废)[解排]除|[解排]除已?(?:取消|撤[销回]|作废|失效)`)
	// badNewsTopics matches the topics of a yes/no column in which a no is good news.
	badNewsTopics = celltext.Vocabulary(infectedWord, aMeasure, `异常|症状|不适|发[热病]|[住入转]院|就[医诊]|死亡|继续|在管|仍然?|需要?|曾经?|出现|[转成]为?|升级|病例|患者|者|有|或|和|核心|一般|标[记志识]|\b(?:is|was|has|flag|symptomatic|hospitali[sz]ed)\b`)
	// goodNewsTopics matches the topics of a yes/no column in which a no is bad news.
	goodNewsTopics = lazyregexp.New(anEnd + `|[期已]满|到期|解[封码]|绿|阴|正常|健康|良好|合格|[未不没无返回]|复[工学]|\b(?:released|lifted|completed|neg(?:ative)?|normal|healthy|well|not?)\b`)
	// othersContact matches a mention of a contact that is negated, or that refers to another person.
	othersContact    = lazyregexp.New(`(?:非|不是|不属于|[排解]除|与|接触过?)次?密切?接触?者?|次?密切?接触?者?(?:已?[排解]除|的|同|家[人属]|亲[属戚]|朋友|邻居)`)
	secondaryContact = lazyregexp.New(`(?:次|密切?接触?者?的)密切?接?触?者?`)
	closeContact     = lazyregexp.New(`密切?接`)
	bareAnswer       = lazyregexp.New(`^(?:[是否对有已不未非√✓✔☑●×✗✘]|不是|没有|[01](?:\.0)?|yes|no|true|false|[yntf])(?:$|[ (,-])`)

	// Headers about, in order: another person or the past; the person's identity and exposure; a test; a test's
	// circumstances; the person's outcome; their hospital care; the onset of a case.
	othersHeader    = lazyregexp.New(`关联|指示|[染来]源|源头|同[住乘行]|家属|既往|\b(?:index|source|related)\b`)
	unrelatedHeader = lazyregexp.New(`(?:[序编单证卡]号|号码|姓名|电话|性别|年龄|国籍|民族|籍贯|住址|职业|学校|班级|关系|[查报录入表写核作责办系]人员?)$` +
		`|^(?:出生|户籍|证件|身份证|工作|疫苗|接种|航班|车次|座位)|^(?:[现常]?居?住|家庭|详细)?地址?$|^(?:所[属在]|现住|管辖|责任|填报|报告)?(?:省份?|地?市州?|[区县]+|街道?|[乡镇]|[社小]区|村|单位|部门|[/、])+$` +
		`|^(?:最[后早近初]|[首末]次|与病例)*(?:接触|暴露)|^(?:登记|录入|[填上]报|创建|更新|推送|(?:实际)?[解排]除(?:` + aMeasure + `)?)(?:日期|时间)$|^` + aMeasure + `(?:地?点|场所|酒店|方式|开始(?:日期|时间))$` +
		`|^(?:id|no|row|sex|gender|age|address|nationality|occupation|employer|relationship|county|district)$`)
	testHeader         = lazyregexp.New(`核酸|抗原|检测|采样|ct ?值|orf|rdrp|基因|靶标|^第.{1,2}[次天]$|\b(?:result|test|pcr|antigen|ct)\b`)
	circumstanceHeader = lazyregexp.New(`(?:次数|频次|日期|时间|机构|单位|医院|点|方[式法]|[编条][号码]|[测样]人员?|\b(?:date|time|count|lab|site|id))$`)
	courseHeader       = lazyregexp.New(`转归|结[局果论]|去向|诊断|分型|严重程度|病情|临床表现|现状|备注|说明|类[型别]$|(?:解除|排除|结束)\p{Han}{0,4}(?:原因|理由|方式)|\b(?:outcome|destination|diagnosis|severity)\b`)
	careHeader         = lazyregexp.New(`[住入转出]院|收治|救治|送医|发病|\b(?:hospitali[sz]ed|admitted|admission)\b`)
	onsetHeader        = lazyregexp.New(`诊断|分型|(?:发病|确诊|阳性|[入出]院)(?:日期|时间)$`)
)

func mentionsInfection(s string) bool {
	return infected.MatchString(notInfected.ReplaceAllString(s, "_"))
}

// namesOtherContact reports whether a spaced text calls the person a contact of a kind that their reason does not cover.
func namesOtherContact(s, reason string) bool {
	rest := secondaryContact.ReplaceAllString(s, "次密接")
	if reason == "secondary_contact" {
		rest = secondaryContact.ReplaceAllString(s, "_")
	}
	return reason != "close_contact" && !parse.IsInfection(reason) && closeContact.MatchString(othersContact.ReplaceAllString(rest, "_"))
}

// unknownWords returns the remainder of a Spaced text after removing its harmless words.
func unknownWords(m *mapping.Meaning, s string) string {
	s = endedMeasure.ReplaceAllString(notInfected.ReplaceAllString(s, "_"), "_")
	return harmless.ReplaceAllString(ExclusionsOf(m).Word.ReplaceAllString(s, "_"), "")
}

// isHarmless reports whether a Spaced text is consistent with ending a restriction that has the given reason.
func isHarmless(m *mapping.Meaning, s, reason string) bool {
	outcome, _ := m.Lexicon.Outcome(s) // an unknown word gives no outcome
	switch {
	case outcome == "negative":
		return true
	case revokedRelease.MatchString(s):
		return false
	case ExclusionsOf(m).phrase.MatchString(s):
		return true
	}
	return unknownWords(m, s) == "" && !namesOtherContact(s, reason)
}

// stayRestrictedTest returns StatusColumn.mayStayRestricted for a Spaced header, or nil if the column is about another person.
func stayRestrictedTest(m *mapping.Meaning, h string) func(cell, reason string) bool {
	own := slices.DeleteFunc(strings.Split(h, "及"), othersHeader.MatchString) // 感染来源及转归
	if len(own) == 0 {
		return nil
	}
	h = strings.Join(own, "及")
	topic := strings.NewReplacer("是否", "", "与否", "").Replace(h)
	question, suggestsInfection := yesNoHeader.MatchString(h), mentionsInfection(topic) || careHeader.MatchString(h)
	circumstanceOfTest := !suggestsInfection && testHeader.MatchString(h) && circumstanceHeader.MatchString(h)
	if !question && (circumstanceOfTest || unrelatedHeader.MatchString(h)) {
		return func(cell, _ string) bool { return mentionsInfection(cell) }
	}
	// Under any other header, a date or a yes affirms the header.
	aboutProgress := courseHeader.MatchString(h) || testHeader.MatchString(h) || ownState.MatchString(h)
	neutral := aboutProgress && !question && !suggestsInfection
	noIsGoodNews := !goodNewsTopics.MatchString(topic) && (ExclusionsOf(m).phrase.MatchString(topic) || unknownWords(m, badNewsTopics.ReplaceAllString(topic, "_")) == "")
	return func(cell, reason string) bool {
		named, _ := parse.Cause(cell, nil)
		repeatsReason := neutral && named != "" && named == reason
		onsetOfCase := parse.IsInfection(reason) && onsetHeader.MatchString(h)
		if repeatsReason || onsetOfCase {
			return false
		}
		answer := bareAnswer.FindString(cell)
		switch {
		case !isHarmless(m, cell[len(answer):], reason):
			return true
		case answers[false].MatchString(answer):
			return !noIsGoodNews && (!neutral || cell != "否")
		case answer != "":
			return !question || !isHarmless(m, topic, reason)
		}
		outcome, _ := m.Lexicon.Outcome(cell) // an unknown word gives no outcome
		affirmsHeader := !neutral && outcome != "negative" && !ExclusionsOf(m).Word.MatchString(cell)
		return affirmsHeader && !isHarmless(m, topic, reason)
	}
}

// DoubtOmission puts an omitted row in doubt instead, if the cell may say that its person must stay restricted.
func (c *StatusColumn) DoubtOmission(bad *reject.Reject, cell string, values []string) *reject.Reject {
	if bad == nil || !bad.Omitted || c.mayStayRestricted == nil {
		return bad
	}
	if cell = celltext.Clean(cell); celltext.IsDitto(cell) {
		cell = cmp.Or(c.lastCell, cell)
	}
	if cell == "" || celltext.IsNothing(cell) {
		return bad
	}
	var reason string
	if c.reason >= 0 {
		reason, _ = parse.Cause(values[c.reason], nil) // an unknown reason matches no mention
	}
	said := celltext.Spaced(cmp.Or(c.words[cell], cell))
	other := c.otherKind(cell, values)
	restrictedOtherwise := other != "" && other != notRestricted && other != unzoned
	if restrictedOtherwise && !parse.IsInfection(reason) {
		return c.omissionToDoubt(bad)
	}
	aboutOwnReason := c.Cause == "" || c.Cause == reason
	if c.evaluate != nil && c.VerdictOf(cell) == excluded && aboutOwnReason { // this cell excluded the row, so check only the rest of it
		if said = strings.TrimPrefix(said, bareAnswer.FindString(said)); ExclusionsOf(c.fileMeaning).phrase.MatchString(said) || isHarmless(c.fileMeaning, said, reason) {
			return bad
		}
	} else if !c.mayStayRestricted(said, reason) {
		return bad
	}
	return c.omissionToDoubt(bad)
}

func (c *StatusColumn) omissionToDoubt(omission *reject.Reject) *reject.Reject {
	bad := omissionToDoubt(omission, c.place(), c.remedy())
	bad.Subject = c.Header
	return bad
}

// remedy tells the sender how to neutralise a cell. Ignoring a column that excludes rows would fix one row but break others.
func (c *StatusColumn) remedy() string {
	switch {
	case c.Header == "":
		return "empty that cell"
	case c.evaluate != nil && c.evaluate("作废") == excluded:
		return fmt.Sprintf("empty that cell (--ignore %q would also send every row that this column takes out)", c.Header)
	}
	return "empty that cell, or " + reject.HowToIgnore(c.Header)
}

func (c *StatusColumn) place() string {
	if c.Header == "" {
		return "a cell without a header"
	}
	return fmt.Sprintf("the column %q", c.Header)
}

// DoubtOmission is like StatusColumn.DoubtOmission, for a row's comments and for a reason that is invalid or outranks the
// list's.
func DoubtOmission(m *mapping.Meaning, bad *reject.Reject, values []string, comments ...string) *reject.Reject {
	c := m.Kind.At("reason")
	omitted := bad != nil && bad.Omitted
	if !omitted || c < 0 || m.PresetReason() == "recovered" {
		return bad
	}
	reason, err := parse.Cause(values[c], nil)
	if err != nil && !celltext.IsNothing(values[c]) && !isHarmless(m, celltext.Spaced(values[c]), "") {
		return omissionToDoubt(bad, "its reason", "correct that cell")
	}
	if outranksList(reason, m.PresetReason()) {
		return omissionToDoubt(bad, "its reason, which has a higher risk than the list's,", "empty that cell")
	}
	if slices.ContainsFunc(comments, func(s string) bool {
		s = CommentText(s)
		return !m.IsSilenced(s) && !isHarmless(m, celltext.Spaced(s), reason)
	}) {
		return omissionToDoubt(bad, "a comment on it", "take that comment out")
	}
	return bad
}

// outranksList reports whether a row's reason has a higher risk than the reason of its list.
func outranksList(reason, list string) bool {
	if list == "" || reason == list || parse.IsInfection(list) {
		return false
	}
	return parse.IsInfection(reason) || reason == "close_contact"
}

// omissionToDoubt turns an omission into a doubt. Its Field is "reason", which distinguishes it from doubts about rows not
// omitted.
func omissionToDoubt(omission *reject.Reject, where, otherwise string) *reject.Reject {
	return &reject.Reject{Code: reject.CodeInDoubt, Field: "reason", Cause: omission.Cause, Message: omission.Message + ", but " + where + " may say that the person became a case, or is still to be restricted",
		Fix: "if so, send the row with the reason that they have now and without what takes it out; if not, " + otherwise}
}
