package areas

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"qianma/cluster/problem"
	"qianma/display/rules"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/geo"
)

// These checks run in the handler, not in the state machine, because floating point results and the table of
// names may differ between replicas.

const (
	squareMetresMax = 25e6 // Guizhou's smallest county has 92 km²
	radiusMax       = 10_000
)

// divisionNames maps the codes of prefectures (four digits) and counties (six digits) to their names.
var divisionNames = sync.OnceValue(func() map[string]string {
	names := map[string]string{}
	for _, d := range divisions.Own().PrefecturesAndCounties() {
		names[d.Code] = d.Name
	}
	return names
})

// wholeCounty matches a description of a whole county or more, or of a county with exceptions, such as
// "全县其他区域".
var wholeCounty = sync.OnceValue(func() *regexp.Regexp {
	parts := strings.Fields(`贵州 [省市州县区全本我各的内及和等域境] 全部 全体 整个 所有 其他 其它 其余 剩余 行政 辖 范围 地区 自治 [高中低]风险 除.+外 [(（](?:除|不含|不包括).+[)）] [(（].+除外[)）]
		(?:各|全部|全体|所有|其[他它余]|剩余)的?(?:[乡镇村及和\pP]|街道|社区|小区|居民)+ 实[行施] 临时 静[态默] 管[理控] 封控 (?:新蒲|义龙|贵安)新区
		\p{Han}{1,12}县 [\pP\pZ\pS] \d{6} the whole entire all rest of county district city`)
	stem := regexp.MustCompile(`^(黔.?南|..).+自治.$|特?.$`)
	for _, name := range divisionNames() {
		parts = append(parts, regexp.QuoteMeta(name), regexp.QuoteMeta(stem.ReplaceAllString(name, "$1")))
	}
	return regexp.MustCompile(`(?i)^(?:` + strings.Join(parts, "|") + `)+$`)
})

// noArea matches what a county writes in a form to say that it has no areas, such as "暂无".
var noArea = regexp.MustCompile(`^(?:今日|目前)?暂?(?:无|没有)(?:新增|变化|[高中]*风险地?区域?|\pP)*$`)

// oneLine trims s, and replaces each run of white space or invisible characters with one space.
func oneLine(s string) string {
	return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return unicode.IsSpace(r) || unicode.In(r, unicode.Cc, unicode.Cf) }), " ")
}

// checkExtent refuses a declaration whose description or shape is invalid or too large. It returns the parsed
// shape, which is empty if the request has none.
func (h handler) checkExtent(in *declareInput) (s geo.Shape, bad *problem.Problem) {
	if rules.Length(in.Words) <= wordsMax && wholeCounty().MatchString(strings.ReplaceAll(in.Words, " ", "")) {
		return s, h.Explain(codeTooLarge)
	}
	if noArea.MatchString(in.Words) {
		return s, h.Explain(codeWords)
	}
	if in.Shape == nil {
		return s, nil
	}
	s, err := in.Shape.Shape()
	if err != nil {
		return s, problem.New(codeShape, err.Error(), h.Explain(codeShape).Fix)
	}
	switch centre := geo.Centre(s.Corners); {
	case !centre.MayLieIn(in.Division):
		return s, h.Explain(codeOutside)
	case s.SquareMetres > squareMetresMax || slices.ContainsFunc(s.Corners, func(p geo.Point) bool { return p.Metres(centre) > radiusMax }):
		return s, h.Explain(codeTooLarge)
	}
	return s, nil
}
