package table

import (
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// A form has a title, signatures and preprinted cells around its rows. A line counts as one of these only if all of its text
// is recognised.

const writtenDay = `[0-9]{4}[-/.年][0-9]{1,2}[-/.月][0-9]{1,2}日?`

var (
	signatures = lazyregexp.New(`^(?:(?:制表|填表|填报|审核|复核|负责|经办)人?(?:签[字名])?(?:[: ]+[\p{Han}·]{2,4}|:)? )+(?:\p{Han}{0,2}日期[: ]+)?(?:` + writtenDay + ` )?$`)
	dayAlone   = lazyregexp.New(`^` + writtenDay + ` $`)
	// recordTitle matches the text in the title of a child's vaccination record, other than the child's number and name.
	recordTitle = lazyregexp.New(`儿童|受种者|姓名|(?:身份证|证件)(?:号码?)?|性别[: ]*[男女]|出生日期[: ]*` + writtenDay + `|的?(?:预防|疫苗)?接种(?:记录表?|证明?)|[ :,;()]`)
	classHeader = lazyregexp.New(`^(?:[班年]级|学校|class|school)$`)
)

// wordsOfLine joins the words of a line, with a space after each word.
func wordsOfLine(cells []string) string {
	return strings.Join(strings.Fields(celltext.Plain(strings.Join(cells, " "))), " ") + " "
}

// isFooter reports whether a line signs or dates a table of doses. A date right below a row may belong to the next dose, so
// it has to follow a total or a signature.
func (t *tableRows) isFooter(r *grid.Record) bool {
	if t.encoder.Kind.Name != "doses" || slices.ContainsFunc(r.Cells, celltext.HoldsNumber) || t.isMergedInto(r) {
		return false
	}
	words := wordsOfLine(r.Cells)
	footer := signatures.MatchString(words) && !celltext.ContainsAny(words, "苗", "新冠") && !t.namesOtherVaccineOrTest(r.Cells) || t.afterTotal && dayAlone.MatchString(words)
	t.afterTotal = t.afterTotal || footer || isTotal(words)
	return footer
}

// isPrintedClass reports whether a cell of a class list only says the class or the school.
func (t *tableRows) isPrintedClass(i int, cell string) bool {
	return t.meaning.IsClassList() && i < len(t.layout.Keys) && classHeader.MatchString(t.layout.Keys[i]) && i < len(t.above) && cell == celltext.Clean(t.above[i])
}

// isTitleOfFirstChild reports whether a line above the first header of doses only names the child of the first row.
func (t *tableRows) isTitleOfFirstChild(title *grid.Record) (own bool, err error) {
	if t.encoder.Kind.Name != "doses" || t.above != nil {
		return false, nil
	}
	if t.firstChildren == nil {
		t.firstChildren, err = t.findFirstChildren()
	}
	rest := strings.ToUpper(wordsOfLine(title.Cells))
	for _, cell := range t.firstChildren[title.Sheet] {
		rest = strings.Replace(rest, cell, "", 1)
	}
	return recordTitle.ReplaceAllString(rest, "") == "", err
}

// findFirstChildren returns, for each worksheet, the name and the document number in its first row.
func (t *tableRows) findFirstChildren() (map[string][]string, error) {
	first, n := map[string][]string{}, 0
	return first, t.table.Each(func(r *grid.Record) error {
		if n++; n <= t.layout.Skip || r.Title || first[r.Sheet] != nil || celltext.IsBlank(r.Cells) || t.isHeader(r.Cells) {
			return nil
		}
		for i, cell := range r.Cells {
			if field := t.field(i); field == schema.Dropped || field == parse.DocumentNumber && parse.IsResident(cell) {
				first[r.Sheet] = append(first[r.Sheet], strings.ToUpper(celltext.Plain(celltext.Clean(cell))))
			}
		}
		return nil
	})
}
