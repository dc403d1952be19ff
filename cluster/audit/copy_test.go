package audit

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"qianma/cluster/problem"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func reopen(t *testing.T, dir string) *Log {
	t.Helper()
	l, err := Open(dir)
	must(t, err)
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func holder(t *testing.T, dir string) *Copies {
	t.Helper()
	c, err := OpenCopies(dir)
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func (c *Copies) at(now time.Time) func(*Batch) (Position, error) {
	return func(b *Batch) (Position, error) { return c.Take(b, now) }
}

// The log has more than one segment, and every third answer is lost.
func TestACopyBecomesTheLog(t *testing.T) {
	dir, marks := filled(t, perSegment+300)
	l, copies := reopen(t, dir), t.TempDir()
	c, calls := holder(t, copies), 0
	var held Position
	for err := errors.New("not begun"); err != nil; {
		held, err = l.CopyTo("p", noon, held, func(b *Batch) (Position, error) {
			p, err := c.Take(b, noon)
			must(t, err)
			if calls++; calls%3 == 0 {
				return Position{}, errors.New("lost")
			}
			return p, nil
		})
	}
	if n, fault, err := Verify(filepath.Join(copies, "p", "0"), marks); n != marks[0].Size || fault != "" || err != nil {
		t.Errorf("%d entries: %s, %v", n, fault, err)
	}
}

func TestACopyOutlivesTheLog(t *testing.T) {
	dir, _ := filled(t, 300)
	copies := t.TempDir()
	c := holder(t, copies)
	first, lost := noon.Add(time.Hour), noon.Add(2*time.Hour)
	_, err := reopen(t, dir).CopyTo("p", first, Position{}, c.at(first))
	must(t, err)
	next := reopen(t, t.TempDir())
	must(t, next.Append([]Entry{entry(350)}))
	for range 2 {
		_, err = next.CopyTo("p", lost, Position{}, c.at(lost))
		must(t, err)
	}
	must(t, c.Close())

	q := Query{Person: "p_0"}
	found, err := holder(t, copies).Search(q)
	must(t, err)
	own, err := next.Search(q)
	must(t, err)
	if all, _ := DecodeNewest(append(found.Entries, own...), q.Most()); len(all) != 7 || !reflect.DeepEqual(all[0], entry(350)) {
		t.Errorf("found %+v", all)
	}
	for name, c := range map[string]struct {
		Query
		silent []string
		want   []Gap
	}{
		"all answer":      {want: []Gap{{"p", first, lost}}},
		"two are silent":  {silent: []string{"p", "q"}, want: []Gap{{"p", first, lost}, {Process: "p", After: lost}, {Process: "q"}}},
		"before the loss": {Query: Query{To: first}, silent: []string{"p"}, want: []Gap{}},
		"after the loss":  {Query: Query{From: lost}, want: []Gap{}},
	} {
		if got := Gaps(c.Query, c.silent, found.Copies); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestAChangedEntryIsNotCopied(t *testing.T) {
	dir, _ := filled(t, 20)
	raw, err := os.ReadFile(segment(dir, 0))
	must(t, err)
	must(t, os.WriteFile(segment(dir, 0), bytes.Replace(raw, []byte("officer-3"), []byte("officer-4"), 1), 0o600))
	c := holder(t, t.TempDir())
	if held, err := reopen(t, dir).CopyTo("p", noon, Position{}, c.at(noon)); !problem.Is(err, problem.Conflict) || held.Size != 0 {
		t.Errorf("%d entries are copied: %v", held.Size, err)
	}
	if _, err := c.Take(&Batch{Log: "../p"}, noon); !problem.Is(err, problem.Malformed) {
		t.Errorf("a log whose name is a path: %v", err)
	}
}

func TestEntriesAloneAreHeldAgainstMarks(t *testing.T) {
	var marks []Mark
	var raw []byte
	for _, n := range []int{1, 2, 7, 64, 77} {
		dir, m := filled(t, n)
		marks = append(marks, m...)
		raw, _ = os.ReadFile(segment(dir, 0))
	}
	for name, entries := range map[string][]byte{
		"whole": raw, "changed": bytes.Replace(raw, []byte("p_40"), []byte("p_41"), 1), "short": raw[:bytes.LastIndexByte(raw[:len(raw)-1], '\n')+1], "gone": nil,
	} {
		_, fault, err := new(Cut).VerifyEntries(func(yield func([]byte, error) bool) { yield(entries, nil) }, marks)
		if err != nil || (fault == "") != (name == "whole") {
			t.Errorf("%s: %q, %v", name, fault, err)
		}
	}
}
