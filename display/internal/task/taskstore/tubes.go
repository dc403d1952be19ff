package taskstore

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/fxamacker/cbor/v2"

	"qianma/display/displaypb"
)

// Progress returns what SetProgress was last given, or what was committed with the tubes that survived a crash.
func (s *Store) Progress() Progress {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.header.Progress
}

// SetProgress records that the commits so far cover p. It reaches the disk with the next commit,
// so an idle store writes nothing.
func (s *Store) SetProgress(p Progress) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.header.Progress = p
}

// Size returns how many tubes there are, and how many of them are unread.
func (s *Store) Size() (tubes, unread int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.header.Tubes, s.header.Unread
}

// commitRows bounds how long an update keeps readers waiting.
const commitRows = 200

// Update replaces each named tube by what change returns. change is given the stored tube, which
// it may modify, and must not call the store. In both directions nil stands for no tube.
func (s *Store) Update(names []string, change func(name string, stored *Tube) *Tube) error {
	for some := range slices.Chunk(slices.Compact(slices.Sorted(slices.Values(names))), commitRows) {
		if err := s.use(func() error { return s.commit(some, change) }); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) commit(names []string, change func(string, *Tube) *Tube) (err error) {
	batch := s.db.NewBatch()
	defer func() { err = errors.Join(err, batch.Close()) }()
	for _, name := range names {
		if err := s.rewrite(batch, name, change); err != nil {
			return err
		}
	}
	if batch.Empty() {
		return nil
	}
	value, err := cbor.Marshal(&s.header)
	if err = cmp.Or(err, batch.Set([]byte{tagHeader}, value, nil)); err != nil {
		return err
	}
	s.unflushed += batch.Len()
	return batch.Commit(pebble.NoSync)
}

// rewrite adds the change of one tube to a batch, and to the counters. After an error the store
// has failed, so the counters need not be rolled back.
func (s *Store) rewrite(batch *pebble.Batch, name string, change func(string, *Tube) *Tube) error {
	var tube *Tube
	var before cbor.RawMessage
	found, err := get(s.db, tubeKey(name), &before)
	if found && err == nil {
		err = decoder.Unmarshal(before, &tube)
	}
	if err != nil {
		return err
	}
	oldKeys := tube.indexKeys()
	s.dropLocated(tube)
	s.header.count(tube, -1)
	tube = change(name, tube)
	s.header.count(tube, +1)
	if tube == nil {
		if !found {
			return nil
		}
		return cmp.Or(batch.Delete(tubeKey(name), nil), s.reindex(batch, oldKeys, nil))
	}
	after, err := cbor.Marshal(tube)
	if err != nil || bytes.Equal(before, after) {
		return err
	}
	return cmp.Or(batch.Set(tubeKey(name), after, nil), s.reindex(batch, oldKeys, tube.indexKeys()))
}

func (h *header) count(tube *Tube, delta int) {
	if tube == nil {
		return
	}
	h.Tubes += delta
	if tube.Unread {
		h.Unread += delta
	}
}

// reindex writes the difference between two sorted sets of keys.
func (s *Store) reindex(batch *pebble.Batch, before, after [][]byte) (err error) {
	for _, key := range before {
		if _, stays := slices.BinarySearchFunc(after, key, bytes.Compare); !stays {
			err = cmp.Or(err, batch.Delete(key, nil))
			s.countKey(key, -1)
		}
	}
	for _, key := range after {
		if _, existed := slices.BinarySearchFunc(before, key, bytes.Compare); !existed {
			err = cmp.Or(err, batch.Set(key, nil, nil))
			s.noteAdded(key)
		}
	}
	return err
}

// noteAdded updates what is kept in memory about a new key's index.
func (s *Store) noteAdded(key []byte) {
	switch key[0] {
	case tagRead:
		s.noteToRead(key)
	case tagSubject:
		s.subjects.add(parseSubject(key))
	default:
		s.countKey(key, +1)
	}
}

// Tube returns a tube, or nil.
func (s *Store) Tube(name string) (tube *Tube, err error) {
	err = s.use(func() error {
		_, err := get(s.db, tubeKey(name), &tube)
		return err
	})
	return tube, err
}

// ToRead names up to limit tubes that are unread or whose NextRead has come. Unread tubes are first.
func (s *Store) ToRead(now int64, limit int) (names []string, err error) {
	end := appendTime([]byte{tagRead}, now+1)
	err = s.use(func() error {
		first := s.firstToRead
		s.firstToRead = end
		return scan(s.db, first, end, func(key []byte) bool {
			s.noteToRead(key)
			names = append(names, string(key[1+timeSize:]))
			return len(names) < limit
		})
	})
	return names, err
}

func (s *Store) noteToRead(key []byte) {
	if bytes.Compare(key, s.firstToRead) < 0 {
		s.firstToRead = bytes.Clone(key)
	}
}

// After names up to limit tubes that follow a name, in order.
func (s *Store) After(name string, limit int) (names []string, err error) {
	err = s.use(func() error {
		return scan(s.db, append(tubeKey(name), 0), []byte{tagTube + 1}, func(key []byte) bool {
			names = append(names, string(key[1:]))
			return len(names) < limit
		})
	})
	return names, err
}

// Listed calls add with the people on the gates' lists of the divisions that are wanted. A person may repeat.
func (s *Store) Listed(wanted func(division string) bool, add func(displaypb.Person)) error {
	s.background.RLock()
	defer s.background.RUnlock()
	if !s.Available() {
		return ErrUnavailable
	}
	return iterate(s.db, tagGate, func(it *pebble.Iterator) {
		for ok := it.First(); ok; {
			division, rest := cutText(it.Key()[1:])
			if wanted(division) {
				add(displaypb.Person(rest))
				ok = it.Next()
			} else {
				ok = it.SeekGE(gatePrefix(division + "\x01"))
			}
		}
	})
}
