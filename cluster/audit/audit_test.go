package audit

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"qianma/cluster/problem"
)

var noon = time.Date(2022, 9, 5, 12, 0, 0, 0, time.UTC)

func entry(i int) Entry {
	return Entry{At: noon.Add(time.Duration(i) * time.Second), Process: "p", By: fmt.Sprintf("officer-%d", i%7), Did: "GET /v1/code", Person: fmt.Sprintf("p_%d", i%50)}
}

// filled is a directory with a closed log of n entries, and what a witness saw of it.
func filled(t *testing.T, n int) (dir string, marks []Mark) {
	t.Helper()
	dir = t.TempDir()
	l, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	var all []Entry
	for i := range n {
		all = append(all, entry(i))
	}
	if err := l.Append(all); err != nil {
		t.Fatal(err)
	}
	m, err := l.Mark("p")
	if err != nil || m.Size != int64(n) {
		t.Fatalf("%d entries, %v", m.Size, err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return dir, []Mark{m}
}

// Goal: whatever somebody does to a log is found. Method: each kind of change, alone,
// also with the tree made to fit.
func TestChangesAreFound(t *testing.T) {
	lines := func(change func([][]byte) [][]byte) func([]byte) []byte {
		return func(raw []byte) []byte { return bytes.Join(change(bytes.SplitAfter(raw, []byte("\n"))), nil) }
	}
	for name, change := range map[string]func([]byte) []byte{
		"nothing":        func(raw []byte) []byte { return raw },
		"one byte":       func(raw []byte) []byte { raw[len(raw)/2] ^= 1; return raw },
		"a line missing": lines(func(l [][]byte) [][]byte { return append(l[:20:20], l[21:]...) }),
		"two exchanged":  lines(func(l [][]byte) [][]byte { l[20], l[21] = l[21], l[20]; return l }),
		"the last gone":  lines(func(l [][]byte) [][]byte { return l[:len(l)-2] }),
	} {
		for _, anew := range []bool{false, true} {
			dir, marks := filled(t, 100)
			path := segment(dir, 0)
			raw, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, change(raw), 0o600); err != nil {
				t.Fatal(err)
			}
			if anew { // whoever changed it also writes the tree again
				if err := os.Remove(dir + "/" + hashFile); err != nil {
					t.Fatal(err)
				}
				l, err := Open(dir)
				if err != nil {
					t.Fatal(err)
				}
				_ = l.Close()
			}
			n, fault, err := Verify(dir, marks)
			if err != nil || (fault == "") != (name == "nothing") {
				t.Errorf("%s, tree anew %v: %d entries, %q, %v", name, anew, n, fault, err)
			}
		}
	}
}

func TestALogGoesOnAfterACrash(t *testing.T) {
	dir, marks := filled(t, 10)
	path := segment(dir, 0)
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, append(raw, `{"at":"2022`...), 0o600); err != nil {
		t.Fatal(err)
	}
	l, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Append([]Entry{entry(10)}); err != nil {
		t.Fatal(err)
	}
	_ = l.Close()
	if n, fault, err := Verify(dir, marks); n != 11 || fault != "" || err != nil {
		t.Errorf("%d entries, %q, %v", n, fault, err)
	}
	if err := os.WriteFile(path, raw[:len(raw)/2], 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(dir); !errors.Is(err, ErrDamaged) {
		t.Errorf("a log without its end opens: %v", err)
	}
}

func TestSearchFindsAcrossSegments(t *testing.T) {
	dir, _ := filled(t, perSegment+500)
	l, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, c := range []struct {
		q    Query
		want int
	}{
		{Query{Person: "p_3", Limit: MaxFound}, MaxFound},
		{Query{Person: "p_3", From: noon.Add((perSegment - 100) * time.Second), Limit: MaxFound}, 12},
		{Query{By: "officer-2", Person: "p_3", From: noon, To: noon.Add(350 * time.Second)}, 1},
		{Query{From: noon.Add(10 * time.Second), To: noon.Add(20 * time.Second)}, 10},
		{Query{Person: "p_nobody"}, 0},
		{Query{}, 100},
	} {
		got, err := l.Search(c.q)
		if err != nil || len(got) != c.want {
			t.Errorf("%+v: %d entries, want %d (%v)", c.q, len(got), c.want, err)
		}
		for i := range got {
			var e Entry
			if must(t, json.Unmarshal(got[i].Raw, &e)); !c.q.fits(&e) || i > 0 && e.At.After(got[i-1].At) {
				t.Fatalf("%+v: %+v is out of place", c.q, e)
			}
		}
	}
}

// Goal: a page is full although lines repeat, are spelled differently or are damaged. A short page ends a search.
func TestOnlyDistinctEntriesFillAPage(t *testing.T) {
	var found Found
	must(t, json.Unmarshal([]byte(`{"entries":[
		{"at":"2022-09-05T12:00:01Z","process":"a"},
		{"at":"2022-09-05T12:00:04Z","process":"a","why":"<"},
		{"at":"2022-09-05T12:00:04Z","process":"a","why":"<"},
		{"at":"2022-09-05T12:00:04Z","process":"a","why":"\u003c"},
		{"at":"2022-09-05T12:00:02Z","process":"c"},
		{"at":"2022-09-05T12:00:02Z","process":"d"}]}`), &found))
	got, damaged := DecodeNewest(found.Entries, 2)
	if len(got) != 2 || got[0].Why != "<" || got[1].Process != "c" || damaged != nil {
		t.Errorf("%+v, damaged: %v", got, damaged)
	}
}

func TestAWitnessKeepsALogToWhatItWas(t *testing.T) {
	l, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	dir := t.TempDir()
	w, err := OpenWitness(dir)
	if err != nil {
		t.Fatal(err)
	}
	state := func(before int64) Statement {
		m, err := l.Mark("p")
		if err != nil {
			t.Fatal(err)
		}
		s := Statement{Mark: m, Before: before}
		if before > 0 && before <= m.Size {
			if s.Proof, err = l.Proof(m.Size, before); err != nil {
				t.Fatal(err)
			}
		}
		return s
	}
	for i := range 3 {
		if err := l.Append([]Entry{entry(i), entry(i + 1)}); err != nil {
			t.Fatal(err)
		}
		if seen, err := w.See(state(int64(2 * i))); err != nil || seen != int64(2*i+2) {
			t.Fatalf("seen %d, %v", seen, err)
		}
	}
	if seen, err := w.See(state(0)); seen != 6 || err != nil {
		t.Errorf("the same again: %d, %v", seen, err)
	}
	if w, err = OpenWitness(dir); err != nil { // it remembers
		t.Fatal(err)
	}
	other, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	for i := range 8 { // the first entry is the same
		if err := other.Append([]Entry{entry(100 * i)}); err != nil {
			t.Fatal(err)
		}
	}
	l = other
	if _, err := w.See(state(6)); !problem.Is(err, problem.Conflict) || !strings.Contains(err.Error(), "p") {
		t.Errorf("another log under the same name: %v", err)
	}
}

// Goal: a witness's file stays short, whoever writes however long. Method: more marks than
// the file may have, then another log of the same process, as after a lost disk.
func TestAWitnessKeepsTheLastMarks(t *testing.T) {
	dir := t.TempDir()
	w, err := OpenWitness(dir)
	if err != nil {
		t.Fatal(err)
	}
	m := Mark{Log: "p", First: tlog.Hash{1}}
	for range maxLines + 10 {
		m.Size++
		if err := w.keep(m); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.keep(Mark{Log: "p", First: tlog.Hash{2}, Size: 3}); err != nil {
		t.Fatal(err)
	}
	marks, err := ReadMarks(w.path)
	if err != nil || len(marks) > 20 || len(w.last) != 2 || w.last[m.begun()].Size != m.Size {
		t.Errorf("%d marks of %d logs, %v", len(marks), len(w.last), err)
	}
}

// Goal: a log that is gone is missed, also where another began in its place.
func TestALostLogIsMissed(t *testing.T) {
	_, seen := filled(t, 3)
	dir, _ := filled(t, 0)
	l, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 10 {
		if err := l.Append([]Entry{entry(50 + i)}); err != nil {
			t.Fatal(err)
		}
	}
	m, err := l.Mark("p")
	if err = errors.Join(err, l.Close()); err != nil {
		t.Fatal(err)
	}
	if _, fault, err := Verify(dir, append(seen, m)); !strings.Contains(fault, "another log") || err != nil {
		t.Errorf("%q, %v", fault, err)
	}
}

// Goal: searches can rely on indexes. Method: one is lost, which a search mends; one is
// changed, which Verify finds.
func TestIndexes(t *testing.T) {
	dir, marks := filled(t, perSegment+10)
	path := indexOf(segment(dir, 0))
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	l, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for name, raw := range map[string][]byte{"missing": nil, "of another build": []byte("x"), "cut short": want[:100]} {
		if err := errors.Join(os.Remove(path), os.WriteFile(path, raw, 0o600)); err != nil {
			t.Fatal(err)
		}
		if got, err := l.Search(Query{Person: "p_3", To: noon.Add(time.Minute)}); len(got) != 2 || err != nil {
			t.Errorf("%s: %d entries, %v", name, len(got), err)
		}
		if got, err := os.ReadFile(path); !bytes.Equal(got, want) || err != nil {
			t.Errorf("%s: the index is not as it was, %v", name, err)
		}
	}
	if _, fault, err := Verify(dir, marks); fault != "" || err != nil {
		t.Errorf("%q, %v", fault, err)
	}
	want[len(want)-1] ^= 1
	if err := os.WriteFile(path, want, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, fault, err := Verify(dir, marks); !strings.Contains(fault, "index") || err != nil {
		t.Errorf("a changed index: %q, %v", fault, err)
	}
}

// Goal: a clock that was set back hides nothing from a search by time.
func TestSearchAfterAClockWasSetBack(t *testing.T) {
	l, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, at := range []int{5000, 0, 9000} {
		var some []Entry
		for i := range 1000 {
			some = append(some, entry(at+i))
		}
		if err := l.Append(some); err != nil {
			t.Fatal(err)
		}
	}
	for _, q := range []Query{{}, {By: "officer-3"}, {Person: "p_10"}} {
		q.From, q.To, q.Limit = noon, noon.Add(500*time.Second), MaxFound
		want := 0
		for i := range 500 {
			if e := entry(i); q.fits(&e) {
				want++
			}
		}
		if got, err := l.Search(q); len(got) != want || err != nil {
			t.Errorf("%+v: %d entries, want %d, %v", q, len(got), want, err)
		}
	}
}

func TestEntriesWithAndWithoutAnAddressKeepTheirBytes(t *testing.T) {
	for address, sample := range map[string]string{
		"":          `{"at":"2022-09-05T12:00:00Z","process":"p","by":"li","did":"GET /v1/code"}`,
		"192.0.2.1": `{"at":"2022-09-05T12:00:00Z","process":"p","by":"li","did":"GET /v1/code","address":"192.0.2.1"}`,
	} {
		var e Entry
		if err := json.Unmarshal([]byte(sample), &e); err != nil || e.Address != address {
			t.Errorf("%s is read as %+v, %v", sample, e, err)
		}
		if written, _ := json.Marshal(e); string(written) != sample {
			t.Errorf("%s is written as %s", sample, written)
		}
	}
}
