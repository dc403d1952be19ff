package datapolicy

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/index"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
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
	// recordsPerStep is how many people's records one call reads.
	recordsPerStep = 20_000
)

var errCounting = errors.New("the measures that count old tests are still being looked for")

// countedTests finds the records that must not expire because a running restriction depends on them: the tests
// that count towards ending it, and the list that it is on. The people with such restrictions are read again
// whenever a horizon moves or the other preservations change, so a recent restriction or link is never missed.
//
// The index of running restrictions lacks what release 0.2 stored. The first pass therefore reads everybody. A
// later pass reads the people in the index, and the people whom the previous pass found.
type countedTests struct {
	mu sync.Mutex
	pass
}

// pass is the state of one scan, which may take several calls of List.
type pass struct {
	horizon, confirmed int64                 // the horizon of tests, and the newest policy's approval, which can end a pause
	measures           int64                 // the horizon of the class retention.Measures
	others             []retention.Preserved // the other preservations when the pass began
	after              identity.Person
	done               bool
	everybody          bool // read all people, not only those in remaining
	remaining          []displaypb.Person
	running            []displaypb.Person // people read so far whose restrictions preserve records, now or later
	found              []retention.Preserved
	erasures           uint64 // the ErasuresSum at the last dropErased
}

// List returns the records to preserve. Each call reads up to recordsPerStep people, and returns errCounting until
// the pass is complete. confirmed is the approval time of the newest policy, and others is what else the vote
// preserves.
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
			if err := next.selectPeople(ctx, c, t.running); err != nil {
				return nil, err
			}
		}
		t.pass = next
	}
	if !t.done {
		if err := t.step(ctx, c); err != nil || !t.done {
			return nil, cmp.Or(err, errCounting)
		}
		t.found = sortPreserved(t.found)
		if !slices.Equal(t.others, others) {
			return nil, errCounting
		}
	}
	if err := c.ReadLocal(shard, t.dropErased); err != nil {
		t.pass = pass{}
		return nil, err
	}
	return t.found, nil
}

// selectPeople sets t.remaining to the given people, plus the people in the index of running restrictions.
func (t *pass) selectPeople(ctx context.Context, c *core.Core, people []displaypb.Person) error {
	tx, chosen := c.Begin(ctx), map[displaypb.Person]bool{}
	for _, p := range people {
		chosen[p] = true
	}
	for shard := range c.Proposer.Shards() {
		index.EachRunning(tx.Shard(shard), c.Now()-retention.Margin, func(p displaypb.Person) { chosen[p] = true })
	}
	t.remaining = slices.Collect(maps.Keys(chosen))
	return tx.Close()
}

// step reads up to recordsPerStep people. After an error, the pass is unchanged.
func (t *pass) step(ctx context.Context, c *core.Core) error {
	next, count, now := *t, 0, c.Now()
	var err, readErr error
	visit := func(p displaypb.Person, state *rules.State) {
		count++
		readErr = cmp.Or(readErr, next.addPerson(c, p, state, now))
	}
	if t.everybody {
		state := c.NewState()
		err = c.EachPerson(ctx, t.after, func(_ machine.View, p displaypb.Person, fill func(*rules.State)) bool {
			fill(&state)
			visit(p, &state)
			return count < recordsPerStep
		})
	} else {
		tx := c.Begin(ctx)
		for ; len(next.remaining) > 0 && count < recordsPerStep; next.remaining = next.remaining[1:] {
			visit(next.remaining[0], tx.State(next.remaining[0]))
		}
		err = tx.Close()
	}
	if err = cmp.Or(err, readErr); err == nil {
		next.done = count < recordsPerStep
		*t = next
	}
	return err
}

// addPerson moves the cursor to p, and adds the records that p's restrictions need to t.found.
func (t *pass) addPerson(c *core.Core, p displaypb.Person, state *rules.State, now int64) error {
	person := identity.Person(p)
	t.after = person
	from := countsFrom(state, now)
	if from != never || len(appendLists(nil, person, state, now, 0)) > 0 {
		t.running = append(t.running, p)
	}
	if t.measures > 0 {
		t.found = appendLists(t.found, person, state, now, index.OldRow)
	}
	testsExpireSoon := t.horizon > 0 && from < t.horizon+lookAhead
	if !testsExpireSoon {
		return nil
	}
	joined := c.Joined(person, state, core.Basis{})
	for _, document := range append(joined.Persons, person) {
		t.found = append(t.found, retention.Preserved{Person: document, Class: retention.Tests, From: from})
	}
	return joined.Err
}

// appendLists appends a preservation for each of a document's list rows that is at least minAge old and has not
// ended. A row may be dated before its list, so the preservation extends past the row's date.
func appendLists(kept []retention.Preserved, p identity.Person, s *rules.State, now, minAge int64) []retention.Preserved {
	for _, h := range slices.Concat(s.Held, s.Waiting, s.Otherwise, s.TakenOff) {
		if at := h.Fact.At; h.List != (displaypb.ID{}) && now >= at+minAge && now < h.Fact.Until+retention.Margin {
			kept = append(kept, retention.Preserved{Person: p, Class: retention.Measures, From: at, Until: at + rules.MaxPeriod.Milliseconds()})
		}
	}
	return kept
}

// countsFrom returns the earliest time from which tests count towards ending a document's restrictions, or
// never. Each restriction is considered for its whole original term, because a release, a later version of its
// list and a shortening rule set can all be undone.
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

// dropErased trims t.found so that, for an erased person, it preserves only records from after the erasure.
func (t *pass) dropErased(r machine.Reader) {
	sum := retention.HeadOf(r).ErasuresSum
	if sum == t.erasures {
		return
	}
	var remaining []retention.Preserved
	for _, p := range t.found {
		if p.Class == retention.Measures {
			if p.From > retention.ErasedUntil(r, p.Person) {
				remaining = append(remaining, p)
			}
			continue
		}
		p.From = max(p.From, retention.ErasedUntil(r, p.Person)+1)
		if p.From < t.horizon+lookAhead {
			remaining = append(remaining, p)
		}
	}
	t.found, t.erasures = remaining, sum
}
