package hints

import (
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/lazyregexp"
)

// A list may say why people are restricted outside the column for it: in a column with a
// header of its own, in a heading, in the name of a worksheet. What says nothing but a reason
// is taken for it. What only speaks of other people than the options do leaves the row in doubt.

// UnclearReason stands for the reason of rows under such a heading.
const UnclearReason = "?"

var (
	// category is a word for a class of people. 发热, 无症状 and 中风险区 are none: they are
	// also what is noted about a contact.
	category = lazyregexp.New(`密接的密接|密切接触者的密切接触者|次密切接触者|次密接?|密切接触者?|密接|一般接触者|时空伴随|确诊(?:病例)?|无症状感染者|初筛阳性|入境人员`)
	// gradesPlace is a header under which 中风险区 says where somebody was.
	gradesPlace = lazyregexp.New(`等级|级别|[地住区]|level|area`)
	// What stands around a reason that heads rows: "二、3月5日新增次密接人员名单(共12人)".
	Enumerated  = lazyregexp.New(`^(?:[一二三四五六七八九十0-9]+[、.]|\([一二三四五六七八九十0-9]+\))[^0-9]`)
	headingRest = lazyregexp.New(`\([^()]*\)|第.批|^[一二三四五六七八九十]+、|^(?:以下|下列)(?:人员)?[为是]?|新增|名单|名册|信息|登记|汇总|统计|一览|明细|台账|[0-9]+人?|[年月日表共、.:_-]`)
)

// gravest are reasons between which a heading leaves no doubt: each keeps a person in isolation.
var gravest = []string{"confirmed", "asymptomatic", "initial_positive", "close_contact", "entrant"}

// contradicts reports whether words for classes of people all name others than the options do.
func contradicts(m *mapping.Meaning, categories ...string) bool {
	preset := m.PresetReason()
	return len(categories) > 0 && !slices.ContainsFunc(categories, func(word string) bool {
		reason, _ := parse.Cause(word, nil)
		return reason == preset || slices.Contains(gravest, reason) && slices.Contains(gravest, preset)
	})
}

// ReasonIn is the reason of the rows under a heading: "" where it speaks of none.
func ReasonIn(m *mapping.Meaning, heading string) string {
	if m.Kind.At("reason") < 0 || !mayHead(m, heading) {
		return ""
	}
	if reason := HeadedReason(heading); reason != "" {
		return reason
	}
	switch categories := category.FindAllString(celltext.Solid(celltext.Plain(heading)), -1); {
	case contradicts(m, categories...):
		return UnclearReason
	case len(categories) > 0:
		return m.PresetReason()
	}
	return ""
}

// HeadedReason is the reason of a heading that says nothing else.
func HeadedReason(heading string) string {
	word := strings.TrimSuffix(headingRest.ReplaceAllString(celltext.Solid(celltext.Plain(heading)), ""), "人员")
	for _, word := range []string{word, word + "人员"} {
		if reason, err := parse.Cause(word, nil); err == nil {
			return reason
		}
	}
	return ""
}
