package grid

import (
	"errors"
	"maps"
	"slices"

	"qianma/internal/sheet/internal/celltext"
)

// look is how a workbook shows a row, a column or a cell.
type look uint8

const (
	lookHidden      look = 1 << iota // by hand, by a filter, or for having no height
	lookHiddenSheet                  // a row on a hidden worksheet
	lookStruck
	lookFlat // an element of HTML without a height, which hides nothing but a row
)

func lookIf(is bool, l look) look {
	if is {
		return l
	}
	return 0
}

// marks is a set of columns or of rows, counted from 0.
type marks []bool

func (m marks) Has(i int) bool { return i >= 0 && i < len(m) && m[i] }

func (m *marks) Set(i int) {
	for len(*m) <= i {
		*m = append(*m, false)
	}
	(*m)[i] = true
}

// span adds the columns from one up to another, as far as a table may have them. Spans
// come in their order, so what lies before the last one is not gone over again.
func (m *marks) span(from, to int) {
	for i := max(from, len(*m)); i < min(to, MaxColumns); i++ {
		m.Set(i)
	}
}

// Record is one line of a table.
type Record struct {
	Sheet string // worksheet, where a file has several
	Line  int    // of the text or of the worksheet, from 1
	Cells []string
	Cut   bool // the file ends with this line, and without a line end
	Loose bool // a quotation mark was not closed: it was read as a character
	// Placed: each cell stands in a column of its own, so that one too many is
	// a remark beside the table. In a text it has moved the others.
	Placed bool
	Title  bool // it stands above the header of a further worksheet, or is it
	Header bool // it is it
	Merged []OpenArea
	// Comments are those on its cells; before is the text of a page between the last record and it.
	Comments, Before []string
	Boxes            []string // texts that lie over its worksheet
	// Unseen says in words how the row is hidden or struck through; "": it is not.
	Unseen string

	// What the reader of a workbook saw.
	look          look
	struck        marks
	hiddenColumns marks
	text          int // bytes in the cells
}

// whyUnseen says how a record is hidden; "": it is not. A line through a cell counts
// in the columns that mean something: through a remark it takes back the remark alone.
func (r *Record) whyUnseen(meant marks) string {
	switch {
	case r.look&lookHiddenSheet != 0:
		return "the row is on a hidden worksheet"
	case r.look&lookHidden != 0:
		return "the row is hidden or filtered out"
	}
	for i, struck := range r.struck {
		if struck && meant.Has(i) {
			return "the row is struck through, in whole or in part"
		}
	}
	return ""
}

// Table is a file whose rows are cells. each hands out the records in order;
// they are valid until fn returns.
type Table interface {
	Each(fn func(*Record) error) error
}

// begin empties the record for the next row of a worksheet.
func (r *Record) begin(line int, l look) {
	r.Line, r.look, r.Cells, r.struck, r.text = line, l, r.Cells[:0], r.struck[:0], 0
	r.Comments = nil
}

// put gives a cell of a worksheet its text. Empty ones cost nothing, wherever they stand.
func (r *Record) put(column int, cell string, struck bool) error {
	if cell == "" {
		return nil
	}
	if column >= MaxColumns {
		return tooWide(r.Line)
	}
	if r.text += len(cell); r.text > MaxRowText {
		return tooLong(r.Line)
	}
	for len(r.Cells) <= column {
		r.Cells = append(r.Cells, "")
	}
	r.Cells[column] = cell
	if struck && celltext.Clean(cell) != "" {
		r.struck.Set(column)
	}
	return nil
}

// handRest ends a worksheet with an empty record for the texts that no row has carried.
func (r *Record) handRest(c *comments, boxes []string, fn func(*Record) error) error {
	if len(c.byLine) == 0 && boxes == nil {
		return nil
	}
	line := r.Line + 1
	if len(c.byLine) > 0 {
		line = slices.Min(slices.Collect(maps.Keys(c.byLine)))
	}
	return fn(&Record{Line: line, Comments: c.rest(), Boxes: boxes})
}

// Unmerge gives merged cells their values, in the columns that are wanted.
func (r *Record) Unmerge(wanted func(column int) bool) {
	for _, o := range r.Merged {
		if !wanted(o.Column) {
			continue
		}
		for len(r.Cells) <= o.Column {
			r.Cells = append(r.Cells, "")
		}
		if r.Cells[o.Column] == "" {
			r.Cells[o.Column] = o.Value
		}
	}
}

// FirstLines is the beginning of a table.
type FirstLines struct {
	Source Table
	Most   int
}

func (t FirstLines) Each(fn func(*Record) error) error {
	n := 0
	err := t.Source.Each(func(r *Record) error {
		if n++; n > t.Most {
			return errEnough
		}
		return fn(r)
	})
	if errors.Is(err, errEnough) {
		return nil
	}
	return err
}
