package grid

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
)

// Book is a workbook of any format that is open. It is for one pass at a time.
type Book interface {
	// Worksheets lists them in their order, hidden ones too. It is asked of the first
	// book of a file alone; the others are given what it answered.
	Worksheets() ([]*Worksheet, error)
	// Rows hands out the records of one. It is fastest in the order of the list.
	Rows(s *Worksheet, fn func(*Record) error) error
	io.Closer
}

type Worksheet struct {
	Name   string
	Hidden bool
	Meant  marks // columns that mean something

	// Where it lies: in a part of an .xlsx, from one byte to another of an .xls, as the
	// table of a number in an .ods.
	part    string
	at, end int64
	merged  []packedArea // of an .xlsx, which lists them behind the rows
}

// addWorksheet appends one to a list. Rows are told apart by the names of their
// worksheets, so no two have the same.
func addWorksheet(all []*Worksheet, s Worksheet) ([]*Worksheet, error) {
	if len(all) == maxWorksheets {
		return nil, TooMany(maxWorksheets, "worksheets")
	}
	if len(s.Name) > 255 {
		s.Name = celltext.Clip(s.Name)
	}
	for s.Name == "" || slices.ContainsFunc(all, func(other *Worksheet) bool { return other.Name == s.Name }) {
		s.Name = strings.TrimSpace(fmt.Sprintf("%s (%d)", s.Name, len(all)+1))
	}
	return append(all, &s), nil
}

// cellStyle is what the style of a cell says of its meaning.
type cellStyle struct {
	format numberFormat
	struck bool
}

// styles are those of an .xlsx or an .xls, whose cells name them by their numbers.
type styles struct {
	formats  map[int]numberFormat // that the workbook brings, by their ids
	fonts    []bool               // whether each is struck through
	cells    [][2]int32           // for each style, its number format and its font
	from1904 bool
}

func (s *styles) addFormat(id int, code string) {
	if s.formats == nil {
		s.formats = map[int]numberFormat{}
	}
	if code != "" {
		s.formats[id] = formatOf(code)
	}
}

func (s *styles) check() error {
	if max(len(s.formats), len(s.fonts), len(s.cells)) > maxStyles {
		return TooMany(maxStyles, "styles")
	}
	return nil
}

func (s *styles) of(style int) cellStyle {
	if style < 0 || style >= len(s.cells) {
		return cellStyle{}
	}
	id, font := int(s.cells[style][0]), int(s.cells[style][1])
	format, own := s.formats[id]
	if !own {
		format = builtinFormat(id)
	}
	return cellStyle{format, marks(s.fonts).Has(font)}
}

// truth is a boolean cell as spreadsheets show it: as 1 it would pass for a number.
func truth(is bool) string {
	if is {
		return "TRUE"
	}
	return "FALSE"
}
