package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/fact"
	"qianma/cluster/retention"
	"qianma/middle-store/fold"
	"qianma/middle-store/memtable"
	"qianma/middle-store/middlestorepb"
)

// The store's own keys, beside fold's rows:
//
//	'm' origin             the origin's watermark
//	'n'                    how many facts are folded, unless release 0.2 folded some
//	's'                    the last sweep, as JSON
//	'u' origin 0 seq       a fact that could not be folded
//	'y'                    the store has caught up once (see Complete)
//	'z'                    the layout of the rows
//	'~'                    votes and erasures: terms.go
const (
	tagMark     = 'm'
	tagNative   = 'n'
	tagSwept    = 's'
	tagAside    = 'u'
	tagComplete = 'y'
	tagLayout   = 'z'
)

var errLayout = errors.New("the rows are of another layout")

// held holds the watermark of every origin. It is immutable: each commit makes a new one.
type held struct {
	origins map[fact.Origin]origin
	marks   middlestorepb.Marks // the same watermarks, in the form sent to readers
}

// origin is the watermark of one origin.
type origin struct {
	mark  fact.Mark
	stamp int64 // of the newest folded block, Unix nanoseconds
}

func newWatermarks(origins map[fact.Origin]origin) *held {
	h := &held{origins: origins, marks: make(middlestorepb.Marks, 0, len(origins))}
	newestFirst := func(a, b fact.Origin) int { return cmp.Compare(origins[b].stamp, origins[a].stamp) }
	for _, o := range slices.SortedFunc(maps.Keys(origins), newestFirst) {
		h.marks = append(h.marks, middlestorepb.Mark{Origin: middlestorepb.OriginKey(o.String()), Seq: origins[o].mark.Seq})
	}
	h.marks[:min(len(h.marks), middlestorepb.MaxSeen)].Sort()
	return h
}

func (h *held) facts() (n uint64) {
	for _, at := range h.origins {
		n += at.mark.Seq
	}
	return n
}

func markKey(o fact.Origin) []byte { return append([]byte{tagMark}, o.String()...) }

func asideKey(o fact.Origin, seq uint64) []byte {
	key := append(append([]byte{tagAside}, o.String()...), 0)
	return binary.BigEndian.AppendUint64(key, seq)
}

const originSize = 8 + len(fact.Digest{}) + 8

func (at origin) append(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint64(dst, at.mark.Seq)
	dst = append(dst, at.mark.Digest[:]...)
	return binary.BigEndian.AppendUint64(dst, uint64(at.stamp))
}

func parseOrigin(p []byte) (at origin, ok bool) {
	if len(p) != originSize {
		return at, false
	}
	at.mark.Seq = binary.BigEndian.Uint64(p)
	copy(at.mark.Digest[:], p[8:])
	at.stamp = int64(binary.BigEndian.Uint64(p[8+len(at.mark.Digest):]))
	return at, true
}

// setOwnKeys adds the store's metadata, such as its watermarks, to the memtable. The caller holds mu.
func (s *Store) setOwnKeys() {
	for o, at := range s.held.Load().origins {
		s.table.Set(markKey(o), at.append(nil))
	}
	s.orders.flush(&s.table)
	if s.native {
		s.table.Set([]byte{tagNative}, binary.BigEndian.AppendUint64(nil, s.Facts()))
	}
	if last := s.sweeps.last.Load(); last.Round != "" {
		raw, _ := json.Marshal(last) // a string and a number
		s.table.Set([]byte{tagSwept}, raw)
	}
	if s.Complete() {
		s.table.Set([]byte{tagComplete}, nil)
	}
	s.table.Set([]byte{tagLayout}, []byte{fold.Layout})
}

// checkLayout fails if the store's key layout differs from this build's. An empty store has no layout yet.
func (s *Store) checkLayout() error {
	v, closer, err := s.db.Get([]byte{tagLayout})
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	if !bytes.Equal(v, []byte{fold.Layout}) {
		err = errLayout
	}
	return errors.Join(err, closer.Close())
}

// load reads the store's metadata, and retries the facts that were set aside.
func (s *Store) load() error {
	if err := s.checkLayout(); err != nil {
		return err
	}
	origins := map[fact.Origin]origin{}
	err := s.each(tagMark, func(key, value []byte) error {
		o, err := fact.ParseOrigin(string(key[1:]))
		at, ok := parseOrigin(value)
		if err != nil || !ok {
			return errors.New("an unreadable mark")
		}
		origins[o] = at
		return nil
	})
	if err != nil {
		return err
	}
	s.held.Store(newWatermarks(origins))
	_, closer, err := s.db.Get([]byte{tagComplete})
	if err == nil {
		s.complete.Store(true)
		err = closer.Close()
	}
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return err
	}
	s.orders, s.native = newOrders(), s.Facts() == 0
	s.sweeps.last.Store(&swept{})
	if err := errors.Join(s.each(retention.Table, s.orders.load), s.each(tagSwept, s.sweeps.load), s.each(tagNative, s.loadNative)); err != nil {
		return err
	}
	return s.retrySetAside()
}

// loadNative also detects a rollback: release 0.2 applies more facts without updating the key.
func (s *Store) loadNative(_, value []byte) error {
	s.native = bytes.Equal(value, binary.BigEndian.AppendUint64(nil, s.Facts()))
	return nil
}

// Complete reports whether the store has ever caught up with all known facts. Until then a missing row proves
// nothing, so the store must not answer lookups.
func (s *Store) Complete() bool { return s.complete.Load() }

// SetComplete records that the store has caught up. The flag is flushed with the rows, so a crash that loses
// rows loses the flag too.
func (s *Store) SetComplete() error {
	leave, err := s.enter()
	if err != nil {
		return err
	}
	defer leave()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dirty = true
	s.complete.Store(true)
	return nil
}

// retrySetAside retries the facts that were set aside, since this build may understand them. One batch adds their
// rows and deletes their set-aside keys.
func (s *Store) retrySetAside() error {
	batch := s.db.NewBatch()
	defer batch.Close()
	var folder fold.Folder
	var rows memtable.Table
	stillAside := uint64(0)
	err := s.each(tagAside, func(key, value []byte) error {
		o, ok := asideOrigin(key)
		if !ok {
			return errors.New("an unreadable key of a fact set aside")
		}
		if !(retention.Is(value) && s.orders.fold(&rows, o, value)) && folder.Fold(&rows, o.Subsystem, value) != nil {
			stillAside++
			return nil
		}
		return batch.Delete(key, nil)
	})
	s.orders.flush(&rows)
	rows.Commit()
	for key, value := range rows.View().All() {
		err = errors.Join(err, batch.Set(key, value, nil))
	}
	s.aside.Store(stillAside)
	if err != nil || batch.Empty() {
		return err
	}
	// The next ingestion overlaps the batch, so Pebble flushes it first.
	s.dirty = true
	return batch.Commit(pebble.NoSync)
}

func asideOrigin(key []byte) (fact.Origin, bool) {
	if len(key) < 1+1+8 {
		return fact.Origin{}, false
	}
	o, err := fact.ParseOrigin(string(key[1 : len(key)-9]))
	return o, err == nil
}

// each calls fn with every key on disk that begins with tag.
func (s *Store) each(tag byte, fn func(key, value []byte) error) error {
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{tag}, UpperBound: []byte{tag + 1}})
	if err != nil {
		return err
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		err = fn(it.Key(), it.Value())
	}
	return errors.Join(err, it.Error(), it.Close())
}
