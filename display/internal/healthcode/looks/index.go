package looks

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"time"

	"qianma/display/internal/jobs"
)

// A large file of looks has an index beside it, which covers its beginning. A search reads the lines
// that the index names, and scans the rest. An index is a sequence of big-endian 64-bit words:
//
//	how many bytes it covers
//	a checksum of the last of those bytes, which fails once the file was rewritten
//	for each line, sorted: 16 bits of a hash of the person, then the line's offset
//
// It names nobody, and can be deleted at any time.
const (
	indexSuffix = ".index1"
	wordSize    = 8
	headerWords = 2
	offsetBits  = 48
	// maxUnindexed is how many bytes of a file may be unindexed before the index is extended.
	maxUnindexed = 128 << 10
	checkedBytes = 512
)

// firstEntry returns the index entry for a person at offset 0. Adding a line's offset gives that line's entry.
func firstEntry(person []byte) uint64 { return uint64(crc32.ChecksumIEEE(person)) << offsetBits }

func checksum(looks io.ReaderAt, covered int64) (uint64, error) {
	last := make([]byte, min(covered, checkedBytes))
	_, err := looks.ReadAt(last, covered-int64(len(last)))
	return uint64(crc32.ChecksumIEEE(last)), err
}

// index is an open index. The zero index covers nothing.
type index struct {
	file    *os.File
	covered int64
	entries int
	err     error // the first read error
}

// openIndex returns the index of an open file, or the zero index if the index is missing or outdated.
func openIndex(looks *os.File) *index {
	file, err := os.Open(looks.Name() + indexSuffix)
	if err != nil {
		return &index{}
	}
	x := &index{file: file}
	size, seekErr := file.Seek(0, io.SeekEnd)
	x.covered, x.entries = int64(x.word(0)%(1<<offsetBits)), int(size/wordSize)-headerWords
	sum, readErr := checksum(looks, x.covered)
	if sum != x.word(1) || errors.Join(seekErr, readErr, x.err) != nil {
		x.close()
		return &index{}
	}
	return x
}

func (x *index) close() {
	if x.file != nil {
		_ = x.file.Close() // it was only read
	}
}

func (x *index) word(i int) uint64 {
	var raw [wordSize]byte
	if x.err == nil {
		_, x.err = x.file.ReadAt(raw[:], int64(i)*wordSize)
	}
	return binary.BigEndian.Uint64(raw[:])
}

// offsets returns where a person's lines begin, in order. Some may be other people's.
func (x *index) offsets(person string) (found []int64, err error) {
	first := firstEntry([]byte(person))
	for i := sort.Search(x.entries, func(i int) bool { return x.word(headerWords+i) >= first }); i < x.entries; i++ {
		offset := x.word(headerWords+i) - first
		if offset >= 1<<offsetBits {
			break
		}
		found = append(found, int64(offset))
	}
	return found, x.err
}

// candidateLines returns the lines of a file that may be a person's.
func candidateLines(looks *os.File, person string) (io.Reader, error) {
	x := openIndex(looks)
	defer x.close()
	offsets, err := x.offsets(person)
	if err != nil {
		return nil, err
	}
	var indexed bytes.Buffer
	for _, offset := range offsets {
		line, err := bufio.NewReaderSize(io.NewSectionReader(looks, offset, x.covered-offset), 256).ReadBytes('\n')
		if err != nil && err != io.EOF {
			return nil, err
		}
		indexed.Write(line)
	}
	_, err = looks.Seek(x.covered, io.SeekStart)
	return io.MultiReader(&indexed, looks), err
}

// indexJob extends the indexes, one file a step.
func (l *log) indexJob() jobs.Job {
	return jobs.Job{Name: "index-looks", Every: time.Minute, Share: 0.05, Begin: func() jobs.Step {
		files, _ := fs.Glob(os.DirFS(l.dir), "*/*.jsonl") // the pattern is well-formed
		return func(context.Context) (done bool, err error) {
			if len(files) == 0 {
				return true, nil
			}
			path := filepath.Join(l.dir, files[0])
			files = files[1:]
			if err := l.extendIndex(path); !errors.Is(err, fs.ErrNotExist) { // else its day has expired
				return false, err
			}
			return false, nil
		}
	}}
}

// extendIndex extends a file's index to the end of the file, if more than maxUnindexed bytes are not covered.
func (l *log) extendIndex(path string) error {
	l.files.Lock()
	defer l.files.Unlock()
	looks, err := os.Open(path)
	if err != nil {
		return err
	}
	defer looks.Close()
	old := openIndex(looks)
	defer old.close()
	size, err := looks.Seek(0, io.SeekEnd)
	if err != nil || size-old.covered <= maxUnindexed {
		return err
	}
	words := make([]uint64, headerWords+old.entries)
	if old.file != nil {
		if err := binary.Read(io.NewSectionReader(old.file, 0, int64(len(words))*wordSize), binary.BigEndian, words); err != nil {
			return err
		}
	}
	if words, err = appendEntries(words, looks, old.covered, size); err != nil {
		return err
	}
	slices.Sort(words[headerWords:])
	words[0] = uint64(size)
	if words[1], err = checksum(looks, size); err != nil {
		return err
	}
	return writeIndex(path+indexSuffix, words)
}

// appendEntries appends an index entry for each line of looks between the offsets from and to.
func appendEntries(words []uint64, looks io.ReaderAt, from, to int64) ([]uint64, error) {
	lines := bufio.NewReader(io.NewSectionReader(looks, from, to-from))
	offset := from
	for {
		line, err := lines.ReadBytes('\n')
		if err != nil && err != io.EOF {
			return nil, err
		}
		if _, rest, ok := bytes.Cut(line, []byte(`"person":"`)); ok {
			person, _, _ := bytes.Cut(rest, []byte(`"`))
			words = append(words, firstEntry(person)+uint64(offset))
		}
		if err == io.EOF {
			return words, nil
		}
		offset += int64(len(line))
	}
}

func writeIndex(path string, words []uint64) error {
	file, err := os.OpenFile(path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(binary.Write(file, binary.BigEndian, words), file.Sync(), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}
