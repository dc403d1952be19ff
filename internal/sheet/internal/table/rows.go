package table

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// tableRows reads the rows of a table with a known layout.
type tableRows struct {
	table   grid.Table
	meaning *mapping.Meaning
	layout  *mapping.Layout
	encoder record.Encoder
	summary *record.Summary

	values      []string // by the kind's columns
	above       []string // the previous row's cells, for merged cells and ditto marks
	lastOmitted [2]bool  // whether the previous row omitted its pool, and its time
	merged      []bool   // by the kind's columns, whether their cells are merged; nil: not known yet
	filled      []int    // by the kind's columns, rows whose empty cell was given the value above
	preset      []int    // likewise, rows whose empty cell was given an option's value
	afterTotal  bool     // a total or a signature follows the last row
	unused      span     // the unused lines of a form

	firstChildren map[string][]string // see findFirstChildren; nil: not known yet

	statuses []*hints.StatusColumn // by cells, and one for those beside the table; nil for cells that mean a field
	section  section
	asides   hints.Asides

	hidden          reject.Hidden
	uploadColumnsAt int                // see UploadColumnsAt
	presetReason    string             // of the options
	cells           []string           // a reused buffer for Row.Cells
	others          []record.OtherCell // a reused buffer for Row.Others
}

func (t *tableRows) Each(fn func(record.Row) error) error {
	if t.meaning.LeftOut != nil && t.meaning.IsStrict() {
		return t.meaning.LeftOut
	}
	records, rows := 0, 0
	t.afterTotal = false
	t.above, t.filled, t.unused = nil, make([]int, len(t.encoder.Kind.Columns)), span{}
	t.preset, t.statuses, t.section = make([]int, len(t.filled)), t.statusColumns(), section{}
	err := t.table.Each(func(r *grid.Record) error {
		records++
		isRow, err := t.classify(r, records, rows > 0)
		ownAsides := t.recordAsides(r, isRow)
		if err != nil || !isRow {
			hints.FollowHeading(&t.section.terms, t.encoder.Kind, r.Cells...)
			hints.NoteMention(t.meaning, celltext.AloneIn(r.Cells), record.InLine("a text in", r))
			return err
		}
		t.section.rows, t.section.trailing, t.afterTotal = true, nil, false
		rows++
		t.summary.Rows = rows
		row := record.Row{Number: rows, Sheet: r.Sheet, Line: r.Line, Terms: t.section.terms}
		if row.JSON, row.Reject = t.readRow(r); t.encoder.Deferred {
			if row.Heading = t.otherHeading(r); row.Reject == nil {
				row.Values = t.values
			}
		}
		t.withhold(&row, r, ownAsides)
		row.Cells, row.Others, row.Stated = t.cellsOf(r), t.othersOf(r), t.encoder.Stated
		t.holdSwab(&row, r)
		if row.Reject != nil {
			row.Reject.Row = rows
		}
		return fn(row)
	})
	if err == nil {
		err = t.holdAbove(t.section.trailing)
	}
	t.noteFilled()
	if t.unused.lines > 0 {
		t.summary.Note("form_unused", "%s of the form: nothing was filled in, neither a person nor a tube nor a result", t.unused)
	}
	return err
}

// classify reports whether the nth record is a row. Any other record updates the state of the section.
func (t *tableRows) classify(r *grid.Record, n int, belowRows bool) (isRow bool, err error) {
	t.meaning.Line = 0
	if err := t.enterWorksheet(r); err != nil {
		return false, err
	}
	t.meaning.Line = r.Line
	for i, text := range r.Before {
		hints.FollowHeading(&t.section.terms, t.encoder.Kind, text)
		hints.NoteMention(t.meaning, text, record.InLine("a text near", r))
		if err := t.collectLineAsides([]string{text}, record.InLine("the text before", r), i == 0 && celltext.IsTitle(text)); err != nil {
			return false, err
		}
	}
	for _, text := range r.Boxes {
		t.section.boxed = t.asides.Add(t.section.boxed, "", text, false, func() string {
			return fmt.Sprintf("a text box of %q", celltext.Clip(cmp.Or(r.Sheet, t.layout.Sheet)))
		})
	}
	if celltext.IsBlank(r.Cells) {
		return false, nil
	}
	t.summary.Lines++
	text := celltext.AloneIn(r.Cells)
	switch {
	case n <= t.layout.Skip, r.Title:
		if t.applyTitle(r); r.Header || n == t.layout.Skip && !t.layout.Headless {
			t.collectHeaderAsides(r)
		} else {
			t.collectTitleAsides(r)
		}
		return false, t.refuseAboveHeader(r)
	case belowRows && t.beginsTable(r), t.isHeader(r.Cells):
		t.section.trailing = nil
		t.collectHeaderAsides(r)
		return false, nil
	case t.isFooter(r):
	case t.hasNewData(r):
		return true, nil
	case !hints.RowsAbove.MatchString(text) && t.isHeading(r):
		return false, t.collectLineAsides(r.Cells, record.InLine("the heading in", r), true)
	case t.encoder.Kind.Name == schema.RiskAreas.Name && hints.GradeHeading.MatchString(hints.BareHeading(text)):
	case t.mayBeArea(r.Cells):
		return true, nil
	case hints.IsHeadingText(text):
	case t.isUnused(r.Cells) && !strings.Contains(text, "："):
		if t.unused.add(r.Line); text == "" {
			for _, cell := range r.Cells {
				t.asides.Point(cell, record.InLine("a cell in", r))
			}
			return false, nil
		}
		return false, t.collectLineAsides(r.Cells, record.InLine("the remark in", r), false)
	case !t.isNote(r.Cells):
		return true, nil
	}
	t.summary.Note("remark", "line %d is a total or a remark, and no row", r.Line)
	return false, t.collectLineAsides(r.Cells, record.InLine("the remark in", r), false)
}

// othersOf returns the cells of a record that map to no field and no finding.
func (t *tableRows) othersOf(r *grid.Record) []record.OtherCell {
	t.others = t.others[:0]
	for i, cell := range r.Cells {
		if headed := i < len(t.layout.Head); headed && (t.isKnown(i) || t.summary.Fields[i] != "") {
			continue
		}
		if cell = celltext.Clean(cell); cell != "" && !hints.IsWaived(t.meaning, t.layout.Column(i).Name, cell) {
			t.others = append(t.others, record.OtherCell{OtherColumn: t.layout.Column(i), Cell: cell})
		}
	}
	return t.others
}

// span summarises a set of lines for a note.
type span struct{ first, last, lines int }

func (s *span) add(line int) {
	if s.lines++; s.lines == 1 {
		s.first = line
	}
	s.last = line
}

func (s span) String() string {
	switch s.lines {
	case 1:
		return fmt.Sprintf("line %d", s.first)
	case s.last - s.first + 1:
		return fmt.Sprintf("lines %d to %d", s.first, s.last)
	}
	return fmt.Sprintf("%d lines between %d and %d", s.lines, s.first, s.last)
}

// isHeader reports whether a record repeats the header, as on each printed page or worksheet, or translates it.
func (t *tableRows) isHeader(cells []string) bool {
	same, others := 0, 0
	for i, cell := range cells {
		if i >= len(t.layout.Head) || t.layout.Columns[i] < 0 || cell == "" {
			continue
		}
		if cell[0] <= '9' && cell[0] >= '0' {
			return false
		}
		key := celltext.HeaderKey(cell)
		if at, known := t.layout.Words[key]; key == t.layout.Keys[i] || known && at == t.layout.Columns[i] {
			same++
		} else if others++; same == 0 {
			return false
		}
	}
	return same > 1 && same > others
}

// isUnused reports whether this is an unused line of a form: it has only its running number, and perhaps preprinted cells.
func (t *tableRows) isUnused(cells []string) bool {
	for i, cell := range cells {
		if cell = celltext.Clean(cell); cell == "" || schema.StatesNothing(t.field(i), cell) || t.isPrintedClass(i, cell) {
			continue
		}
		switch t.field(i) {
		case "tube", "outcome", "person", "phone", "name", "hours", "words", "township", "city", "sim", "to", "venue", "plate", "mate.number", "second_mate.number", parse.DocumentNumber, schema.Dropped:
			return false
		case "site":
			if t.encoder.Kind.Name == schema.Sites.Name {
				return false
			}
		case schema.Unknown:
			if len(cell) > 6 || !celltext.IsDigits(strings.TrimSuffix(cell, ".0")) {
				return false
			}
		}
	}
	return true
}

// isNote reports whether a record is a total, a signature, a remark or an example of how to fill in the table. A record with
// a code in its person or tube column is a row, whatever else it lacks, and so is a record with only a name.
func (t *tableRows) isNote(cells []string) bool {
	if isSum(cells) {
		return true
	}
	filled, remarks, first := 0, 0, ""
	for i, cell := range cells {
		if cell = celltext.Clean(cell); cell == "" {
			continue
		}
		if filled++; filled == 1 {
			first = strings.TrimRight(cell, ":：")
		}
		if IsExample(first) {
			return true
		}
		switch field := t.field(i); {
		case celltext.HoldsNumber(cell):
			return false
		case (field == "tube" || field == parse.DocumentNumber || field == "person") && len(cell) >= 4 && celltext.IsASCII(celltext.Plain(cell)):
			return false
		case schema.IsName(field) && isTotal(first) && totalCount.MatchString(cell): // 合计, 30人
		case (schema.IsName(field) || field == "words") && !isTotal(cell) && !celltext.IsRemark(cell):
			return false
		case celltext.IsRemark(cell):
			remarks++
		}
	}
	return isTotal(first) || remarks == filled || filled == 1 && !celltext.IsASCII(first)
}

func IsExample(cell string) bool {
	return slices.Contains([]string{"示例", "样例", "例", "例如"}, strings.TrimRight(cell, ":"))
}

// isSum reports whether a record has only the word for a total, and numbers. A spreadsheet may sum even the tube column.
func isSum(cells []string) bool {
	total := false
	for _, cell := range cells {
		switch cell = celltext.Clean(cell); {
		case cell == "" || cell == grid.NoResult:
		case !total && !isTotal(cell):
			return false
		case !total:
			total = true
		case !celltext.IsAmount(cell) && !bareCount.MatchString(cell):
			return false
		}
	}
	return total
}

// bareCount matches a cell that has only a number of people, rows or tubes.
var bareCount = lazyregexp.New(`^共?[0-9]{1,6}[人条份管]$`)

// field returns the field of a cell's column, or schema.Unknown.
func (t *tableRows) field(cell int) string {
	if cell >= len(t.layout.Columns) || t.layout.Columns[cell] < 0 {
		return schema.Unknown
	}
	return t.encoder.Kind.Columns[t.layout.Columns[cell]].Field
}

// isTotal reports whether a cell starts a table's closing line, such as a total.
func isTotal(cell string) bool {
	if cell == "" || cell[0] < 0x80 && !strings.ContainsRune("tTsS", rune(cell[0])) {
		return false // fast path for nearly every cell
	}
	cell = strings.ToLower(celltext.Solid(cell))
	for _, word := range []string{"合计", "总计", "小计", "共计", "总数", "累计", "以下空白", "以下无", "total", "subtotal", "sum"} {
		rest, found := strings.CutPrefix(cell, word)
		if found && (word[0] >= 0x80 || rest == "" || rest[0] < 'a' || rest[0] > 'z') { // Sumaya is a person
			return true
		}
	}
	return strings.HasPrefix(cell, "共") && totalCount.MatchString(celltext.Plain(cell))
}

// totalCount matches 共30人 or 共采样人数, but not a place such as 共和村人民路1号.
var totalCount = lazyregexp.New(`[共0-9一二三四五六七八九十百千两余多_)][名个位支]?[人条份管行]|[人条份管行][数次员]?(?:\P{Han}|$)`)

// readRow validates and encodes one record.
func (t *tableRows) readRow(r *grid.Record) ([]byte, *reject.Reject) {
	if t.values == nil {
		t.values = make([]string, len(t.encoder.Kind.Columns))
	}
	clear(t.values)
	t.encoder.KeepStated(nil)
	if bad := cmp.Or(t.fitToHeader(r), t.rejectAreaOrRemark(r.Cells)); bad != nil {
		return nil, bad
	}
	for i, c := range t.layout.Columns {
		if c < 0 {
			continue
		}
		cell := t.asCVX(i, celltext.Clean(r.Cells[i]))
		if t.isStateNumber(i, cell) {
			t.summary.ReportUnread(func() string { return "the numbers in " + t.layout.Called(i) })
			continue
		}
		if t.values[c] != "" && cell != "" {
			first, second := t.values[c], cell
			if t.layout.IsDay(i) {
				first, second = second, first
			}
			cell = t.encoder.Kind.Columns[c].Join(first, second)
		}
		if cell != "" {
			t.values[c] = cell
		}
	}
	t.layout.Zones.Apply(t.encoder.Kind, t.values)
	bad := t.fillReason(r)
	if t.encoder.KeepStated(t.values); bad != nil {
		return nil, bad
	}
	return t.encoder.Encode(t.values)
}

// isStateNumber reports whether a cell is an unexplained number under a bare 状态, which each system counts in its own way.
// A zero is still rejected: it often marks a record that is void.
func (t *tableRows) isStateNumber(i int, cell string) bool {
	if t.layout.Keys[i] != "状态" || !t.encoder.Kind.Tested() {
		return false
	}
	return celltext.IsDigits(cell) && cell != "0" && t.encoder.Lexicon.Term("status", cell) == cell
}

// fitToHeader brings a record to the width of the header.
func (t *tableRows) fitToHeader(r *grid.Record) *reject.Reject {
	width, cells := len(t.layout.Head), len(r.Cells)
	for cells > width && celltext.Clean(r.Cells[cells-1]) == "" {
		cells--
	}
	for len(r.Cells) < width {
		r.Cells = append(r.Cells, "")
	}
	switch {
	case cells > width && !r.Placed || cells < width && r.Loose:
		fix := "put the cell that holds a separator in quotation marks, or export the file again"
		if r.Loose {
			fix = "close the quotation mark, or take it out"
		}
		t.forgetShifted(r, cells-width)
		return reject.Malformed(fmt.Sprintf("the row has %d cells, the header %d", cells, width), fix)
	case cells < width && r.Cut:
		bad := reject.Malformed("the file ends in the middle of this row", "export the file again, and compare how many rows it has")
		bad.Cause = reject.Hold{Place: "the end of the file", Says: reject.SaysCut}
		return bad
	case r.Loose:
		t.summary.Note("quote_open", "line %d has a quotation mark that is not closed; it was read as a character", r.Line)
	}
	t.fillMerged(r)
	return nil
}

// asCVX prefixes a bare number in a column of CVX codes with its code system.
func (t *tableRows) asCVX(i int, cell string) string {
	if t.field(i) != "product" || !strings.Contains(t.layout.Keys[i], "cvx") {
		return cell
	}
	return t.encoder.Lexicon.InSystem("cvx", cell)
}
func (s span) Bare() string { return strconv.Itoa(s.lines) }
