package store_test

import (
	"math/rand/v2"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/middle-store/store"
)

// cpu is the nanoseconds that the process has used.
func cpu() int64 {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return u.Utime.Nano() + u.Stime.Nano()
}

// BenchmarkAged looks up and counts people with 37 days of tests. Both caches are scaled from Guizhou's.
func BenchmarkAged(b *testing.B) {
	const people, blockCacheEach = 60_000, 34
	h := habit{days: 37, everyDays: 2}
	s := open(b, vfs.Default, h.sized(people), func(c *store.Config) { c.Dir, c.CacheBytes = b.TempDir(), people*blockCacheEach })
	h.fill(b, s, people)
	until(b, s.CacheIsCurrent)
	if err := s.Compact(); err != nil {
		b.Fatal(err)
	}
	var encoded []byte
	somebody := func() middlestorepb.PersonID { return middlestorepb.PersonID(person(1 + rand.N(people))) }
	measure := func(name string, counts func() store.ReadCounts, read func() (store.State, error)) {
		b.Run(name, func(b *testing.B) {
			before, began := counts(), cpu()
			for b.Loop() {
				if _, err := read(); err != nil {
					b.Fatal(err)
				}
			}
			n := float64(counts().People - before.People)
			b.ReportMetric(float64(cpu()-began)/n, "cpu-ns/person")
			b.ReportMetric(float64(counts().Seeks-before.Seeks)/n, "seeks/person")
		})
	}
	full := h.window()
	full.NegativeBy = 0
	for depth, w := range map[string]fold.Window{"recent": h.window(), "full": full} {
		measure("lookup/"+depth, func() store.ReadCounts { return s.Metrics().Codes }, func() (store.State, error) {
			batch := make([]middlestorepb.PersonID, 10)
			for i := range batch {
				batch[i] = somebody()
			}
			return s.Read(batch, w, func(_ int, p *middlestorepb.Person) { encoded = p.Append(encoded[:0]) })
		})
		measure("count/"+depth, func() store.ReadCounts { return s.Metrics().Scans }, func() (store.State, error) {
			return s.People(somebody(), 100, w, func(_ middlestorepb.PersonID, p *middlestorepb.Person) { encoded = p.Append(encoded[:0]) })
		})
	}
}
