package audit

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/cluster/atomicfile"
)

// index maps callers and persons to offsets in one segment, and times to parts of it.
type index struct {
	spans  []span
	places []place
	n      int // entries noted
}

// place is the offset of an entry that names a caller or a person.
type place struct {
	key uint64
	at  uint32
}

// span is a part of a segment: where it begins, and the earliest and the latest time in
// it. Clocks may be set back, so that spans can overlap.
type span struct {
	at       uint32
	from, to int64 // Unix nanoseconds
}

// perSpan is how many entries a span has: some 60 KiB.
const perSpan = 256

// note indexes the next entry, which begins at the given offset.
func (x *index) note(at uint32, when time.Time, by, person string) {
	t := when.UnixNano()
	if x.n%perSpan == 0 {
		x.spans = append(x.spans, span{at, t, t})
	}
	last := &x.spans[len(x.spans)-1]
	last.from, last.to = min(last.from, t), max(last.to, t)
	for _, key := range []uint64{keyOf("by", by), keyOf("person", person)} {
		if key != 0 {
			x.places = append(x.places, place{key, at})
		}
	}
	x.n++
}

// read indexes the entries of a segment from an offset on. A line that is not an entry is indexed
// under no name.
func (x *index) read(at int, raw []byte) {
	for line := range bytes.Lines(raw) {
		var e struct {
			At         time.Time
			By, Person string
		}
		_ = json.Unmarshal(line, &e)
		x.note(uint32(at), e.At, e.By, e.Person)
		at += len(line)
	}
}

// readWritten indexes lines that Append has encoded. Unlike read, it parses JSON only if a line has escapes.
// Speed matters here: an approved list adds three lines for each person, to the log and to every copy.
func (x *index) readWritten(at int, raw []byte) {
	for line := range bytes.Lines(raw) {
		var when time.Time
		if bytes.IndexByte(line, '\\') < 0 && when.UnmarshalText(textAfter(line, `{"at":"`)) == nil {
			x.note(uint32(at), when, string(textAfter(line, `,"by":"`)), string(textAfter(line, `,"person":"`)))
		} else {
			x.read(at, line)
		}
		at += len(line)
	}
}

// textAfter returns the bytes between an opening and the next quotation mark, or nil.
func textAfter(line []byte, opening string) []byte {
	_, rest, _ := bytes.Cut(line, []byte(opening))
	text, _, _ := bytes.Cut(rest, []byte{'"'})
	return text
}

// keyOf returns the index key of a name, or 0 for an empty name.
func keyOf(kind, name string) uint64 {
	if name == "" {
		return 0
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(kind + "\x00" + name))
	return h.Sum64() | 1
}

// An index's file begins with a head of fixed size: the magic, then the spans, then for
// each value of a key's first byte the number of places before it. The places follow,
// in order, so that a search reads the head and one short run of places.
const (
	magic     = "audit-1\n"
	maxSpans  = perSegment / perSpan
	spanSize  = 20
	buckets   = 256
	placeSize = 12
	headSize  = len(magic) + 4 + maxSpans*spanSize + (buckets+1)*4
)

func indexOf(segment string) string { return strings.TrimSuffix(segment, ".log") + ".index" }

// bytes is the index as its file has it.
func (x *index) bytes() []byte {
	places := slices.Clone(x.places)
	slices.SortFunc(places, func(a, b place) int { return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.at, b.at)) })
	out := make([]byte, 0, headSize+len(places)*placeSize)
	out = binary.BigEndian.AppendUint32(append(out, magic...), uint32(len(x.spans)))
	for i := range maxSpans {
		var s span
		if i < len(x.spans) {
			s = x.spans[i]
		}
		out = binary.BigEndian.AppendUint32(out, s.at)
		out = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(out, uint64(s.from)), uint64(s.to))
	}
	before := 0
	for b := range buckets + 1 {
		for before < len(places) && int(places[before].key>>56) < b {
			before++
		}
		out = binary.BigEndian.AppendUint32(out, uint32(before))
	}
	for _, p := range places {
		out = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(out, p.key), p.at)
	}
	return out
}

func (x *index) write(path string) error { return atomicfile.Replace(path, x.bytes(), 0o600) }

var errIndex = errors.New("not an index of the audit log")

// load reads the spans of a closed segment's index, and the places of the given keys.
func (x *index) load(path string, keys []uint64) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	head := make([]byte, headSize)
	if _, err := f.ReadAt(head, 0); err != nil {
		return errors.Join(err, errIndex)
	}
	spans := int(binary.BigEndian.Uint32(head[len(magic):]))
	if string(head[:len(magic)]) != magic || spans > maxSpans {
		return fmt.Errorf("%s: %w", filepath.Base(path), errIndex)
	}
	at := head[len(magic)+4:]
	for i := range spans {
		s := at[i*spanSize:]
		x.spans = append(x.spans, span{binary.BigEndian.Uint32(s), int64(binary.BigEndian.Uint64(s[4:])), int64(binary.BigEndian.Uint64(s[12:]))})
	}
	runs := at[maxSpans*spanSize:]
	for _, key := range keys {
		b := int(key >> 56)
		from, to := binary.BigEndian.Uint32(runs[b*4:]), binary.BigEndian.Uint32(runs[b*4+4:])
		if from > to || to > 2*perSegment {
			return fmt.Errorf("%s: %w", filepath.Base(path), errIndex)
		}
		run := make([]byte, int(to-from)*placeSize)
		if _, err := f.ReadAt(run, int64(headSize)+int64(from)*placeSize); err != nil {
			return fmt.Errorf("%s: %w", filepath.Base(path), errIndex)
		}
		for ; len(run) > 0; run = run[placeSize:] {
			if binary.BigEndian.Uint64(run) == key {
				x.places = append(x.places, place{key, binary.BigEndian.Uint32(run[8:])})
			}
		}
	}
	return nil
}

// find is where all of the keys stand together, in order; without keys nothing.
func (x *index) find(keys []uint64) (out []uint32) {
	for i, key := range keys {
		var at []uint32
		for _, p := range x.places {
			if p.key == key {
				at = append(at, p.at)
			}
		}
		if i == 0 {
			out = at
			continue
		}
		out = slices.DeleteFunc(out, func(one uint32) bool {
			_, both := slices.BinarySearch(at, one)
			return !both
		})
	}
	return out
}

// within are the spans that may have entries of a time.
func (x *index) within(q *Query) (out []int) {
	for i, s := range x.spans {
		if q.overlaps(s) {
			out = append(out, i)
		}
	}
	return out
}

func (q *Query) overlaps(s span) bool {
	return (q.From.IsZero() || !time.Unix(0, s.to).Before(q.From)) && (q.To.IsZero() || time.Unix(0, s.from).Before(q.To))
}

// period returns the span of the whole segment.
func (x *index) period() span {
	whole := span{from: math.MaxInt64, to: math.MinInt64}
	for _, s := range x.spans {
		whole.from, whole.to = min(whole.from, s.from), max(whole.to, s.to)
	}
	return whole
}
