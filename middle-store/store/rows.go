package store

import (
	"bytes"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"qianma/middle-store/memtable"
)

// rows iterates over one version of the store, merging the memtables and Pebble. It implements fold's cursors.
type rows struct {
	views  []memtable.View
	memory *memtable.Iterator
	disk   *pebble.Iterator

	inMemory, onDisk bool  // whether each iterator is at a row
	failed           error // the first error of any move; Pebble forgets it at the next seek
	order            int   // the key in memory compared with the key on disk
	seeks            int
}

// newRows snapshots the memtables before Pebble's tables. A row that is flushed in between is then in both
// snapshots. In the opposite order it would be in neither.
func (s *Store) newRows() (*rows, error) {
	views := *s.views.Load()
	disk, err := s.db.NewIter(nil)
	return &rows{views: views, memory: memtable.NewIterator(views), disk: disk}, err
}

// table returns a second iterator over the same version, for the keys from first to end. Those keys must
// share their first byte.
func (r *rows) table(first, end []byte) (*rows, error) {
	disk, err := r.disk.Clone(pebble.CloneOptions{IterOptions: &pebble.IterOptions{LowerBound: first, UpperBound: end}})
	return &rows{views: r.views, memory: memtable.NewIterator(r.views), disk: disk}, err
}

func (r *rows) close() error { return errors.Join(r.failed, r.disk.Error(), r.disk.Close()) }

// Failed reports whether rows may have been missed.
func (r *rows) Failed() bool { return r.failed != nil }

// Seek implements fold.Iterator.
func (r *rows) Seek(prefix []byte) bool {
	r.seeks++
	r.inMemory, r.onDisk = r.memory.Seek(prefix, len(prefix)), r.disk.SeekPrefixGE(prefix)
	return r.compare()
}

// SeekGE implements fold.Walker, for a table.
func (r *rows) SeekGE(key []byte) bool {
	r.inMemory, r.onDisk = r.memory.Seek(key, 1), r.disk.SeekGE(key)
	return r.compare()
}

func (r *rows) Next() bool {
	if r.order <= 0 {
		r.inMemory = r.memory.Next()
	}
	if r.order >= 0 {
		r.onDisk = r.disk.Next()
	}
	return r.compare()
}

func (r *rows) compare() bool {
	if !r.onDisk && r.failed == nil {
		r.failed = r.disk.Error()
	}
	switch {
	case !r.inMemory:
		r.order = 1
	case !r.onDisk:
		r.order = -1
	default:
		r.order = bytes.Compare(r.memory.Key(), r.disk.Key())
	}
	return r.inMemory || r.onDisk
}

func (r *rows) Key() []byte {
	if r.order <= 0 {
		return r.memory.Key()
	}
	return r.disk.Key()
}

func (r *rows) Value() []byte {
	if r.order <= 0 {
		return r.memory.Value()
	}
	v, _ := r.disk.ValueAndErr() // the iterator keeps the error
	return v
}
