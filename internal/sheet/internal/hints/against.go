package hints

import (
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/lazyregexp"
)

// A negative result lifts restrictions. So any text in its row that mentions a finding or a fault holds the row, unless
// known words show that the text is about something else.

var (
	// findingWords matches a mention of a finding, or of a result that is not final.
	findingWords = lazyregexp.New(`阳性|陽性|[单弱复转双]阳|可疑|灰区|翘尾|起跳|起峰|有扩增|不确定|存疑|[待需须]要?(?:复[检核测查]|重[采测做检新]|确认|审核)|建议(?:重[采测做检新]|复[检测采])|复[检核测]中|未审核|审核[不未]通过|(?:结果|曲线|扩增)(?:异常|无效|待定|有误)|` +
		`\b(?:positive|pos|inconclusive|indeterminate|equivocal|invalid|presumptive|preliminary|unverified|recollect)\b`)
	// otherFinding matches a finding that is negated, or that belongs to another time, test, person or sample.
	otherFinding = celltext.Vocabulary(
		`(?:[上前首]一?[次轮]|既往|历史|曾经?|此前|初[筛检]|第一[次轮]|原(?:结果|报告)|混[管检采])[^复再]{0,6}(?:阳性|可疑|[单弱]阳|异常|灰区)(?:待复[核检查])?`,
		`(?:抗[原体]|ig[gm]|`+lexicon.OtherWords.String()+`|家[人属]|同[住事学行管]|配偶|邻居|接触|密接|环境|物品|内[标参]|对照|质控).{0,6}(?:阳性|可疑|起跳|有扩增)`,
		`(?:阳性|可疑|复阳)(?:复[查核检测]|人员|患者|病例|感染者|者|接触|密接|史|对照|质控|康复|治愈|出院|转阴|同[住行]|暴露|症状|率|数|病[区房]|楼[栋层宇]?|单元|小区|场所)`,
		`(?:[<≤]=?|小于(?:等于)?) ?[0-9.]+ ?[时则判定读]*为阳性|[0-9][- ~][0-9.]+(?:之间)?[判定读]*为(?:可疑|灰区)|^阳性(?:结果|[标样]本)[以需须应请].*`,
		`(?:未见|未发现|未检出|没有|排除|[无非未不]).{0,3}(?:阳性|可疑|翘尾|起跳|起峰|异常|复阳)|[无不]需.{2,3}|阴性[/或、]阳性|阳性[/或、]阴性`,
		`\b(?:previous(?:ly)?|prior|last|history|contact|exposure|exposed|hx|non)\b.*|positive (?:test )?(?:results?|control|case|contact|patient)`)
	// resolved matches a negative retest that resolves a finding: 单基因阳性，复检阴性.
	resolved = lazyregexp.New(`(?:复[检核查测]|重[采测做])后?(?:结果)?均?为?阴性$`)
	// notice matches a disclaimer that a lab prints beside every result.
	notice = lazyregexp.New(conditionWords + `|不能排除|不排除|参考|仅对|\b(?:if|not?|false|may|should|reference)\b`)
)

// maxEnglishRemark limits the bytes of an English remark. A longer text is taken to be a line of a disclaimer.
const maxEnglishRemark = 32

// SpeaksAgainstNegative reports whether a text that belongs to one row contradicts a negative result.
func SpeaksAgainstNegative(text string) bool {
	if IsContraryRemark(text) {
		return true
	}
	tooLong := len(text) > maxRemark || len(text) > maxEnglishRemark && celltext.IsASCII(text)
	if tooLong || !mayHaveFindingWord(text) {
		return false
	}
	s := celltext.Spaced(text)
	if !findingWords.MatchString(s) || notice.MatchString(s) || resolved.MatchString(s) {
		return false
	}
	return slices.ContainsFunc(clause.FindAllString(s, -1), func(c string) bool { return findingWords.MatchString(otherFinding.ReplaceAllString(c, " ")) })
}

// mayHaveFindingWord is a cheap filter that spares nearly every cell the regular expressions.
func mayHaveFindingWord(text string) bool {
	return strings.ContainsAny(text, "阳陽疑灰翘起扩确待需须议复审异效误") ||
		celltext.ContainsAny(strings.ToLower(text), "pos", "in", "equi", "pre", "unver", "recol")
}

var (
	// assurance matches the header of a yes/no column that must be yes for a negative to be valid.
	assurance = lazyregexp.New(`^(?:is )?(?:新冠|核酸|检测|结果|报告|[标样]本|质控|内标|是否|为|已经?|通过)*(?:审核|审核通过|签发|合格|在控|阴性|正常|完成|最终结果|verified|validated|approved|reviewed|final|negative)(?:与否|标[志记识]| flag)?$`)
	// alarm matches the header of a yes/no column in which a yes contradicts a negative.
	alarm = lazyregexp.New(`^(?:is )?(?:新冠|核酸|检测|结果|[标样]本|是否|为)*(?:阳性|可疑|异常|危急值?|无效|拒收|[待需]要?(?:复[检核测查]|重[采测做])|positive|abnormal)(?:与否|标[志记识]| flag)?$`)
	// assessment matches the header of a lab's rating of the specimen, run or report. fault matches a bad rating.
	assessment = lazyregexp.New(`^(?:(?:[审复]核|扩增|曲线|[标样]本|结果|异常)+(?:意见|结[果论]|状态|情况|质量|性状|提示|标[志记识])|(?:扩增)?曲线|审核|提示)$`)
	fault      = lazyregexp.New(`^(?:异常|[不未](?:通过|合格|同意|符合?)|未审|待审|已?(?:退回|驳回|拒[收绝])|污染|[↑+*h]$)`)
	// dyeHeader matches a dye channel, which holds a gene in some kits and the internal control in others.
	dyeHeader = lazyregexp.New(`^(?:(?:vic|hex|joe|rox|cy ?5|通道|c[tq]|值|[0-9]|\PL))+$`)
)

// isFoundIn reports whether a remark says that this test's pathogen was found. SpeaksAgainstNegative ignores findings of any
// pathogen but SARS-CoV-2, so the pathogen's name is removed first.
func isFoundIn(t *lexicon.PublishedTest, text string) bool {
	text = strings.ToLower(celltext.Plain(text))
	rest := lexicon.OtherWords.ReplaceAllStringFunc(text, func(word string) string {
		if t.IsDeniedBy(word) {
			return word
		}
		return ""
	})
	return rest != text && !lexicon.Namesakes.MatchString(text) && SpeaksAgainstNegative(rest)
}
