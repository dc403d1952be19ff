package vaccines

import "qianma/vaccine/schedule"

// refused is the result of a row that could not be checked.
const refused schedule.Status = ""

var statuses = map[schedule.Status]schedule.Name{
	schedule.UpToDate:        {ZH: "无需补种", EN: "up to date"},
	schedule.Lacking:         {ZH: "需补种或补录", EN: "lacking"},
	schedule.Unknown:         {ZH: "无法判断", EN: "not known"},
	refused:                  {ZH: "未查验", EN: "not checked"},
	schedule.Complete:        {ZH: "已完成", EN: "complete"},
	schedule.NotYet:          {ZH: "未到接种时间", EN: "not yet due"},
	schedule.Due:             {ZH: "应种", EN: "due"},
	schedule.Overdue:         {ZH: "逾期", EN: "overdue"},
	schedule.AgedOut:         {ZH: "超龄，不再补种", EN: "too old to catch up"},
	schedule.Immune:          {ZH: "视为免疫", EN: "immune"},
	schedule.Contraindicated: {ZH: "禁忌", EN: "contraindicated"},
}

var remarks = map[string]schedule.Name{
	"no_record":          {ZH: "本省没有此证件的免疫规划疫苗接种记录，不等于未接种，请查验接种证", EN: "the province has no scheduled dose under this document, which does not mean that none was given: ask for the vaccination record"},
	"no_birth_date":      {ZH: "没有出生日期", EN: "there is no birth date, so the doses are not evaluated"},
	"birth_date_differs": {ZH: "出生日期与证件号码不一致，请核对", EN: "the birth date is not that of the document's number: compare them"},
	"doubtful_number":    {ZH: "证件号码有误，请核对", EN: "the number cannot be right: compare it with the document"},
	"stale":              {ZH: "数据可能不是最新，请稍后再查", EN: "the newest doses may be missing: ask again later"},
	"adult":              {ZH: "查验日已满 18 周岁，请核对是否为儿童本人的证件号码及日期", EN: "the person is 18 or older on that day: check the dates, and that the number is the child's"},
	"clinic_decides":     {ZH: "各省补种规定不同或尚无明确依据，是否补种须由接种门诊判定", EN: "provinces differ on this catch-up, or no rule was found: a clinic must decide"},
	"cut":                {ZH: "记录过多，未能全部读取", EN: "there are more records than are read"},
}

// unsettled is the note for an unknown result that has no remark.
var unsettled = schedule.Name{ZH: "有剂次的品种或日期不明确，请接种门诊核对", EN: "a dose's kind or day leaves it open: ask the clinic"}

// otherRefusal is the Chinese text for the codes that refusals does not list.
const otherRefusal = "此行未能查验，请核对证件类型、证件号码和出生日期；加 --lang en 可查看详细原因"

// refusals has the Chinese texts of the errors that schools commonly get, by error code or by unreadable field.
var refusals = map[string]string{
	"document.number":  "证件号码未填、不完整或有误，请按证件填写完整号码，并将该列设为文本格式",
	"document.kind":    "无法识别证件，请核对号码；不是居民身份证的，请填写证件类型",
	"document.country": "无法识别签发国家，请核对",
	"born":             "无法识别出生日期，请按 2019-03-04 的格式填写",
	"hidden":           "此行被隐藏、筛选掉或划去；如需查验，请加 --hidden read",
	"malformed":        "此行的列数与表头不一致或内容不完整，请核对后重新导出",
	"row_in_doubt":     "此行上方的表头与第一个表头不同，或此行有两个证件号码，请整理后再查",
	"consent_missing":  "监护人尚未授权本校查验接种记录",
	codeNumberRepeated: "名单中有多行是同一证件号码，请核对",
	"not_a_child":      "已满 18 周岁，请本人出示记录",
	"scope_forbidden":  "不在本辖区，请单独查询或由上级查验",
}

var headers = []schedule.Name{{ZH: "查验结果", EN: "result"}, {ZH: "需补种的疫苗", EN: "lacking"}, {ZH: "查验说明", EN: "remark"}, {ZH: "查验依据", EN: "checked by"}}
