package upload

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/klauspost/compress/s2"

	"qianma/cluster/seal"
	"qianma/internal/sheet"
)

// A spooled file's rows are stored in blocks, one for each batch, so that any batch can be resent without
// reading the batches before it:
//
//	length(4) checksum(4) key(8) sealed s2 of: row …
//	row = number line worksheet json cells state [swab], and of a row that is not sent code message fix
//
// Numbers are uvarints, and strings are prefixed with their length. key identifies the key in the spool's key
// ring that encrypted the block.

// blockHead is the size of a block's header: length, checksum and key.
const blockHead = 16

// maxBlock bounds the size of a block on disk. A greater length means that the file is corrupt.
const maxBlock = 64 << 20

const (
	rowToSend = iota
	rowRejected
	rowOmitted // since format 4
	rowWarned  // since format 5: it is sent, and has code, message and fix
)

// rowPaths are the endpoints to which a single row may be routed. A row's state byte holds index*pathStep +
// state, where index is the position of the row's path in rowPaths.
var rowPaths = []string{"", sheet.FindingsPath, registrationsPath}

const pathStep = 4

// rowHasSwab is added to the state byte when one more string follows it (since format 6). For a result, the string is
// the swab of the same row. For a rejected row it is sheet.Row.Held, which release 0.6 ignores.
const rowHasSwab = 64

var registrationsPath = sheet.Kinds["registrations"].Path

var errDamaged = errors.New("the spool's copy of the file is damaged; upload the file again")

// associatedData binds an encrypted block to its spool entry and its index, so that blocks cannot be swapped.
func associatedData(entry string, n int) []byte {
	return binary.AppendUvarint([]byte(entry), uint64(n))
}

// blockWriter writes the rows of a file.
type blockWriter struct {
	out    *bufio.Writer
	ring   *seal.Ring
	entry  string
	raw    []byte
	packed []byte
	rows   int // rows in the current block
	blocks int // blocks written so far
}

// add appends a row, and flushes the block when it is full.
func (w *blockWriter) add(r *sheet.Row) error {
	w.raw = appendRow(w.raw, r)
	w.rows++
	if w.rows == batchRows {
		return w.flush()
	}
	return nil
}

func (w *blockWriter) flush() error {
	if w.rows == 0 {
		return nil
	}
	w.packed = s2.Encode(w.packed[:cap(w.packed)], w.raw) //lint:ignore SA1019 S2 is the stored format
	err := w.write(w.packed)
	w.raw, w.rows = w.raw[:0], 0
	return err
}

// write encrypts the compressed rows, and appends them as the next block.
func (w *blockWriter) write(packed []byte) error {
	key, sealed := w.ring.Seal(packed, associatedData(w.entry, w.blocks))
	w.blocks++
	head := make([]byte, blockHead)
	binary.LittleEndian.PutUint32(head, uint32(len(sealed)))
	binary.LittleEndian.PutUint32(head[4:], crc32.ChecksumIEEE(sealed))
	copy(head[8:], key)
	_, err := w.out.Write(head)
	if err == nil {
		_, err = w.out.Write(sealed)
	}
	return err
}

// blocks reads the blocks of a file. It is safe for concurrent use.
type blocks struct {
	file  *os.File
	ring  *seal.Ring
	entry string
	at    []int64 // the file offset of each block
}

// openBlocks opens the blocks of the spool entry in the directory home.
func openBlocks(home string) (*blocks, error) {
	f, err := os.Open(filepath.Join(home, blocksFile))
	if err != nil {
		return nil, err
	}
	b := &blocks{file: f, entry: filepath.Base(home)}
	if b.at, err = blockOffsets(f, blockHead); err == nil {
		b.ring, err = openRing(filepath.Dir(home))
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return b, nil
}

// blockOffsets returns the offset of each block in a file. head is the size of a block's header.
func blockOffsets(f io.ReaderAt, head int64) (all []int64, err error) {
	for at := int64(0); ; {
		var length [4]byte
		switch _, err := f.ReadAt(length[:], at); {
		case errors.Is(err, io.EOF):
			return all, nil
		case err != nil:
			return nil, err
		}
		all = append(all, at)
		at += head + int64(binary.LittleEndian.Uint32(length[:]))
	}
}

func (b *blocks) close() error { return b.file.Close() }

// rows reads the rows of one block.
func (b *blocks) rows(n int) ([]sheet.Row, error) {
	head, sealed, err := readBlock(b.file, b.at[n], blockHead)
	if err != nil {
		return nil, err
	}
	packed, err := b.ring.Open(string(head[8:]), sealed, associatedData(b.entry, n))
	if errors.Is(err, seal.ErrKey) {
		return nil, errSealed(err)
	}
	if err != nil {
		return nil, errDamaged
	}
	raw, err := s2.Decode(nil, packed)
	if err != nil {
		return nil, errDamaged
	}
	return decodeRows(raw)
}

// readBlock reads the block at an offset, and verifies its checksum. size is the size of the header.
func readBlock(f io.ReaderAt, at int64, size int) (head, body []byte, err error) {
	head = make([]byte, size)
	if _, err := f.ReadAt(head, at); err != nil {
		return nil, nil, fmt.Errorf("%w (%w)", errDamaged, err)
	}
	length := binary.LittleEndian.Uint32(head)
	if length > maxBlock || length == 0 { // a zero-filled header would pass the checksum
		return nil, nil, errDamaged
	}
	body = make([]byte, length)
	if _, err := f.ReadAt(body, at+int64(size)); err != nil {
		return nil, nil, fmt.Errorf("%w (%w)", errDamaged, err)
	}
	if crc32.ChecksumIEEE(body) != binary.LittleEndian.Uint32(head[4:]) {
		return nil, nil, errDamaged
	}
	return head, body, nil
}

func appendRow(dst []byte, r *sheet.Row) []byte {
	dst = binary.AppendUvarint(dst, uint64(r.Number))
	dst = binary.AppendUvarint(dst, uint64(r.Line))
	dst = appendText(dst, r.Sheet)
	dst = appendText(dst, r.JSON)
	dst = binary.AppendUvarint(dst, uint64(len(r.Cells)))
	for _, cell := range r.Cells {
		dst = appendText(dst, cell)
	}
	path := pathStep * byte(slices.Index(rowPaths, r.Path))
	why, state := cmp.Or(r.Reject, r.Warning), path+rowRejected
	switch {
	case why == nil:
		state = path + rowToSend
	case r.Reject == nil:
		state = path + rowWarned
	case why.Omitted:
		state = path + rowOmitted
	}
	attached := r.Registration
	if r.Reject != nil {
		attached = r.Held
	}
	if attached == nil {
		dst = append(dst, state)
	} else {
		dst = appendText(append(dst, state+rowHasSwab), attached)
	}
	if why == nil {
		return dst
	}
	dst = appendText(dst, why.Code)
	dst = appendText(dst, why.Message)
	return appendText(dst, why.Fix)
}

func appendText[T string | []byte](dst []byte, s T) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(s))), s...)
}

// decoder reads what appendRow wrote. After invalid input, bad stays set and every read returns zero.
type decoder struct {
	raw []byte
	bad bool
}

func (d *decoder) number() int {
	n, w := binary.Uvarint(d.raw)
	if w <= 0 || n > 1<<40 {
		d.raw, d.bad = nil, true
		return 0
	}
	d.raw = d.raw[w:]
	return int(n)
}

func (d *decoder) text() []byte {
	n := d.number()
	if n > len(d.raw) {
		d.raw, d.bad = nil, true
		return nil
	}
	s := d.raw[:n:n]
	d.raw = d.raw[n:]
	return s
}

func decodeRows(raw []byte) ([]sheet.Row, error) {
	d := decoder{raw: raw}
	rows := make([]sheet.Row, 0, min(batchRows, len(raw)/64))
	for len(d.raw) > 0 {
		r := sheet.Row{Number: d.number(), Line: d.number(), Sheet: string(d.text())}
		r.JSON = d.text()
		if len(r.JSON) == 0 {
			r.JSON = nil
		}
		n := d.number()
		if n > len(d.raw) {
			return nil, errDamaged
		}
		r.Cells = make([]string, n)
		for i := range r.Cells {
			r.Cells[i] = string(d.text())
		}
		state := d.number()
		if state >= rowHasSwab {
			state, r.Registration = state-rowHasSwab, d.text()
		}
		if state/pathStep >= len(rowPaths) {
			return nil, errDamaged
		}
		r.Path, state = rowPaths[state/pathStep], state%pathStep
		if state != rowToSend {
			r.Reject = &sheet.Reject{Row: r.Number, Code: string(d.text()), Message: string(d.text()), Fix: string(d.text()), Omitted: state == rowOmitted}
		}
		if state == rowRejected {
			r.Held, r.Registration = r.Registration, nil
		}
		if state == rowWarned {
			r.Reject, r.Warning = nil, r.Reject
		}
		rows = append(rows, r)
	}
	if d.bad {
		return nil, errDamaged
	}
	return rows, nil
}

// sumOf returns a checksum of the rows' JSON and line numbers. It shows whether two readings of a file
// produced the same batch.
func sumOf(rows []sheet.Row) (sum uint32) {
	var position []byte
	for i := range rows {
		r := &rows[i]
		position = binary.AppendUvarint(binary.AppendUvarint(position[:0], uint64(r.Line)), uint64(len(r.JSON)))
		sum = crc32.Update(crc32.Update(sum, crc32.IEEETable, position), crc32.IEEETable, r.JSON)
	}
	return sum
}
