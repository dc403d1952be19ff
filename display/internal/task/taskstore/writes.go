package taskstore

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// writes collects the changes of one commit. Pebble inserts sorted keys into its memtable much faster,
// because each search starts where the previous search ended.
type writes []write

type write struct {
	key, value []byte
	order      int32 // the last write of a key wins
	deletes    bool
}

func (w *writes) set(key, value []byte) {
	*w = append(*w, write{key: key, value: value, order: int32(len(*w))})
}

func (w *writes) delete(key []byte) {
	*w = append(*w, write{key: key, order: int32(len(*w)), deletes: true})
}

// commitPending commits s.pending atomically, and empties it.
func (s *Store) commitPending() (err error) {
	if len(s.pending) == 0 {
		return nil
	}
	slices.SortFunc(s.pending, func(a, b write) int { return cmp.Or(bytes.Compare(a.key, b.key), int(a.order-b.order)) })
	batch := s.db.NewBatch()
	defer func() { err = errors.Join(err, batch.Close()) }()
	for _, w := range s.pending {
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
