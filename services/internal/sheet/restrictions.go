package sheet

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"qianma/cluster/moment"
)

// Restrictions are the rows of a list of people who are restricted together. What the
// rows of one file share is said beside it, so no folder of files is searched for them.
var Restrictions = Kind{"restrictions", "display", "/v1/lists/rows/batch", append([]column{
	{field: "source", headers: []string{"source"}, required: true, read: code},
	{field: "reference", headers: referenceHeaders, required: true, read: text},
	{field: "reason", headers: reasonHeaders, required: true, read: Cause},
	{field: "evidence", headers: []string{"evidence", "关联病例", "事件名称", "关联事件", "依据", "related case"}, read: text},
	{field: "level", headers: []string{"level", "赋码颜色", "拟赋码颜色", "应赋码颜色", "拟赋码", "应赋码", "拟赋码色", "调整后码色", "调整后健康码", "转码后码色", "赋码类型", "赋码级别", "赋码等级"}, read: level},
	{field: leastLevel, headers: []string{leastLevel, "健康码", "健康码颜色", "码色", "健康码状态", "当前码色", "建议码色", "colour", "color"}, standIns: []string{"赋码"}, many: true, lenient: true, read: presentLevel},
	{field: "from", headers: []string{"from", "赋码时间", "管控开始时间", "管控开始日期", "开始日期"}, lenient: true, read: firstDay},
	{field: "until", headers: []string{"until", "应解除观察日期", "解除日期", "解除时间", "管控结束时间", "管控结束日期", "结束日期",
		"预计解除日期", "预计解除时间", "拟解除日期", "拟解除时间", "应解除日期", "应解除隔离日期", "解除观察日期", "解除隔离日期", "解除隔离时间", "管控截止日期", "管控截止时间",
		"计划解除日期", "计划解除时间", "隔离截止日期", "隔离截止时间", "隔离结束日期", "隔离结束时间", "隔离期满日期", "隔离到期日期", "观察截止日期", "观察结束日期", "观察期满日期",
		"赋码截止日期", "赋码截止时间", "赋码结束日期", "赋码结束时间", "解除管控日期", "解除管控时间", "预计解除隔离日期", "预计解除隔离时间", "医学观察截止日期", "解除医学观察日期", "隔离到期时间"}, many: true, lenient: true, read: latest(lastDay)},
	{field: "last_contact", headers: []string{"last_contact", "最后接触日期", "末次接触日期", "最后一次接触日期", "最后暴露日期", "末次暴露日期", "last contact date", "date of last contact", "last exposure", "last exposure date",
		"最后接触时间", "末次接触时间", "最后一次接触时间", "最后暴露时间", "末次暴露时间", "最后接触", "末次接触", "最近接触日期", "最近接触时间", "与病例最后接触日期", "与病例最后接触时间"}, many: true, lenient: true, read: latest(contactDay)},
	{field: endsWith, headers: []string{endsWith, "解除条件", "转码条件", "解码条件", "解除标准", "release condition"}, lenient: true, read: unknownEnding},
	{field: endsNegatives, headers: []string{"negatives", "所需阴性次数", "解除所需阴性次数"}, number: true, read: ordinal},
	{field: endsApart, headers: []string{"hours_apart", "采样间隔小时", "间隔小时数"}, number: true, read: ordinal},
	{field: "ends_with.after", headers: []string{"negatives_after"}, read: firstDay},
	{field: "ends_with.pools", headers: []string{"pools_count"}, number: true, read: yesOrNo},
	{field: adds, headers: []string{adds}, number: true, read: yesOrNo},
	{field: "division", headers: []string{"division", "行政区划", "行政区划代码", "区划代码", "现住地区划代码"}, read: home},
	{field: "operator", headers: []string{"operator"}, read: text},
	{field: "territory", headers: []string{"territory"}, read: code},
	{field: "list", headers: []string{"list"}, read: text},
	{field: "phone", headers: phoneHeaders, many: true, lenient: true, read: joined},
}, withName(personColumns)...)}

var referenceHeaders = []string{"reference", "名单编号", "协查函号"}

var reasonHeaders = []string{"reason", "来源类型", "人员类型", "人员类别", "密接类型", "赋码原因", "管控原因", "类别", "contact kind"}

var phoneHeaders = []string{"phone", "手机号码", "手机号", "手机", "联系电话", "联系方式", "电话", "电话号码", "telephone", "mobile"}

// withName has columns send the name, which display seals.
func withName(columns []column) []column {
	columns = slices.Clone(columns)
	c := &columns[slices.IndexFunc(columns, func(c column) bool { return c.field == dropped })]
	c.field, c.many, c.lenient, c.read = "name", true, true, joined
	return columns
}

// joined reads the cells of several columns as one text.
func joined(cells string, _ *time.Location) (string, error) {
	return strings.Join(slices.Compact(slices.DeleteFunc(strings.Split(cells, partsApart), func(s string) bool { return s == "" || isNothing(s) })), " / "), nil
}

// adds is the field of a row that joins what its reference says of the person, where another
// would replace that. The rows of a file of rejected rows have it: they are part of their list.
const adds = "adds"

// KindNamed finds what a file holds by the name of it.
func KindNamed(name string) (Kind, bool) {
	for _, k := range []Kind{Restrictions, Sites, Stays, Passengers, Venues, Vehicles} {
		if k.Name == name {
			return k, true
		}
	}
	k, ok := Kinds[name]
	return k, ok
}

// Cause reads why somebody is restricted.
var Cause = choice(map[string][]string{
	"confirmed":         {"确诊病例", "确诊", "新冠肺炎确诊病例"},
	"asymptomatic":      {"无症状感染者", "无症状"},
	"initial_positive":  {"初筛阳性", "初筛阳性人员", "初阳"},
	"close_contact":     {"密切接触者", "密接", "密接者", "密接人员", "密切接触", "核心密接", "一般密接", "close contact"},
	"secondary_contact": {"次密接", "次密切接触者", "密接的密接", "次密接人员", "次密", "密切接触者的密切接触者", "secondary contact", "second contact"},
	"entrant":           {"入境人员", "境外入境人员", "境外入境", "entrants"},
	"spacetime":         {"时空伴随", "时空伴随人员", "时空伴随者"},
	"sealed_zone":       {"封控区", "封控区人员", "封控区居民"},
	"control_zone":      {"管控区", "管控区人员", "管控区居民"},
	"risk_area":         {"风险区", "风险地区旅居史", "中高风险地区旅居史", "中高风险区", "高风险区驻留人员", "中风险区驻留人员", "重点疫情发生场所驻留人员", "高风险区", "中风险区"},
	"symptomatic":       {"有症状", "发热", "十大症状"},
	"recovered":         {"出院人员", "治愈出院", "康复人员"},
	"missed_test":       {"应检未检", "未按要求检测", "漏检"},
}, unclearCauses, "密接, 次密接, 时空伴随, 入境人员, 风险区, 封控区, 管控区, 确诊 or 无症状")

// unclearCauses are words that order different measures in different places, and
// numbers that each system gives in its own way.
var unclearCauses = map[string]string{
	"01": "systems number the reasons differently", "02": "systems number the reasons differently", "03": "systems number the reasons differently", "04": "systems number the reasons differently",
	"重点人群": "this does not say why the person is restricted", "一般接触者": "a general contact is not restricted", "其他": "this does not say why the person is restricted",
}

var level = choice(map[string][]string{
	"yellow": {"黄", "黄码", "黄色"}, "orange": {"橙", "橙码", "橙色"}, "red": {"红", "红码", "红色"}, "purple": {"紫", "紫码", "紫色"},
}, map[string]string{"灰": "a grey code is none here", "灰码": "a grey code is none here", "绿": "nobody is restricted to green", "绿码": "nobody is restricted to green", "1": "systems number the colours differently", "2": "systems number the colours differently", "3": "systems number the colours differently"},
	"黄码, 橙码 or 红码")

// Level reads a risk level.
func Level(s string) (string, error) { return level(s, nil) }

// Division reads the code of a division, or the name of a county.
func Division(s string) (string, error) {
	if s = clean(s); isNothing(s) {
		return "", nil
	}
	return home(s, nil)
}

// Reference reads a row's own reference.
func Reference(s string) (string, error) {
	if s = clean(s); isNothing(s) {
		return "", nil
	}
	return text(s, nil)
}

// leastLevel is the field of a colour that may be the order, or the one that the person had
// when the table was made. The province takes it only where it is graver.
const leastLevel = "level_at_least"

// presentLevel reads the gravest of such colours. Green asks for nothing.
func presentLevel(cells string, zone *time.Location) (out string, err error) {
	for cell := range strings.SplitSeq(cells, partsApart) {
		if isNothing(cell) || slices.Contains([]string{"绿", "绿码", "绿色", "正常", "green"}, wordKey(cell)) {
			continue
		}
		v, unread := level(cell, zone)
		if err = cmp.Or(err, unread); isGraver(v, out) {
			out = v
		}
	}
	if out == "" {
		return "", err
	}
	return out, nil
}

// OrdersMore reports whether the cells of a row, by field, give it a colour, an end or tests of its own beside its reason.
func OrdersMore(reason string, cell func(field string) string) bool {
	ordered, _ := level(cell("level"), nil)
	least, _ := presentLevel(strings.ReplaceAll(cell(leastLevel), " / ", partsApart), nil)
	filled := func(field string) bool { return cell(field) != "" && !isNothing(cell(field)) }
	return ordered != "" && ordered != usualLevel(reason) || isGraver(least, usualLevel(reason)) ||
		slices.ContainsFunc([]string{"from", "until", "last_contact", endsWith, endsNegatives}, filled)
}

// firstDay reads a time, or a day from its beginning.
func firstDay(s string, zone *time.Location) (string, error) { return dayOr(s, zone, 0) }

// lastDay reads a time, or a day with all of its hours. An end that is open is none.
func lastDay(s string, zone *time.Location) (string, error) {
	if isUnknown(s) || slices.Contains([]string{"待通知", "另行通知", "未解除"}, s) {
		return "", nil
	}
	return dayOr(noTimeOfDay.ReplaceAllString(s, "$1"), zone, 1)
}

// noTimeOfDay is how a column for times exports a day. Midnight with a zone, 0时 and 24:00 are meant as they stand.
var noTimeOfDay = regexp.MustCompile(`(?i)(?:[ T]+0?0:00(?::00(?:\.0+)?)?| 12:00(?::00)? ?AM|^([0-9]{8})000000)$`)

// latest reads the times of several columns. The latest restricts longest.
func latest(read func(string, *time.Location) (string, error)) func(string, *time.Location) (string, error) {
	return func(cells string, zone *time.Location) (out string, err error) {
		var last time.Time
		for cell := range strings.SplitSeq(cells, partsApart) {
			if isNothing(cell) {
				continue
			}
			v, err := read(cell, zone)
			if err != nil {
				return "", err
			}
			if at, err := time.Parse(time.RFC3339, v); err == nil && at.After(last) { // an open end is no time
				out, last = v, at
			}
		}
		return out, nil
	}
}

// isOver reports whether a cell says that an end has come, and not when it will.
func isOver(cell string) bool {
	return strings.Contains(cell, "已") || exclusionsByKind()["restrictions"].isPhrase(cell)
}

func dayOr(s string, zone *time.Location, days int) (string, error) {
	v, err := instant(s, zone)
	if err == nil {
		return v, nil
	}
	day, wrong := moment.ParseDay(s, zone)
	if wrong != nil {
		return "", err
	}
	return time.Date(day.Year(), day.Month(), day.Day()+days, 0, 0, 0, 0, zone).Format(time.RFC3339), nil
}

// People are the rows of a group whose codes are asked for.
var People = Kind{"people", "display", "/v1/codes/batch", personColumns}

// Leads are rows of a list of which no document is known, or a broken one. Names and
// telephones go to display alone, which seals them.
var Leads = Kind{"leads", "display", "/v1/leads/batch", []column{
	{field: "list", headers: []string{"list"}, required: true, read: text},
	{field: "phone", headers: phoneHeaders, required: true, read: code},
	{field: "name", headers: []string{"name", "姓名", "名字", "full name"}, read: text},
	{field: "reason", headers: reasonHeaders, read: Cause}, // for the sender to compare with the list's; no route takes it
	{field: "reference", headers: referenceHeaders, read: text},
	{field: "note", headers: []string{"note", "备注", "地址", "remark"}, read: text},
	{field: "division", headers: []string{"division", "行政区划代码", "行政区划", "区划代码", "现住地区划代码"}, read: home},
	{field: "urgency", headers: []string{"urgency", "紧急程度"}, read: urgency},
	{field: "operator", headers: []string{"operator"}, read: text},
}}

var urgency = choice(map[string][]string{"normal": {"一般", "普通"}, "urgent": {"急", "紧急"}, "immediate": {"特急", "特别紧急"}}, nil, "一般, 紧急 or 特急")
