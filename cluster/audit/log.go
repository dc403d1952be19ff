package audit

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/tlog"
)

// Entry is one action of a caller, or one refusal.
type Entry struct {
	At      time.Time `json:"at"`
	Process string    `json:"process"`
	By      string    `json:"by,omitempty"` // principal of a pass; "": not authenticated
	Roles   []string  `json:"roles,omitempty"`
	Did     string    `json:"did"`            // the route
	Code    string    `json:"code,omitempty"` // why it was refused
	Let     bool      `json:"let,omitempty"`  // it was let in all the same
	Person  string    `json:"person,omitempty"`
	Why     string    `json:"why,omitempty"`
	Count   int       `json:"count,omitempty"` // of the same within a second, where there were more than one

	Address string `json:"address,omitempty"` // the IP address of a member of staff; only auditors see it
}

// perSegment is how many entries a file holds at most: some 15 MiB.
const perSegment = 1 << 16

// hashFile holds the tree: the stored hashes of tlog, one after another.
const hashFile = "hashes"

// ErrDamaged is a log that does not begin as it ended.
var ErrDamaged = errors.New("the audit log has fewer entries than were written")

// Log is the log of one process.
type Log struct {
	dir      string
	expiring sync.Mutex // taken before mu
	periods  sync.Map   // a closed segment's first entry -> its span, so that a search by time opens no other index

	mu    sync.Mutex
	file  *os.File // the segment that is written to
	tree  reader
	edge  edge
	n     int64 // entries of all segments
	first int64 // entry of the open segment
	size  int64 // bytes of it
	index index // of it
}

func segment(dir string, first int64) string { return numberedPath(dir, first, ".log") }

func numberedPath(dir string, n int64, ext string) string {
	return filepath.Join(dir, fmt.Sprintf("%016d%s", n, ext))
}

// segments are the first entries of the files, in order.
func segments(dir string) ([]int64, error) { return numbered(dir, ".log") }

func numbered(dir, ext string) (out []int64, err error) {
	names, err := fs.Glob(os.DirFS(dir), "*"+ext)
	for _, name := range names {
		if n, err := strconv.ParseInt(strings.TrimSuffix(name, ext), 10, 64); err == nil {
			out = append(out, n)
		}
	}
	slices.Sort(out)
	return out, err
}

// Open opens the log in a directory, or begins one. A last entry that a crash cut short is removed,
// because it was never acknowledged.
func Open(dir string) (_ *Log, err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	l := &Log{dir: dir}
	defer func() {
		if err != nil {
			err = errors.Join(err, l.Close())
		}
	}()
	if l.tree, err = openTree(dir, os.O_CREATE|os.O_RDWR); err != nil {
		return nil, err
	}
	all, err := segments(dir)
	if err != nil {
		return nil, err
	}
	l.first = slices.Max(append(all, l.tree.cut.Size))
	raw, err := os.ReadFile(segment(dir, l.first))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	raw = raw[:bytes.LastIndexByte(raw, '\n')+1]
	if l.file, err = os.OpenFile(segment(dir, l.first), os.O_CREATE|os.O_RDWR, 0o600); err != nil {
		return nil, err
	}
	if err = l.file.Truncate(int64(len(raw))); err != nil {
		return nil, err
	}
	if err = l.resume(raw); err != nil {
		return nil, err
	}
	return l, l.tidy()
}

// resume takes up the open segment, and adds the hashes that a crash kept from the tree.
func (l *Log) resume(raw []byte) error {
	hashed, err := l.tree.entries()
	if err != nil {
		return err
	}
	if l.first > hashed {
		return ErrDamaged
	}
	if l.edge, err = edgeOf(hashed, l.tree); err != nil {
		return err
	}
	l.n, l.size = l.first, int64(len(raw))
	l.index.read(0, raw)
	var more []byte
	for line := range bytes.Lines(raw) {
		if l.n >= hashed {
			more = l.edge.add(more, l.n, line[:len(line)-1])
		}
		l.n++
	}
	if l.n < hashed {
		return ErrDamaged
	}
	_, err = l.tree.f.WriteAt(more, l.tree.offset(hashed))
	return err
}

// Append writes entries; they are on disk when it returns.
func (l *Log) Append(entries []Entry) error {
	const usualLine = 384 // bytes
	lines := make([]byte, 0, usualLine*len(entries))
	for i := range entries {
		raw, err := json.Marshal(&entries[i])
		if err != nil {
			return err
		}
		lines = append(append(lines, raw...), '\n')
	}
	return l.appendLines(lines)
}

// appendLines is Append of whole lines.
func (l *Log) appendLines(lines []byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file == nil {
		return os.ErrClosed
	}
	for len(lines) > 0 {
		if l.n == l.first+perSegment {
			if err := l.rotate(); err != nil {
				return err
			}
		}
		end := 0
		for room := l.first + perSegment - l.n; room > 0 && end < len(lines); room-- {
			end += bytes.IndexByte(lines[end:], '\n') + 1
		}
		if err := l.write(lines[:end]); err != nil {
			return err
		}
		lines = lines[end:]
	}
	return nil
}

func (l *Log) write(all []byte) error {
	// The entries first: a tree without them would look as if they had been removed.
	if _, err := l.file.WriteAt(all, l.size); err != nil {
		return err
	}
	if err := l.file.Sync(); err != nil {
		return err
	}
	var hashes []byte
	next, n := l.edge, l.n
	for line := range bytes.Lines(all) {
		hashes = next.add(hashes, n, line[:len(line)-1])
		n++
	}
	if _, err := l.tree.f.WriteAt(hashes, l.tree.offset(l.n)); err != nil {
		return err
	}
	l.index.readWritten(int(l.size), all)
	l.edge, l.n, l.size = next, n, l.size+int64(len(all))
	return l.tree.f.Sync()
}

// rotate closes a segment, with its index, and begins the next.
func (l *Log) rotate() error {
	if err := l.index.write(indexOf(segment(l.dir, l.first))); err != nil {
		return err
	}
	next, err := os.OpenFile(segment(l.dir, l.n), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	old := l.file
	l.file, l.first, l.size, l.index = next, l.n, 0, index{}
	return old.Close()
}

// Mark is how many entries there are, and the hash of them all, for a witness.
func (l *Log) Mark(process string) (m Mark, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file == nil {
		return m, os.ErrClosed
	}
	m, err = markOf(l.n, l.tree)
	m.Log = process
	return m, err
}

// Proof shows that the log of n entries begins with the log of before entries. There is none from
// before the cut.
func (l *Log) Proof(n, before int64) (tlog.TreeProof, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file == nil {
		return nil, os.ErrClosed
	}
	if before < l.tree.cut.Size {
		return nil, nil
	}
	return tlog.ProveTree(n, before, l.tree)
}

// Close may be called twice.
func (l *Log) Close() (err error) {
	l.expiring.Lock()
	defer l.expiring.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file != nil {
		err = l.file.Close()
	}
	if l.tree.f != nil {
		err = errors.Join(err, l.tree.f.Close())
	}
	l.file, l.tree.f = nil, nil
	return err
}
