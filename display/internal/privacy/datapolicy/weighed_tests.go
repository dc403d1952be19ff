package datapolicy

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// diseaseTests is the counterpart of countedTests for diseases other than COVID-19. It finds the tests that can
// end a measure or exempt a person from it, and that could expire during the measure's term. The result is
// cached until the day, the policy, the preservation orders or the erasures change.
type diseaseTests struct {
	mu       sync.Mutex
	cacheKey [4]int64              // the day, period, policy and erasures that found is for
	ordered  []retention.Preserved // the orders' preservations that found is for
	found    []retention.Preserved
}

// List returns the tests to preserve. confirmed is the approval time of the newest policy, days is the period
// of tests or 0, and ordered is what the preservation orders keep.
func (t *diseaseTests) List(ctx context.Context, c *core.Core, declared *outbreaks.Reading, confirmed int64, days int, ordered []retention.Preserved) ([]retention.Preserved, error) {
	now := c.Now()
	expiredBefore := declared.Expired(now + lookAhead)
	if len(declared.Diseases) == 0 || days == 0 && len(expiredBefore) == 0 {
		return nil, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	tx := c.Begin(ctx)
	cacheKey := [...]int64{retention.HorizonAt(now, 1), int64(days), confirmed, int64(retention.HeadOf(tx.Shard(shard)).ErasuresSum)}
	if cacheKey == t.cacheKey && slices.Equal(ordered, t.ordered) {
		return t.found, tx.Close()
	}
	var found []retention.Preserved
	keptFrom := testsKeptFrom(tx.Shard(shard), declared)
	for n := range c.Proposer.Shards() {
		for _, f := range imposedAfter(tx.Shard(n), now-retention.Margin) {
			if !outlivesTests(declared, f, days > 0, expiredBefore[f.Disease] > 0) {
				continue
			}
			for _, p := range tx.Documents(identity.Person(f.Person)) {
				if from := keptFrom(p, f.Disease); outlivesTests(declared, f, days > 0, from < expiredBefore[f.Disease]) {
					found = append(found, retention.Preserved{Person: p, Class: retention.Tests, From: from})
				}
			}
		}
	}
	if err := tx.Close(); err != nil {
		return nil, err
	}
	t.cacheKey, t.ordered, t.found = cacheKey, slices.Clone(ordered), sortPreserved(found)
	return t.found, nil
}

// testsKeptFrom returns a function that gives the time from which the current votes keep a document's tests of a
// disease, for any reason. A measure preserves tests from that time, and that preservation enters the next
// vote. So the time does not advance until the document's last measure ends. r must read shard 0.
func testsKeptFrom(r machine.Reader, declared *outbreaks.Reading) func(identity.Person, string) int64 {
	preserved := map[retention.Person][]int64{}
	for _, v := range retention.Votes(r) {
		for _, kept := range v.Preserved {
			if kept.Class == 0 || kept.Class == retention.Tests {
				preserved[kept.Person] = append(preserved[kept.Person], max(kept.From, kept.TestsFrom))
			}
		}
	}
	horizons := retention.HeadOf(r).Horizons
	expiredBefore := declared.Expired(horizons[retention.Brief])
	return func(p identity.Person, id string) int64 {
		from := slices.Min(slices.Concat(preserved[p], preserved[retention.Person{}], []int64{max(horizons[retention.Tests], expiredBefore[id])}))
		return max(from, retention.ErasedUntil(r, p)+1)
	}
}

// outlivesTests reports whether a measure depends on tests that a policy, or the end of its outbreak,
// would delete. Tests that end the measure are younger than the measure, so a policy keeps them long
// enough. A test for immunity may be of any age.
func outlivesTests(declared *outbreaks.Reading, f *displaypb.MeasureImposed, byPolicy, withOutbreak bool) bool {
	d := declared.Diseases.Find(f.Disease)
	if d == nil || d.File == nil { // without the file, assume that the measure depends on any test
		return byPolicy || withOutbreak
	}
	file, cause := d.File, f.Cause
	exempts := file.Exempt != nil && len(file.Exempt.Tests) > 0 && slices.Contains(file.Exempt.Causes, cause)
	if exempts {
		return byPolicy || withOutbreak
	}
	return withOutbreak && file.Measures[cause].Ends != nil
}

// imposedAfter returns the measures in a shard that end after the given time.
func imposedAfter(r machine.Reader, at int64) (all []*displaypb.MeasureImposed) {
	// A key is the space's byte, the person and the fact's id. Its value is the measure's At and Until.
	const untilOffset = 8
	var people []displaypb.Person
	r.Scan([]byte{stored.SpaceMeasure}, []byte{stored.SpaceMeasure + 1}, func(key, times []byte) bool {
		if int64(binary.BigEndian.Uint64(times[untilOffset:])) > at {
			people = append(people, displaypb.Person(key[1:]))
		}
		return true
	})
	for _, p := range slices.Compact(people) {
		all = append(all, imposedIn(slices.Collect(stored.RecordOf(r, p).All()), at)...)
	}
	return all
}

// imposedIn returns the measures in a person's record that end after the given time.
func imposedIn(record []stored.Entry, at int64) (all []*displaypb.MeasureImposed) {
	for _, e := range record {
		if e.Tag != stored.TagImposed {
			continue
		}
		if f, ok := stored.DatedFact[*displaypb.MeasureImposed](e.Value); ok && f.Until > at {
			all = append(all, f)
		}
	}
	return all
}
