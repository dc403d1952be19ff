package state

import (
	"bytes"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/machine"
)

// View opens a reader of the state as it is now; the caller closes it.
func (f *FSM) View() (machine.View, error) {
	gen := f.store.acquire()
	if gen == nil {
		return nil, ErrClosed
	}
	sought := gen.sought.Load()
	if sought != nil && !sought.bloom.isLoaded() {
		sought = nil // the filter may never get a row that is deleted after the snapshot
	}
	snap := gen.db.NewSnapshot()
	return &view{gen: gen, from: snap, snap: snap, sought: sought}, nil
}

// Peek reads one key. A single read is consistent without a snapshot. Closing a snapshot makes
// Pebble look for compactions, which was half the cost of reading one key.
func (f *FSM) Peek(key []byte) (value []byte, found bool, err error) {
	gen := f.store.acquire()
	if gen == nil {
		return nil, false, ErrClosed
	}
	if gen.sought.Load().lacks(key) {
		return nil, false, gen.release()
	}
	v := view{gen: gen, from: gen.db}
	value, found = v.Get(key)
	return value, found, errors.Join(v.err, gen.release())
}

// NoteKey adds an idempotency key to the Bloom filter, and reports whether the filter lacked it.
func (f *FSM) NoteKey(key [16]byte) (isNew bool) {
	gen := f.store.acquire()
	if gen == nil {
		return false
	}
	keys := gen.keys.Load()
	if isNew = keys != nil && !keys.mayContain(&key); isNew {
		keys.add(&key)
	}
	return gen.release() == nil && isNew
}

// soughtRows is the state machine's Bloom filter of rows, for readers in other goroutines.
// A row enters the filter before it enters the store.
type soughtRows struct {
	tables []byte
	seed   maphash.Seed
	bloom  *bloomFilter
}

// lacks reports whether the store certainly has no such row.
func (s *soughtRows) lacks(key []byte) bool {
	if s == nil || len(key) == 0 || !slices.Contains(s.tables, key[0]) {
		return false
	}
	var room [64]byte
	name := hashed(maphash.Bytes(s.seed, append(append(room[:0], spaceUser), key...)))
	return !s.bloom.mayContain(&name)
}

// lacksRange reports whether the store certainly has no row in a range. See machine.PrefixEnd.
func (s *soughtRows) lacksRange(start, end []byte) bool {
	rest, hasPrefix := bytes.CutPrefix(end, start)
	isPrefixScan := hasPrefix && string(rest) == "\xff" && bytes.HasSuffix(start, []byte{machine.PrefixEnd})
	return isPrefixScan && s.lacks(start)
}

// view is a consistent reader on one generation. It stays valid when that
// generation is replaced, until it is closed.
type view struct {
	gen  *generation
	from pebble.Reader // snap, or the store as it is
	snap *pebble.Snapshot
	key  []byte
	err  error

	sought *soughtRows // may be nil
	// idle holds the iterators of finished scans. Most scans read a few rows, and opening an
	// iterator costs more than that. Each table has its own, which keeps the table's files open.
	idle []tableIterator
}

type tableIterator struct {
	*pebble.Iterator
	table byte
}

var _ machine.View = (*view)(nil)

// Get implements machine.Reader.
func (v *view) Get(key []byte) ([]byte, bool) {
	if v.sought.lacks(key) {
		return nil, false
	}
	v.key = append(append(v.key[:0], spaceUser), key...)
	value, closer, err := v.from.Get(v.key)
	if err != nil {
		v.fail(err)
		return nil, false
	}
	out := append([]byte{}, value...)
	v.fail(closer.Close())
	return out, true
}

// Scan implements machine.Reader.
func (v *view) Scan(start, end []byte, fn func(key, value []byte) bool) {
	if isEmpty := end != nil && bytes.Compare(start, end) >= 0; isEmpty || v.sought.lacksRange(start, end) {
		return
	}
	it, err := v.takeIterator(start, end)
	if err != nil {
		v.fail(err)
		return
	}
	defer func() { // also where fn panics
		v.fail(it.Error())
		v.idle = append(v.idle, it)
	}()
	for ok := it.First(); ok && fn(it.Key()[1:], it.Value()); ok = it.Next() {
	}
}

// takeIterator returns an iterator over a range that no other scan uses: scans can be nested.
func (v *view) takeIterator(start, end []byte) (it tableIterator, err error) {
	lower, upper := append([]byte{spaceUser}, start...), []byte{spaceUser + 1}
	if end != nil {
		upper = append([]byte{spaceUser}, end...)
	}
	if len(start) > 0 {
		it.table = start[0]
	}
	for i, idle := range v.idle {
		if idle.table == it.table {
			v.idle = slices.Delete(v.idle, i, i+1)
			idle.SetBounds(lower, upper)
			return idle, nil
		}
	}
	it.Iterator, err = v.from.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
	return it, err
}

// AsOf implements machine.View.
func (v *view) AsOf() int64 {
	raw, closer, err := v.from.Get([]byte{spaceMeta})
	if err != nil {
		v.fail(err)
		return 0
	}
	var m meta
	v.fail(errors.Join(m.decode(raw), closer.Close()))
	return m.Stamp
}

// fail keeps the first error for Close. A reader has no way to return one, and a store that cannot
// be read has already reported the failure to its owner.
func (v *view) fail(err error) {
	if err != nil && !errors.Is(err, pebble.ErrNotFound) && v.err == nil {
		v.err = fmt.Errorf("replica: read: %w", err)
		v.gen.store.fail.Report(v.err)
	}
}

// Err returns the error that Close would return for the reads so far.
func (v *view) Err() error { return v.err }

// Close implements machine.View.
func (v *view) Close() error {
	if v.snap == nil {
		return v.err
	}
	for _, it := range v.idle {
		v.fail(it.Close())
	}
	err := errors.Join(v.err, v.snap.Close(), v.gen.release())
	v.snap, v.idle = nil, nil
	return err
}
