package grid

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/richardlehane/mscfb"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
)

// xlsBook is a workbook of Excel 97 to 2003 (BIFF8), or of Excel 5 and 95, as old
// laboratory systems write it.
type xlsBook struct {
	styles
	stream         *buffer
	r              *biffReader
	legacyEncoding encoding.Encoding // the text encoding of Excel 5 and 95; nil means UTF-16
	shared         *sharedStrings
	sheets         []*Worksheet
}

// xlsColumns is the number of columns in an .xls worksheet.
const xlsColumns = 256

var (
	errLocked      = errors.New("the workbook is locked with a password; open it, remove the password and save it")
	errNoWorksheet = notTable("an Office file without a worksheet")
)

func (in Input) XLS() (Book, error) {
	b := &xlsBook{stream: &buffer{what: "the workbook", limits: in.Limits}, shared: newSharedStrings(in.Limits)}
	b.r = newBIFFReader(b.stream)
	err := in.copyWorkbookStream(b.stream)
	if err == nil {
		err = b.readGlobals()
	}
	if err != nil {
		return nil, errors.Join(err, b.Close())
	}
	return b, nil
}

func (b *xlsBook) Close() error { return errors.Join(b.stream.Close(), b.shared.Close()) }

// copyWorkbookStream extracts the BIFF stream from the compound file, which is a small file system.
func (in Input) copyWorkbookStream(to io.Writer) error {
	f, err := in.randomAccess()
	if err != nil {
		return err
	}
	defer f.Close()
	files, err := readDirectory(f, maxCompoundDirectory, mscfb.New)
	if err != nil {
		return damaged(err)
	}
	notFound := errNoWorksheet
	var stream *mscfb.File
	for _, entry := range files.File {
		switch name := strings.ToLower(entry.Name); {
		case len(entry.Path) > 0: // an embedded object's stream
		case name == "workbook", name == "book" && stream == nil: // if both exist, they have the same content
			stream = entry
		case name == "encryptedpackage":
			return errLocked
		case name == "worddocument":
			notFound = notTable("a Word document")
		}
	}
	if stream == nil {
		return notFound
	}
	_, err = io.Copy(to, io.LimitReader(stream, f.size)) // the sector chain may have a cycle
	return damaged(err)
}

// readGlobals reads the records that all worksheets share.
func (b *xlsBook) readGlobals() error {
	r := b.r
	r.seek(0, b.stream.size)
	return r.substream(func() (err error) {
		switch r.kind {
		case recBegin:
			if r.at == 0 && r.uint16At(0) < 0x600 {
				b.legacyEncoding = simplifiedchinese.GB18030
			}
		case recCode:
			if e, ok := codePages[r.uint16At(0)]; ok && b.legacyEncoding != nil {
				b.legacyEncoding = e
			}
		case recLocked:
			return errLocked
		case recDate:
			b.from1904 = r.uint16At(0) == 1
		case recFont:
			if len(b.fonts) == 4 { // BIFF skips font index 4
				b.fonts = append(b.fonts, false)
			}
			b.fonts = append(b.fonts, r.uint16At(2)&8 != 0)
		case recFormat:
			id, width := r.uint16At(0), 2
			if b.legacyEncoding != nil {
				width = 1
			}
			code, _ := b.text(2, width)
			b.addFormat(id, code)
		case recStyle:
			b.cells = append(b.cells, [2]int32{int32(r.uint16At(2)), int32(r.uint16At(0))})
		case recTexts:
			err = b.readShared()
		case recSheet:
			if s := (Worksheet{at: int64(r.uint16At(0) | r.uint16At(2)<<16), Hidden: r.uint16At(4)&3 != 0}); r.uint16At(4)>>8 == 0 { // no chart, no macros
				s.Name, _ = b.text(6, 1)
				b.sheets, err = addWorksheet(b.sheets, s)
			}
		}
		return cmp.Or(err, b.check())
	})
}

// codePages has the encodings of text that is not UTF-16. Any other code page is read as GB18030.
var codePages = map[int]encoding.Encoding{950: traditionalchinese.Big5, 1252: charmap.Windows1252}

// text consumes the string at an offset in the record. Its length prefix has width bytes, 1 or 2.
func (b *xlsBook) text(at, width int) (text string, struck bool) {
	b.r.skip(at)
	n, _ := b.r.take(width) // a missing length means an empty string
	if b.legacyEncoding == nil {
		return b.r.unicodeString(n, b.fonts)
	}
	s, err := b.legacyEncoding.NewDecoder().Bytes(b.r.data[:min(n, len(b.r.data))])
	if err != nil {
		return string(utf8.RuneError), false
	}
	return string(s), false
}

// readShared reads all shared strings. It ignores the declared count, which some programs get wrong.
func (b *xlsBook) readShared() error {
	b.r.skip(8)
	for {
		n, ok := b.r.take(2)
		if !ok {
			return nil
		}
		text, struck := b.r.unicodeString(n, b.fonts)
		if err := b.shared.add([]byte(text), struck); err != nil {
			return err
		}
	}
}

// Worksheets ends each worksheet where the next begins, so that no record is read for two worksheets.
func (b *xlsBook) Worksheets() ([]*Worksheet, error) {
	end := b.stream.size
	for _, s := range slices.SortedFunc(slices.Values(b.sheets), func(a, b *Worksheet) int { return cmp.Compare(b.at, a.at) }) {
		if s.at >= end {
			return nil, damaged(errors.New("a worksheet has an invalid offset"))
		}
		s.end, end = end, s.at
	}
	return b.sheets, nil
}

// xlsIndex locates the rows of a worksheet. Programs write cells in any order, and merged ranges after the cells.
type xlsIndex struct {
	runs                      []cellRun // sorted by row
	merged                    []packedArea
	hiddenRows, hiddenColumns indexSet
	comments                  comments
	boxes                     []string
}

// cellRun is a range of the stream whose cells all belong to one row.
type cellRun struct{ row, from, to uint32 }

func (b *xlsBook) index(s *Worksheet) (*xlsIndex, error) {
	r, ix := b.r, &xlsIndex{}
	var run *cellRun
	var texts comments // texts of drawing objects by ID, to which a comment refers
	object := 0
	r.seek(s.at, s.end)
	err := r.substream(func() error {
		if run != nil {
			run.to = uint32(r.at)
		}
		switch r.kind {
		case recBegin:
			run = nil
		case recShared, recLabel, recRich, recNumber, recFormula, recRK, recNumbers, recBoolErr:
			if row := uint32(r.uint16At(0)); run == nil || run.row != row {
				ix.runs = append(ix.runs, cellRun{row: row, from: uint32(r.at)})
				run = &ix.runs[len(ix.runs)-1]
			}
		case recRow:
			const hidden, ownHeight = 0x20, 0x40
			if flags := r.uint16At(12); flags&hidden != 0 || flags&ownHeight != 0 && r.uint16At(6) == 0 {
				ix.hiddenRows.Set(r.uint16At(0))
			}
		case recColumns:
			if r.uint16At(8)&1 != 0 || r.uint16At(4) == 0 {
				ix.hiddenColumns.span(r.uint16At(0), r.uint16At(2)+1)
			}
		case recObject:
			object = r.uint16At(6)
		case recText:
			if n := r.uint16At(10); n > 0 {
				r.data = nil // the text is in the records that continue this one
				text, _ := r.unicodeString(n, nil)
				return texts.add(object, text)
			}
		case recNote:
			line, text := r.uint16At(0)+1, strings.Join(texts.byLine[r.uint16At(6)], " ")
			if b.legacyEncoding != nil {
				text, _ = b.text(4, 2)
			}
			delete(texts.byLine, r.uint16At(6))
			return ix.comments.add(line, text)
		case recMerged:
			for i := 2; i+8 <= len(r.data); i += 8 {
				if a := (area{r.uint16At(i) + 1, r.uint16At(i+2) + 1, r.uint16At(i + 4)}); a.bottom > a.top {
					ix.merged = append(ix.merged, a.pack())
				}
			}
		}
		switch {
		case len(ix.runs) > maxRuns:
			return TooMany(maxRuns, "cells that are not in the order of their rows")
		case len(ix.merged) > maxAreas:
			return errAreas
		}
		return nil
	})
	slices.SortFunc(ix.runs, func(a, b cellRun) int { return cmp.Or(cmp.Compare(a.row, b.row), cmp.Compare(a.from, b.from)) })
	slices.Sort(ix.merged)
	ix.boxes = texts.rest()
	return ix, err
}

func (b *xlsBook) Rows(s *Worksheet, fn func(*Record) error) error {
	ix, err := b.index(s)
	if err != nil {
		return err
	}
	r, merged := Record{hiddenColumns: ix.hiddenColumns}, areas{all: ix.merged}
	for runs := ix.runs; len(runs) > 0; {
		row := runs[0].row
		if r.begin(int(row)+1, 0); ix.hiddenRows.Has(int(row)) {
			r.look = lookHidden
		}
		for ; len(runs) > 0 && runs[0].row == row; runs = runs[1:] {
			if err := b.readRun(&r, runs[0]); err != nil {
				return err
			}
		}
		merged.mark(&r)
		r.Comments, r.Boxes, ix.boxes = ix.comments.take(r.Line), ix.boxes, nil
		if err := fn(&r); err != nil {
			return err
		}
	}
	return r.emitRemainingTexts(&ix.comments, ix.boxes, fn)
}

func (b *xlsBook) readRun(to *Record, run cellRun) error {
	r := b.r
	var column int // of the last cell: a formula's string result comes in a later record
	var style cellStyle
	put := func(cell string, struck bool) error {
		if column >= xlsColumns {
			return damaged(fmt.Errorf("row %d has a cell beyond the %d columns of a worksheet", to.Line, xlsColumns))
		}
		return to.put(column, cell, struck || style.struck)
	}
	for r.seek(int64(run.from), int64(run.to)); r.end < int64(run.to); {
		err := r.next()
		if err != nil {
			return err
		}
		switch r.kind {
		case recString:
			err = put(b.text(0, 2))
		case recLabel, recRich:
			column, style = r.uint16At(2), b.of(r.uint16At(4))
			err = put(b.text(6, 2))
		case recShared:
			column, style = r.uint16At(2), b.of(r.uint16At(4))
			text, struck, missing := b.shared.get(r.uint16At(6) | r.uint16At(8)<<16)
			err = cmp.Or(missing, put(text, struck))
		case recNumber, recFormula, recBoolErr:
			column, style = r.uint16At(2), b.of(r.uint16At(4))
			err = put(b.value(style.format), false)
		case recRK, recNumbers:
			for i := 4; i+6 <= len(r.data) && err == nil; i += 6 {
				column, style = r.uint16At(2)+i/6, b.of(r.uint16At(i))
				err = put(style.format.show(rk(r.data[i+2:]), b.from1904), false)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// value formats the current record's number, boolean or error.
func (b *xlsBook) value(format numberFormat) string {
	switch d := b.r.data; {
	case b.r.kind == recBoolErr && len(d) >= 8:
		return boolOrError(d[6], d[7] != 0)
	case len(d) < 14:
	case b.r.kind == recNumber || b.r.uint16At(12) != 0xffff:
		return format.show(math.Float64frombits(binary.LittleEndian.Uint64(d[6:])), b.from1904)
	case d[6] == 1 || d[6] == 2: // the other results of a formula are texts
		return boolOrError(d[8], d[6] == 2)
	}
	return ""
}

var errorCodes = map[byte]string{0x00: "#NULL!", 0x07: "#DIV/0!", 0x0f: "#VALUE!", 0x17: "#REF!", 0x1d: "#NAME?", 0x24: "#NUM!"}

func boolOrError(value byte, isError bool) string {
	if isError {
		return cmp.Or(errorCodes[value], "#N/A")
	}
	return formatBool(value != 0)
}

// rk decodes a four-byte RK number: an integer or the upper half of a float64, optionally multiplied by 100.
func rk(d []byte) float64 {
	bits := binary.LittleEndian.Uint32(d)
	v := math.Float64frombits(uint64(bits&^3) << 32)
	if bits&2 != 0 {
		v = float64(int32(bits) >> 2)
	}
	if bits&1 != 0 {
		v /= 100
	}
	return v
}
