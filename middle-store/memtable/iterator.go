package memtable

import (
	"bytes"
	"sort"
)

// Iterator walks the rows of some views in key order, each key once.
type Iterator struct {
	views   []View
	prefix  []byte
	cursors []cursor // that have rows left; the first one stands at the least key
}

// cursor is what is left of one run.
type cursor struct {
	arena arena
	rest  run
}

func (c *cursor) key() []byte { return c.arena.key(&c.rest[0]) }

// NewIterator returns an iterator that stands at no row.
func NewIterator(views []View) *Iterator { return &Iterator{views: views} }

// Seek moves to the first row that is not before the key, and has the walk end with the
// rows that begin like its first prefix bytes. It reports whether there is such a row.
func (it *Iterator) Seek(key []byte, prefix int) bool {
	it.prefix, it.cursors = append(it.prefix[:0], key[:prefix]...), it.cursors[:0]
	hi, lo := abbreviate(key)
	for _, v := range it.views {
		for _, rows := range v.runs {
			first := sort.Search(len(rows), func(i int) bool {
				r := &rows[i]
				return r.hi > hi || r.hi == hi && (r.lo > lo || r.lo == lo && bytes.Compare(v.arena.key(r), key) >= 0)
			})
			it.keep(cursor{v.arena, rows[first:]})
		}
	}
	return len(it.cursors) > 0
}

// Next moves from a row to the one behind it, and reports whether there is one.
func (it *Iterator) Next() bool {
	key, before := it.Key(), it.cursors
	it.cursors = it.cursors[:0]
	for _, c := range before {
		for len(c.rest) > 0 && bytes.Equal(c.key(), key) {
			c.rest = c.rest[1:]
		}
		it.keep(c)
	}
	return len(it.cursors) > 0
}

// keep adds a cursor, unless it is behind the end of the walk.
func (it *Iterator) keep(c cursor) {
	if len(c.rest) == 0 || !bytes.HasPrefix(c.key(), it.prefix) {
		return
	}
	if len(it.cursors) > 0 && bytes.Compare(c.key(), it.Key()) < 0 {
		c, it.cursors[0] = it.cursors[0], c
	}
	it.cursors = append(it.cursors, c)
}

// Key is that of the row at which the iterator stands. It must not be changed.
func (it *Iterator) Key() []byte { return it.cursors[0].key() }

// Value is that of the same row. It must not be changed.
func (it *Iterator) Value() []byte { return it.cursors[0].arena.value(&it.cursors[0].rest[0]) }
