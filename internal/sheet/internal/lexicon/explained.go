package lexicon

import (
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/lazyregexp"
)

// A name is trusted only as far as known words explain it. The lists here hold harmless words, so an unlisted word causes a
// doubt, and never silently changes a colour.

// Doubt is the effect that a name's unknown words have on its row.
type Doubt uint8

const (
	Explained   Doubt = iota
	Annotated         // the name is clear without them: the row is accepted with a warning
	Unexplained       // they may change the name's meaning: the row is rejected
)

// Words that may appear in the name of a test for SARS-CoV-2.
const (
	methodWords = `逆转录|反转录|[恒等]温|聚合酶链式?反应|探针|定量|半定量|数字|[多双三]重|[双三][靶基][标点因]?|靶[标点]|基因|磁珠|一步|提取|免提取|分子|高敏|超敏|快[检筛]|即时|自[测检采]|试纸条?|试剂盒?|芯片|熔解曲线|诊断|分析|检出|技术|` +
		`[试实化]验|生物学|仪器|[上手]机|手工|[综总]合?|判断|片段|位点|(?:核衣?壳|包膜)蛋白|` +
		`\b(?:by|with|and|for|of|in|on|or|the|non|probe|detection|detect|presence|ql|qual\w*|quant\w*|amplif\w*|amp|molecular|mol|assay|kit|panel|pnl|system|reverse|transcri\w*|polymerase|chain|reaction|isothermal|` +
		`rapid|[rq]rt|r|d|dd|tma|poct?|crispr|multiplex|taqman|nucleocapsid|envelope|targets?|report|genes?|virus|corona ?virus|novel|disease|diagnostic|dx|screen|scrn|rslt|interp|lab|eua|ivd|ldt|cdc|who|stat|routine|a?symptomatic|travel|pre ?op|surveillance)\b`
	specimenWords = `[口鼻咽喉肛]+部?(?:拭子?|试子)|拭子|痰液?|唾液|肺泡灌洗液|[上下]?呼吸道(?:[标样]本|分泌物)|样品|[口鼻咽]*分泌物|` +
		`\b(?:specimens?|spec|samples?|upper|lower|resp(?:iratory)?|naso?pharyn\w*|oropharyn\w*|nasal|nose|nares|anterior|throat|saliva|sputum|oral|fluid|np|op|nph|xxx|unspecified|individual)\b`
	kitWords = `达安|圣湘|之江|伯杰|华大|硕世|明德|迈克|卓诚惠生|复星(?:长征)?|捷诺|优思达|卡尤迪|博奥|金豪|纳捷|思路迪|仁度|天隆|安图|万泰|凯普|艾康|罗氏|雅培|赛沛|宏石|博日|伯乐|中山大学|上海|武汉|北京|广州|湖南|江苏|生物|科技|医学|股份|有限|公司|` +
		`\b(?:da ?an|sansure|bgi|biogerm|liferiver|roche|cobas|abbott|id now|alinity|m|realtime|cepheid|(?:gene)?xpert|xpress|plus|hologic|aptima|panther|fusion|taqpath|thermo|fisher|combo|simplexa|direct|biofire|bd max|liat|lyra)\b|\b(?:abi|slan|cfx|quantstudio|lightcycler)(?:[- ]?[0-9]+[a-z]?)?\b`
	// settingWords say who was tested, why, where and at what price.
	settingWords = `^[\p{Han} ]{1,10}(?:人员|人群|患者|病人|门诊|医院|病房)|人员|患者|病人|[无有]症状|感染|肺炎|疫情|防控|排查|监测|专[用项]|政府|指令性?|公[费益]|非?医保|院前|[0-9]n1|[收付]费|个人|自愿|团体|单位|上门|外[送检]|送检|院[内外]|本院|[出入]院|陪[人床]|` +
		`[中英]+文|双语|报告|证明|套餐|组合|单独|单|(?:初筛)?阳性复[核查检]|多人|家庭|服务|夜间|小时|[急普平周][查筛检诊]|[愿应]检|日常|例行|手术|双[采检]|[元次份项类型版号比的含及和与联两四七八九]`
)

var (
	testWords = celltext.Vocabulary(Fillers.String(), methodWords, specimenWords, kitWords, settingWords)
	// annotation matches text after a name, in brackets or after a dash.
	annotation = lazyregexp.New(celltext.Brackets.String() + `|(?:-+|[:,] ?)\p{Han}.*| - .*`)
	// otherSubject matches words that mean another pathogen, a non-human specimen, or a void or pending result.
	otherSubject = lazyregexp.New(`\p{Han}(?:病毒|病原)|菌|[a-z]virus|(?:^|[^a-z])` + Nobodys + `(?:$|[^a-z])|[动宠]物|作废|取消|撤[回销]|演练|测试|模拟|[未待][检做出]`)
	// conjunction joins another pathogen to the virus.
	conjunction = lazyregexp.New(`[+/&、及和与]|联[检合]|\band\b`)
)

// doubtOf evaluates the rest of a name after its virus, method and gene have been removed. isNucleicAcid means that those alone
// identify a nucleic-acid test.
func doubtOf(rest string, isNucleicAcid bool) Doubt {
	switch {
	case !celltext.Leaves(testWords, rest):
		return Explained
	case isNucleicAcid && !celltext.Leaves(testWords, annotation.ReplaceAllString(rest, " ")):
		return Annotated
	}
	return Unexplained
}

// joinsUnknown reports whether a word that is not known is joined to the virus: 新冠+某某核酸.
func joinsUnknown(rest string) bool {
	rest = annotation.ReplaceAllString(rest, " ")
	return conjunction.MatchString(rest) && celltext.Leaves(testWords, rest)
}

// IsCode reports whether a name has no word that could be explained: "5601", "K7".
func IsCode(name string) bool { return celltext.IsASCII(name) && !letterRun.MatchString(name) }

var letterRun = lazyregexp.New(`[A-Za-z]{3}`)

// MethodDoubt evaluates the method of a row whose test name does not say nucleic acid.
func MethodDoubt(method string) Doubt {
	switch method = strings.ToLower(celltext.Plain(method)); {
	case nucleicWords.MatchString(method):
		return Explained
	case IsCode(method) && celltext.Leaves(testWords, method):
		return Annotated
	case RapidWords.MatchString(method), celltext.Leaves(testWords, VirusWords.ReplaceAllString(method, " ")):
		return Unexplained
	}
	return Explained
}
