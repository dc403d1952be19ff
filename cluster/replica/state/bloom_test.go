package state

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/raftlog"
)

func randomKey(r *rand.Rand) (k [16]byte) {
	binary.BigEndian.PutUint64(k[:], r.Uint64())
	binary.BigEndian.PutUint64(k[8:], r.Uint64())
	return k
}

// Goal: a key that a living generation holds is never called new, whatever
// was kept, rotated and read ahead before. Method: the ledger's two
// generations as plain maps in a store, against the Bloom filter; the store is read
// ahead at a random moment, as after a restart.
func TestBloomFilterNeverForgetsALivingKey(t *testing.T) {
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	r := rand.New(rand.NewPCG(seed, 1))
	for range 30 {
		db, err := pebble.Open("", &pebble.Options{FS: vfs.NewMem(), DisableWAL: true})
		if err != nil {
			t.Fatal(err)
		}
		living := map[uint32]map[[16]byte]bool{0: {}, 1: {}}
		generation, s := uint32(1), &bloomFilter{loaded: true}
		keep := func() {
			k := randomKey(r)
			living[generation][k] = true
			if err := db.Set(appendReceiptKey(nil, generation, k), nil, pebble.NoSync); err != nil {
				t.Fatal(err)
			}
			s.add(&k)
		}
		rotate := func() {
			delete(living, generation-1)
			generation++
			living[generation] = map[[16]byte]bool{}
			s.rotate()
		}
		for range 1 + r.IntN(400) {
			switch r.IntN(40) {
			case 0:
				rotate()
			case 1: // the process starts again
				s = new(bloomFilter)
				if err := s.load(t.Context(), db, []pebble.KeyRange{receipts}, appendIdempotencyKey); err != nil {
					t.Fatal(err)
				}
			default:
				keep()
			}
			for g, keys := range living {
				for k := range keys {
					if !s.mayContain(&k) {
						t.Fatalf("a key of generation %d is called new in generation %d", g, generation)
					}
				}
			}
		}
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// Goal: a load reads each key once, and can be stopped after a step.
func TestABloomFilterIsLoadedInSteps(t *testing.T) {
	const keys = 2*loadChunk + 1
	x, db := newTx('u', []byte("h")), txDB(t, vfs.NewMem(), "db")
	x.begin(db)
	for i := range uint32(keys) {
		x.Set(binary.BigEndian.AppendUint32([]byte("h"), i), nil)
	}
	commitTx(t, x, db)
	stopped, stop := context.WithCancel(t.Context())
	stop()
	for ctx, want := range map[context.Context]int{t.Context(): keys, stopped: loadChunk} {
		s, reads, seen := new(bloomFilter), 0, map[string]bool{}
		err := s.load(ctx, db, x.ranges(), func(dst [][16]byte, stored, previous []byte) [][16]byte {
			reads++
			seen[string(stored)] = true
			return x.appendBloomKeys(dst, stored, previous)
		})
		if err != nil || reads != want || len(seen) != want || s.loaded != (want == keys) {
			t.Errorf("%d reads of %d keys, want %d; loaded: %v, %v", reads, len(seen), want, s.loaded, err)
		}
	}
}

// BenchmarkAbsentKey weighs what a filter costs at a start against what it saves afterwards. The
// store has a million keys, in a bottom level and four flushes. Its block cache is to its keys as
// 24 MiB are to 50 million.
func BenchmarkAbsentKey(b *testing.B) {
	const keys = 1 << 20
	r := rand.New(rand.NewPCG(7, 7))
	row := func() []byte { return binary.BigEndian.AppendUint64([]byte("h"), r.Uint64()) }
	o := (&store{fs: vfs.Default, mem: 64 << 20, fail: raftlog.NewFailure(slog.Default(), nil)}).options()
	o.CacheSize = 512 << 10
	db, err := pebble.Open(b.TempDir(), o)
	if err != nil {
		b.Fatal(err)
	}
	defer db.Close()
	x := newTx('u', []byte("h"))
	for _, count := range []int{keys * 3 / 4, keys / 16, keys / 16, keys / 16, keys / 16} {
		for range count {
			err = errors.Join(err, db.Set(x.full(row()), make([]byte, 40), pebble.NoSync))
		}
		if err = errors.Join(err, db.Flush()); count > keys/2 {
			err = errors.Join(err, db.Compact(b.Context(), []byte("u"), []byte("v"), false))
		}
	}
	if err != nil {
		b.Fatal(err)
	}
	var loaded *bloomFilter
	b.Run("load", func(b *testing.B) {
		for b.Loop() {
			loaded = new(bloomFilter)
			if err := loaded.load(b.Context(), db, x.ranges(), x.appendBloomKeys); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(float64(b.Elapsed())/float64(b.N)/keys, "ns/key")
	})
	for name, filter := range map[string]*bloomFilter{"with the filter": loaded, "without": nil} {
		b.Run(name, func(b *testing.B) {
			x.begin(db)
			for x.bloom = filter; b.Loop(); {
				x.Get(row())
			}
			commitTx(b, x, db)
		})
	}
}

// Until everything has been read ahead, nothing may be called new.
func TestBloomFilterThatIsNotFilledSaysPerhaps(t *testing.T) {
	k := [16]byte{1}
	if s := new(bloomFilter); !s.mayContain(&k) {
		t.Error("an empty Bloom filter that was never filled calls a key new")
	}
}

// Goal: of a store with more keys than a Bloom filter can tell apart no more are read than
// that, and nothing is called new.
func TestABloomFilterThatWouldBeBlindIsNotFilled(t *testing.T) {
	x := newTx('u', []byte("h"))
	db := txDB(t, vfs.NewMem(), "db")
	x.begin(db)
	x.Set([]byte("h"), nil)
	commitTx(t, x, db)
	last := newFilter(filterMax)
	s := &bloomFilter{current: filters{last}}
	last.room = -3 * last.room // as if four times as many had been noted
	k := [16]byte{1}
	if err := s.load(t.Context(), db, x.ranges(), x.appendBloomKeys); err != nil || s.loaded || !s.mayContain(&k) {
		t.Errorf("filled %v, %v", s.loaded, err)
	}
}

// Goal: it is of use: new keys are nearly all called new, over several filters,
// whatever of a key its caller left to chance.
func TestBloomFilterTellsNewKeys(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 7))
	n := uint64(0)
	ordered := func(second uint64) (k [16]byte) { // of version 7, 16 in each millisecond
		n++
		binary.BigEndian.PutUint64(k[:], (1_790_000_000_000+n/16)<<16|7<<12)
		binary.BigEndian.PutUint64(k[8:], 1<<63|second>>2)
		return k
	}
	for name, key := range map[string]func() [16]byte{
		"digests":          func() [16]byte { return randomKey(r) },
		"times":            func() [16]byte { return ordered(r.Uint64()) },
		"times, counted":   func() [16]byte { return ordered(n << 2) },
		"counted in front": func() (k [16]byte) { n++; binary.BigEndian.PutUint64(k[:], n); return k },
	} {
		s := &bloomFilter{loaded: true}
		for range 3 * filterMin * keysPerLine {
			k := key()
			s.add(&k)
		}
		wrong := 0
		const asked = 20000
		for range asked {
			if k := key(); s.mayContain(&k) {
				wrong++
			}
		}
		if len(s.current) < 2 || wrong > asked/30 {
			t.Errorf("%s: %d of %d new keys were not called new, over %d filters", name, wrong, asked, len(s.current))
		}
	}
}

func BenchmarkBloomFilter(b *testing.B) {
	r := rand.New(rand.NewPCG(7, 7))
	s := &bloomFilter{loaded: true}
	for range 4 << 20 {
		k := randomKey(r)
		s.add(&k)
	}
	for b.Loop() {
		k := randomKey(r)
		s.mayContain(&k)
	}
}
