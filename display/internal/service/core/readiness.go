package core

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"qianma/display/rules"
)

// readiness tracks the periods, after a start or a stall, in which the replica may lack restrictions.
// Requests wait briefly for such a period to end, so that green people are not shown yellow. Times are
// values of Clock.Elapsed.
type readiness struct {
	at           time.Duration                 // when the process started
	lastEmptyAt  atomic.Int64                  // when a shard was last found empty
	startupDone  atomic.Bool                   // startupOver has returned true
	laggingSince atomic.Pointer[time.Duration] // when requests began to wait for a replica to catch up, or nil
	ready        atomic.Bool
	warm         sync.Once
	pollLocks    sync.Map // shard -> chan struct{}, a lock held by the request that polls the shard
}

const (
	// BeginLimit is how long requests wait for the replica, polling every BeginPace. After that they report
	// their data as unknown.
	BeginLimit = 2 * time.Second
	BeginPace  = 10 * time.Millisecond
	// FillLimit is how long a process may report not ready while other replicas fill its empty shards. The
	// other processes serve codes meanwhile.
	FillLimit = 15 * time.Second
)

// AnyShard reports whether the predicate holds for any shard.
func (c *Core) AnyShard(predicate func(shard int) bool) bool {
	for shard := range c.Proposer.Shards() {
		if predicate(shard) {
			return true
		}
	}
	return false
}

// isEmpty reports whether a shard has never caught up, either with its own raft group or with the other
// carrier. It returns false if there is no other carrier.
func (c *Core) isEmpty(shard int) bool {
	others, applies := c.Others(shard)
	return applies && others.IsZero() && c.Heard(shard).IsZero()
}

// startupOver reports whether the wait after the start has ended. The wait lasts up to FillLimit while a
// shard is empty, and then up to BeginLimit while a shard is unknown. The function records its progress in
// c.readiness, and a true result is final.
func (c *Core) startupOver() bool {
	if c.readiness.startupDone.Load() {
		return true
	}
	now := c.Clock.Elapsed()
	if now-c.readiness.at < FillLimit && c.AnyShard(c.isEmpty) {
		c.readiness.lastEmptyAt.Store(int64(now))
		return false
	}
	if now-max(c.readiness.at, time.Duration(c.readiness.lastEmptyAt.Load())) < BeginLimit && c.AnyShard(c.IsUnknown) {
		return false
	}
	c.readiness.startupDone.Store(true)
	return true
}

// Ready is the process's readiness check. It returns nil once the replicas have caught up or run out of
// time, and the newest lists are counted.
func (c *Core) Ready() error {
	if c.readiness.ready.Load() {
		return nil
	}
	if !c.startupOver() || c.isFilling() {
		return errors.New("which restrictions there are is not known yet")
	}
	c.readiness.warm.Do(c.Lists.warm)
	c.readiness.ready.Store(true)
	return nil
}

// isFilling reports whether a shard is catching up, and the process started less than FillLimit ago.
func (c *Core) isFilling() bool {
	return c.Clock.Elapsed()-c.readiness.at < FillLimit && c.AnyShard(c.CatchingUp)
}

// worthWaiting reports whether a shard is unknown now but may be known in a moment. It also starts and
// resets the timer readiness.laggingSince, which all requests share.
func (c *Core) worthWaiting(shard int) bool {
	if !c.startupOver() {
		return c.IsUnknown(shard)
	}
	if !c.CatchingUp(shard) {
		if c.readiness.laggingSince.Load() != nil && !c.AnyShard(c.CatchingUp) {
			c.readiness.laggingSince.Store(nil)
		}
		return false
	}
	now := c.Clock.Elapsed()
	if c.readiness.laggingSince.CompareAndSwap(nil, &now) {
		return true
	}
	since := c.readiness.laggingSince.Load()
	return since != nil && now-*since < BeginLimit
}

// Await blocks until the given shard and the shard of lists and rule sets are known, or are no longer worth
// waiting for. Only one request polls a shard at a time: a thousand polling requests would leave the
// replica no CPU to catch up with.
func (c *Core) Await(ctx context.Context, shard int) {
	mustWait := func() bool {
		if c.worthWaiting(shard) {
			return true
		}
		return shard != rules.RuleSetShard && c.worthWaiting(rules.RuleSetShard)
	}
	if !mustWait() {
		return
	}
	stored, _ := c.readiness.pollLocks.LoadOrStore(shard, make(chan struct{}, 1))
	pollLock := stored.(chan struct{})
	select {
	case pollLock <- struct{}{}:
		defer func() { <-pollLock }()
	case <-ctx.Done():
		return
	}
	for mustWait() {
		select {
		case <-c.Clock.After(BeginPace):
		case <-ctx.Done():
			return
		}
	}
}
