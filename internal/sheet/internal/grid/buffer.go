package grid

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
)

// buffer is written sequentially and read at random offsets. Its start and its last block are in memory. The middle is in an
// unlinked temporary file, which leaves nothing behind when the process is killed.
type buffer struct {
	what   string // names the content in error messages
	limits Limits
	blocks [][]byte
	file   *os.File
	last   []byte
	size   int64
}

const blockSize = 64 << 10

func (b *buffer) Write(p []byte) (int, error) {
	if b.size+int64(len(p)) > b.limits.buffer {
		return 0, PastLimit(`%s: more than %d MiB; save the table as "CSV UTF-8"`, b.what, b.limits.buffer>>20)
	}
	for rest := p; len(rest) > 0; {
		if len(b.last) == blockSize {
			if err := b.flush(); err != nil {
				return len(p) - len(rest), localError{fmt.Errorf("no room for a temporary file (%w); name another folder in TMPDIR", err)}
			}
		}
		n := min(len(rest), blockSize-len(b.last))
		b.last, rest = append(b.last, rest[:n]...), rest[n:]
		b.size += int64(n)
	}
	return len(p), nil
}

// localError is caused by this machine, not by the file.
type localError struct{ error }

func (b *buffer) flush() (err error) {
	if b.size <= b.limits.resident {
		b.blocks, b.last = append(b.blocks, b.last), make([]byte, 0, blockSize)
		return nil
	}
	if b.file == nil {
		if b.file, err = os.CreateTemp("", "qianma-"); err != nil {
			return err
		}
		if err := os.Remove(b.file.Name()); err != nil {
			return err
		}
	}
	if _, err := b.file.WriteAt(b.last, b.size-blockSize); err != nil {
		return err
	}
	b.last = b.last[:0]
	return nil
}

func (b *buffer) ReadAt(p []byte, at int64) (n int, err error) {
	last := b.size - int64(len(b.last))
	for n < len(p) && err == nil {
		var k int
		switch {
		case at < 0 || at >= b.size:
			err = io.EOF
		case at >= last:
			k = copy(p[n:], b.last[at-last:])
		case at/blockSize < int64(len(b.blocks)):
			k = copy(p[n:], b.blocks[at/blockSize][at%blockSize:])
		default:
			k, err = b.file.ReadAt(p[n:n+int(min(int64(len(p)-n), last-at))], at)
		}
		n, at = n+k, at+int64(k)
	}
	return n, err
}

func (b *buffer) Close() error {
	if b.file == nil {
		return nil
	}
	return b.file.Close()
}

// sharedStrings is a workbook's string table, to which cells refer by index. A workbook of a million people has several
// million entries.
type sharedStrings struct {
	text    buffer // the strings, concatenated
	ends    buffer // four bytes per string: its end offset, and struckBit
	count   int
	scratch []byte
}

const struckBit = 1 << 31

func newSharedStrings(l Limits) *sharedStrings {
	const what = "the shared strings of the workbook"
	return &sharedStrings{text: buffer{what: what, limits: l}, ends: buffer{what: what, limits: l}, scratch: make([]byte, 8)}
}

func (s *sharedStrings) add(text []byte, struck bool) error {
	if s.count == maxShared {
		return TooMany(maxShared, "shared strings")
	}
	if _, err := s.text.Write(text); err != nil {
		return err
	}
	end := uint32(s.text.size)
	if struck {
		end |= struckBit
	}
	s.count++
	_, err := s.ends.Write(binary.LittleEndian.AppendUint32(s.scratch[:0], end))
	return err
}

var errNoString = damaged(errors.New("a cell names a text that is not there"))

func (s *sharedStrings) get(i int) (text string, struck bool, err error) {
	if i < 0 || i >= s.count {
		return "", false, errNoString
	}
	ends := s.scratch[:8] // the end offsets of strings i-1 and i
	if clear(ends); i == 0 {
		_, err = s.ends.ReadAt(ends[4:], 0)
	} else {
		_, err = s.ends.ReadAt(ends, int64(i-1)*4)
	}
	if err != nil {
		return "", false, err
	}
	from, to := binary.LittleEndian.Uint32(ends)&^struckBit, binary.LittleEndian.Uint32(ends[4:])
	n := int(to&^struckBit - from)
	if n > cap(s.scratch) {
		s.scratch = make([]byte, 2*n)
	}
	_, err = s.text.ReadAt(s.scratch[:n], int64(from))
	return string(s.scratch[:n]), to&struckBit != 0, err
}

func (s *sharedStrings) Close() error { return errors.Join(s.text.Close(), s.ends.Close()) }
