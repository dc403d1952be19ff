package audit

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
)

// CopiesDir is the directory of a process that holds its copies of other logs. PROCESS/N
// below it is a log like any other; N rises when that process begins another log.
const CopiesDir = "audit-copies"

// Batch is entries that a log sends to the holder of its copy.
type Batch struct {
	Log    string    `json:"log"`
	After  Position  `json:"after"` // the position that the entries follow; the batch is ignored unless the copy ends there
	Lines  []byte    `json:"lines,omitempty"`
	End    Position  `json:"end"`              // the position after the entries; it does not match if they were changed on the sender's disk
	Anew   bool      `json:"anew,omitempty"`   // the copy is of another log: it is kept, and another begins
	Until  time.Time `json:"until,omitzero"`   // with these entries the copy has all until then
	Cut    Cut       `json:"cut,omitzero"`     // where the log begins; a copy that ends before it is kept, and another begins
	Rotate bool      `json:"rotate,omitempty"` // the entries begin a segment, so that log and copy expire alike
	Ended  time.Time `json:"ended,omitzero"`   // as in Coverage, of a copy that is handed over
	Holds  []Held    `json:"holds,omitempty"`  // as in Coverage
}

// Position is a number of entries, and the hash of them all.
type Position struct {
	Size int64     `json:"size"`
	Hash tlog.Hash `json:"hash"`
}

// CopyTo brings a copy up to date, through send, which returns where the copy ends. The log
// has all entries of the time before until.
func (l *Log) CopyTo(process string, until time.Time, held Position, send func(*Batch) (Position, error)) (Position, error) {
	for {
		b, err := l.batchAfter(held)
		if err != nil {
			return held, err
		}
		b.Log = process
		var last bool
		if b.Lines, last, err = l.linesAfter(b.After.Size); err != nil {
			return held, err
		}
		if last {
			b.Until = until
		}
		if b.End, err = l.position(b.After.Size + int64(bytes.Count(b.Lines, newline))); err != nil {
			return held, err
		}
		got, err := send(&b)
		if err != nil {
			return b.After, err
		}
		if got == b.End && last {
			return got, nil
		}
		held = got
	}
}

// batchAfter begins the batch for a copy that ends somewhere.
func (l *Log) batchAfter(held Position) (b Batch, err error) {
	cut := l.Cut()
	if b.After, err = l.position(max(held.Size, cut.Size)); err == nil && b.After != held {
		b.Cut, b.Anew = cut, held.Size >= cut.Size
		b.After, err = l.position(cut.Size)
	}
	if err != nil {
		return b, err
	}
	first, err := l.segmentOf(b.After.Size)
	b.Rotate = first == b.After.Size
	return b, err
}

// segmentOf is the first entry of the segment that has entry n.
func (l *Log) segmentOf(n int64) (int64, error) {
	l.mu.Lock()
	open := l.first
	l.mu.Unlock()
	if n >= open {
		return open, nil
	}
	all, err := segments(l.dir)
	if i, _ := slices.BinarySearch(all, n+1); i > 0 {
		return all[i-1], err
	}
	return 0, errors.Join(err, ErrDamaged)
}

var newline = []byte{'\n'}

// position returns the position after the first n entries, or after all if there are fewer.
func (l *Log) position(n int64) (p Position, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file == nil {
		return p, os.ErrClosed
	}
	if p.Size = min(n, l.n); p.Size > 0 {
		p.Hash, err = tlog.TreeHash(p.Size, l.tree)
	}
	return p, err
}

// positionWith is where the log would end with these lines.
func (l *Log) positionWith(lines []byte) Position {
	l.mu.Lock()
	e, n := l.edge, l.n
	l.mu.Unlock()
	var scratch []byte
	for line := range bytes.Lines(lines) {
		scratch = e.add(scratch[:0], n, line[:len(line)-1])
		n++
	}
	return Position{n, e.root(n)}
}

// batchBytes is the size from which a batch takes no further span.
const batchBytes = 1 << 20

// linesAfter reads some of the entries after the first n. last reports that no entry follows them.
func (l *Log) linesAfter(n int64) (lines []byte, last bool, err error) {
	l.mu.Lock()
	total := l.n
	l.mu.Unlock()
	if n >= total {
		return nil, true, nil
	}
	first, err := l.segmentOf(n)
	if err != nil {
		return nil, false, err
	}
	x, end, err := l.look(first, nil)
	if err != nil {
		return nil, false, err
	}
	spans := x.spans[min(int((n-first)/perSpan), len(x.spans)):]
	if len(spans) == 0 {
		return nil, false, ErrDamaged
	}
	begin := int64(spans[0].at)
	if i := slices.IndexFunc(spans, func(s span) bool { return int64(s.at) >= begin+batchBytes }); i > 0 {
		end = int64(spans[i].at)
	}
	f, err := os.Open(segment(l.dir, first))
	if err != nil {
		return nil, false, err
	}
	defer f.Close()
	lines = make([]byte, max(end-begin, 0))
	if _, err := f.ReadAt(lines, begin); err != nil {
		return nil, false, err
	}
	for range (n - first) % perSpan {
		_, lines, _ = bytes.Cut(lines, newline)
	}
	if len(lines) == 0 {
		return nil, false, ErrDamaged
	}
	return lines, n+int64(bytes.Count(lines, newline)) >= total, nil
}

// Coverage says for which time a copy has all that its log held.
type Coverage struct {
	Log   string    `json:"log"`
	First tlog.Hash `json:"first"`          // as in Mark
	Until time.Time `json:"until,omitzero"` // zero: it never caught up
	Ended time.Time `json:"ended,omitzero"` // when the process was found to have begun another log
	// Unread says that the copy could not be searched, and that no process has its log any more.
	Unread bool   `json:"unread,omitempty"`
	Size   int64  `json:"size,omitempty"`  // of the copy, in the answer to a search
	Holds  []Held `json:"holds,omitempty"` // the process's irreplaceable copies of other logs
}

const coverageFile = "coverage"

type logCopy struct {
	log *Log // nil: it cannot be opened
	dir string
	Coverage
}

// Copies are the copies that a process holds of other logs. No sender can shorten them.
type Copies struct {
	dir string

	mu     sync.Mutex
	byLog  map[string][]*logCopy // the oldest first
	closed bool
}

// OpenCopies opens the copies in a directory. A damaged copy is left unchanged, for Verify.
func OpenCopies(dir string) (*Copies, error) {
	c := &Copies{dir: dir, byLog: map[string][]*logCopy{}}
	logs, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, name := range logs {
		for {
			if _, err := os.Stat(c.next(name.Name())); err != nil {
				break
			}
			if _, err := c.open(name.Name()); err != nil {
				return nil, errors.Join(err, c.Close())
			}
		}
	}
	return c, nil
}

func (c *Copies) next(log string) string {
	return filepath.Join(c.dir, log, strconv.Itoa(len(c.byLog[log])))
}

// open opens the next copy of a log, or begins it.
func (c *Copies) open(log string) (*logCopy, error) {
	one := &logCopy{dir: c.next(log)}
	l, err := Open(one.dir)
	if err != nil && !errors.Is(err, ErrDamaged) {
		return nil, err
	}
	if err == nil {
		one.log = l
		if raw, err := os.ReadFile(filepath.Join(one.dir, coverageFile)); err == nil {
			_ = json.Unmarshal(raw, &one.Coverage) // without it the copy claims less
		}
	}
	one.Log = ProcessOf(log)
	c.byLog[log] = append(c.byLog[log], one)
	return one, nil
}

func plainName(log string) bool { return filepath.IsLocal(log) && filepath.Base(log) == log }

// Take adds a batch, and returns where the copy ends.
func (c *Copies) Take(b *Batch, now time.Time) (Position, error) {
	if !b.Cut.valid() || !plainName(b.Log) || len(b.Lines) > 0 && !bytes.HasSuffix(b.Lines, newline) {
		return Position{}, problem.New(problem.Malformed, "not entries of an audit log", "check that both processes run versions that belong together")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	one, err := c.current(b, now)
	if err != nil {
		return Position{}, err
	}
	if p := one.log.positionWith(nil); p != b.After {
		return p, nil
	}
	if one.log.positionWith(b.Lines) != b.End {
		return Position{}, problem.New(problem.Conflict, "the entries of "+b.Log+" are not those that it wrote", "find out which were changed: qianma audit verify")
	}
	if err := one.log.rotateIf(func(span) bool { return b.Rotate }); err != nil {
		return Position{}, err
	}
	if err := one.log.appendLines(b.Lines); err != nil {
		return Position{}, err
	}
	if b.Until.After(one.Until) {
		one.Until = b.Until
	}
	if !b.Ended.IsZero() {
		one.Ended = b.Ended
	}
	// An idle log costs no write: after a crash its copy claims less than it has.
	if one.noteHeld(b.Holds) || len(b.Lines) > 0 || !b.Ended.IsZero() {
		err = one.save()
	}
	return b.End, err
}

// current is the copy that a batch is for.
func (c *Copies) current(b *Batch, now time.Time) (*logCopy, error) {
	if c.closed {
		return nil, os.ErrClosed
	}
	if all := c.byLog[b.Log]; len(all) > 0 && all[len(all)-1].log != nil {
		last := all[len(all)-1]
		if b.Anew {
			last.Ended = now
		} else if last.log.positionWith(nil).Size >= b.Cut.Size {
			return last, nil
		}
		if err := last.save(); err != nil {
			return nil, err
		}
	}
	if err := b.Cut.Write(c.next(b.Log)); err != nil {
		return nil, err
	}
	return c.open(b.Log)
}

func (c *logCopy) save() error {
	m, err := c.log.Mark(c.Log)
	if err != nil {
		return err
	}
	c.First = m.First
	raw, err := json.Marshal(&c.Coverage)
	if err != nil {
		return err
	}
	return atomicfile.Replace(filepath.Join(c.dir, coverageFile), raw, 0o600)
}

// Search runs Log.Search on each copy, and returns the copies' coverage too. If a copy fails, it
// returns the error together with the other copies' results.
func (c *Copies) Search(q Query) (found Found, err error) {
	var all []logCopy
	c.mu.Lock()
	for _, one := range slices.Concat(slices.Collect(maps.Values(c.byLog))...) {
		all = append(all, *one)
	}
	c.mu.Unlock()
	for _, one := range all {
		if one.log != nil {
			one.Size = one.log.positionWith(nil).Size
			entries, failed := one.log.Search(q)
			if err = errors.Join(err, failed); failed == nil {
				entries = sortLines(append(found.Entries, entries...))
				found.Entries, found.Copies = entries[:min(len(entries), q.Most())], append(found.Copies, one.Coverage)
				continue
			}
		}
		if handedOver := filepath.Base(filepath.Dir(one.dir)) != one.Log; handedOver || !one.Ended.IsZero() {
			found.Copies = append(found.Copies, Coverage{Log: one.Log, Unread: true})
		}
	}
	return found, err
}

// Close may be called twice.
func (c *Copies) Close() (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, one := range slices.Concat(slices.Collect(maps.Values(c.byLog))...) {
		if one.log != nil && !c.closed {
			err = errors.Join(err, one.save(), one.log.Close())
		}
	}
	c.closed = true
	return err
}
