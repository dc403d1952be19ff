package mapping

import (
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/lazyregexp"
)

// Label classifies the subject of a text, by the name before it or the header above it.
type Label struct {
	Zone, Colour, Subject bool
	Foreign               bool // about another person, or the past
}

var (
	zoneLabel    = lazyregexp.New(`时区|\btime ?zone\b|\btz\b|\butc offset\b`)
	colourLabel  = lazyregexp.New(`颜色|码色|赋码|健康码|\b(?:colou?r|level)\b`)
	SubjectLabel = lazyregexp.New(`病种|疾病|传染病|病原|预防|针对|疫苗|项目|套餐|分析物|^[中英]文名称?$|\b(?:analyte|disease|pathogen|vaccine|test|assay|target)(?: name| type)?$`)
	foreignLabel = lazyregexp.New(Earlier + `|史|禁忌|过敏|基础|慢性|合并|其[他它]|同时|下一?[次针剂]|车|衣|[管帽盖]颜色|\b(?:history|next|other|underlying)\b`)
)

func LabelOf(name string) Label {
	h := celltext.Spaced(name)
	colour := colourLabel.MatchString(h)
	return Label{Zone: zoneLabel.MatchString(h), Colour: colour, Subject: SubjectLabel.MatchString(h) && !lexicon.AboutTest.MatchString(strings.NewReplacer("项目", "", "类型", "", "type", "").Replace(h)),
		Foreign: foreignLabel.MatchString(h) || !SubjectLabel.MatchString(h) && (otherPersonHeader.MatchString(h) || otherColour.MatchString(h))}
}

// FreeLabel matches a label of free text, such as "remark".
var FreeLabel = lazyregexp.New(`^(?:.{0,4}(?:注|说明|提示)|注意(?:事项)?|(?:notes?|remarks?|comments?|memo|description|desc|msg|message))[0-9]?$`)

// Earlier matches words for an earlier test.
const Earlier = `[上前首]一?[次轮]|既往|历史|初[筛检]|(?:^|[^病])原(?:[^管样液]|$)|第一[次轮]|\b(?:last|previous|prior|initial)\b`

// ElsewhereHeader matches a header about something other than this result: an earlier test, a control, a reference range,
// the patient, an identifier, or the report's delivery.
var ElsewhereHeader = lazyregexp.New(Earlier + `|对照|[质阳阴]控|参考|阈值|临界|靶值|判[读定断](?:标准|规则)|` +
	`诊断|(?:人[员群]|患者|对象)[类分]|胸部|(?:ct|通道)号|通道名|采样通道|(?:上报|[收缴]费|结算)状态|(?:上传|推送|发送|同步|打印|导入)(?:结果|状态)|` +
	`\b(?:control|reference|cut ?off|(?:upload|push|sync|send|sms) (?:result|status))\b`)

// otherColour matches the header of another person's colour, or of the person's former colour.
var otherColour = lazyregexp.New(`病例|患者|关联|源|同|配偶|家属|曾|(?:^|[^目当])前|case|source`)

// Labelled matches the label before a text: "检测项目:", "Time zone:".
var Labelled = lazyregexp.New(`(\p{Han}{1,10}|[A-Za-z][A-Za-z_ ]{0,20}) ?:`)
