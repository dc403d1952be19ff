// Package readahead speeds up a pass that looks up many people in the order of their ids.
//
// A lookup searches every level of the store, and costs as much as scanning dozens of rows. So a View
// scans a window of rows from the key that it is asked for, and answers the next lookups from that window.
// Where keys are far apart or in no order, a window costs more than it saves, and the View mostly asks the store directly.
//
// A View returns what the underlying view would return, in any order of reads.
package readahead

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/internal/store/stored"
)

const (
	windowRows    = 128
	windowBytes   = 64 << 10
	rowsPerLookup = 16  // a window is worthwhile if it answers one lookup for this many rows
	directFirst   = 16  // direct lookups before a table's first window, so that small requests scan nothing
	directAfter   = 512 // direct lookups after a window that was not worthwhile
)

// tables are read ahead. Tasks are not ordered by person, but few restrictions have any, so one window
// often covers them all. Few people have an excuse from a round, too.
var tables = [...]byte{stored.SpacePerson, stored.SpaceCitizen, stored.SpaceHome, stored.SpaceNumber, stored.SpaceTask, stored.SpaceRound}

// View is a machine.View that reads ahead. It belongs to one goroutine.
type View struct {
	machine.View
	windows [len(tables)]window
}

// window has all rows of one table from start (included) to end (excluded).
type window struct {
	start, end []byte
	rows       []row // never modified, because callers keep values and scans can be nested
	size       int   // of the rows, in bytes
	hits       int
	directLeft int // lookups that go to the store before the next window is read
}

type row struct{ key, value []byte }

// New wraps a view. Closing either view closes both.
func New(v machine.View) *View {
	ahead := &View{View: v}
	for i := range ahead.windows {
		ahead.windows[i].directLeft = directFirst
	}
	return ahead
}

// Get implements machine.Reader.
func (v *View) Get(key []byte) ([]byte, bool) {
	w := v.windowAt(key)
	if w == nil {
		return v.View.Get(key)
	}
	w.hits++
	if i, found := w.search(key); found {
		return w.rows[i].value, true
	}
	return nil, false
}

// Scan implements machine.Reader.
func (v *View) Scan(start, end []byte, fn func(key, value []byte) bool) {
	w := v.windowAt(start)
	if w == nil || end == nil || bytes.Compare(end, w.end) > 0 {
		v.View.Scan(start, end, fn)
		return
	}
	w.hits++
	first, _ := w.search(start)
	for _, r := range w.rows[first:] {
		if bytes.Compare(r.key, end) >= 0 || !fn(r.key, r.value) {
			return
		}
	}
}

// Err returns the underlying view's first failed read, if that view reports failures while it is open.
func (v *View) Err() error {
	if open, ok := v.View.(interface{ Err() error }); ok {
		return open.Err()
	}
	return nil
}

// Unhidden returns a reader that includes erased people, if the underlying view hides them.
func (v *View) Unhidden() machine.Reader {
	if hiding, ok := v.View.(interface{ Unhidden() machine.Reader }); ok {
		return hiding.Unhidden()
	}
	return v.View
}

// windowAt returns a window that covers a key, or nil if the store is to be asked.
func (v *View) windowAt(key []byte) *window {
	if len(key) == 0 {
		return nil
	}
	table := bytes.IndexByte(tables[:], key[0])
	if table < 0 {
		return nil
	}
	w := &v.windows[table]
	if bytes.Compare(w.start, key) <= 0 && bytes.Compare(key, w.end) < 0 {
		return w
	}
	if worthwhile := w.hits*rowsPerLookup >= len(w.rows); !worthwhile {
		*w = window{size: w.size, directLeft: directAfter}
	}
	if w.directLeft > 0 {
		w.directLeft--
		return nil
	}
	*w = w.next(v.View, key)
	return w
}

// next reads the window that begins at a key. w only serves to estimate its size.
func (w *window) next(r machine.Reader, start []byte) window {
	next := window{start: bytes.Clone(start), end: []byte{start[0] + 1}, rows: make([]row, 0, len(w.rows))}
	arena := make([]byte, 0, w.size+w.size/8)
	copyToArena := func(p []byte) []byte {
		arena = append(arena, p...)
		return slices.Clip(arena[len(arena)-len(p):])
	}
	r.Scan(start, next.end, func(key, value []byte) bool {
		if len(next.rows) == windowRows || len(arena) >= windowBytes {
			next.end = bytes.Clone(key)
			return false
		}
		next.rows = append(next.rows, row{copyToArena(key), copyToArena(value)})
		return true
	})
	next.size = len(arena)
	return next
}

func (w *window) search(key []byte) (int, bool) {
	return slices.BinarySearchFunc(w.rows, key, func(r row, key []byte) int { return bytes.Compare(r.key, key) })
}
