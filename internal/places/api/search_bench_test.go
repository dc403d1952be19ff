package api

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/access"
	"qianma/cluster/retention"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/geo"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
	"qianma/internal/places/visits"
)

var benchVisits = flag.Int("visits", 100_000, "of one day, behind BenchmarkSearch")

// disk is a machine.Tx over one Pebble store. No key is written twice, so reads leave the batch out.
type disk struct {
	db    *pebble.DB
	batch *pebble.Batch
}

func (d *disk) Set(key, value []byte) { must(0, d.batch.Set(key, value, nil)) }
func (d *disk) Delete(key []byte)     { must(0, d.batch.Delete(key, nil)) }

func (d *disk) Get(key []byte) ([]byte, bool) {
	if d.batch != nil {
		return nil, false
	}
	value, closer, err := d.db.Get(key)
	if err != nil {
		return nil, false
	}
	defer closer.Close()
	return bytes.Clone(value), true
}

func (d *disk) Scan(start, end []byte, fn func(key, value []byte) bool) {
	it := must(d.db.NewIter(&pebble.IterOptions{LowerBound: start, UpperBound: end}))
	defer it.Close()
	for ok := it.First(); ok && fn(it.Key(), it.Value()); {
		ok = it.Next()
	}
}

func (d *disk) fold(fact []byte) {
	if must(0, store.Rules{}.Fold(d, fact)); d.batch.Len() > 4<<20 {
		must(0, d.batch.Commit(pebble.NoSync))
		d.batch.Reset()
	}
}

// BenchmarkSearch finds and seals the contacts of one case after another, without raft or HTTP. Everybody has seven
// visits in twelve hours; half are at 50,000 venues of unequal size, and half are positions in a city of 30 by 30 km.
func BenchmarkSearch(b *testing.B) {
	a, rng, people := newProvince(b, access.Enforce).a.api, rand.New(rand.NewPCG(1, 2)), *benchVisits/7
	db := must(pebble.Open(b.TempDir(), &pebble.Options{DisableWAL: true, MemTableSize: 128 << 20}))
	defer db.Close()
	d, now := &disk{db, db.NewBatch()}, a.Now()
	for n := range people {
		for _, purpose := range []string{visits.Venues, visits.Position} {
			d.fold(factpb.Append(nil, &factpb.Consent{Person: somebody(n), Purpose: purpose, Agreed: true, At: 1}))
		}
		for range 7 {
			v := factpb.Visit{Person: somebody(n), At: now - rng.Int64N(retention.Day/2)}
			if rng.IntN(2) == 0 {
				v.Venue, v.Type, v.Minutes = fmt.Sprint(520103, rng.IntN(1+rng.IntN(50_000))), "market", 60
			} else {
				v.Cell = visits.CellOf(geo.Point{Lat: 26.5 + 0.27*rng.Float64(), Lon: 106.6 + 0.3*rng.Float64()})
			}
			d.fold(must(a.Seal(visits.RecordOf(v)))[0])
		}
	}
	must(0, errors.Join(d.batch.Commit(pebble.NoSync), db.Flush()))
	d.batch = nil
	found, longest := 0, time.Duration(0)
	for b.Loop() {
		began := time.Now()
		records, n, _ := a.searches.Find(store.Held{Rows: d, Keys: a.Keys.Live()}, &factpb.Asked{Person: somebody(rng.IntN(people)), Metres: 800}, placespb.Case{SampledAt: now, ReportedAt: now})
		must(a.Seal(records...))
		found, longest = found+n, max(longest, time.Since(began))
	}
	if found == 0 {
		b.Fatal("nobody was found")
	}
	b.ReportMetric(float64(found)/float64(b.N), "found/op")
	b.ReportMetric(longest.Seconds(), "s-longest")
}
