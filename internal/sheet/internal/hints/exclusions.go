package hints

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// Verdict says whether a text leaves its row valid, puts it in doubt or excludes it.
type Verdict uint8

const (
	Counts Verdict = iota
	InDoubt
	excluded
)

// exclusions has the patterns that exclude a row in one kind of file.
type exclusions struct {
	Word       *lazyregexp.Regexp // an excluding word anywhere in a text
	phrase     *lazyregexp.Regexp // a text that consists only of such a word
	question   *lazyregexp.Regexp // a header under which "no" excludes the row
	unrelated  *lazyregexp.Regexp // a header about something other than the row
	actHeader  *lazyregexp.Regexp // a header about the swab or injection itself; nil for other kinds
	state      *lazyregexp.Regexp // a header for the row's own status in this kind only; may be nil
	voidsOther *lazyregexp.Regexp // words that cancel something other than the row; may be nil
	initials   string             // every character that a phrase may begin with, as a cheap filter
}

// voidWords exclude a row of any kind.
const voidWords = `作废|废弃|删除|失效|撤销|撤回|取消|注销|误报|误录|错录|录入错误|测试数据|无效数据|无效记录`

var voidsAnyRow = lazyregexp.New(`^已?(?:` + voidWords + `)$`)

// newExclusions adds a kind's own words to those of all kinds.
func newExclusions(chinese, english, question, foreign string) *exclusions {
	word := `(?:` + voidWords + `|` + chinese +
		`|\b(?:void(?:ed)?|cancell?ed|deleted?|del|withdrawn|revoked|discarded|entered in error|` + english + `)\b)`
	return &exclusions{
		Word:      lazyregexp.New(word),
		phrase:    lazyregexp.New(`^(?:已经?|予以|被)?` + word + `(?:居家|医学|健康|隔离|观察|监测|管控|管理|赋码|密接|次密接?|密切接触者?|[红黄橙]?码|记录|登记|报告|接种|采样|人员|名单|了|[ /])*$`),
		question:  lazyregexp.New(`^(?:实际)?(?:是否|is |was |has )?(?:实际)?已?(?:有效|valid|active|` + question + `)(?:成功|与否|标志|标记|标识|状态|情况| flag| status)?$`),
		unrelated: lazyregexp.New(foreign),
		initials:  "已予被刪誤無ABCDEFGHIJKLMNOPQRSTUVWXYZ" + word,
	}
}

// otherSubjects matches subjects in files of people, such as a document or a flight, whose status is not the row's status.
const otherSubjects = `证件|户籍|联系|手机|短信|抗原|缴费|支付|发票|身份证|医保|航班|车次`

// exclusionsByKind has no entry for a group's lookup of codes, which changes nothing.
var exclusionsByKind = sync.OnceValue(func() map[string]*exclusions {
	const others = otherSubjects + `|转运|车票|行程|诊断|感染|病例|阳性|核酸(?:[^阴]|$)|检测|疫苗|接种|电话|\b(?:case|test|flight|phone)\b`
	lists := newExclusions(`排除|解除|期满|结束(?:隔离|观察|管控)|(?:隔离|观察|管控)已?(?:结束|完成)|解封|解码|转绿|剔除|误判|误推|演练|无效|非密切?接触?者?|不(?:是|属于)密切?接触?者?|(?:无需|不需要?|不予|不)(?:赋码|管控|纳入)`,
		`excluded?|ruled out|released|lifted|dropped|invalid|not a contact|no contact`,
		`仍?需要?(?:赋码|管控)|仍需(?:隔离|观察)|restricted`, others)
	reliefs := newExclusions(`驳回|不予`, `rejected`, `批准`, otherSubjects)
	trips := newExclusions(`退票|废票|已改签|未(?:乘[车机坐]|登机|成行)|误机|停运|无效`, `refunded|no show|not boarded|invalid`,
		`乘[车机坐]|登机|成行|boarded`, `证件|身份证|户籍|联系|短信|支付|发票|号码|用户|手机|保险|核酸|健康码|费`)
	trips.state = lazyregexp.New(`^(?:[车客机]?票|订单)状态$|^ticket status$`)
	byKind := map[string]*exclusions{
		"restrictions": lists, "leads": lists, "stays": trips, "passengers": trips,
		"measures": lists, "liftings": reliefs, "excuses": reliefs,
		"areas":     newExclusions(`解除|解封|(?:降|调整?|转)为低风险(?:地?区)?`, `lifted`, `管控|in force`, others),
		"sites":     newExclusions(`(?:^|已)(?:停用|关闭|关停|撤点|暂停(?:开放|服务|采样)?)$`, `^closed$`, `启用|开放`, otherSubjects),
		"residents": newExclusions(voidWords, `invalid`, `valid`, otherSubjects), // the sender confirms its own status values
		"vehicles":  newExclusions(`驳回`, `rejected`, `申请`, otherSubjects),
		"recovered": newExclusions(`排除|转绿|剔除|无效|复阳|未出院|未治愈|仍在院|暂[不缓]出院`, `excluded?|invalid`, `需要?赋码|需要?管控|出院|治愈|康复`, others),
		"registrations": newExclusions(`[未待]采样?集?|采[样集]失败|退[费检]|拒采|拒检|拒绝采样|弃检|缺检|未到场?|未参加|无效`, `not (?:sampled|collected|swabbed)|refused|no show|absent|invalid`,
			`采|采样|采集|完成采样|sampled|collected|swabbed`, otherSubjects+`|健康码|上次|上一?轮|疫苗|接种|结果|隔离|\b(?:last|previous|result|vaccin\w*)\b`),
		"results": newExclusions(`退检|弃检|演练`, `retracted`, `valid result`, otherSubjects+`|上次|流感|[甲乙]流|抗体|\b(?:last|previous|flu|influenza|ig[gm]|antigen|hl7)\b`),
		"doses": newExclusions(`未接?种|没有?接?种|未能接种|[未没]打(?:针|疫苗|$)|未注射|接种失败|漏种|爽约|拒种|拒绝|暂缓|缓种|待接种|已?预约|未到场?|无效`, `not (?:vaccinated|given|administered|done)|unvaccinated|scheduled|booked|refused|declined|deferred|contraindicated|no show|absent|invalid`,
			`接种|接种疫苗|注射|vaccinated|given|administered`, otherSubjects+`|随访|留观|加强|第.[针剂]|下一?[次针剂]|流感|核酸|预约(?:[^状]|$)|[方形]式|来源|类型|渠道|\b(?:booster|next|flu)\b`),
	}
	byKind["registrations"].actHeader = lazyregexp.New(`^(?:采[样集](?:状态|情况|结果)|(?:sampling|collection) status)$`)
	byKind["doses"].actHeader = lazyregexp.New(`^(?:(?:疫苗)?(?:接种|注射)(?:状态|情况|结果)|状态|(?:vaccination )?status)$`)
	const plans = `(?:手术|[出入住转]院|行程|打印)` // plans that a positive result may cancel
	byKind["results"].voidsOther = lazyregexp.New(`取消` + plans + `|` + plans + `已?取消|健康码已?失效`)
	byKind["registrations"].voidsOther = lazyregexp.New(`未采样?(?:人员|,?今[日天]已?|,?已)补采(?:登记表?)?$`)
	return byKind
})

// actCompleted matches a status that says that a swab was taken or an injection given. The ways to say the opposite are endless,
// so any other status puts the row in doubt.
var actCompleted = lazyregexp.New(`^(?:接种|注射|采样|采集|留观)?已?(?:完[成毕]|成功|正常|有效|结束|合格|良好)` +
	`|^已(?:接?种|注射|打|登记|录入|上[传报]|审|确认|留观|离|[接签]?收|出|全程)|^[已待未]?(?:送检?|转运|运[送输]|检[测验]|上[传报])|^待(?:[接签]收|检|出)` +
	`|^(?:留观|全程|部分接种|加强|补种|第?[0-9一二两三四]+[针剂]|(?:无|未见|未[发出][生现])(?:异常|不良|不适)|[阴阳]性)` +
	`|^(?:[是√✓✔]|接种|采样|y|yes|true|1|1\.0|ok|done|completed?|success(?:ful)?|valid|active|normal|given|administered|(?:fully |partially )?vaccinated|collected|sampled|received)$`)

// absent matches a remark that a person did not come. It must end its clause: 休假返岗 is a reason for coming.
var absent = lazyregexp.New(`(?:[请病事休]假|缺[检席勤采测]|旷[课工]|[未没]有?(?:来|到[校岗]|返[校岗]|在)|[未没][检测]|不在家?|在外地|离职|[免漏][检采]|\bon leave)(?:$|\PL)|[未没]有?做|[别他]处`)

// ExclusionsOf returns the exclusions for a file. A list of recovered people has its own, since release is why they are
// listed.
func ExclusionsOf(m *mapping.Meaning) *exclusions {
	if m.PresetReason() == "recovered" {
		return exclusionsByKind()["recovered"]
	}
	return exclusionsByKind()[m.Kind.Name]
}

var (
	// hedge matches words that make an exclusion negated, planned or conditional.
	hedge  = lazyregexp.New(`[未不没无非待拟可将需后至请勿]|应(?:[^急]|$)|预计|计划|条件|标准|\b(?:not?|never|be|until|after|if|when|will|planned|expected|due)\b`)
	clause = lazyregexp.New(`[^,;。、!()\n]+`)
	// Headers of free text about the row, of a yes/no column, and of the reason or time of an exclusion.
	AboutRow = lazyregexp.New(`状态|转归|情况|备注|说明|结果|结论|原因|意见|处[置理]|标[记志识注]|status|state|outcome|remark|note|comment|reason|classification`)
	ownState = lazyregexp.New(`^(?:当前|目前|现|最[终新])?(人员|记录|数据|密接|管[控理]|隔离|(?:医学)?观察|赋码|处[置理]|[核排]查|核实|甄别|判定|研判|[复审]核|采[样集]|登记|[样标]本|试管|接种|报告)?(?:状态|情况|结[果论]|意见|转归|备注|说明|标[记志识注])?[0-9]?$` +
		`|^(?:(?:record|row|contact|follow up|sample|vaccination) )?(?:status|state|outcome|remarks?|notes?|comments?|classification)$`)
	diagnosis             = lazyregexp.New(`^(?:本人|临床|初步|最终|目前|入院)?诊断(?:结[果论]|类型)?$|^患者类[型别]$|^(?:clinical )?diagnosis$`)
	orderedHeader         = lazyregexp.New(`^是否(?:赋码|纳入(?:管控|管理)?)$`)
	flagWords             = lazyregexp.New(`^(?:is|was|has) |(?:与否|状态|情况|标[记志识]| flag| status)$`)
	yesNoHeader           = lazyregexp.New(`是否|与否|^(?:is|was|has) |标[记志识]$| flag$`)
	exclusionDetailHeader = lazyregexp.New(`原因|理由|实际|(?:作废|[删排剔]除|[撤注]销|撤回|取消|^[退废]票)(?:时间|日期|人)$|\b(?:reason|actual)\b|(?:void|cancel|delet|exclu)\w* (?:at|on|by|date|time)$`)
	becamePrefix          = lazyregexp.New(`^(?:已?(?:转|升级|判定)[为成]?|已)`)
	locatedInPrefix       = lazyregexp.New(`^(?:(?:居住|住|处)?[在于]|[位属]于|来自)`)
	answers               = map[bool]*lazyregexp.Regexp{
		true:  lazyregexp.New(`^(?:[是对有已√✓✔☑●]|(?:y|yes|t|true|1|1\.0)(?:$|[ (,-]))`),
		false: lazyregexp.New(`^(?:[否不未没非×✗✘]|(?:n|no|f|false|0|0\.0)(?:$|[ (,-]))`),
	}
	// partOfCause matches a subgroup of a reason: a person who is not a 核心密接 (core close contact) is still a close contact.
	partOfCause = lazyregexp.New(`^(?:核心|一般|[高中]风险|重点|发热)`)
	// legend matches a header's key to its numeric codes: "状态(1在管 2已解除)".
	legend = lazyregexp.New(`([0-9])[ =:.-]*([^0-9 =:.,;、/)\]】-]+)`)
)

// IsPhrase reports whether a cell consists only of a phrase that excludes its row.
func (e *exclusions) IsPhrase(cell string) bool {
	first, _ := utf8.DecodeRuneInString(cell)
	mayMatch := len(cell) <= 48 && strings.ContainsRune(e.initials, first) && !strings.ContainsAny(cell, "0123456789")
	return mayMatch && e.phrase.MatchString(celltext.Spaced(cell))
}

// superseded matches text that voids an earlier report in favour of this report.
var superseded = lazyregexp.New(`(?:原|[此之先]前|[前上]一?[次份])\p{Han}{0,6}(?:作废|撤[回销]|无效)[ ,;]*请?以[本此][次份条]?(?:报告|结果|表|名单)?为准`)

// withoutOtherVoids returns a Spaced text without the phrases that void something other than its row.
func (e *exclusions) withoutOtherVoids(s string) string {
	if s = superseded.ReplaceAllString(s, ""); e.voidsOther != nil {
		s = e.voidsOther.ReplaceAllString(s, "")
	}
	return s
}

// Text evaluates free text: "经复核已排除" may exclude its row, but "两次阴性后解除" does not.
func (e *exclusions) Text(s string) Verdict {
	if s = celltext.Spaced(s); e.phrase.MatchString(s) {
		return excluded
	}
	for _, c := range clause.FindAllString(e.withoutOtherVoids(s), -1) {
		at := e.Word.FindStringIndex(c)
		if at == nil {
			continue
		}
		if rest := c[:at[0]] + " " + c[at[1]:]; strings.HasSuffix(c[:at[0]], "已") || !hedge.MatchString(rest) && !e.unrelated.MatchString(rest) {
			return InDoubt
		}
	}
	return Counts
}

// StatusColumn is an unmapped column, with the rules that its header implies for its cells.
type StatusColumn struct {
	Header        string // short enough for a message
	fullHeader    string
	meaning       *mapping.Meaning // nil if its cells are not passed to cellSense
	label         mapping.Label
	words         map[string]string         // the header's legend: digit → word
	evaluate      func(cell string) Verdict // evaluates a non-empty cell; nil if the column never excludes a row
	Screens       bool                      // its header asks whether a row counts
	otherState    bool                      // it holds the state of something else, such as an appointment
	Cause         string                    // if set, it applies only to rows with this reason: 是否密接
	reason        int                       // the index of the reason among a row's values
	yesMeans      Sense                     // the meaning of a yes in this column
	categoryCheck *categoryCheck            // nil if the categories of people that it mentions do not affect the row

	fileMeaning        *mapping.Meaning               // the file's Meaning; set together with mayStayRestricted
	mayStayRestricted  func(cell, reason string) bool // whether a Spaced cell may say that the person must stay restricted; may be nil
	explainsCorrection func(values []string) bool     // whether the column only explains why this row was corrected; may be nil

	Numbers  *LateNumbers       // nil if document numbers in it cause no doubt
	lastCell string             // the last cell other than a ditto mark, if mayStayRestricted is set
	verdict  Verdict            // of the cell above
	seen     map[string]Verdict // a cache, since most columns have few distinct values
}

// Limits of a column's cache of verdicts.
const (
	MaxSeen      = 16
	MaxSeenBytes = 64
)

func (c *StatusColumn) VerdictOf(cell string) Verdict {
	if cell == "" || celltext.IsNothing(cell) {
		return Counts
	}
	v, ok := c.seen[cell]
	if ok {
		return v
	}
	if v = c.evaluate(cmp.Or(c.words[cell], cell)); len(cell) <= MaxSeenBytes && len(c.seen) < MaxSeen {
		if c.seen == nil {
			c.seen = map[string]Verdict{}
		}
		c.seen[strings.Clone(cell)] = v
	}
	return v
}

// bareHeader is a spaced header without its brackets: 备注(必填) is 备注.
func bareHeader(header string) string {
	return strings.TrimSpace(celltext.Spaced(celltext.Brackets.ReplaceAllString(celltext.Plain(header), "")))
}

// NewStatusColumn classifies the header of an unmapped column, and picks the function that evaluates its cells.
func NewStatusColumn(m *mapping.Meaning, header string) *StatusColumn {
	c, e := &StatusColumn{Header: celltext.Clip(header), fullHeader: header}, ExclusionsOf(m)
	h := bareHeader(header)
	if e == nil || m.IsSilenced(header) {
		return c
	}
	if c.label = mapping.LabelOf(header); !mapping.ElsewhereHeader.MatchString(h) && (!m.Kind.Tested() || c.label.Zone) { // ResultRows checks which test a result is for
		c.meaning = m
	}
	if m.Kind.At("tube") >= 0 && !schema.MayNameTest(celltext.HeaderKey(header)) {
		c.meaning = nil
	}
	c.words = map[string]string{}
	for _, said := range legend.FindAllStringSubmatch(strings.Join(celltext.Brackets.FindAllString(celltext.Plain(header), -1), ""), 10) {
		c.words[said[1]] = said[2]
	}
	c.reason = m.Kind.At("reason")
	listColumnOfLead := m.Kind.Name == schema.Leads.Name && mapping.IsListHeader(m.Key(header))
	if c.reason >= 0 && !listColumnOfLead {
		if m.PresetReason() != "recovered" {
			c.fileMeaning, c.mayStayRestricted = m, stayRestrictedTest(m, h)
		}
		c.categoryCheck = newCategoryCheck(header)
	}
	if c.reason >= 0 && diagnosis.MatchString(h) {
		return c
	}
	if e.unrelated.MatchString(h) {
		c.label.Foreign = c.label.Foreign || m.Kind.Name == "registrations"
		return c
	}
	if isClinical := m.Kind.Tested() || e.actHeader != nil; isClinical && isClericalState(h) {
		return c
	}
	if m.Kind.Tested() && whyCorrected.MatchString(h) {
		c.explainsCorrection = func(values []string) bool { return isCorrectedToPositive(m, values) }
	}
	bare := strings.Replace(h, "是否", "", 1)
	subject, _ := strings.CutPrefix(strings.TrimPrefix(strings.TrimPrefix(bare, "is "), "判定"), "为")
	mayAskForCause := bare != h && c.reason >= 0
	if cause, err := parse.Cause(subject, nil); err == nil && mayAskForCause && !partOfCause.MatchString(subject) {
		c.Cause = cause
	}
	if cause, err := parse.Cause(locatedInPrefix.ReplaceAllString(becamePrefix.ReplaceAllString(subject, ""), ""), nil); err == nil && c.reason >= 0 && !slices.Contains(highestRiskReasons, cause) {
		c.yesMeans.level = parse.UsualLevel(cause)
	}
	if colour, err := parse.Colour(strings.TrimPrefix(subject, "赋"), nil); err == nil {
		c.yesMeans.level = colour
	}
	c.yesMeans.postponesEnd = c.reason >= 0 && prolongs(bare)
	isQuestion := yesNoHeader.MatchString(h)
	excludes, confirms, orders := e.Text(bare) != Counts, c.Cause != "" || e.question.MatchString(h), c.reason >= 0 && orderedHeader.MatchString(h)
	recordsExclusion := excludes && (isQuestion || exclusionDetailHeader.MatchString(h))
	c.Screens = confirms || orders || recordsExclusion
	switch {
	case confirms:
		c.evaluate = func(cell string) Verdict { return e.answer(cell, false, isQuestion && c.Cause == "") }
	case orders: // no may also mean "not yet"
		c.evaluate = func(cell string) Verdict { return min(e.answer(cell, false, false), InDoubt) }
	case excludes && exclusionDetailHeader.MatchString(h) && !isQuestion:
		c.evaluate = func(cell string) Verdict {
			return doubtIf(!answers[false].MatchString(celltext.Spaced(cell)) || utf8.RuneCountInString(cell) > 1)
		}
	case excludes:
		maxVerdict := InDoubt
		if e.phrase.MatchString(flagWords.ReplaceAllString(bare, "")) {
			maxVerdict = excluded
		}
		c.evaluate = func(cell string) Verdict {
			return min(maxVerdict, e.answer(cell, true, isQuestion && (cell[0] <= '9' || strings.HasPrefix(cell, "已"))))
		}
	case ownState.MatchString(h), e.state != nil && e.state.MatchString(h):
		c.evaluate = e.Text
	case isOtherState(h) && m.Kind.Name == "registrations": // the tube and the time show that the swab was taken
		c.evaluate = func(cell string) Verdict { return doubtIf(voidsAnyRow.MatchString(cell)) } // 条码状态: 作废
	case AboutRow.MatchString(h):
		c.otherState = isOtherState(h)
		c.evaluate = func(cell string) Verdict { return min(e.Text(cell), InDoubt) }
	default:
		c.evaluate = func(cell string) Verdict { return doubtIf(e.IsPhrase(cell)) }
	}
	if own := ownState.FindStringSubmatch(h); own != nil && own[1] != "" { // 管控状态: 已结束
		base := c.evaluate
		c.evaluate = func(cell string) Verdict { return max(base(cell), doubtIf(e.IsPhrase(own[1]+cell))) }
	}
	if e.actHeader != nil && e.actHeader.MatchString(h) {
		c.evaluate = e.actStatus
		if m.Kind.Name == "registrations" || h == "状态" {
			c.evaluate = e.workflowStatus
		}
	} else if base := c.evaluate; e.actHeader != nil && mayReportAbsence(h) {
		c.evaluate = func(cell string) Verdict { return max(base(cell), doubtIf(e.reportsAbsence(cell))) }
	}
	if base := c.evaluate; m.Kind.At("tube") >= 0 && specimenHeader.MatchString(h) {
		c.evaluate = func(cell string) Verdict { return max(base(cell), SpecimenType(cell)) }
	} else if m.Kind.At("tube") >= 0 && (mapping.Classifies.MatchString(h) || ownState.MatchString(h)) {
		c.evaluate = func(cell string) Verdict {
			return max(base(cell), doubtIf(QualitySample.MatchString(celltext.Spaced(cell))))
		}
	} else if m.Kind.At("tube") >= 0 && isQuestion && QualitySample.MatchString(flagWords.ReplaceAllString(subject, "")) {
		c.evaluate = func(cell string) Verdict {
			return doubtIf(bare != h && answers[true].MatchString(celltext.Spaced(cell)))
		}
	}
	return c
}

func doubtIf(doubt bool) Verdict {
	if doubt {
		return InDoubt
	}
	return Counts
}

var (
	specimenHeader = lazyregexp.New(`^(?:样本|标本|样品)(?:类型|种类|类别|性质|名称|来源)$|^(?:sample|specimen) (?:type|name|source)$`)
	QualitySample  = lazyregexp.New(`^(?:` + lexicon.Controls + `|qc)(?:[样标]本|样品?|品|[ 0-9])*$`)
	// nobodysSpecimen matches a text that only names a control or an environmental sample.
	nobodysSpecimen = lazyregexp.New(`^` + lexicon.Nobodys + `(?:[样标]本|样品?|品|涂抹|拭子| sample| specimen| swab|[ 0-9])*$`)
	// doubtfulSpecimen matches a text that may name such a sample, or names blood, which is tested for antibodies.
	doubtfulSpecimen = lazyregexp.New(`(?:^|[^a-z])` + lexicon.Nobodys + `(?:$|[^a-z])|血[清浆]|全血|(?:静脉|末梢)血|\b(?:serum|plasma|blood)\b`)
	// workplace matches a person's workplace or job: 食品厂, 冷链食品从业者.
	workplace = lazyregexp.New(lexicon.Nobodys + `\p{Han}{0,4}(?:[科处厂局站司街城]|中心|学院)|人员|从业`)
	// nobodysTitle matches a title that covers only controls or environmental samples.
	nobodysTitle = lazyregexp.New(`^[^及和与、]*` + lexicon.Nobodys + `(?:[样标]本|样品|核酸|[监检]测|采样|$)[^及和与、]*$`)
)

// SpecimenType evaluates a specimen type. It excludes controls and environmental samples, and doubts blood.
func SpecimenType(cell string) Verdict {
	s := celltext.Spaced(cell)
	if nobodysSpecimen.MatchString(s) {
		return excluded
	}
	return doubtIf(doubtfulSpecimen.MatchString(s) && !workplace.MatchString(s))
}

// actStatus evaluates the status of a swab or an injection.
func (e *exclusions) actStatus(cell string) Verdict {
	switch s := celltext.Spaced(cell); {
	case actCompleted.MatchString(s):
		return e.Text(cell)
	case slices.Contains([]string{"否", "未", "n", "no", "false", "0"}, s):
		return excluded
	}
	return max(e.Text(cell), InDoubt)
}

// workflowStatus is actStatus for a column that also follows the tube or the record afterwards.
// A completed step, such as 已交接 or 已同步, counts unless it voids the row.
func (e *exclusions) workflowStatus(cell string) Verdict {
	refusedOrBooked := func() bool { return exclusionsByKind()["doses"].Text(cell) != Counts } // 已拒绝, 已预约
	if strings.HasPrefix(cell, "已") && !e.reportsAbsence(cell) && !refusedOrBooked() {
		return e.Text(cell)
	}
	return e.actStatus(cell)
}

// NameColumn returns the rules for a remark after a name, or in place of a name: 阳性对照 (positive control).
func NameColumn(m *mapping.Meaning, header string) *StatusColumn {
	c, e := &StatusColumn{Header: celltext.Clip(header)}, ExclusionsOf(m)
	if e != nil {
		c.evaluate = func(cell string) Verdict {
			if m.Kind.At("tube") >= 0 && nobodysSpecimen.MatchString(strings.ToLower(cell)) {
				return excluded
			}
			if at := strings.IndexAny(cell, "(（已"); at >= 0 && !m.IsIgnored(strings.Trim(celltext.Plain(cell[at:]), "()")) {
				return min(e.Text(cell[at:]), InDoubt)
			}
			return Counts
		}
	}
	return c
}

// answer evaluates a yes/no cell. With strict, a cell that is neither yes nor no puts the row in doubt.
func (e *exclusions) answer(cell string, excludingAnswer, strict bool) Verdict {
	s := celltext.Spaced(cell)
	switch v := e.Text(cell); {
	case v != Counts:
		return v
	case strings.HasPrefix(s, "不详"), strings.HasPrefix(s, "未知"), strings.HasPrefix(s, "不确定"):
	case answers[!excludingAnswer].MatchString(s):
		return Counts
	case answers[excludingAnswer].MatchString(s) && (s == "已" || !strings.HasPrefix(s, "已")): // 解除状态: 已隔离
		return excluded
	}
	return doubtIf(strict)
}

// Reject returns the Reject that a cell causes for a row with these values, or nil if the row counts.
func (c *StatusColumn) Reject(cell string, values []string) *reject.Reject {
	if s := celltext.Clean(cell); c.mayStayRestricted != nil && s != c.lastCell && !celltext.IsDitto(s) {
		c.lastCell = strings.Clone(s)
	}
	bad := c.rejectByVerdict(cell, values)
	if bad == nil && c.otherKind(celltext.Clean(cell), values) != "" {
		return c.rejectOtherKind()
	}
	if bad != nil || c.meaning == nil {
		return bad
	}
	sense := cellSense(c.meaning, c.label, celltext.Clean(cell))
	if c.isTicked(celltext.Clean(cell)) {
		sense = c.yesMeans
	}
	objection, fix := objectionTo(c.meaning, sense, values)
	switch {
	case objection == "":
		return nil
	case c.Header == "":
		return &reject.Reject{Code: reject.CodeInDoubt, Message: "a cell without a header " + objection.String(), Fix: fix + ", or empty that cell"}
	}
	return &reject.Reject{Code: reject.CodeInDoubt, Message: fmt.Sprintf("the column %q %s", c.Header, objection), Fix: fix + "; if it is about something else, " + c.remedy()}
}

// isTicked reports whether a cell affirms what its header orders: with a yes or, for an extension, with a number.
func (c *StatusColumn) isTicked(cell string) bool {
	if c.yesMeans == (Sense{}) || cell == "" || celltext.IsNothing(cell) {
		return false
	}
	givesExtension := c.yesMeans.postponesEnd && cell[0] >= '1' && cell[0] <= '9'
	return givesExtension || answers[true].MatchString(celltext.Spaced(cell))
}

func (c *StatusColumn) rejectByVerdict(cell string, values []string) *reject.Reject {
	if c.evaluate == nil {
		return nil
	}
	if cell = celltext.Clean(cell); !celltext.IsDitto(cell) {
		c.verdict = c.VerdictOf(cell)
	}
	switch {
	case c.verdict == Counts, c.Cause != "" && c.Cause != values[c.reason], c.explainsCorrection != nil && c.explainsCorrection(values):
		return nil
	}
	return c.verdict.Reject(c.place(), c.remedy())
}

// Reject converts a verdict to a Reject, or nil. It does not quote the cell, which may hold personal data.
func (v Verdict) Reject(where, fix string) *reject.Reject {
	switch v {
	case excluded:
		return &reject.Reject{Code: reject.CodeExcluded, Message: where + " says that the row does not count", Fix: "check that this is so; if the row does count, " + fix, Omitted: true}
	case InDoubt:
		return &reject.Reject{Code: reject.CodeInDoubt, Message: where + " may say that the row does not count", Fix: "if it does count, " + fix}
	}
	return nil
}

// whyCorrected matches the header of a column that explains why an earlier report was corrected.
var whyCorrected = lazyregexp.New(`(?:[更修订]正|修[改订]|[变更][更改])的?(?:原因|理由|说明|备注)$|^(?:correction|amendment) reason$`)

// isCorrectedToPositive reports whether a row corrects a result to positive, which lifts no restriction.
func isCorrectedToPositive(m *mapping.Meaning, values []string) bool {
	c := m.Kind.At("status")
	s, err := m.Lexicon.Status(cmp.Or(values[c], m.Fixed[c]))
	outcome, _ := m.Lexicon.Outcome(values[m.Kind.At("outcome")]) // an unknown word is not a positive
	return err == nil && s == lexicon.Corrected && outcome == "positive"
}

// maxHeading limits the characters of a heading above rows.
const maxHeading = 30

// mayBeHeading reports whether a text may be a heading for the rows below it, rather than a legend or a sentence.
func mayBeHeading(m *mapping.Meaning, text string) bool {
	return !m.IsSilenced(text) && utf8.RuneCountInString(text) <= maxHeading && !strings.ContainsAny(strings.TrimRight(text, ":："), ":：")
}

// titleVerdict returns the verdict of a standalone text, such as a title, on its rows.
func titleVerdict(m *mapping.Meaning, text string) Verdict {
	s := celltext.Spaced(text)
	return max(ExclusionsOf(m).Text(text), doubtIf(m.Kind.At("tube") >= 0 && nobodysTitle.MatchString(s) && !workplace.MatchString(s)))
}

// Heading returns the Reject that a worksheet's name causes for its rows, or a standalone line for the rows below it: "已解除",
// "以下人员已排除". A line never excludes rows; at most it puts them in doubt.
func Heading(m *mapping.Meaning, text string, line int) *reject.Reject {
	e := ExclusionsOf(m)
	if e == nil || !mayBeHeading(m, text) || strings.Contains(text, "含") {
		return nil
	}
	assumesCovid := !m.Kind.Tested() && !m.NamesDiseases() && m.Lexicon.Catalogue == nil
	v := max(titleVerdict(m, text), doubtIf(assumesCovid && cellSense(m, mapping.Label{}, text).Other))
	place, fix := fmt.Sprintf("%s %q", reject.ByWorksheet, text), fmt.Sprintf("rename the worksheet, or add --ignore %q", text)
	if line > 0 {
		v, place, fix = min(v, InDoubt), fmt.Sprintf("%s in line %d", reject.ByHeading, line), "take that line out, or name its text with --ignore"
	}
	bad := v.Reject(place+strings.TrimRight(reject.Outside, " "), fix)
	if bad != nil {
		if m.Kind.Name == schema.Residents.Name {
			bad.Fix = "to remove these people, delete that text, add a column that says in each row whether the person died or left, and answer remove for it; to enter them, " + fix
		}
		bad.Cause = reject.Hold{Place: place, Says: reject.SaysOut}
		m.NoteObstacle(text)
	}
	return bad
}

// isOtherState reports whether a header names the status of something other than its row, such as the test in a table of
// swabs.
func isOtherState(header string) bool {
	return strings.HasSuffix(header, "状态") && !ownState.MatchString(header)
}

// isClericalState reports whether a header is the state of a bill, a printout or a transfer of data.
func isClericalState(header string) bool {
	return isOtherState(header) && RoutineHeader.MatchString(header)
}

// mayReportAbsence reports whether a column has remarks on the row itself, unlike 居住情况.
func mayReportAbsence(header string) bool {
	return matchesAny(header, ownState, mapping.FreeLabel)
}

// reportsAbsence reports whether a remark says that the person did not come. 未做抗原 is about another test.
func (e *exclusions) reportsAbsence(cell string) bool {
	return slices.ContainsFunc(clause.FindAllString(celltext.Spaced(cell), -1), func(c string) bool {
		return absent.MatchString(c) && !e.unrelated.MatchString(c)
	})
}

// isProse reports whether a text has an excluding word, but no clause that plainly excludes the row: 患者已取消航班.
func (e *exclusions) isProse(text string) bool {
	return e.Text(text) == InDoubt && !slices.ContainsFunc(clause.FindAllString(celltext.Spaced(text), -1), e.IsPhrase)
}

// LateNumbers watches an unmapped column for document numbers that first appear after the sampled rows.
type LateNumbers struct{ filled, numbers int }

// Doubts reports whether a cell is another resident ID number in a column that mostly holds such numbers. One cell is not
// enough, because one serial number in eleven has a valid check digit.
func (n *LateNumbers) Doubts(cell, own string, line int) bool {
	if cell = celltext.Clean(cell); cell == "" || celltext.IsNothing(cell) {
		return false
	}
	n.filled++
	looksLikeNumber := len(cell) >= 18 && celltext.IsDigits(cell[:17])
	differsFromOwn := own != "" && !strings.EqualFold(cell, own)
	if !looksLikeNumber || !differsFromOwn || !parse.IsResident(cell) {
		return false
	}
	n.numbers++
	return line > mapping.SampleRecords && 2*n.numbers > n.filled
}

// IsOver reports whether a cell says that a restriction has ended, rather than when it will end.
func IsOver(cell string) bool {
	return strings.Contains(cell, "已") || exclusionsByKind()["restrictions"].IsPhrase(cell)
}

var noAmount = lazyregexp.New(`^[0.]+(?:[^0-9.,]|$)`)
