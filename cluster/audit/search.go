package audit

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"
)

// Query selects entries. An entry must match every field that is set.
type Query struct {
	Person string    `json:"person,omitempty"`
	By     string    `json:"by,omitempty"`
	From   time.Time `json:"from,omitzero"`
	To     time.Time `json:"to,omitzero"`
	Limit  int       `json:"limit,omitempty"` // 0: 100
}

// MaxFound is the most entries of one answer.
const MaxFound = 1000

// Most is how many entries an answer has at most.
func (q *Query) Most() int { return min(cmp.Or(max(q.Limit, 0), 100), MaxFound) }

// String is the search as it is written down itself.
func (q *Query) String() string {
	said := "search"
	for _, part := range [][2]string{{"person", q.Person}, {"by", q.By}, {"from", moment(q.From)}, {"to", moment(q.To)}} {
		if part[1] != "" {
			said += " " + part[0] + "=" + part[1]
		}
	}
	return said
}

func moment(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}

func (q *Query) fits(e *Entry) bool {
	return (q.Person == "" || e.Person == q.Person) && (q.By == "" || e.By == q.By) && q.covers(e.At)
}

func (q *Query) covers(t time.Time) bool {
	return (q.From.IsZero() || !t.Before(q.From)) && (q.To.IsZero() || t.Before(q.To))
}

func (q *Query) keys() (out []uint64) {
	for _, key := range []uint64{keyOf("by", q.By), keyOf("person", q.Person)} {
		if key != 0 {
			out = append(out, key)
		}
	}
	return out
}

// Search returns entries, the last written first. It reads the index of each segment, and
// of the segments only entries that fit, or the spans of the time that is asked for.
func (l *Log) Search(q Query) ([]Line, error) {
	all, err := segments(l.dir)
	if err != nil {
		return nil, err
	}
	out := []Line{}
	for i := len(all) - 1; i >= 0 && len(out) < q.Most(); i-- {
		found, err := l.searchOne(all[i], &q, q.Most()-len(out))
		if all[i] < l.Cut().Size {
			break // it has expired meanwhile
		}
		if err != nil {
			return nil, err
		}
		out = append(out, found...)
	}
	return out, nil
}

func (l *Log) searchOne(first int64, q *Query, most int) ([]Line, error) {
	if whole, known := l.periods.Load(first); known && !q.overlaps(whole.(span)) {
		return nil, nil
	}
	keys := q.keys()
	x, size, err := l.look(first, keys)
	if err != nil {
		return nil, err
	}
	spans, places := x.within(q), x.find(keys)
	if len(spans) == 0 || len(keys) > 0 && len(places) == 0 {
		return nil, nil
	}
	f, err := os.Open(segment(l.dir, first))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if len(keys) == 0 {
		return inSpans(f, x, spans, size, q, most)
	}
	return atPlaces(f, x, spans, places, q, most)
}

// look is the index of a segment, as far as it says something about the keys, and where
// the segment ends. An index that was lost is made anew.
func (l *Log) look(first int64, keys []uint64) (x index, size int64, err error) {
	l.mu.Lock()
	if first == l.first {
		defer l.mu.Unlock()
		x.spans = slices.Clone(l.index.spans)
		for _, p := range l.index.places {
			if slices.Contains(keys, p.key) {
				x.places = append(x.places, p)
			}
		}
		return x, l.size, nil
	}
	l.mu.Unlock()
	path := segment(l.dir, first)
	err = x.load(indexOf(path), keys)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errIndex) {
		raw, err := os.ReadFile(path)
		if err != nil {
			return x, 0, err
		}
		x = index{}
		x.read(0, raw)
		return x, int64(len(raw)), x.write(indexOf(path))
	}
	if err != nil {
		return x, 0, err
	}
	l.periods.Store(first, x.period())
	st, err := os.Stat(path)
	if err != nil {
		return x, 0, err
	}
	return x, st.Size(), nil
}

// atPlaces reads the entries at places, from the last, that lie in one of the spans.
func atPlaces(f *os.File, x index, spans []int, places []uint32, q *Query, most int) (out []Line, err error) {
	for _, at := range slices.Backward(places) {
		if len(out) == most {
			break
		}
		in, found := slices.BinarySearchFunc(x.spans, at, func(s span, at uint32) int { return cmp.Compare(s.at, at) })
		if !found {
			in--
		}
		if _, ok := slices.BinarySearch(spans, in); !ok {
			continue
		}
		raw, err := lineAt(f, int64(at))
		if err != nil {
			return nil, err
		}
		var e Entry
		if err := json.Unmarshal(raw, &e); err != nil {
			return nil, err
		}
		if q.fits(&e) {
			out = append(out, Line{e.At, raw})
		}
	}
	return out, nil
}

// lineAt reads the line that begins at a place.
func lineAt(f io.ReaderAt, at int64) ([]byte, error) {
	for size := 1 << 10; ; size *= 4 {
		raw := make([]byte, size)
		n, err := f.ReadAt(raw, at)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		end := bytes.IndexByte(raw[:n], '\n')
		if end < 0 && n == size {
			continue
		}
		return raw[:max(end, 0)], nil
	}
}

var errLine = errors.New("a line of the audit log is not an entry")

// inSpans reads spans from their end, for a query that names nobody.
func inSpans(f *os.File, x index, spans []int, size int64, q *Query, most int) (out []Line, err error) {
	for _, i := range slices.Backward(spans) {
		end := size
		if i+1 < len(x.spans) {
			end = int64(x.spans[i+1].at)
		}
		raw := make([]byte, max(end-int64(x.spans[i].at), 0))
		if _, err := f.ReadAt(raw, int64(x.spans[i].at)); err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		for len(raw) > 0 {
			if len(out) == most {
				return out, nil
			}
			begin := bytes.LastIndexByte(raw[:len(raw)-1], '\n') + 1
			line, err := parseLine(bytes.TrimSuffix(raw[begin:], newline))
			raw = raw[:begin]
			if err == nil && !q.covers(line.At) {
				continue
			}
			if err != nil || !jsontext.Value(line.Raw).IsValid() {
				return nil, errLine
			}
			out = append(out, line)
		}
	}
	return out, nil
}
