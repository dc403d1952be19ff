package lexicon

import (
	"strings"

	"qianma/internal/sheet/lazyregexp"
)

// NamesOtherTest reports whether arbitrary text is the name of another test. The name of a disease is not enough, because
// hospitals and wards are named after diseases too.
func (l *Lexicon) NamesOtherTest(text string) bool {
	t := l.Test(text)
	if t.Class == OtherTest {
		t = l.Test(WithoutSetting(text))
	}
	return t.Class == Immunoassay || t.Class == OtherTest && nucleicWords.MatchString(strings.ToLower(text))
}

var (
	// DiseasePlace matches a hospital or ward named after a disease, which tests its patients for other diseases too.
	DiseasePlace = lazyregexp.New(`(?:` + OtherWords.String() + `)病?(?:(?:防治|防控|专科|研究)(?:医?院|所|中心)|医院|科|病[区房])`)
	// diseaseSeason matches when people were tested, and TestedPeople who was tested. Neither names the test.
	diseaseSeason = lazyregexp.New(`(?:` + OtherWords.String() + `)(?:季|(?:高发|流行)[季期])`)
	TestedPeople  = lazyregexp.New(`^.*(?:病例|人员|患者|门诊)`)
	someVirus     = lazyregexp.New(`\p{Han}{2}病毒$`)
	testedWords   = lazyregexp.New(`检[测验查]|监测|筛查|结果|采样(?:登记|名单|记录|表)|\b(?:test|result)`)
)

// WithoutSetting is a text without the places and seasons that are named for a disease.
func WithoutSetting(text string) string {
	return diseaseSeason.ReplaceAllString(DiseasePlace.ReplaceAllString(strings.ReplaceAll(text, "季度", ""), ""), "")
}

// TitlesOtherTest is NamesOtherTest for a title, which needs no method: 甲型流感检测结果.
func (l *Lexicon) TitlesOtherTest(text string) bool {
	if l.NamesOtherTest(text) {
		return true
	}
	t := l.Test(text)
	if t.Class != OtherTest && t.Class != Unidentified {
		return false
	}
	s := WithoutSetting(strings.ToLower(text))
	if t.Class == Unidentified {
		return t.Doubt == Unexplained && !ReasonWords.MatchString(s) && someVirus.MatchString(RoutineWords.ReplaceAllString(RoutinePlace.ReplaceAllString(s, ""), ""))
	}
	return OtherWords.MatchString(s) && testedWords.MatchString(s) && !ReasonWords.MatchString(s)
}

var (
	RoutinePlace = lazyregexp.New(`^[^非不未无外已]{1,16}(?:医院|中心|卫生院|[验研]所|实验室|公司|[省市州县区镇乡]|街道|学校|[中小大]学|疾控|指挥部|[样种]点|门诊|检验科)`)
	RoutineWords = lazyregexp.New(`本(?:报告|结果)仅对\p{Han}{2,8}负责|^[男女]$|个案|新型冠状病毒|新冠(?:病毒|肺炎)?|疫情|防控|核酸|检[测验]|结果|报告单?|采[样集]|[样标]本|登记|接种|记录|人员|名[单册]|清单|信息|基本|数据|明细|汇总|统计|一览|台账|` +
		`导[出入]|上[传报]|模板|工作|查询|列表|附件|新增|全[员部]|所有|不限|操作|请求|成功|[必选]填项?|可选|[单混][采检管]|[口鼻咽]+拭子|[上下]午|[年月日时分秒第批轮次页共表单人份条号位岁台混合一二三四五六七八九十]|` +
		`sars cov 2|covid|2019 n ?cov|\b(?:(?:work)?sheet|table|data|export|page|list|report|results?|rows|records|items|content|people|[a-z]|registrations?|doses?|lab|tests?|rt|q?pcr|rna|of|all|ok|success(?:ful)?|true|false|required|optional|[ymdhs]+)(?:\b|[0-9])|\PL`)
)

// Controls matches a lab's quality-control samples.
const Controls = `(?:弱?[阴阳]性?|空白|室内)?(?:对照|质控)|弱?[阴阳](?:参|控)|盲样|(?:室间)?质评|能力验证|(?:标准|参考)品`

const Nobodys = `(?:` + Controls + `|外?环境|物表|物体表面|物品|食品|外包装|污水|(?:(?:posi|nega)tive )?control|ntc|qc|environment(?:al)?|wastewater)`

// Issuer matches the issuing office at the start of a title.
var Issuer = lazyregexp.New(`^(?:\p{Han}{2,3}?(?:[省市州县区镇乡]|街道))*(?:疾控(?:中心)?)?`)
