package looks

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
)

const (
	// retentionPeriod is how long a look is shown. A day's folder is deleted when all its looks are older.
	retentionPeriod = 14 * 24 * time.Hour
	// buckets is the number of files for each day. A person's looks are all in one bucket, so a search
	// reads one file a day.
	buckets = 64
	// maxPending bounds the looks that wait for the disk.
	maxPending = 1 << 16
)

// look is one lookup by a gate or booth. It is stored as a line of JSON.
type look struct {
	Person  string    `json:"person"`
	At      time.Time `json:"at"`
	Gate    string    `json:"gate"`
	Booth   bool      `json:"booth,omitempty"` // Gate names a booth
	Place   string    `json:"place,omitempty"`
	Process string    `json:"process"`

	bucket byte
}

func bucketOf(p identity.Person) byte { return p[len(p)-1] % buckets }

func dayOf(t time.Time) string { return t.In(moment.Zone).Format(time.DateOnly) }

// log stores one process's looks in the files DAY/BUCKET.jsonl. add only queues a look, and never waits for
// the disk.
type log struct {
	dir   string
	files sync.Mutex // held while looks move from pending to the files

	mu      sync.Mutex
	pending []look
	lost    int
}

func (l *log) path(day string, bucket byte) string {
	return filepath.Join(l.dir, day, fmt.Sprintf("%02d.jsonl", bucket))
}

func (l *log) add(x look) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.pending) == maxPending {
		l.lost++
		return
	}
	l.pending = append(l.pending, x)
}

// flush writes the pending looks. It drops the looks that it cannot write, and reports them in the error.
func (l *log) flush() (err error) {
	l.files.Lock()
	defer l.files.Unlock()
	l.mu.Lock()
	pending, lost := l.pending, l.lost
	l.pending, l.lost = nil, 0
	l.mu.Unlock()
	lines := map[string][]byte{}
	for _, x := range pending {
		path := l.path(dayOf(x.At), x.bucket)
		raw, _ := json.Marshal(x) // cannot fail for strings and a time
		// The line break comes first, so that a line truncated by a crash does not corrupt the next line.
		lines[path] = append(append(lines[path], '\n'), raw...)
	}
	for path, raw := range lines {
		err = errors.Join(err, appendTo(path, raw))
	}
	if lost > 0 {
		err = errors.Join(err, fmt.Errorf("%d looks of gates are lost: the disk did not keep up", lost))
	}
	return err
}

func appendTo(path string, raw []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(raw)
	return errors.Join(err, f.Close())
}

// expire deletes the folders of the days that are older than retentionPeriod.
func (l *log) expire(now time.Time) error {
	days, err := os.ReadDir(l.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, day := range days {
		if day.Name() < dayOf(now.Add(-retentionPeriod)) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(l.dir, day.Name())))
		}
	}
	return err
}

// each calls fn with the looks in one file whose lines contain person, or with all looks if person is
// empty. It does not see looks that await a flush.
func (l *log) each(ctx context.Context, day string, bucket byte, person string, fn func(look)) error {
	f, err := os.Open(l.path(day, bucket))
	if errors.Is(err, fs.ErrNotExist) {
		return ctx.Err()
	}
	if err != nil {
		return err
	}
	defer f.Close()
	var candidates io.Reader = f
	if person != "" {
		if candidates, err = candidateLines(f, person); err != nil {
			return err
		}
	}
	lines, wanted := bufio.NewScanner(candidates), []byte(person)
	for lines.Scan() && ctx.Err() == nil {
		var x look
		if bytes.Contains(lines.Bytes(), wanted) && json.Unmarshal(lines.Bytes(), &x) == nil {
			fn(x)
		}
	}
	return errors.Join(lines.Err(), ctx.Err())
}
