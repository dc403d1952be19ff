// Package memtable holds a middle store's newest rows in memory, in key order, until
// they are written out as tables.
//
// The rows are a grow-only set: a key that is added again has the same value. So there are no versions and no
// tombstones, and rows can be kept as a few sorted runs, which are merged as they grow. Pebble's own memtable
// is a skiplist, in which inserting each person's random key costs many CPU cache misses.
//
// A Table is not safe for concurrent use. A View is immutable, and any number of goroutines may read it while
// the table is written.
package memtable

import (
	"bytes"
	"encoding/binary"
	"iter"
	"slices"
	"unsafe"
)

// Table gathers rows. The zero value is empty.
type Table struct {
	arena   arena
	runs    []run // each more than twice as long as the next
	rows    int   // in runs
	pending run   // set since the last commit, in no order
}

// View is a snapshot of a table's committed rows.
type View struct {
	arena arena
	runs  []run
}

// arena holds each row as its key, the length of its value, and the value. It is only
// appended to, and stays below 4 GiB.
type arena []byte

// row holds a row's offset in the arena, and the first 16 bytes of its key, which decide nearly every comparison.
type row struct {
	hi, lo      uint64
	at, keySize uint32
}

// run is a list of rows in key order. A key may occur more than once.
type run []row

func keyPrefixWords(key []byte) (hi, lo uint64) {
	if len(key) < 16 {
		var padded [16]byte
		copy(padded[:], key)
		key = padded[:]
	}
	return binary.BigEndian.Uint64(key), binary.BigEndian.Uint64(key[8:])
}

func (a arena) key(r *row) []byte { return a[r.at : r.at+r.keySize] }

func (a arena) value(r *row) []byte {
	rest := a[r.at+r.keySize:]
	size, n := binary.Uvarint(rest)
	return rest[n:][:size]
}

// Set adds a row, which becomes visible to new views at the next Commit. It copies the slices.
func (t *Table) Set(key, value []byte) {
	if need := len(key) + binary.MaxVarintLen32 + len(value); cap(t.arena)-len(t.arena) < need {
		t.arena = slices.Grow(t.arena, len(t.arena)+need) // append alone would copy a large arena five times over
	}
	hi, lo := keyPrefixWords(key)
	t.pending = append(t.pending, row{hi, lo, uint32(len(t.arena)), uint32(len(key))})
	t.arena = append(binary.AppendUvarint(append(t.arena, key...), uint64(len(value))), value...)
}

// Pending returns how many rows were set since the last Commit.
func (t *Table) Pending() int { return len(t.pending) }

// Truncate discards all pending rows but the first n.
func (t *Table) Truncate(n int) {
	if n < len(t.pending) {
		t.arena, t.pending = t.arena[:t.pending[n].at], t.pending[:n]
	}
}

// Commit adds the pending rows to the table, and returns their keys in order.
func (t *Table) Commit() iter.Seq[[]byte] {
	arena, added := t.arena, t.arena.sorted(t.pending)
	t.pending, t.rows = t.pending[:0], t.rows+len(added)
	if len(added) > 0 {
		size, n := len(added), len(t.runs)
		for ; n > 0 && len(t.runs[n-1]) <= 2*size; n-- {
			size += len(t.runs[n-1])
		}
		runs := append(slices.Clip(t.runs), added) // a copy: views keep the runs that they have
		t.runs = slices.Replace(runs, n, len(runs), arena.merged(runs[n:]))
	}
	return func(yield func([]byte) bool) {
		for i := range added {
			if !yield(arena.key(&added[i])) {
				return
			}
		}
	}
}

// Bytes returns the memory that the rows take.
func (t *Table) Bytes() int { return len(t.arena) + t.rows*int(unsafe.Sizeof(row{})) }

// View returns a snapshot of the committed rows.
func (t *Table) View() View { return View{t.arena, t.runs} }

// Reset empties the table and makes room for as many rows as it had. Existing views are unaffected.
func (t *Table) Reset() {
	*t = Table{arena: make(arena, 0, len(t.arena)+len(t.arena)/8)}
}

// All yields each row once, in key order.
func (v View) All() iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		// Adjacent keys lie far apart in the arena. They are copied only to prefetch them into the CPU cache:
		// in a loop this short, the cache misses overlap.
		var keys, last []byte
		for chunk := range slices.Chunk(v.arena.merged(v.runs), 64) {
			keys = keys[:0]
			for i := range chunk {
				keys = append(keys, v.arena.key(&chunk[i])...)
			}
			for i := range chunk {
				key := v.arena.key(&chunk[i])
				repeated := last != nil && bytes.Equal(key, last)
				if !repeated && !yield(key, v.arena.value(&chunk[i])) {
					return
				}
				last = key
			}
		}
	}
}
