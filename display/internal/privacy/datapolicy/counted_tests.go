package datapolicy

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/index"
	"qianma/display/rules"
)

// sortPreserved puts preservations in the order of a vote, without repeats.
func sortPreserved(kept []retention.Preserved) []retention.Preserved {
	slices.SortFunc(kept, func(a, b retention.Preserved) int {
		return cmp.Or(bytes.Compare(a.Person[:], b.Person[:]), cmp.Compare(a.From, b.From), cmp.Compare(a.Until, b.Until))
	})
	return slices.Compact(kept)
}

const (
	// lookAhead is how long before they would expire tests are preserved for a measure.
	lookAhead = 3 * retention.Day
	// stepRecords is how many people's records one call reads.
	stepRecords = 20_000
)

var errCounting = errors.New("the measures that count old tests are still being looked for")

// countedTests finds the tests that measures count, and the lists that they need. The records of all who have such a measure are
// read before each move of the horizon and each change of what else is preserved, so a recent measure or join is never missed.
//
// The index lacks what release 0.2 stored. So the first pass reads everybody, and each tells the next whom it found.
type countedTests struct {
	mu sync.Mutex
	pass
}

type pass struct {
	horizon, confirmed int64                 // that it is for: the end of a pause moves the horizon too
	measures           int64                 // the horizon of those
	others             []retention.Preserved // what else was preserved when it began
	after              identity.Person
	done               bool
	everybody          bool // is read; else those who are left
	left               []displaypb.Person
	running            []displaypb.Person // those read so far whose measures keep something, or will
	found              []retention.Preserved
	erasures           uint64 // the sum of those that were taken out of found
}

// List reads some more records, and fails until all are read. others is what else the vote preserves.
func (t *countedTests) List(ctx context.Context, c *core.Core, horizons retention.Horizons, confirmed int64, others []retention.Preserved) ([]retention.Preserved, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	horizon, measures := horizons[retention.Tests], horizons[retention.Measures]
	timesChanged := t.horizon != horizon || t.measures != measures || t.confirmed != confirmed
	othersChanged := t.done && !slices.Equal(t.others, others)
	if timesChanged || othersChanged {
		next := pass{horizon: horizon, measures: measures, confirmed: confirmed, others: slices.Clone(others)}
		// If a clock was ahead, the last pass left out measures that still run.
		movedBack := horizon < t.horizon || measures < t.measures
		next.everybody = !t.done || movedBack || confirmed != t.confirmed
		if !next.everybody {
			if err := next.choose(ctx, c, t.running); err != nil {
				return nil, err
			}
		}
		t.pass = next
	}
	if !t.done {
		if err := t.step(ctx, c); err != nil || !t.done {
			return nil, cmp.Or(err, errCounting)
		}
		if t.found = sortPreserved(t.found); !slices.Equal(t.others, others) {
			return nil, errCounting
		}
	}
	if err := c.ReadLocal(shard, t.dropErased); err != nil {
		t.pass = pass{}
		return nil, err
	}
	return t.found, nil
}

// choose has the pass read some people, and those whom the index has.
func (t *pass) choose(ctx context.Context, c *core.Core, people []displaypb.Person) error {
	held, chosen := c.Begin(ctx), map[displaypb.Person]bool{}
	for _, p := range people {
		chosen[p] = true
	}
	for shard := range c.Proposer.Shards() {
		index.EachRunning(held.Shard(shard), c.Now()-retention.Margin, func(p displaypb.Person) { chosen[p] = true })
	}
	t.left = slices.Collect(maps.Keys(chosen))
	return held.Close()
}

// step reads some more records. If it fails, the pass is as it was.
func (t *pass) step(ctx context.Context, c *core.Core) error {
	next, read, now := *t, 0, c.Now()
	var err, unread error
	take := func(p displaypb.Person, state *rules.State) {
		next.after, read = identity.Person(p), read+1
		from := countsFrom(state, now)
		if from != never || len(appendLists(nil, next.after, state, now, 0)) > 0 {
			next.running = append(next.running, p)
		}
		if t.measures > 0 {
			next.found = appendLists(next.found, next.after, state, now, index.OldRow)
		}
		if t.horizon > 0 && from < t.horizon+lookAhead {
			joined := c.Joined(next.after, state, core.Basis{})
			unread = cmp.Or(unread, joined.Err)
			for _, document := range append(joined.Persons, next.after) {
				next.found = append(next.found, retention.Preserved{Person: document, Class: retention.Tests, From: from})
			}
		}
	}
	if t.everybody {
		state := c.NewState()
		err = c.EachPerson(ctx, t.after, func(_ machine.View, p displaypb.Person, fill func(*rules.State)) bool {
			fill(&state)
			take(p, &state)
			return read < stepRecords
		})
	} else {
		held := c.Begin(ctx)
		for ; len(next.left) > 0 && read < stepRecords; next.left = next.left[1:] {
			take(next.left[0], held.State(next.left[0]))
		}
		err = held.Close()
	}
	if err = cmp.Or(err, unread); err == nil {
		next.done = read < stepRecords
		*t = next
	}
	return err
}

// appendLists keeps the lists of a document's rows of an age that have not ended. A row may be dated before its list.
func appendLists(kept []retention.Preserved, p identity.Person, s *rules.State, now, age int64) []retention.Preserved {
	for _, h := range slices.Concat(s.Held, s.Waiting, s.Otherwise, s.TakenOff) {
		if at := h.Fact.At; h.List != (displaypb.ID{}) && now >= at+age && now < h.Fact.Until+retention.Margin {
			kept = append(kept, retention.Preserved{Person: p, Class: retention.Measures, From: at, Until: at + rules.MaxPeriod.Milliseconds()})
		}
	}
	return kept
}

// countsFrom is from when on a document's measures count tests, or math.MaxInt64. A row counts for its whole
// term: a release, a later edition or shorter rules can all be undone.
func countsFrom(s *rules.State, now int64) int64 {
	from := int64(never)
	for _, h := range slices.Concat(s.Held, s.Waiting, s.Otherwise, s.TakenOff) {
		for e := new(core.EndingOf(&h.Fact)); e != nil && now < h.Fact.Until+retention.Margin; e = e.Or {
			if e.Negatives > 0 {
				from = min(from, e.After)
			}
		}
	}
	return from
}

// dropErased leaves of erased people what came later.
func (t *pass) dropErased(r machine.Reader) {
	sum := retention.HeadOf(r).ErasuresSum
	if sum == t.erasures {
		return
	}
	var left []retention.Preserved
	for _, p := range t.found {
		if p.Class == retention.Measures {
			if p.From > retention.ErasedUntil(r, p.Person) {
				left = append(left, p)
			}
		} else if p.From = max(p.From, retention.ErasedUntil(r, p.Person)+1); p.From < t.horizon+lookAhead {
			left = append(left, p)
		}
	}
	t.found, t.erasures = left, sum
}
