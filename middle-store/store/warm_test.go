package store_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/fact"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/middle-store/store"
	"qianma/nucleic/nucleicpb"
)

// negativeRound has a negative test for each of so many people, in tubes of their own from firstTube on.
func negativeRound(people, firstTube int) (facts [][]byte) {
	for who := range people {
		facts = append(facts, registered(who, firstTube+who, noon), resulted(firstTube+who, nucleicpb.OutcomeNegative))
	}
	return facts
}

func mustFlush(t *testing.T, s *store.Store) {
	t.Helper()
	if err := s.Flush(); err != nil {
		t.Fatal(err)
	}
}

// habit is how a province tests.
type habit struct{ days, everyDays, singlesPercent int }

const reachDays = 14

// testDay returns one day's swabs and results. Barcodes are scattered, and pools have other members each day.
func (h habit) testDay(people, d int) (swabs, results [][]byte) {
	order, at := rand.New(rand.NewPCG(uint64(d), 1)).Perm(people/h.everyDays), noon+int64(d)*day
	singles := len(order) * h.singlesPercent / 100
	for i, who := range order {
		first, pool := i-i%10, nucleicpb.PoolTen
		if i < singles {
			first, pool = i, nucleicpb.PoolSingle
		}
		tube, sampledAt := tubeName((d*people+first)*2654435761%1e10), at+int64(first)*day/3/int64(len(order))
		m := nucleicpb.Registered{Tube: tube, Person: person(1 + who*h.everyDays + d%h.everyDays), Pool: pool, SampledAt: sampledAt}
		if swabs = append(swabs, m.AppendFact(nil)); i == first {
			m := nucleicpb.Resulted{Tube: tube, Lab: []byte("L1"), Revision: 1, Outcome: nucleicpb.OutcomeNegative, ReportedAt: sampledAt + day/4}
			results = append(results, m.AppendFact(nil))
		}
	}
	return swabs, results
}

// sized gives a store the cache that the sizing page recommends: for the rules' reach and a third more.
func (h habit) sized(people int) func(*store.Config) {
	_, results := h.testDay(people, 0)
	return func(c *store.Config) { c.TubeCacheBytes = len(results) * reachDays * 4 / 3 * 73 }
}

func (h habit) fill(t testing.TB, s *store.Store, people int) {
	until(t, s.Warm)
	c := chainOf("unicom", fold.Nucleic)
	var blocks []fact.Block
	for d := range h.days {
		swabs, results := h.testDay(people, d)
		blocks = append(blocks, c.cut(swabs...), c.cut(results...))
	}
	mustFold(t, s, blocks...)
}

// window is that of a code on the morning after the last day.
func (h habit) window() fold.Window {
	now := noon + int64(h.days)*day
	return fold.Window{Tubes: 16, All: true, Since: now - reachDays*day, NegativeBy: now}
}

// Goal: a code costs 1.5 seeks at most, however many days are kept, after uploads and after a restart.
// Few people are looked up, so that no lookup warms the cache for the next.
func TestALookupInAnAgedStoreNeedsFewSeeks(t *testing.T) {
	const people, asked = 2000, 100
	for name, h := range map[string]habit{"30 days": {30, 2, 0}, "90 days": {90, 2, 0}, "daily": {30, 1, 0}, "single tubes": {30, 2, 50}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk := vfs.NewMem()
			s := open(t, disk, h.sized(people))
			h.fill(t, s, people)
			var ids []middlestorepb.PersonID
			for who := range asked {
				ids = append(ids, middlestorepb.PersonID(person(1+who)))
			}
			for _, when := range []string{"after uploads", "after a restart"} {
				until(t, s.CacheIsCurrent)
				_, err := s.Read(ids, h.window(), func(_ int, p *middlestorepb.Person) {
					if len(p.Tubes) != reachDays/h.everyDays || !p.MoreTubes || p.Status != middlestorepb.StatusNegative {
						t.Fatalf("%s: %+v", when, p)
					}
				})
				got := s.Metrics().Codes
				t.Logf("%s: %+v", when, got)
				if got.People != asked || got.Seeks != asked+got.TubeMisses || got.Seeks > asked*3/2 {
					t.Errorf("%s: too many seeks, or wrong counts", when)
				}
				if err := errors.Join(err, s.Close()); err != nil {
					t.Fatal(err)
				}
				s = open(t, disk, h.sized(people))
			}
		})
	}
}

func TestMoreResultsThanTheQueueHoldsAreCachedToo(t *testing.T) {
	const people = 40_000
	s := open(t, vfs.NewMem(), func(c *store.Config) { c.TubeCacheBytes = 16 << 20 })
	until(t, s.Warm)
	mustFold(t, s, chainOf("unicom", fold.Nucleic).cut(negativeRound(people, 0)...))
	until(t, s.CacheIsCurrent)
	left(t, s)
	if got := s.Metrics().Scans; got.TubeHits < 950 {
		t.Errorf("a scan of 1,000 people: %+v", got)
	}
}

// slowCompactions holds each table of a compaction back until resume is closed.
type slowCompactions struct {
	vfs.FS
	resume chan struct{}
}

func (s *slowCompactions) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if c == "pebble-compaction" {
		<-s.resume
	}
	return s.FS.Create(name, c)
}

func TestAReplayWaitsForCompactions(t *testing.T) {
	disk, c := &slowCompactions{vfs.NewMem(), make(chan struct{})}, chainOf("unicom", fold.Nucleic)
	s := open(t, disk, smallBatches, func(c *store.Config) { c.FlushInterval = 50 * time.Millisecond })
	resume := sync.OnceFunc(func() { close(disk.resume) })
	defer resume()
	for round := 0; s.Metrics().Sublevels < 20; round++ {
		mustFold(t, s, c.cut(negativeRound(10, round*10)...))
		mustFlush(t, s)
	}
	var err error
	for round := 1; err == nil && round <= 20; round++ {
		impatient, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
		err = s.Fold(impatient, []fact.Block{c.cut(negativeRound(200, round*1000)...)})
		cancel()
	}
	if !errors.Is(err, context.DeadlineExceeded) || !s.Status().Preparing {
		t.Fatalf("with %d sublevels: %v, %+v", s.Metrics().Sublevels, err, s.Status())
	}
	resume()
	until(t, func() bool { return !s.Status().Preparing })
}

// Goal: a few new rows cause no rewriting, and the spans of a merge cover all keys.
func TestAMergeWaitsForEnoughNewRows(t *testing.T) {
	s, c := open(t, vfs.NewMem()), chainOf("unicom", fold.Nucleic)
	for i, round := range []struct{ people, spanBytes, levels int }{{5000, 1 << 30, 1}, {10, 1 << 30, 2}, {5000, 1, 1}} {
		mustFold(t, s, c.cut(negativeRound(round.people, i*5000)...))
		before, _ := digest(t, s)
		if err := s.Merge(uint64(round.spanBytes)); err != nil {
			t.Fatal(err)
		}
		if after, _ := digest(t, s); after != before || s.Levels() != round.levels {
			t.Errorf("round %d: %d levels, want %d; same rows: %v", i, s.Levels(), round.levels, after == before)
		}
	}
}
