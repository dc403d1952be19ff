package grid

import (
	"bufio"
	"encoding/binary"
	"io"
	"unicode/utf16"
)

// The BIFF record types that affect cells.
const (
	recFormula  = 0x0006
	recEnd      = 0x000a
	recNote     = 0x001c
	recObject   = 0x005d
	recText     = 0x01b6
	recDate     = 0x0022
	recLocked   = 0x002f
	recFont     = 0x0031
	recContinue = 0x003c
	recCode     = 0x0042
	recColumns  = 0x007d
	recSheet    = 0x0085
	recNumbers  = 0x00bd
	recRich     = 0x00d6
	recStyle    = 0x00e0
	recMerged   = 0x00e5
	recTexts    = 0x00fc
	recShared   = 0x00fd
	recNumber   = 0x0203
	recLabel    = 0x0204
	recBoolErr  = 0x0205
	recString   = 0x0207
	recRow      = 0x0208
	recRK       = 0x027e
	recFormat   = 0x041e
	recBegin    = 0x0809
)

// biffReader reads the records that an .xls is made of.
type biffReader struct {
	stream  io.ReaderAt
	in      *bufio.Reader
	scratch []byte

	// The current record, and its start and end offsets in the stream.
	kind    uint16
	data    []byte
	at, end int64
}

func newBIFFReader(stream io.ReaderAt) *biffReader {
	return &biffReader{stream: stream, in: bufio.NewReaderSize(nil, 32<<10), scratch: make([]byte, 1<<16)}
}

// seek positions the reader at offset from, and limits it to offset to.
func (r *biffReader) seek(from, to int64) {
	r.in.Reset(io.NewSectionReader(r.stream, from, to-from))
	r.end = from
}

func (r *biffReader) next() error {
	_, err := io.ReadFull(r.in, r.scratch[:4])
	if err == nil {
		r.kind, r.data = binary.LittleEndian.Uint16(r.scratch), r.scratch[:binary.LittleEndian.Uint16(r.scratch[2:])]
		r.at, r.end = r.end, r.end+4+int64(len(r.data))
		_, err = io.ReadFull(r.in, r.data)
	}
	return damaged(err)
}

// substream calls fn for each record of a worksheet or of the workbook, from its begin record to its end record. For an
// embedded chart, fn sees only the first record.
func (r *biffReader) substream(fn func() error) error {
	for depth := 0; ; {
		if err := r.next(); err != nil {
			return err
		}
		kind := r.kind
		if depth <= 1 {
			if err := fn(); err != nil {
				return err
			}
		}
		switch kind {
		case recBegin:
			depth++
		case recEnd:
			if depth--; depth <= 0 {
				return nil
			}
		}
	}
}

// uint16At returns the uint16 at an offset in the record, or 0 if the record is too short.
func (r *biffReader) uint16At(at int) int {
	if at+2 > len(r.data) {
		return 0
	}
	return int(binary.LittleEndian.Uint16(r.data[at:]))
}

// continued advances to the next record if that is a CONTINUE record, and reports whether it did.
func (r *biffReader) continued() bool {
	head, err := r.in.Peek(2)
	return err == nil && binary.LittleEndian.Uint16(head) == recContinue && r.next() == nil
}

// take consumes an integer of n bytes, which never spans two records.
func (r *biffReader) take(n int) (v int, ok bool) {
	for len(r.data) == 0 && r.continued() {
	}
	if len(r.data) < n {
		return 0, false
	}
	for i, b := range r.data[:n] {
		v |= int(b) << (8 * i)
	}
	r.data = r.data[n:]
	return v, true
}

// skip skips n bytes.
func (r *biffReader) skip(n int) {
	for n > len(r.data) {
		if n, r.data = n-len(r.data), nil; !r.continued() {
			return
		}
	}
	r.data = r.data[n:]
}

// unicodeString consumes a string of n characters, starting at its flags. struck reports whether it uses any of the given
// fonts.
func (r *biffReader) unicodeString(n int, fonts indexSet) (text string, struck bool) {
	flags, _ := r.take(1) // a truncated string is read as far as it goes
	var runs, phonetic int
	if flags&8 != 0 {
		runs, _ = r.take(2)
	}
	if flags&4 != 0 {
		phonetic, _ = r.take(4)
	}
	var units []uint16
	for width := 1 + flags&1; len(units) < n; {
		if len(r.data) == 0 { // a CONTINUE record restates the character width
			flags, _ = r.take(1)
			width = 1 + flags&1
		}
		unit, ok := r.take(width)
		if !ok {
			break
		}
		units = append(units, uint16(unit))
	}
	for range runs {
		run, ok := r.take(4) // the run's start and font
		if !ok {
			break
		}
		struck = struck || run&0xffff < n && fonts.Has(run>>16)
	}
	r.skip(phonetic)
	return string(utf16.Decode(units)), struck
}
