package replica

import (
	"context"
	"maps"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
)

// await waits until the other carrier has what the receipt names. A receipt
// without facts of its own says that its rows were held already; where, it
// does not say, so all that is held now has to be over there.
func (c *otherCarrier) await(ctx context.Context, r machine.Receipt, want machine.Level) machine.Level {
	o, err := fact.ParseOrigin(r.Origin)
	if err != nil {
		return machine.None
	}
	if r.Level >= machine.Replicated || want <= machine.Committed {
		return max(r.Level, machine.Committed)
	}
	there := func() bool { return c.seq(o) >= r.Last }
	if r.Last == 0 {
		if c.reads.catchUp(ctx) != nil {
			return machine.Committed
		}
		held := c.fsm.Marks()
		there = func() bool { return c.holds(held) }
	}
	for {
		change := c.changed.wait()
		if there() {
			return machine.Replicated
		}
		if ctx.Err() != nil || c.ctx.Err() != nil {
			return machine.Committed
		}
		c.followLeader()
		var silent <-chan time.Time
		if want == machine.ReplicatedUnlessSilent {
			left := c.untilSilent()
			if left <= 0 {
				return machine.Committed
			}
			silent = time.After(left)
		}
		select {
		case <-change:
		case <-silent:
		case <-ctx.Done():
		case <-c.ctx.Done():
		}
	}
}

// silentAfter is how long the other carrier says nothing of a shard before it counts as silent. Its
// leader reports each second, so this outlasts a lost report or an election.
const silentAfter = 3 * time.Second

// untilSilent is the time until the other carrier counts as silent, if it says nothing more.
func (c *otherCarrier) untilSilent() time.Duration {
	return time.Duration(c.lastWord.Load()) + silentAfter - time.Since(c.started)
}

func (c *otherCarrier) noteWord() { c.lastWord.Store(int64(time.Since(c.started))) }

// marksPoll is how long one question after the leader's marks may hang.
const marksPoll = 1 * time.Second

// followLeader asks the leader what the other carrier has, as long as somebody
// here waits for it: each replica is told, and a word that was lost here may have
// reached the leader.
func (c *otherCarrier) followLeader() {
	if to, self := c.raft.leader(); self || to == "" || !c.polling.CompareAndSwap(false, true) {
		return
	}
	if !c.spawn(func() {
		defer c.changed.notify() // who still waits asks again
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
		c.learn(marks)
	}
}

// serveMarks answers such a question as soon as there is something new.
func (c *otherCarrier) serveMarks(ctx context.Context, since uint64) (uint64, map[fact.Origin]fact.Mark) {
	ctx, cancel := context.WithTimeout(ctx, marksPoll)
	defer cancel()
	for {
		change := c.changed.wait()
		c.mu.Lock()
		version, marks := c.version, maps.Clone(c.told)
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
