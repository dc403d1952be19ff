package taskstore

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// writes collects the changes of one commit. Pebble inserts sorted keys into its memtable much faster,
// because each search starts where the previous search ended.
type writes []write

type write struct {
	key, value []byte
	deletes    bool
}

func (w *writes) set(key, value []byte) {
	*w = append(*w, write{key: key, value: value})
}

func (w *writes) delete(key []byte) {
	*w = append(*w, write{key: key, deletes: true})
}

// order returns the indexes of the writes, sorted by key. The last write of a key stays last.
func (w writes) order() []int {
	order := make([]int, len(w))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int {
		if byKey := bytes.Compare(w[a].key, w[b].key); byKey != 0 {
			return byKey
		}
		return a - b
	})
	return order
}

// commitPending commits s.pending atomically, and empties it.
func (s *Store) commitPending() (err error) {
	if len(s.pending) == 0 {
		return nil
	}
	batch := s.db.NewBatch()
	defer func() { err = errors.Join(err, batch.Close()) }()
	for _, i := range s.pending.order() {
		w := &s.pending[i]
		if w.deletes {
			err = batch.Delete(w.key, nil)
		} else {
			err = batch.Set(w.key, w.value, nil)
		}
		if err != nil {
			return err
		}
	}
	clear(s.pending)
	s.pending = s.pending[:0]
	s.unflushed += batch.Len()
	return batch.Commit(pebble.NoSync)
}
