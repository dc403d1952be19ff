package audit

import (
	"bytes"
	"cmp"
	json "encoding/json/v2"
	"slices"
	"strings"
	"time"
)

// Found is one process's search result, from its own log and its copies of other logs.
type Found struct {
	Entries []Line     `json:"entries"`
	Copies  []Coverage `json:"copies,omitempty"`
}

// Line is an entry of which only the time is decoded. A search finds each entry in its log and in every copy, and
// finds more than a page holds, so it decodes only what remains after merging.
type Line struct {
	At  time.Time
	Raw []byte
}

// MarshalJSON returns the entry as it was stored.
func (l Line) MarshalJSON() ([]byte, error) { return l.Raw, nil }

// UnmarshalJSON keeps a copy of raw.
func (l *Line) UnmarshalJSON(raw []byte) (err error) {
	*l, err = parseLine(bytes.Clone(raw))
	return err
}

func parseLine(raw []byte) (Line, error) {
	l := Line{Raw: raw}
	err := l.At.UnmarshalText(textAfter(raw, `{"at":"`))
	return l, err
}

// sortLines sorts lines, the newest first, and removes repeats.
func sortLines(lines []Line) []Line {
	slices.SortFunc(lines, func(a, b Line) int { return cmp.Or(b.At.Compare(a.At), bytes.Compare(a.Raw, b.Raw)) })
	return slices.CompactFunc(lines, func(a, b Line) bool { return bytes.Equal(a.Raw, b.Raw) })
}

// DecodeNewest returns the newest distinct entries, up to most. If it meets a line that is not an entry, it returns
// that line instead, because a page without it would look like the last page.
func DecodeNewest(lines []Line, most int) (entries []Entry, damaged []byte) {
	entries = make([]Entry, 0, min(len(lines), most))
	settled := 0 // how many entries are already sorted and distinct
	for lines = sortLines(lines); len(lines) > 0 && settled < most; lines = lines[1:] {
		var e Entry
		if json.Unmarshal(lines[0].Raw, &e) != nil {
			return nil, lines[0].Raw
		}
		entries = append(entries, e)
		if len(lines) == 1 || lines[1].At.Before(lines[0].At) {
			settled += len(Newest(entries[settled:], most-settled))
			entries = entries[:settled]
		}
	}
	return entries, nil
}

// Newest sorts entries, the newest first, and keeps that many. An entry found in both a log and its
// copy is kept once.
func Newest(entries []Entry, most int) []Entry {
	order := func(a, b Entry) int {
		if d := b.At.Compare(a.At); d != 0 {
			return d
		}
		return slices.Compare([]string{a.Process, a.By, a.Did, a.Code, a.Person, a.Why}, []string{b.Process, b.By, b.Did, b.Code, b.Person, b.Why})
	}
	slices.SortFunc(entries, order)
	entries = slices.CompactFunc(entries, func(a, b Entry) bool { return order(a, b) == 0 })
	return entries[:min(len(entries), most)]
}

// Gap is a time in which entries of a process, if it wrote any, are in no log or copy
// that was searched.
type Gap struct {
	Process string    `json:"process"`
	After   time.Time `json:"after,omitzero"`  // zero: from the beginning
	Before  time.Time `json:"before,omitzero"` // zero: until now
}

// Gaps returns the gaps that concern a query: the time after the copies of an unreachable process
// end, the time between a lost log and the next, and irreplaceable copies that no search has
// covered.
func Gaps(q Query, silent []string, copies []Coverage) []Gap {
	gaps := []Gap{}
	until := map[begun]time.Time{} // of the best copy of a log
	for _, c := range copies {
		if c.Unread {
			silent = append(slices.Clip(silent), c.Log)
		}
		if log := (begun{c.Log, c.First}); c.Until.After(until[log]) {
			until[log] = c.Until
		}
	}
	for _, process := range silent {
		gap := Gap{Process: process}
		for log, t := range until {
			if log.log == process && t.After(gap.After) {
				gap.After = t
			}
		}
		gaps = append(gaps, gap)
	}
	for _, c := range copies {
		if t := until[begun{c.Log, c.First}]; !c.Ended.IsZero() {
			if t.After(c.Ended) { // a log that was cut back went on with the same first entry
				t = c.Until
			}
			gaps = append(gaps, Gap{c.Log, t, c.Ended})
		}
		for _, h := range c.Holds {
			if !h.isAmong(copies) && q.From.Before(h.Before) {
				gap := Gap{h.Log, until[begun{h.Log, h.First}], h.Before}
				if slices.Contains(silent, c.Log) { // it may be found again
					gap.Before = time.Time{}
				}
				gaps = append(gaps, gap)
			}
		}
	}
	slices.SortFunc(gaps, func(a, b Gap) int {
		return cmp.Or(strings.Compare(a.Process, b.Process), a.After.Compare(b.After), a.Before.Compare(b.Before))
	})
	gaps = slices.CompactFunc(gaps, func(a, b Gap) bool { return a.Process == b.Process && a.After.Equal(b.After) })
	return slices.DeleteFunc(gaps, func(g Gap) bool {
		return !q.To.IsZero() && !q.To.After(g.After) || !g.Before.IsZero() && !q.From.Before(g.Before)
	})
}
