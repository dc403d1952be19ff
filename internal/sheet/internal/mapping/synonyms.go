package mapping

import (
	"slices"
	"strings"
)

// synonyms normalises equivalent parts of headers: 标本条形码 and 样本编号 are one column, and so are 核酸检测完成日期 and 检验时间.
var synonyms = strings.NewReplacer(
	// the disease and the person, which these files always imply
	"新型冠状病毒", "", "新冠病毒", "", "新冠肺炎", "", "新冠", "", "2019ncov", "", "核酸", "", "病毒", "",
	"受检人员", "", "受检人", "", "受检者", "", "被采样人员", "", "被采样人", "", "被采集人", "", "被检测人", "", "被检人", "", "患者", "", "病人", "", "居民", "", "受种者", "", "受种人", "", "本人", "", "个人", "", "公民", "",
	"有效", "", "身份证明", "证", "身份证件", "身份证", "全称", "", "名称", "", "登记时间", "时间",
	// numbers
	"条形码编号", "号", "条码编号", "号", "条形码", "号", "条码号", "号", "条码", "号", "编码", "号", "号码", "号", "编号", "号", "代码", "号", "管码", "管号", "码", "号",
	// samples and tubes
	"混检样本", "样本", "混采样本", "样本", "标本管", "试管", "样本管", "试管", "采集管", "试管", "采样管", "试管", "标本", "样本", "样品", "样本", "采集", "采样", "管子", "试管", "样管", "试管", "封管", "试管", "混管", "混检", "混采", "混检", "混样", "混检", "合管", "混检", "合采", "混检",
	// procedures, places and organisations
	"检验所", "检测单位", "检测所", "检测单位", "检验", "检测", "检查", "检测", "化验", "检测", "实验", "检测", "测试", "检测", "注射", "接种",
	"机构", "单位", "医院", "单位", "公司", "单位", "中心", "单位", "诊所", "单位", "预防", "",
	"点位", "点", "站点", "点", "网点", "点", "地址", "地点", "位置", "地点", "场所", "地点", "小区", "地点",
	// times
	"日期时间", "时间", "日期", "时间", "时刻", "时间", "年月日", "时间", "完成", "", "结束", "",
	"报告出具", "报告", "报告发布", "报告", "报告审核", "报告", "报告生成", "报告", "报告签发", "报告", "结果出具", "报告", "结果发布", "报告", "结果上报", "报告", "结果上传", "报告", "结果报告", "报告",
	// results and pools
	"结果判定", "结果", "结果判断", "结果", "结果判读", "结果", "判定结果", "结果", "定性结果", "结果", "综合结果", "结果", "诊断结果", "结果", "结果值", "结果", "结果说明", "结果", "结果描述", "结果", "报告结果", "结果", "最终", "",
	"人数", "数", "数量", "数", "比例", "比", "规格", "类型", "模式", "类型", "方式", "类型",
)

// LooseKey returns a header key with its synonyms normalised, or "" if the result is too generic to mean anything.
func LooseKey(key string) string {
	if strings.HasSuffix(key, "姓名") {
		return "姓名"
	}
	key = synonyms.Replace(key)
	if slices.Contains([]string{"号", "时间", "单位", "地点", "点", "类型", "数", "比", "证", "检测", "采样", "接种"}, key) {
		return ""
	}
	return key
}

// looseWords indexes the kind's headers by LooseKey. A key that would match two columns maps to -1.
func (m *Meaning) looseWords() map[string]int {
	out := map[string]int{}
	for _, words := range []map[string]int{m.Words, m.StandIns} {
		for word, c := range words {
			key := LooseKey(word)
			if at, known := out[key]; known && at != c {
				c = -1
			}
			out[key] = c
		}
	}
	delete(out, "")
	return out
}

// mapBySynonyms maps unknown headers to missing required columns by LooseKey. If two headers match a column, neither is used.
func (m *Meaning) mapBySynonyms(l *Layout, taken []bool) {
	if m.loose == nil {
		m.loose = m.looseWords()
	}
	found := make([][]int, len(taken))
	for i, key := range l.Keys {
		if _, meant := m.Words[key]; meant || l.Columns[i] >= 0 || key == "" {
			continue
		}
		if m.Kind.Name == "doses" && otherPersonHeader.MatchString(key) { // under 医生姓名, one child would seem to have several names
			continue
		}
		if m.Kind.Name == "residents" && IsOfHouseholdHead(key) {
			continue
		}
		if c, ok := m.loose[LooseKey(key)]; ok && c >= 0 && !taken[c] && m.Kind.Needs(c) {
			found[c] = append(found[c], i)
		}
	}
	for c, cells := range found {
		if len(cells) == 1 {
			l.Columns[cells[0]] = c
			l.Known++
		}
	}
}

// RefersToOwnPerson reports whether part of a header's key refers only to the row's own person, as 患者 (patient) does.
func RefersToOwnPerson(key string) bool { return synonyms.Replace(key) == "" }

// IsOfHouseholdHead reports whether a register's column is about the head of the household, and not about the row's member.
func IsOfHouseholdHead(header string) bool { return strings.Contains(header, "户主") }
