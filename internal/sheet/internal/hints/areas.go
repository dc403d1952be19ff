package hints

import (
	"cmp"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// Options supply the grade and county that an area's or a site's row omits. Official notices give both in headings instead,
// so a row is in doubt if the surrounding text names a different grade or county.

var (
	gradeWord = lazyregexp.New(`(?i)[高中低](?:[、/和及]?[高中低])*风险|\b(?:high|medium|middle|low)[ _-]risk`)
	// headingFrame matches the number before a heading, and the count after it.
	headingFrame = lazyregexp.New(`^\(?[一二三四五六七八九十0-9]+[、.)]|(?:\(?共?[0-9]+[个处]?\)?)?:?$`)
	GradeHeading = lazyregexp.New(`^(?:新增|现有|以下为)?[高中低]风险地?区?域?(?:名单)?$`)
)

func BareHeading(text string) string {
	return headingFrame.ReplaceAllString(celltext.Solid(celltext.Plain(text)), "")
}

// GradesIn returns the risk grades that the cells mention, with "" for an ambiguous word such as 中高风险.
func GradesIn(cells []string) (grades []string) {
	for _, word := range gradeWord.FindAllString(strings.ToLower(strings.Join(cells, ",")), -1) {
		grade, _ := parse.AreaGrade(strings.TrimRight(strings.TrimSuffix(word, "risk"), " _-"), nil)
		grades = append(grades, grade)
	}
	return grades
}

func hasHeadedTerms(k *schema.Kind) bool {
	return k.Name == schema.RiskAreas.Name || k.Name == schema.Sites.Name
}

// FollowHeading updates the current grade and county from a line that is not a row, or from a worksheet's name.
func FollowHeading(h *record.HeadedTerms, k *schema.Kind, cells ...string) {
	if !hasHeadedTerms(k) {
		return
	}
	text := BareHeading(celltext.AloneIn(cells))
	if grade, err := parse.AreaGrade(text, nil); err == nil {
		h.Grades = []string{grade}
	} else if grades := GradesIn(cells); grades != nil {
		h.Grades = grades
	}
	h.County = cmp.Or(parse.CountyCodes()[text], parse.CountyCodes()[lexicon.Issuer.FindString(text)], h.County)
}

// A heading or a remark among risk areas may lift them or change their grade, so the file is rejected until the sender says
// to ignore that text.

var (
	areaFormSigner = lazyregexp.New(`^(?:制表|填[报表]|审核|联系|负责)(?:人|单位|日期|时间|电话)$`)
	areaFormWords  = lazyregexp.New(`风险地?区域?|\b(?:risk|areas?)\b`)
)

// stopAtAreaText sets m.UnreadText for the first unread text outside the rows of a file of risk areas.
func stopAtAreaText(m *mapping.Meaning, name, text string, place func() string) {
	if m.Kind.Name != schema.RiskAreas.Name || m.UnreadText != nil {
		return
	}
	switch whole := labelledText(name, text); {
	case m.IsIgnored(name), m.IsIgnored(text), m.IsIgnored(whole):
	case areaFormSigner.MatchString(name), !celltext.Leaves(lexicon.RoutineWords, areaFormWords.ReplaceAllString(celltext.Spaced(whole), "")):
	case name == "" && isAreaTitle(m, text):
	case m.Line == 0 && name == "" && ExclusionsOf(m).IsPhrase(text): // a worksheet 已解除, whose rows are left out
	default:
		m.UnreadText = problem.New("unreadable_file", place()+" is not read, and may lift areas or change them",
			"write what it changes into the rows, under 区县, 风险等级 or 状态; then take it out, or name its text with --ignore")
	}
}

// isAreaTitle reports whether a text names a table of risk areas, and lifts none: 贵阳市高风险区名单.
func isAreaTitle(m *mapping.Meaning, text string) bool {
	namesTable := celltext.IsTitle(text) && !AllRows.MatchString(text)
	return namesTable && areaFormWords.MatchString(text) && !ExclusionsOf(m).Word.MatchString(text)
}
