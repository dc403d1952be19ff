// Package minutes keeps counts by the minute for a month, in a folder with one file a day.
//
// It promises that a process that is killed loses its last minute at most, that the folder
// stays below a bound, and that a file of a later build is left as it is. It does not know what is counted, so the caller
// must withhold counts that could identify a person.
//
// A file is lines of JSON. The first one names the format; each of the others is a minute
// with the counts that have changed in it. A minute without a line was not counted.
package minutes

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	format      = 1
	daysKept    = 32      // a month, and the current day
	maxDayBytes = 8 << 20 // once a day's file has this size, later minutes are dropped
	extension   = ".jsonl"
	oneDay      = 24 * time.Hour
)

// Counts are numbers under names.
type Counts map[string]int

// Row is what was known at a minute.
type Row struct {
	At     time.Time
	AsOf   time.Time // when it was counted
	Counts Counts    // valid until the next row
}

// line is a minute as it is stored.
type line struct {
	At   int64 `json:"at"`    // minutes since 1970
	AsOf int64 `json:"as_of"` // likewise
	// If Whole is true, Set has all counts. Otherwise Set has the changes since the previous line, and 0
	// removes a count.
	Whole bool   `json:"whole,omitempty"`
	Set   Counts `json:"set,omitempty"`
}

type head struct {
	Format int `json:"format"`
}

// ErrLater is returned where today's file is of a later build.
var ErrLater = errors.New("minutes: the file of this day was written by a later build")

// Log is a folder of counts. It is safe for concurrent use.
type Log struct {
	dir string

	mu   sync.Mutex
	file *os.File
	day  int64 // of file, since 1970
	size int64
	last Counts // in the file's last line
}

// Open returns the log in dir. The first Add creates the folder.
func Open(dir string) *Log { return &Log{dir: dir} }

func (l *Log) path(day int64) string {
	return filepath.Join(l.dir, time.Unix(day*86400, 0).UTC().Format(time.DateOnly)+extension)
}

// Add keeps the counts of a minute.
func (l *Log) Add(at, asOf time.Time, counts Counts) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if day := at.Unix() / 86400; l.file == nil || day != l.day {
		if err := l.openDay(day); err != nil {
			return err
		}
	}
	next := line{At: at.Unix() / 60, AsOf: asOf.Unix() / 60, Whole: l.last == nil, Set: Counts{}}
	for name, n := range counts {
		if was, ok := l.last[name]; !ok || was != n {
			next.Set[name] = n
		}
	}
	for name := range l.last {
		if _, ok := counts[name]; !ok {
			next.Set[name] = 0
		}
	}
	raw, err := json.Marshal(&next)
	if err != nil || l.size+int64(len(raw)) > maxDayBytes {
		return err
	}
	n, err := l.file.Write(append(raw, '\n'))
	if l.size += int64(n); err != nil {
		return errors.Join(err, l.closeFile()) // the next minute begins behind the last whole line
	}
	l.last = maps.Clone(counts)
	return nil
}

// openDay opens a day's file for appending after its last complete line, and deletes expired files.
func (l *Log) openDay(day int64) error {
	if err := errors.Join(l.closeFile(), os.MkdirAll(l.dir, 0o700)); err != nil {
		return err
	}
	f, err := os.OpenFile(l.path(day), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	raw, err := io.ReadAll(io.LimitReader(f, 2*maxDayBytes))
	validBytes := int64(bytes.LastIndexByte(raw, '\n') + 1)
	if err == nil && validBytes > 0 && !hasKnownFormat(raw) {
		err = ErrLater
	}
	if err == nil {
		err = f.Truncate(validBytes)
	}
	if err == nil {
		_, err = f.Seek(validBytes, io.SeekStart)
	}
	if err == nil && validBytes == 0 {
		var n int
		n, err = fmt.Fprintf(f, "{\"format\":%d}\n", format)
		validBytes = int64(n)
	}
	if err != nil {
		return errors.Join(err, f.Close())
	}
	l.file, l.day, l.size, l.last = f, day, validBytes, nil
	return l.drop(day - daysKept)
}

func hasKnownFormat(raw []byte) bool {
	var h head
	first, _, _ := bytes.Cut(raw, []byte("\n"))
	return json.Unmarshal(first, &h) == nil && h.Format == format
}

// drop removes the files up to a day.
func (l *Log) drop(day int64) error {
	all, err := os.ReadDir(l.dir)
	for _, e := range all {
		if strings.HasSuffix(e.Name(), extension) && e.Name() <= filepath.Base(l.path(day)) {
			err = errors.Join(err, os.Remove(filepath.Join(l.dir, e.Name())))
		}
	}
	return err
}

func (l *Log) closeFile() (err error) {
	if l.file != nil {
		err = l.file.Close()
	}
	l.file = nil
	return err
}

// Close ends the writing. It may be called twice.
func (l *Log) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.closeFile()
}

// Each calls fn with the first minute that was counted in each step of [from, until), until
// fn returns false.
func (l *Log) Each(from, until time.Time, step time.Duration, fn func(Row) bool) error {
	next := from
	for day := max(from.Unix()/86400, until.Unix()/86400-daysKept); day <= until.Unix()/86400; day++ {
		more, err := l.read(day, func(r Row) bool {
			if r.At.Before(next) {
				return true
			}
			if !r.At.Before(until) {
				return false
			}
			next = from.Add((r.At.Sub(from)/step + 1) * step)
			return fn(r)
		})
		if err != nil || !more {
			return err
		}
	}
	return nil
}

// read calls fn with the minutes of a day. It ignores a truncated last line.
func (l *Log) read(day int64, fn func(Row) bool) (more bool, err error) {
	f, err := os.Open(l.path(day))
	if errors.Is(err, os.ErrNotExist) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	defer f.Close()
	r, counts := bufio.NewReader(f), Counts{}
	for first := true; ; first = false {
		raw, err := r.ReadBytes('\n')
		if errors.Is(err, io.EOF) || first && !hasKnownFormat(raw) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
		var m line
		if first || json.Unmarshal(raw, &m) != nil {
			continue
		}
		if m.Whole {
			clear(counts)
		}
		for name, n := range m.Set {
			if counts[name] = n; n == 0 {
				delete(counts, name)
			}
		}
		if !fn(Row{time.Unix(60*m.At, 0).UTC(), time.Unix(60*m.AsOf, 0).UTC(), counts}) {
			return false, nil
		}
	}
}

// Names returns the names of the counts, sorted.
func (c Counts) Names() []string { return slices.Sorted(maps.Keys(c)) }
