package table

import (
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// namesOtherVaccineOrTest reports whether a line names a vaccine other than COVID-19's, or a published test.
func (t *tableRows) namesOtherVaccineOrTest(cells []string) bool {
	l := t.encoder.Lexicon
	for i, cell := range cells {
		switch t.field(i) {
		case "product":
			if l.Vaccine(celltext.Clean(cell)).IsAnother() {
				return true
			}
		case "test", "order":
			if l.Test(celltext.Clean(cell)).Listed.Test != nil {
				return true
			}
		}
	}
	return t.meaning.OnlyFindings
}

// rowDefiningFields has, by kind, the fields whose values make a line a row in a file that is not strict (see IsStrict).
var rowDefiningFields = map[string][]string{
	"doses":        {"day", "dose"},
	"restrictions": {"reason", "level", schema.LeastLevel, "from", "until", "last_contact", schema.EndsWith, schema.EndsNegatives},
	"areas":        {"division", "grade", "from", "until", "state"},
}

// classHeading matches a heading between the classes of a class list, or a class's signature line.
var classHeading = lazyregexp.New(`(?:班|年级|名[单册])\)?:?$|^(?:班级|班主任|学校|校医|日期):|(?:签[字名章]|[盖公]章)\)?(?::|$)`)

// hasNewData reports whether a line that would be skipped has data that the rows above lack.
func (t *tableRows) hasNewData(r *grid.Record) bool {
	unused := t.isUnused(r.Cells)
	if !unused && !t.isNote(r.Cells) {
		return false
	}
	first := slices.IndexFunc(r.Cells, func(cell string) bool { return celltext.Clean(cell) != "" })
	firstText := celltext.Solid(celltext.Plain(celltext.Clean(r.Cells[first])))
	if isTotal(firstText) || IsExample(firstText) || formRemark.MatchString(firstText) || hints.RowsAbove.MatchString(firstText) {
		return false
	}
	strict, merged, alone := t.meaning.IsStrict() || t.namesOtherVaccineOrTest(r.Cells), t.isMergedInto(r), celltext.AloneIn(r.Cells) != ""
	if alone && (celltext.ContainsAny(firstText, "以下", "下列") || t.heading(r) != nil) {
		return false
	}
	for i, cell := range r.Cells {
		cell, field := celltext.Clean(cell), t.field(i)
		var isNew bool
		switch {
		case cell == "", schema.StatesNothing(field, cell), field == parse.DocumentKind && unused && !alone, t.isRunningNumber(i, cell):
		case !strict && !slices.Contains(rowDefiningFields[t.encoder.Kind.Name], field):
		case merged:
			isNew = true
		case t.isPreprinted(i, cell), t.isPrintedClass(i, cell):
		case t.meaning.IsClassList():
			isNew = !classHeading.MatchString(celltext.Solid(celltext.Plain(cell)))
		case alone: // a lone word may be a heading, which is checked against other rows
			isNew = i > 0 && (t.isValue(i, cell) || (field == "product" || field == "test") && t.namesOtherVaccineOrTest(r.Cells))
		default:
			isNew = unused && !celltext.IsRemark(cell) || t.isValue(i, cell)
		}
		if isNew {
			return true
		}
	}
	return false
}

// isMergedInto reports whether a merged cell identifies a line's person, tube or area.
func (t *tableRows) isMergedInto(r *grid.Record) bool {
	return slices.ContainsFunc(r.Merged, func(o grid.OpenArea) bool {
		own := o.Column < len(r.Cells) && r.Cells[o.Column] != ""
		field := t.field(o.Column)
		return !own && (field == "words" && o.Value != "" || slices.Contains([]string{parse.DocumentNumber, "person", "tube"}, field) && celltext.HasCode(o.Value))
	})
}

func (t *tableRows) isRunningNumber(i int, cell string) bool {
	return !t.isKnown(i) && celltext.IsAmount(cell) && (i == 0 || i < len(t.layout.Keys) && runningNumber.MatchString(t.layout.Keys[i]))
}

// isPreprinted reports whether a cell repeats the row above, as in all lines of a form. No form preprints a name, a birth
// date, an outcome, or the dates of an area.
func (t *tableRows) isPreprinted(i int, cell string) bool {
	switch field := t.field(i); {
	case field == schema.Unknown, field == schema.Dropped, field == "born", field == "outcome":
		return false
	case field == "reason" && (i >= len(t.above) || celltext.Clean(t.above[i]) == ""):
		reason, err := parse.Cause(cell, nil)
		return err == nil && reason == t.presetReason
	case t.encoder.Kind.Name == schema.RiskAreas.Name && (field == "from" || field == "until"):
		return false
	}
	return i < len(t.above) && (cell == celltext.Clean(t.above[i]) || celltext.IsDitto(cell))
}

// isValue reports whether a cell is a number, or is a date or an outcome in a column of that type.
func (t *tableRows) isValue(i int, cell string) bool {
	if i < len(t.summary.Fields) && t.summary.Fields[i] == "outcome" {
		_, err := t.encoder.Lexicon.Outcome(cell)
		return err == nil || celltext.HasCode(cell)
	}
	return celltext.IsAmount(cell) || slices.Contains([]string{"day", "from", "until", "last_contact"}, t.field(i)) && celltext.IsDigits(celltext.Plain(cell)[:1])
}

// refuseAboveHeader rejects a strict table of people if a document number appears above its header.
func (t *tableRows) refuseAboveHeader(r *grid.Record) error {
	m := t.meaning
	if !m.IsStrict() || t.columnOf(parse.DocumentNumber) < 0 || !slices.ContainsFunc(r.Cells, func(cell string) bool { return celltext.HoldsNumber(cell) && !m.IsIgnored(cell) }) {
		return nil
	}
	if own, err := t.isTitleOfFirstChild(r); own || err != nil {
		return err
	}
	return reject.Invalid(record.InLine("the number of a document in", r)()+" is not below the header, and would be left out", "move that line below the header, or take the number out")
}

// formRemark matches a form's own remarks and labels, such as 注： or 必填.
var formRemark = lazyregexp.New(`^\(?(?:备?注|说明|\p{Han}{0,4}(?:人员?|单位|日期|时间|电话|来源))(?:\(.*\))?:|^\(?[必选]填`)

// mayBeArea reports whether a record's only cell is an area's description that looks like a remark: 花果园：M区.
func (t *tableRows) mayBeArea(cells []string) bool {
	if t.encoder.Kind.Name != schema.RiskAreas.Name {
		return false
	}
	text, i := celltext.AloneIn(cells), t.columnOf("words")
	return text != "" && i >= 0 && i < len(cells) && celltext.Clean(cells[i]) == text && (celltext.IsRemark(text) || hints.IsHeadingText(text)) &&
		!isTotal(text) && !hints.RowsAbove.MatchString(text) && !formRemark.MatchString(celltext.Solid(celltext.Plain(text)))
}

// rejectAreaOrRemark rejects a record that mayBeArea: a remark sent as an area would be public for ever.
func (t *tableRows) rejectAreaOrRemark(cells []string) *reject.Reject {
	if !t.mayBeArea(cells) {
		return nil
	}
	return &reject.Reject{Code: "area_or_remark", Message: "the line has one cell, which may be an area or a remark", Fix: "if it is an area, write its grade or county beside it; else take the line out"}
}
