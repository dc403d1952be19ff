package hints

import (
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/lazyregexp"
)

// A list may give the reason for a restriction outside the reason column: in another column, a heading or a worksheet's
// name. A text that consists only of a reason is used as the reason. A text that merely mentions a category other than the
// options' reason puts the row in doubt.

// UnclearReason is the reason of rows under a heading that mentions a conflicting category.
const UnclearReason = "?"

var (
	// category matches a word for a category of people. 发热, 无症状 and 中风险区 are left out, because they also appear in notes
	// about a contact.
	category = lazyregexp.New(`密接的密接|密切接触者的密切接触者|次密切接触者|次密接?|密切接触者?|密接|一般接触者|时空伴随|确诊(?:病例)?|无症状感染者|初筛阳性|入境人员`)
	// gradesPlace matches a header under which 中风险区 is a place that the person visited.
	gradesPlace = lazyregexp.New(`等级|级别|[地住区]|level|area`)
	// The text around the reason in a heading such as "二、3月5日新增次密接人员名单(共12人)".
	Enumerated  = lazyregexp.New(`^(?:[一二三四五六七八九十0-9]+[、.]|\([一二三四五六七八九十0-9]+\))[^0-9]`)
	headingRest = lazyregexp.New(`\([^()]*\)|第.批|^[一二三四五六七八九十]+、|^(?:以下|下列)(?:人员)?[为是]?|新增|名单|名册|信息|登记|汇总|统计|一览|明细|台账|[0-9]+人?|[年月日表共、.:_-]`)
)

// highestRiskReasons are the highest-risk reasons. Each keeps a person in isolation, so a heading that confuses them causes no doubt.
var highestRiskReasons = []string{"confirmed", "asymptomatic", "initial_positive", "close_contact", "entrant"}

// contradicts reports whether there are categories, and all of them differ from the reason in the options.
func contradicts(m *mapping.Meaning, categories ...string) bool {
	preset := m.PresetReason()
	return len(categories) > 0 && !slices.ContainsFunc(categories, func(word string) bool {
		reason, _ := parse.Cause(word, nil)
		return reason == preset || slices.Contains(highestRiskReasons, reason) && slices.Contains(highestRiskReasons, preset)
	})
}

// ReasonIn returns the reason for the rows under a heading, or "" if the heading mentions none.
func ReasonIn(m *mapping.Meaning, heading string) string {
	if m.Kind.At("reason") < 0 || !mayBeHeading(m, heading) {
		return ""
	}
	if reason := ReasonOfHeading(heading); reason != "" {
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

// ReasonOfHeading returns the reason of a heading that consists only of a reason, or else "".
func ReasonOfHeading(heading string) string {
	word := strings.TrimSuffix(headingRest.ReplaceAllString(celltext.Solid(celltext.Plain(heading)), ""), "人员")
	for _, word := range []string{word, word + "人员"} {
		if reason, err := parse.Cause(word, nil); err == nil {
			return reason
		}
	}
	return ""
}
