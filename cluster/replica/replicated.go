package replica

import (
	"context"
	"maps"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
)

// await waits until the other carrier has the receipt's facts. A receipt without new facts means
// that its rows were already stored, but not at which addresses, so the other carrier must have
// every fact that is stored now.
func (c *otherCarrier) await(ctx context.Context, r machine.Receipt, want machine.Level, deadline time.Time) machine.Level {
	o, err := fact.ParseOrigin(r.Origin)
	if err != nil {
		return machine.None
	}
	if r.Level >= machine.Replicated || want <= machine.Committed {
		return max(r.Level, machine.Committed)
	}
	there := func() bool { return c.seq(o) >= r.Last }
	if r.Last == 0 {
		short, cancel := withDeadline(ctx, deadline)
		defer cancel()
		if c.reads.catchUp(short) != nil {
			return machine.Committed
		}
		held := c.fsm.Marks()
		there = func() bool { return c.holds(held) }
	}
	timer := timers.Get().(*time.Timer)
	defer func() {
		timer.Stop()
		timers.Put(timer)
	}()
	for {
		change := c.changed.wait()
		if there() {
			return machine.Replicated
		}
		if ctx.Err() != nil || c.ctx.Err() != nil {
			return machine.Committed
		}
		c.followLeader()
		left := time.Hour
		if !deadline.IsZero() {
			left = time.Until(deadline)
		}
		if want == machine.ReplicatedUnlessSilent {
			left = min(left, c.untilSilent())
		}
		if left <= 0 {
			return machine.Committed
		}
		timer.Reset(left)
		select {
		case <-change:
		case <-timer.C:
		case <-ctx.Done():
		case <-c.ctx.Done():
		}
	}
}

// withDeadline is context.WithDeadline, but a zero deadline never passes.
func withDeadline(ctx context.Context, deadline time.Time) (context.Context, context.CancelFunc) {
	if deadline.IsZero() {
		return ctx, func() {}
	}
	return context.WithDeadline(ctx, deadline)
}

// silentAfter is how long the other carrier says nothing of a shard before it counts as silent. Its
// leader reports each second, so this outlasts a lost report or an election.
const silentAfter = 3 * time.Second

// untilSilent is the time until the other carrier counts as silent, if it says nothing more.
func (c *otherCarrier) untilSilent() time.Duration {
	return time.Duration(c.lastReport.Load()) + silentAfter - time.Since(c.started)
}

// marksPoll bounds one long poll for the leader's marks.
const marksPoll = 1 * time.Second

// followLeader polls the leader for the other carrier's marks while a local caller waits for them.
// Every replica gets the reports, but a report that was lost here may have reached the leader.
func (c *otherCarrier) followLeader() {
	if to, self := c.raft.leader(); self || to == "" || !c.polling.CompareAndSwap(false, true) {
		return
	}
	if !c.spawn(func() {
		defer c.changed.notify() // remaining waiters poll again
		defer c.polling.Store(false)
		c.poll()
	}) {
		c.polling.Store(false)
	}
}

func (c *otherCarrier) poll() {
	to, self := c.raft.leader()
	if self || to == "" {
		pause(c.ctx, 50*time.Millisecond)
		return
	}
	ctx, cancel := context.WithTimeout(c.ctx, 2*marksPoll)
	defer cancel()
	e := c.request()
	e.num(c.asked)
	raw, err := c.cfg.Calls.Call(ctx, to, methodPeers, e.b)
	if err != nil {
		c.asked = 0 // another leader counts anew
		pause(c.ctx, 100*time.Millisecond)
		return
	}
	d := newDec(raw)
	version, marks := d.num(), d.marks()
	if d.err() == nil {
		c.asked = version
		c.mergeMarks(marks)
	}
}

// serveMarks answers such a poll as soon as the marks change.
func (c *otherCarrier) serveMarks(ctx context.Context, since uint64) (uint64, map[fact.Origin]fact.Mark) {
	ctx, cancel := context.WithTimeout(ctx, marksPoll)
	defer cancel()
	for {
		change := c.changed.wait()
		c.mu.Lock()
		version, marks := c.version, maps.Clone(c.reported)
		c.mu.Unlock()
		if version != since || ctx.Err() != nil || c.ctx.Err() != nil {
			return version, marks
		}
		select {
		case <-change:
		case <-ctx.Done():
		case <-c.ctx.Done():
		}
	}
}
