package hints

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"qianma/internal/domain/moment"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// Text that maps to no field is evaluated here with one vocabulary, wherever it appears. It never changes a row; it can only
// hold the row.

// Sense is the meaning of such a text for the rows that it applies to.
type Sense struct {
	Out          bool           // the rows may not count
	Prose        bool           // with Out: the text belongs to one row, and does not plainly exclude it
	Other        bool           // the rows are for another test or vaccine
	contrary     bool           // the text contradicts a negative
	Tube         bool           // with contrary: the text refers to a tube, whose row may be anywhere
	named        string         // the categories of people that the text mentions, separated by spaces
	postponesEnd bool           // the text postpones the end of a restriction
	reason       string         // the reason that the text gives to a whole table
	level        string         // the colour that it orders
	Zone         *time.Location // the zone of the rows' times, if it is not China's
}

var (
	// orderedColour matches a colour ordered for the rows' people. otherwiseColour matches a change, a condition or other
	// people.
	orderedColour   = lazyregexp.New(`赋予?为?([红黄橙紫])色?码|([红黄橙紫])色?码(?:人员|对象|管理|管控)*(?:名单|名册|清单|台账|信息|登记|汇总|统计|表|\(.*\))*$|^(red|yellow|orange|purple) (?:code|list)`)
	otherwiseColour = lazyregexp.New(`[转改曾原与如若未不否解]|取消|逾期|同[住行]|家[属人]|配偶|[红黄橙紫绿].*[红黄橙紫绿]`)
	// besideVaccine matches a mention of an additional injection.
	besideVaccine = lazyregexp.New(`[已未曾另后前]|同时|同日|间隔|过敏|上次|预约|[点室科所]$|门诊$`)
	chinaZone     = lazyregexp.New(`中国|北京|china|beijing|prc|chongqing|hong kong|taipei|local|本地|^\+?0?8(?::?00)?$|^\+?480$|^28800$`)
)

// cellSense checks a text for tests, vaccines, colours and time zones. It is fast enough for every cell.
func cellSense(m *mapping.Meaning, l mapping.Label, text string) (s Sense) {
	switch {
	case l.Foreign, text == "", celltext.IsNothing(text), len(text) > lexicon.MaxNameBytes:
	case l.Zone:
		s.Zone = zoneNamed(text)
	case m.Kind.At("level") >= 0:
		s.level, s.postponesEnd = ColourIn(l, text), prolongs(text)
	case m.Kind.At("product") >= 0:
		aboutVaccine := l.Subject || strings.Contains(text, "疫苗")
		s.Other = aboutVaccine && lexicon.IsOtherVaccine(celltext.Spaced(text)) && !besideVaccine.MatchString(text)
	case m.Kind.At("tube") >= 0:
		s.Other = isOtherTest(&m.Lexicon, text)
		if !s.Other && l.Subject {
			s.Other = m.Lexicon.Test(text).IsForeign() && !isIncidental(text)
		}
	}
	return s
}

var (
	prolonged    = lazyregexp.New(`延期|延长|顺延|延迟解除|暂[不缓]解除|\b(?:extended|prolonged)\b`)
	notProlonged = lazyregexp.New(`[未不无否]需?予?延|[如若则]|视情|延长[路线街县]`)
)

func prolongs(text string) bool {
	return celltext.ContainsAny(text, "延", "暂", "xtended", "rolonged") && prolonged.MatchString(celltext.Spaced(text)) && !notProlonged.MatchString(text)
}

// zoneNamed returns the time zone that a text names, or nil for China's. An unknown name gives UTC, meaning "another zone".
func zoneNamed(text string) *time.Location {
	_, zone := parse.CutZone(text)
	switch {
	case zone != nil && parse.OffsetOf(zone) != parse.OffsetOf(moment.Zone):
		return zone
	case zone != nil, chinaZone.MatchString(celltext.Spaced(text)):
		return nil
	}
	return time.UTC
}

func ColourIn(l mapping.Label, text string) string {
	if l.Colour {
		if colour, err := parse.Colour(text, nil); err == nil {
			return colour
		}
	}
	if !celltext.ContainsAny(text, "码", " code", " list") || otherwiseColour.MatchString(text) {
		return ""
	}
	said := orderedColour.FindStringSubmatch(celltext.Spaced(text))
	if said == nil {
		return ""
	}
	colour, _ := parse.Colour(strings.Join(said[1:], ""), nil) // the pattern has no other words
	return colour
}

var (
	titleLabel = lazyregexp.New(`标题|名称$|类[型别]$|^(?:title|name|subject|type|kind|category|sheet)$| (?:name|title|type)$`)
	// AllRows matches a remark about the whole table. someRows matches a legend or an instruction.
	AllRows  = lazyregexp.New(`^(?:以[上下]|上述|下列|本[表批页次]|该批|此[表批]|全部|所有)|均[为是已]|^all\b`)
	someRows = lazyregexp.New(`[含请需须将/]|应[^急为]|涂改|盖章|[性样测]者|表示|代表|标[红黄记注]|[底红黄灰]色|的[^数]|填`)
	// leftOut matches a remark about rows that are not in the table. counted matches a count of rows, or a note on their
	// handling.
	leftOut = lazyregexp.New(`^(?:本表|本次)?已(?:剔除|删除|去除|去掉)\p{Han}|^(?:重复|作废)\p{Han}{0,3}已(?:剔除|删除|销毁)$|不在[此本]表|[未不]列入|不包括|另[行表]?上?报$|^其余人员?未`)
	counted = lazyregexp.New(`^[另共]?有?[0-9一二两三四五六七八九十]+[人支份条管例]|[^第0-9][0-9]+[人支份条管例]$|^未\p{Han}{1,3}人员[已另]`)
)

// titleSource matches the prefix before a title's subject: 云岩区, 新冠肺炎病例.
var titleSource = lazyregexp.New(`(?:` + lexicon.RoutinePlace.String() + `)?(?:新冠(?:肺炎)?(?:病例)?)?`)

// isAboutAbsentRows reports whether each clause of a remark that would exclude rows is about rows that are not in the table, or is
// a count: 已删除重复数据, 作废试管2支.
func (e *exclusions) isAboutAbsentRows(text string) bool {
	s := e.withoutOtherVoids(celltext.Spaced(text))
	return !slices.ContainsFunc(clause.FindAllString(s, -1), func(c string) bool {
		switch {
		case leftOut.MatchString(c) && !e.IsPhrase(c):
			return false
		case counted.MatchString(c) && !AllRows.MatchString(s):
			return false
		}
		return e.Text(c) != Counts || nobodysTitle.MatchString(c)
	})
}

// senseOf evaluates a text with its label, which may be empty.
func senseOf(m *mapping.Meaning, name, text string, ofOneRow bool) Sense {
	l, h, e := mapping.LabelOf(name), celltext.Spaced(name), ExclusionsOf(m)
	s := cellSense(m, l, text)
	if l.Foreign || !strings.ContainsFunc(text, unicode.IsLetter) {
		return s
	}
	length := utf8.RuneCountInString(text)
	switch isFreeText := mapping.FreeLabel.MatchString(h); {
	case ofOneRow:
		s.Out, s.contrary, s.postponesEnd = titleVerdict(m, text) != Counts, SpeaksAgainstNegative(text), prolongs(text)
		s.Prose = e.isProse(text)
		if m.Kind.At("reason") >= 0 {
			s.named = strings.Join(mentions(text), " ")
		}
	case m.Kind.Tested() && reportsTubeFinding(text, isFreeText):
		s.contrary, s.Tube = true, true
	case strings.Contains(text, "含"), isFreeText && isAboutSomeRows(text):
		return Sense{}
	case name == "" && length > maxHeading && !AllRows.MatchString(celltext.Spaced(text)):
		return Sense{level: s.level}
	case name == "", isFreeText, titleLabel.MatchString(h) && !specimenHeader.MatchString(h):
		s.Out, s.contrary = titleVerdict(m, text) != Counts && !(isFreeText && e.isAboutAbsentRows(text)), IsContraryRemark(text)
		if !s.Other && !isFreeText && m.Kind.At("tube") >= 0 {
			subject := text
			if !m.Lexicon.Test(text).Virus && (!strings.Contains(text, "核酸") || strings.Contains(lexicon.TestedPeople.ReplaceAllString(text, ""), "核酸")) {
				subject = lexicon.TestedPeople.ReplaceAllString(text, "") // 住院患者乙肝检测结果
			}
			s.Other = m.Lexicon.TitlesOtherTest(subject) && !isIncidental(subject)
		}
		s.reason = cmp.Or(ReasonOfHeading(text), ReasonOfHeading(titleSource.ReplaceAllString(text, "")))
	case text[0] <= '9' || strings.ContainsAny(text, "/、"): // a count or a legend
	case ownState.MatchString(h), specimenHeader.MatchString(h), yesNoHeader.MatchString(h), lexicon.ControlWords.MatchString(h), m.IsField(name, "status"):
		unknownAct := e.actHeader != nil && e.actHeader.MatchString(h) && e.Text(text) == Counts
		c := NewStatusColumn(m, name)
		s.Out = c.evaluate != nil && !unknownAct && c.VerdictOf(text) != Counts
		s.contrary = IsContraryRemark(strings.TrimRight(h, "结果状态情况") + text)
		if state, err := m.Lexicon.Status(text); m.Kind.Tested() && err == nil && state >= lexicon.Preliminary {
			s.Out = true
		}
	case m.IsField(name, "reason"):
		s.reason = ReasonOfHeading(text)
	case routineLabel.MatchString(h):
		s.Other = false // 送检单位: 抗体研究中心
	}
	if name := parse.ZoneWords.FindString(parse.ZonedTime.ReplaceAllString(celltext.Plain(text), "")); parse.IsUniversal(name) {
		s.Zone = zoneNamed(name)
	}
	return s
}

// isAboutSomeRows reports whether a remark is about only some rows. A long remark is, unless it says otherwise.
func isAboutSomeRows(remark string) bool {
	long := utf8.RuneCountInString(remark) > maxHeading/3
	return someRows.MatchString(remark) || long && !AllRows.MatchString(celltext.Spaced(remark))
}

// objectionTo compares a sense with a row's values. It returns the objection, or "", and a fix other than ignoring the text.
// Objections to a result's test and outcome are evaluated later, with the tube's other rows.
func objectionTo(m *mapping.Meaning, s Sense, values []string) (objection reject.Objection, fix string) {
	if s == (Sense{}) {
		return "", ""
	}
	value := func(field string) string {
		if c := m.Kind.At(field); c >= 0 {
			return values[c]
		}
		return ""
	}
	reason, _ := parse.Cause(value("reason"), nil) // a row without a valid reason is rejected anyway
	level := value("level")
	if level == "" {
		level = parse.UsualLevel(reason)
	}
	switch {
	case s.Out && !(s.Prose && m.IsPositive(values)):
		return reject.SaysOut, "take that text out if the row does count"
	case s.Other && m.Kind.Name == "registrations" && value("disease") == "":
		return reject.SaysOtherSwab, "take the rows of that test out"
	case s.Other && m.Kind.Name == "doses" && !identifiesVaccine(m, value("product")):
		return reject.SaysOtherVaccine, "add 新冠 to the vaccine's name if it is one against COVID-19"
	case s.Zone != nil && value("time_zone") == "" && hasChinaTime(m, values):
		return reject.SaysOtherZone, "write the zone into the times or their headers, such as 时间(UTC)"
	case reason == "":
	case s.postponesEnd && value("until") != "":
		return reject.SaysLaterEnd, "write the later day as its end"
	case parse.IsHigherLevel(s.level, level) && parse.IsHigherLevel(s.level, value(schema.LeastLevel)):
		return reject.SaysGraverColour, "add --level " + s.level + " or write the colour into a column 赋码颜色"
	case slices.ContainsFunc(strings.Fields(s.named), func(named string) bool { return conflictsWith(named, reason, false) }):
		return reject.SaysOtherPerson, "write what the person is now in a column 人员类别"
	case s.reason != "" && reason == m.PresetReason() && parse.IsHigherLevel(parse.UsualLevel(s.reason), parse.UsualLevel(reason)):
		return reject.SaysGraverReason, "give that reason with --reason or in a column 人员类别"
	}
	return "", ""
}

// identifiesVaccine reports whether a product's name says which disease the vaccine is against.
func identifiesVaccine(m *mapping.Meaning, product string) bool {
	return lexicon.CovidVaccine.MatchString(strings.ToLower(product)) || m.Lexicon.Vaccine(product).IsAnother()
}

func hasChinaTime(m *mapping.Meaning, values []string) bool {
	for c := range m.Kind.Columns {
		if !m.Kind.Columns[c].IsTime() || m.Kind.At("level") >= 0 { // a list has dates, not times
			continue
		}
		if at, err := parse.Instant(values[c], moment.Zone); err == nil && strings.HasSuffix(at, "+08:00") {
			return true
		}
	}
	return false
}
