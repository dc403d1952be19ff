package state

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"math/bits"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/pace"
)

// bloomFilter avoids store lookups for keys that are certainly absent. It is used for idempotency
// keys, which are nearly all new, and for the rows of a machine.Seeker's tables. A store lookup
// walks each memtable and checks a filter on each level, on three replicas for every write. The
// filter is loaded from the store in the background, and every later key is added to it. Until it
// is loaded, it answers "maybe" for every key.
//
// It is a stack of Bloom filters, each twice the size of the previous one, so that a quiet group
// pays for little. The last filter has the maximum size and takes the rest: beyond its capacity it
// only answers "maybe" more often.
//
// A false positive costs only time. It is safe for concurrent use.
type bloomFilter struct {
	mu       sync.Mutex
	current  filters // keys of the current generation
	previous filters // keys of the previous generation
	loaded   bool
}

// mayContain reports whether the key may be in the current or the previous generation.
func (s *bloomFilter) mayContain(key *[16]byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.loaded || s.current.mayContain(key) || s.previous.mayContain(key)
}

func (s *bloomFilter) isLoaded() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.loaded
}

// add adds a key to the current generation.
func (s *bloomFilter) add(key *[16]byte) {
	s.mu.Lock()
	s.current.add(key)
	s.mu.Unlock()
}

// hashed converts a 64-bit hash to a Bloom filter key.
func hashed(hash uint64) (key [16]byte) {
	binary.BigEndian.PutUint64(key[:], hash)
	return key
}

// rotate follows the ledger's key rotation, and drops the oldest generation.
func (s *bloomFilter) rotate() {
	s.mu.Lock()
	s.previous, s.current = s.current, nil
	s.mu.Unlock()
}

// loadChunk is how many keys one step of a load reads.
const loadChunk = 4096

// keysOf appends to dst the Bloom filter keys of a stored key. previous is the preceding stored key, or empty.
type keysOf func(dst [][16]byte, stored, previous []byte) [][16]byte

// load adds every key that the store holds in the given ranges, as converted by keys. All keys go
// into the current generation. An older key is then remembered for one rotation too long, which
// costs a store lookup, whereas the opposite error would forget a key. If the filter saturates,
// load stops: the filter never counts as loaded, and every key is looked up.
//
// A load is background work. It rests between its steps, and holds no iterator meanwhile, which
// would pin memtables and deleted tables.
func (s *bloomFilter) load(ctx context.Context, db *pebble.DB, ranges []pebble.KeyRange, keys keysOf) error {
	steps := pace.Loop{Share: pace.Awaited}
	for _, r := range ranges {
		for r.Start != nil {
			var err error
			if r.Start, err = s.loadStep(db, r, keys); err != nil {
				return err
			}
			if s.isSaturated() || steps.Next(ctx) != nil {
				return nil
			}
		}
	}
	s.mu.Lock()
	s.loaded = true
	s.mu.Unlock()
	return nil
}

// loadStep adds the first keys of a range. It returns the next key, or nil at the range's end.
func (s *bloomFilter) loadStep(db *pebble.DB, r pebble.KeyRange, keys keysOf) (next []byte, err error) {
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: r.Start, UpperBound: r.End})
	if err != nil {
		return nil, err
	}
	some, more := make([][16]byte, 0, loadChunk), it.First()
	var previous []byte
	for read := 0; more && read < loadChunk; read, more = read+1, it.Next() {
		some = keys(some, it.Key(), previous)
		previous = append(previous[:0], it.Key()...)
	}
	s.addAll(some)
	if more {
		next = bytes.Clone(it.Key())
	}
	return next, errors.Join(it.Error(), it.Close())
}

func (s *bloomFilter) addAll(keys [][16]byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range keys {
		s.current.add(&keys[i])
	}
}

// isSaturated reports whether the Bloom filter is too full to be useful: its last filter holds four
// times its capacity, and a third of new keys are false positives.
func (s *bloomFilter) isSaturated() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current.isSaturated()
}

// filters are filters of growing size, the newest last.
type filters []*filter

// filter is a blocked Bloom filter: all bits of one key are in one cache line.
type filter struct {
	lines [][8]uint64
	room  int // remaining capacity, in keys, before the next filter is started
}

// Sizes of a filter. At 12 bits a key the false-positive rate is 1 in 150; the largest two of a
// generation come to 32 MiB and 22 million keys.
const (
	filterMin    = 256 << 10 / 64 // lines
	filterMax    = 16 << 20 / 64
	keysPerLine  = 64 * 8 / 12
	probesPerKey = 6
)

func (l filters) mayContain(key *[16]byte) bool {
	for _, one := range l {
		if one.mayContain(key) {
			return true
		}
	}
	return false
}

func (l *filters) add(key *[16]byte) {
	n := len(*l)
	switch {
	case n == 0:
		*l = append(*l, newFilter(filterMin))
	case (*l)[n-1].room <= 0 && len((*l)[n-1].lines) < filterMax:
		*l = append(*l, newFilter(2*len((*l)[n-1].lines)))
	}
	(*l)[len(*l)-1].add(key)
}

func (l filters) isSaturated() bool {
	n := len(l)
	return n > 0 && l[n-1].room < -3*filterMax*keysPerLine
}

func newFilter(lines int) *filter {
	return &filter{lines: make([][8]uint64, lines), room: lines * keysPerLine}
}

// place returns a key's cache line and the source of its bits. The first half of a key may be a
// timestamp that neighbours share, and the second half may be a careless caller's counter. Both
// results therefore depend on all bits of both halves (a 128-bit product, high xor low).
func (l *filter) place(key *[16]byte) (line *[8]uint64, source uint64) {
	a, b := binary.BigEndian.Uint64(key[:]), binary.BigEndian.Uint64(key[8:])
	mix := func(x, y uint64) uint64 {
		high, low := bits.Mul64(x, y)
		return high ^ low
	}
	h := mix(a^0x9e3779b97f4a7c15, b^0xd1b54a32d192ed03)
	return &l.lines[h%uint64(len(l.lines))], mix(h^0xbf58476d1ce4e5b9, b^0x94d049bb133111eb)
}

func (l *filter) mayContain(key *[16]byte) bool {
	line, source := l.place(key)
	for range probesPerKey {
		if line[source&7]>>(source>>3&63)&1 == 0 {
			return false
		}
		source >>= 9
	}
	return true
}

func (l *filter) add(key *[16]byte) {
	line, source := l.place(key)
	for range probesPerKey {
		line[source&7] |= 1 << (source >> 3 & 63)
		source >>= 9
	}
	l.room--
}
