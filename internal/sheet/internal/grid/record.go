package grid

import (
	"errors"
	"maps"
	"slices"

	"qianma/internal/sheet/internal/celltext"
)

// look is the formatting of a row, column or cell: hidden or struck through.
type look uint8

const (
	lookHidden      look = 1 << iota // by hand, by a filter, or for having no height
	lookHiddenSheet                  // a row on a hidden worksheet
	lookStruck
	lookFlat // an HTML element of zero height; this hides only a row
)

func lookIf(is bool, l look) look {
	if is {
		return l
	}
	return 0
}

// indexSet is a set of columns or of rows, counted from 0.
type indexSet []bool

func (m indexSet) Has(i int) bool { return i >= 0 && i < len(m) && m[i] }

func (m *indexSet) Set(i int) {
	for len(*m) <= i {
		*m = append(*m, false)
	}
	(*m)[i] = true
}

// span adds the columns from..to-1, up to MaxColumns. Spans arrive in order, so it skips columns before the last span's end.
func (m *indexSet) span(from, to int) {
	for i := max(from, len(*m)); i < min(to, MaxColumns); i++ {
		m.Set(i)
	}
}

// Record is one line of a table.
type Record struct {
	Sheet string // worksheet, where a file has several
	Line  int    // of the text or of the worksheet, from 1
	Cells []string
	Cut   bool // this is the file's last line, and it has no line end
	Loose bool // a quotation mark was not closed: it was read as a character
	// Placed is set if each cell has an explicit column, so that an extra cell is a remark beside the table. In a text file,
	// an extra cell shifts the other cells.
	Placed bool
	Title  bool // the record is the header of a further worksheet, or is above that header
	Header bool // the record is that header
	Merged []OpenArea
	// Comments are the comments on its cells. Before is a web page's text between the previous record and this record.
	Comments, Before []string
	Boxes            []string // text boxes over its worksheet
	// Unseen describes how the row is hidden or struck through. It is "" for a visible row.
	Unseen string

	// The formatting that the workbook's reader found.
	look          look
	struck        indexSet
	hiddenColumns indexSet
	text          int // bytes in the cells
}

// hiddenReason describes how a record is hidden, or returns "". Strike-through counts only in the mapped columns:
// striking through a remark retracts only the remark.
func (r *Record) hiddenReason(mapped indexSet) string {
	switch {
	case r.look&lookHiddenSheet != 0:
		return "the row is on a hidden worksheet"
	case r.look&lookHidden != 0:
		return "the row is hidden or filtered out"
	}
	for i, struck := range r.struck {
		if struck && mapped.Has(i) {
			return "the row is struck through, in whole or in part"
		}
	}
	return ""
}

// Table is a file whose rows are cells. Each yields the records in order; a record is valid until fn returns.
type Table interface {
	Each(fn func(*Record) error) error
}

// begin empties the record for the next row of a worksheet.
func (r *Record) begin(line int, l look) {
	r.Line, r.look, r.Cells, r.struck, r.text = line, l, r.Cells[:0], r.struck[:0], 0
	r.Comments = nil
}

// put sets the text of a worksheet's cell. An empty cell costs nothing, whatever its column.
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

// emitRemainingTexts ends a worksheet by yielding an empty record with the comments and text boxes that no row has carried.
func (r *Record) emitRemainingTexts(c *comments, boxes []string, fn func(*Record) error) error {
	if len(c.byLine) == 0 && boxes == nil {
		return nil
	}
	line := r.Line + 1
	if len(c.byLine) > 0 {
		line = slices.Min(slices.Collect(maps.Keys(c.byLine)))
	}
	return fn(&Record{Line: line, Comments: c.rest(), Boxes: boxes})
}

// Unmerge copies the value of each merged range into this row's cell, in the wanted columns.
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

// FirstLines is a Table limited to the first Most records of Source.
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
