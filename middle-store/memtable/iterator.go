package memtable

import (
	"bytes"
	"sort"
)

// Iterator walks the rows of some views in key order, each key once.
type Iterator struct {
	views   []View
	prefix  []byte
	cursors []cursor // unexhausted cursors; the first is at the smallest key
}

// cursor is the unread part of one run.
type cursor struct {
	arena arena
	rest  run
}

func (c *cursor) key() []byte { return c.arena.key(&c.rest[0]) }

// NewIterator returns an unpositioned iterator.
func NewIterator(views []View) *Iterator { return &Iterator{views: views} }

// Seek moves to the first row at or after key, and reports whether there is one. The iteration is limited to
// rows that begin with key[:prefix].
func (it *Iterator) Seek(key []byte, prefix int) bool {
	it.prefix, it.cursors = append(it.prefix[:0], key[:prefix]...), it.cursors[:0]
	hi, lo := keyPrefixWords(key)
	for _, v := range it.views {
		for _, rows := range v.runs {
			first := sort.Search(len(rows), func(i int) bool {
				r := &rows[i]
				return r.hi > hi || r.hi == hi && (r.lo > lo || r.lo == lo && bytes.Compare(v.arena.key(r), key) >= 0)
			})
			it.addCursor(cursor{v.arena, rows[first:]})
		}
	}
	return len(it.cursors) > 0
}

// Next moves to the next row, and reports whether there is one.
func (it *Iterator) Next() bool {
	key, before := it.Key(), it.cursors
	it.cursors = it.cursors[:0]
	for _, c := range before {
		for len(c.rest) > 0 && bytes.Equal(c.key(), key) {
			c.rest = c.rest[1:]
		}
		it.addCursor(c)
	}
	return len(it.cursors) > 0
}

// addCursor adds a cursor, unless it is exhausted or past the prefix.
func (it *Iterator) addCursor(c cursor) {
	if len(c.rest) == 0 || !bytes.HasPrefix(c.key(), it.prefix) {
		return
	}
	if len(it.cursors) > 0 && bytes.Compare(c.key(), it.Key()) < 0 {
		c, it.cursors[0] = it.cursors[0], c
	}
	it.cursors = append(it.cursors, c)
}

// Key returns the current row's key. The caller must not modify it.
func (it *Iterator) Key() []byte { return it.cursors[0].key() }

// Value returns the current row's value. The caller must not modify it.
func (it *Iterator) Value() []byte { return it.cursors[0].arena.value(&it.cursors[0].rest[0]) }
