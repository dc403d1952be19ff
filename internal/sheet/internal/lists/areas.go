package lists

import (
	"encoding/json"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/table"
	"qianma/internal/sheet/lazyregexp"
)

// exampleArea matches a template's example entry: 例：甲小区, XX街道XX小区.
var exampleArea = lazyregexp.New(`(?i)[示样范举]例|例如|(?:^|[(\[【])(?:例子?|比?如)[0-9]*[:)\]】 、]|[x×*某]{2}|某(?:小区|村|街道|社区)|\bexample\b`)

// rejectDoubtfulArea rejects the example of a template, and a row with an unread cell that lifts the area or names another grade.
func rejectDoubtfulArea(m *mapping.Meaning, row *record.Row) {
	if bad := row.Reject; bad != nil && bad.Code == reject.CodeExcluded && len(row.Holds) == 0 { // omitting the row would not lift its area
		bad.Code, bad.Omitted = reject.CodeInDoubt, false
	}
	var sent struct{ Words, Township, Grade string }
	if json.Unmarshal(row.JSON, &sent) != nil {
		return
	}
	if cell := hints.Dispute(m, row.Others, hints.Graded(sent.Grade)); cell != nil {
		row.RejectWith(&reject.Reject{Code: reject.CodeInDoubt, Subject: celltext.Clip(cell.Name), Message: cell.String() + " names another grade than the row has",
			Fix: "write the grade that is in force under 风险等级; then " + reject.HowToIgnore(cell.Name)})
		return
	}
	numbered := table.IsExample(strings.TrimRight(celltext.Clean(row.Cells[0]), "0123456789"))
	if numbered || exampleArea.MatchString(celltext.Plain(sent.Words)) || exampleArea.MatchString(celltext.Plain(sent.Township)) {
		row.JSON, row.Reject = nil, &reject.Reject{Row: row.Number, Code: "area_example", Message: "the row looks like the example of a template",
			Fix: "take it out; if the place is really called so, declare it by itself"}
	}
}

type areaRules struct {
	record.CommonRules
	meaning *mapping.Meaning
	encoder *record.Encoder
}

// NewAreaRules returns the rules of risk areas.
func NewAreaRules(m *mapping.Meaning, j *record.Encoder) record.Rules {
	return areaRules{meaning: m, encoder: j}
}

func (a areaRules) Review(row *record.Row) {
	rejectContradictedDefaults(a.encoder, row)
	rejectDoubtfulArea(a.meaning, row)
}
