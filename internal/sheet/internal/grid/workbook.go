package grid

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
)

// Book is an open workbook of any format. It supports one pass at a time.
type Book interface {
	// Worksheets lists the worksheets in order, including hidden ones. It is called only on the first Book opened for a
	// file; later Books are given its result.
	Worksheets() ([]*Worksheet, error)
	// Rows yields the records of a worksheet. It is fastest if worksheets are read in order.
	Rows(s *Worksheet, fn func(*Record) error) error
	io.Closer
}

type Worksheet struct {
	Name   string
	Hidden bool
	Meant  indexSet // the columns that are mapped to a meaning

	// The worksheet's location: a part of an .xlsx, a byte range of an .xls, or a table number in an .ods.
	part    string
	at, end int64
	merged  []packedArea // only for an .xlsx, which lists merged ranges after the rows
}

// addWorksheet appends a worksheet, making its name unique, because rows are identified by their worksheet's name.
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

// cellStyle has the parts of a cell's style that affect its meaning.
type cellStyle struct {
	format numberFormat
	struck bool
}

// styles is the style table of an .xlsx or an .xls, to which cells refer by index.
type styles struct {
	formats  map[int]numberFormat // the workbook's custom formats, by ID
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
	return cellStyle{format, indexSet(s.fonts).Has(font)}
}

// formatBool formats a boolean cell as TRUE or FALSE, because 1 would be mistaken for a number.
func formatBool(is bool) string {
	if is {
		return "TRUE"
	}
	return "FALSE"
}
