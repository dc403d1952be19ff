package codeserver

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
	"qianma/display/internal/codepath"
	"qianma/display/internal/service/core"
)

// counts is the number of facts of each origin.
type counts map[string]uint64

func (held counts) cover(wanted counts) bool {
	for origin, n := range wanted {
		if held[origin] < n {
			return false
		}
	}
	return true
}

// report is another process's checkpoint, with the time of the request. All times in this file are
// clock.Elapsed values, so that setting the wall clock cannot make data look newer.
type report struct {
	codepath.Checkpoint
	from  string // the process
	asked time.Duration
}

// freshAt says when a set of facts was last known to be complete.
type freshAt struct {
	newest time.Duration // for the carrier of the process that reported them
	others time.Duration // for the other carriers
}

func (r *report) freshAt() freshAt { return freshAt{r.asked - r.Age, r.asked - r.OthersAge} }

// reportTTL is how long a process counts as reachable after it has reported.
const reportTTL = 5 * time.Second

// freshness decides how old the mirror's data is, and whether codes may be served from it.
//
// The mirror inherits the ages of a checkpoint as soon as it holds that checkpoint's facts. For example, at 10:00:05 a
// display reports 900 facts, 2 s old. Once the mirror has those 900, its data is as of 10:00:03. While nobody reports,
// its data only grows older. No codes are served:
//
//   - until the mirror has inherited an age, from another process or from its own last run;
//   - after a start, until it has caught up with every process that answers;
//   - while a reachable process has data that is newer by more than core.StallLimit.
//
// It is safe for concurrent use, and asOf takes no lock.
type freshness struct {
	clock    clock.Clock
	servable atomic.Pointer[freshAt] // nil: no codes may be served

	mu        sync.Mutex
	held      counts
	inherited *freshAt // nil until the mirror has held all facts of some report
	pending   []report // reports with facts that the mirror still lacks
	lastRun   *report  // the saved checkpoint, until the mirror is as new again; a crash may have lost facts
	started   bool     // the mirror has caught up once since the process started
	targets   []counts // the mirror has caught up when it covers any of these
}

// newFreshness begins with the facts on disk, and with what the last run saved, which may be nil.
func newFreshness(c clock.Clock, held counts, lastRun *report) *freshness {
	f := &freshness{clock: c, lastRun: lastRun}
	f.folded(held)
	return f
}

// asOf implements Facts.AsOf.
func (f *freshness) asOf() (newest, others time.Time) {
	b := f.servable.Load()
	if b == nil {
		return time.Time{}, time.Time{}
	}
	epoch := f.clock.Now().Add(-f.clock.Elapsed())
	return epoch.Add(b.newest), epoch.Add(b.others)
}

// folded notes which facts the mirror holds now.
func (f *freshness) folded(held counts) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.held = held
	f.update()
}

// reported notes the answers of one round of questions, which may be none. Until hasStarted, a round
// has to ask all displays and code servers.
func (f *freshness) reported(round []report) {
	f.mu.Lock()
	defer f.mu.Unlock()
	highest := counts{}
	for _, r := range round {
		for origin, n := range r.Facts {
			highest[origin] = max(highest[origin], n)
		}
		if r.Known {
			f.pending = append(f.pending, r)
		}
	}
	if !f.started {
		f.noteTarget(highest)
	}
	f.update()
}

// noteTarget records the counts that the mirror must reach after a start. It keeps those of the first round and of the latest,
// and either will do: a busy mirror may never reach the latest, and the facts of the first may have died with their holder.
func (f *freshness) noteTarget(latest counts) {
	switch {
	case !f.factsAreKnown():
		f.targets = nil
	case len(f.targets) == 0:
		f.targets = []counts{latest}
	default:
		f.targets = []counts{f.targets[0], latest}
	}
}

// factsAreKnown reports whether any process has reported a checkpoint with Known set. The caller holds mu.
func (f *freshness) factsAreKnown() bool { return f.inherited != nil || len(f.pending) > 0 }

func (f *freshness) hasStarted() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.started
}

// isCatchingUp reports whether no codes may be served, although some process knows the facts.
func (f *freshness) isCatchingUp() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.servable.Load() == nil && f.factsAreKnown()
}

// update inherits the ages of the reports that the mirror now covers, and publishes the result. The caller holds mu.
func (f *freshness) update() {
	now := f.clock.Elapsed()
	if f.lastRun != nil && f.held.cover(f.lastRun.Facts) {
		f.inherit(f.lastRun.freshAt())
	}
	f.pending = slices.DeleteFunc(f.pending, func(r report) bool {
		if !f.held.cover(r.Facts) {
			return now-r.asked > core.StallLimit
		}
		f.inherit(r.freshAt())
		return true
	})
	if f.inherited != nil && slices.ContainsFunc(f.targets, f.held.cover) {
		f.started, f.targets = true, nil
	}
	if !f.started || f.isOvertaken(now) {
		f.servable.Store(nil)
		return
	}
	f.servable.Store(f.inherited)
}

func (f *freshness) inherit(b freshAt) {
	if f.lastRun != nil && b.newest < f.lastRun.freshAt().newest {
		return // the last run may have shown a restriction that this data lacks
	}
	if f.inherited != nil {
		b = freshAt{max(b.newest, f.inherited.newest), max(b.others, f.inherited.others)}
	}
	f.inherited, f.lastRun = &b, nil
}

// isOvertaken reports whether a reachable process has data that is newer by more than
// core.StallLimit. Clients are better off there.
func (f *freshness) isOvertaken(now time.Duration) bool {
	return slices.ContainsFunc(f.pending, func(r report) bool {
		reachable := now-r.asked < reportTTL
		return reachable && r.freshAt().newest-f.inherited.newest > core.StallLimit
	})
}

// checkpoint returns the mirror's own checkpoint. The caller adds Floor, the least number of tests (floor.go).
func (f *freshness) checkpoint() codepath.Checkpoint {
	f.mu.Lock()
	defer f.mu.Unlock()
	c := codepath.Checkpoint{Facts: f.held, Known: f.started}
	if now := f.clock.Elapsed(); f.started {
		c.Age, c.OthersAge = now-f.inherited.newest, now-f.inherited.others
	}
	return c
}
