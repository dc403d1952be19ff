package grid

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
)

// area is a cell merged over several rows. A workbook stores its value in the first row, but users see it in all.
type area struct{ top, bottom, Column int }

// packedArea is an area packed into eight bytes, so that areas sort by their first row. Row numbers are below 2²⁴.
type packedArea uint64

func (a area) pack() packedArea {
	return packedArea(a.top)<<40 | packedArea(a.bottom)<<16 | packedArea(a.Column)
}

func (p packedArea) unpack() area {
	return area{int(p >> 40), int(p >> 16 & 0xffffff), int(p & 0xffff)}
}

// areas tracks a worksheet's merged ranges. The open ranges span the current row.
type areas struct {
	all  []packedArea // the ranges not yet reached, sorted
	open []OpenArea
}

type OpenArea struct {
	area
	Value  string
	struck bool
}

// begin opens an area whose first row is r. Areas do not overlap, so at most two are open per column: the area that has just
// ended, and the next.
func (a *areas) begin(next area, r *Record) {
	if next.Column < len(r.Cells) && len(a.open) < 2*MaxColumns {
		a.open = append(a.open, OpenArea{next, r.Cells[next.Column], r.struck.Has(next.Column)})
	}
}

// mark records in r, the next row, which of its cells are merged.
func (a *areas) mark(r *Record) {
	a.open = slices.DeleteFunc(a.open, func(o OpenArea) bool { return o.bottom < r.Line })
	for ; len(a.all) > 0 && a.all[0].unpack().top <= r.Line; a.all = a.all[1:] {
		if next := a.all[0].unpack(); next.top == r.Line {
			a.begin(next, r)
		}
	}
	r.Merged = a.open
	for _, o := range a.open {
		if o.struck {
			r.struck.Set(o.Column)
		}
	}
}

var errAreas = TooMany(maxAreas, "merged ranges")

// findMergedAreas finds the merged cells in a worksheet's XML. They are listed after the rows, and XML text never contains a "<", so
// it searches for their elements without parsing the rest.
func findMergedAreas(in io.Reader, most int) ([]packedArea, error) {
	const element, longest, window = "mergeCell ", 100, 1 << 16
	r := bufio.NewReaderSize(in, 2*window)
	var out []packedArea
	for {
		piece, err := r.Peek(window)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		i := bytes.Index(piece, []byte(element))
		done := len(piece) - len(element)
		switch {
		case i < 0 && err != nil:
			slices.Sort(out)
			return out, nil
		case i < 0:
		case i+longest > len(piece) && err == nil: // the element may continue past this piece
			done = i - 1
		default:
			done = i + len(element)
			if i == 0 || piece[i-1] != '<' && piece[i-1] != ':' {
				break
			}
			if a, ok := parseArea(piece[done:min(i+longest, len(piece))]); ok {
				out = append(out, a.pack())
			}
		}
		if len(out) > most {
			return nil, errAreas
		}
		_, _ = r.Discard(done) // cannot fail after Peek
	}
}

// parseArea reads `ref="A2:B9"/>`.
func parseArea(attributes []byte) (a area, ok bool) {
	attributes, _, _ = bytes.Cut(attributes, []byte(">"))
	_, ref, _ := bytes.Cut(attributes, []byte("ref="))
	first, last, _ := strings.Cut(string(bytes.Trim(ref, "\"'/ \r\n")), ":")
	a.Column, a.top = parseCellRef(first)
	_, a.bottom = parseCellRef(last)
	return a, a.top > 0 && a.bottom > a.top && a.bottom < 1<<24 && a.Column >= 0 && a.Column < MaxColumns
}

// parseCellRef parses "B7" or "$B$7". The column counts from 0, and is -1 if absent. The row counts from 1, and is 0 if absent.
func parseCellRef(ref string) (column, row int) {
	ref = strings.TrimPrefix(ref, "$")
	for i := 0; ref != "" && isLetter(ref[0]); i, ref = i+1, ref[1:] {
		if i == 3 {
			return -1, 0
		}
		column = column*26 + int(ref[0]|0x20-'a') + 1
	}
	return column - 1, WholeNumber(strings.TrimPrefix(ref, "$"))
}

func isLetter(b byte) bool { return b|0x20 >= 'a' && b|0x20 <= 'z' }
