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

func (s *Store) commit(names []string, change func(string, *Tube) *Tube) error {
	err := s.eachTube(names, func(name string, tube *Tube, encoded []byte) error { return s.rewrite(name, tube, encoded, change) })
	if err != nil || len(s.pending) == 0 {
		return err
	}
	value, err := cbor.Marshal(&s.header)
	if err != nil {
		return err
	}
	s.pending.set([]byte{tagHeader}, value)
	return cmp.Or(s.commitPending(), s.growSubjects())
}

// eachTube calls fn with each named tube and its encoding, or with nil for both. One iterator serves all
// names, which is cheapest if they are sorted.
func (s *Store) eachTube(names []string, fn func(name string, tube *Tube, encoded []byte) error) (err error) {
	it, err := s.db.NewIter(nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for _, name := range names {
		var tube *Tube
		var encoded []byte
		if it.SeekPrefixGE(tubeKey(name)) {
			encoded = it.Value()
			tube, err = decodeTube(encoded)
		}
		if err := cmp.Or(it.Error(), err); err != nil {
			return err
		}
		if err := fn(name, tube, encoded); err != nil {
			return err
		}
	}
	return nil
}

// rewrite adds the change of one tube to s.pending, and to the counters. After an error the store
// has failed, so neither needs to be rolled back.
func (s *Store) rewrite(name string, tube *Tube, before []byte, change func(string, *Tube) *Tube) (err error) {
	var after []byte
	if tube = change(name, tube); tube != nil {
		after, err = tube.MarshalBinary()
	}
	if err != nil || bytes.Equal(before, after) {
		return err
	}
	if tube == nil {
		s.pending.delete(tubeKey(name))
	} else {
		s.pending.set(tubeKey(name), after)
	}
	old, err := decodeTube(before) // again, because change may have modified its argument
	s.dropLocated(old)
	s.header.count(old, -1)
	s.header.count(tube, +1)
	s.reindex(old.indexKeys(), tube.indexKeys())
	return err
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
func (s *Store) reindex(before, after [][]byte) {
	for _, key := range before {
		if _, stays := slices.BinarySearchFunc(after, key, bytes.Compare); !stays {
			s.pending.delete(key)
			s.countKey(key, -1)
		}
	}
	for _, key := range after {
		if _, existed := slices.BinarySearchFunc(before, key, bytes.Compare); !existed {
			s.pending.set(key, nil)
			s.noteAdded(key)
		}
	}
}

// noteAdded updates what is kept in memory about a new key's index.
func (s *Store) noteAdded(key []byte) {
	switch key[0] {
	case tagRead:
		s.noteToRead(key)
	case tagSubject:
		s.subjects.Add(parseSubject(key))
	default:
		s.countKey(key, +1)
	}
}

// Tubes returns those of the named tubes that exist.
func (s *Store) Tubes(names []string) (map[string]*Tube, error) {
	tubes := make(map[string]*Tube, len(names))
	return tubes, s.use(func() error {
		return s.eachTube(slices.Sorted(slices.Values(names)), func(name string, tube *Tube, _ []byte) error {
			if tube != nil {
				tubes[name] = tube
			}
			return nil
		})
	})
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
func (s *Store) After(name string, limit int) ([]string, error) {
	return s.namesBetween(append(tubeKey(name), 0), []byte{tagTube + 1}, limit)
}

// Beginning names up to limit tubes whose name has a prefix.
func (s *Store) Beginning(prefix string, limit int) ([]string, error) {
	return s.namesBetween(tubeKey(prefix), append(tubeKey(prefix), 0xff), limit)
}

func (s *Store) namesBetween(first, end []byte, limit int) (names []string, err error) {
	err = s.use(func() error {
		return scan(s.db, first, end, func(key []byte) bool {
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
