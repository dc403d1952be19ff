package datapolicy

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
)

// weighedTests finds the tests that end a measure of another disease or exempt from it, and could expire within
// its term. It reads the measures before each move of a horizon, before an order lets anything go, and after each erasure.
type weighedTests struct {
	mu      sync.Mutex
	of      [4]int64              // the day, period, policy and erasures that found is for
	ordered []retention.Preserved // likewise
	found   []retention.Preserved
}

// List is given the time of the last policy, the period of tests, 0 if they have none, and what orders keep.
func (t *weighedTests) List(ctx context.Context, c *core.Core, declared *outbreaks.Reading, confirmed int64, days int, ordered []retention.Preserved) ([]retention.Preserved, error) {
	now := c.Now()
	over := declared.Expired(now + lookAhead)
	if len(declared.Diseases) == 0 || days == 0 && len(over) == 0 {
		return nil, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	held := c.Begin(ctx)
	of := [...]int64{retention.HorizonAt(now, 1), int64(days), confirmed, int64(retention.HeadOf(held.Shard(shard)).ErasuresSum)}
	if of == t.of && slices.Equal(ordered, t.ordered) {
		return t.found, held.Close()
	}
	var found []retention.Preserved
	heldFrom := testsHeld(held.Shard(shard), declared)
	for n := range c.Proposer.Shards() {
		for _, f := range imposedAfter(held.Shard(n), now-retention.Margin) {
			if !outlivesTests(declared, f, days > 0, over[f.Disease] > 0) {
				continue
			}
			for _, p := range held.Documents(identity.Person(f.Person)) {
				if from := heldFrom(p, f.Disease); outlivesTests(declared, f, days > 0, from < over[f.Disease]) {
					found = append(found, retention.Preserved{Person: p, Class: retention.Tests, From: from})
				}
			}
		}
	}
	if err := held.Close(); err != nil {
		return nil, err
	}
	t.of, t.ordered, t.found = of, slices.Clone(ordered), sortPreserved(found)
	return t.found, nil
}

// testsHeld returns from when on the votes in shard 0 keep a document's tests of a disease, for whatever reason.
// A measure that preserves from there is in the next vote, so that time stands still until the last measure ends.
func testsHeld(r machine.Reader, declared *outbreaks.Reading) func(identity.Person, string) int64 {
	preserved := map[retention.Person][]int64{}
	for _, v := range retention.Votes(r) {
		for _, kept := range v.Preserved {
			if kept.Class == 0 || kept.Class == retention.Tests {
				preserved[kept.Person] = append(preserved[kept.Person], max(kept.From, kept.TestsFrom))
			}
		}
	}
	horizons := retention.HeadOf(r).Horizons
	over := declared.Expired(horizons[retention.Brief])
	return func(p identity.Person, id string) int64 {
		from := slices.Min(slices.Concat(preserved[p], preserved[retention.Person{}], []int64{max(horizons[retention.Tests], over[id])}))
		return max(from, retention.ErasedUntil(r, p)+1)
	}
}

// outlivesTests reports whether a measure depends on tests that a policy, or the end of its outbreak,
// would delete. Tests that end the measure are younger than the measure, so a policy keeps them long
// enough. A test for immunity may be of any age.
func outlivesTests(declared *outbreaks.Reading, f *displaypb.MeasureImposed, byPolicy, withOutbreak bool) bool {
	d := declared.Diseases.Find(f.Disease)
	if d == nil || d.File == nil { // it may rest on any
		return byPolicy || withOutbreak
	}
	file, cause := d.File, f.Cause
	exempts := file.Exempt != nil && len(file.Exempt.Tests) > 0 && slices.Contains(file.Exempt.Causes, cause)
	if exempts {
		return byPolicy || withOutbreak
	}
	return withOutbreak && file.Measures[cause].Ends != nil
}

// imposedAfter are the measures of a shard whose terms end after a time.
func imposedAfter(r machine.Reader, at int64) (all []*displaypb.MeasureImposed) {
	var people []displaypb.Person
	r.Scan([]byte{stored.SpaceMeasure}, []byte{stored.SpaceMeasure + 1}, func(key, times []byte) bool {
		if int64(binary.BigEndian.Uint64(times[8:])) > at {
			people = append(people, displaypb.Person(key[1:]))
		}
		return true
	})
	for _, p := range slices.Compact(people) {
		all = append(all, imposedIn(slices.Collect(stored.RecordOf(r, p).All()), at)...)
	}
	return all
}

// imposedIn are the measures in a record whose terms end after a time.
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
