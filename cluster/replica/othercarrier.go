package replica

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/replica/state"
)

// originLog is the part of raftNode that otherCarrier uses.
type originLog interface {
	leadership
	barrier() error
	apply(state.Kind, []byte) (any, error)
}

// writeTurns is the writer's lock, which allows one entry with facts in flight at a time.
type writeTurns interface {
	reserve(context.Context) (release func(), err error)
	isBusy() bool
}

// freshState waits until the state has every write that was acknowledged before the call.
type freshState interface{ catchUp(context.Context) error }

// otherCarrier tracks how many of the local facts the other carrier has committed, which decides
// when a receipt is "replicated". It also ingests the other carrier's facts. A mark (watermark) is the sequence number
// and digest of the last fact that a store holds of an origin.
type otherCarrier struct {
	*shared
	raft         originLog
	writes       writeTurns
	reads        freshState
	limit        ingestLimit
	marksHandled atomic.Bool // the other carrier has reported its marks, and a leader has acted on them
	polling      atomic.Bool // the leader is being asked for its marks
	asked        uint64      // the leader's version in its last answer; owned by the polling goroutine

	lastReport atomic.Int64 // when the other carrier last reported, as the time since this process started

	mu       sync.Mutex                // protects the fields below
	reported map[fact.Origin]fact.Mark // marks that the other carrier has reported
	agreed   map[fact.Origin]fact.Mark // the newest reported marks that match our history; see seq
	version  uint64                    // counts changes of reported
}

func newOtherCarrier(s *shared, raft originLog, writes writeTurns, reads freshState) *otherCarrier {
	return &otherCarrier{shared: s, raft: raft, writes: writes, reads: reads, reported: map[fact.Origin]fact.Mark{}, agreed: map[fact.Origin]fact.Mark{}}
}

// recordMarks handles a report that the other carrier has just sent.
func (c *otherCarrier) recordMarks(marks map[fact.Origin]fact.Mark) {
	c.noteReport()
	c.mergeMarks(marks)
}

func (c *otherCarrier) noteReport() { c.lastReport.Store(int64(time.Since(c.started))) }

// mergeMarks records the marks that the other carrier has committed. A mark ahead of ours in our
// own current origin means that we have forgotten facts that others remember: this store was
// restored from a backup. For example, the backup ends at fact 900 and the other carrier reports 950. A new fact
// would get the number 901 a second time, so the origin must end and a new incarnation begin.
func (c *otherCarrier) mergeMarks(marks map[fact.Origin]fact.Mark) {
	c.mu.Lock()
	changed := false
	for o, m := range marks {
		if old := c.reported[o]; m.Seq > old.Seq {
			c.reported[o] = m
			changed = true
		}
	}
	if changed {
		c.version++
	}
	c.mu.Unlock()
	if changed {
		c.noteReport() // also if only the leader was told
		c.changed.notify()
	}
	if own, ok := c.fsm.Own(); ok && c.lostFacts(own, marks[own]) {
		c.spawn(func() {
			c.reincarnate(own)
			c.setMarksHandled()
		})
		return
	}
	c.setMarksHandled()
}

func (c *otherCarrier) setMarksHandled() {
	if c.marksHandled.CompareAndSwap(false, true) {
		c.changed.notify()
	}
}

// lostFacts reports whether a peer's mark of our current origin is ahead of ours, or contradicts it.
func (c *otherCarrier) lostFacts(own fact.Origin, there fact.Mark) bool {
	if there.Seq == 0 {
		return false
	}
	same, known := c.inHistory(own, there)
	return known && !same // a mark that cannot be checked now will be reported again
}

// inHistory reports whether a peer's mark of an origin occurs in our own history of that origin.
// known is false if that history cannot be read now.
func (c *otherCarrier) inHistory(o fact.Origin, there fact.Mark) (same, known bool) {
	here := c.fsm.Marks()[o]
	if there == here || there.Seq >= here.Seq {
		return there == here, true
	}
	if own, _ := c.fsm.Own(); o == own {
		if m, ok := c.fsm.MarkAt(there.Seq); ok {
			return m == there, true
		}
	}
	next, err := c.fsm.Blocks(o, there.Seq, 1)
	if err != nil || len(next) == 0 || next[0].Compacted() && next[0].First <= there.Seq {
		return false, false
	}
	return next[0].First == there.Seq+1 && next[0].Prev == there.Digest, true
}

// reincarnate ends an origin's incarnation, if this replica leads. A mark that was read while an
// entry was being applied may be ahead of us for a moment, so it counts only if it is still ahead
// after everything committed has been applied.
func (c *otherCarrier) reincarnate(from fact.Origin) {
	if _, self := c.raft.leader(); !self || c.raft.barrier() != nil {
		return
	}
	c.mu.Lock()
	there := c.reported[from]
	c.mu.Unlock()
	if own, _ := c.fsm.Own(); own != from || !c.lostFacts(from, there) {
		return
	}
	if _, err := c.raft.apply(state.KindReincarnate, appendIncarnations(nil, from, c.cfg.Clock.Now())); err == nil {
		c.log.Warn("the other carrier remembers facts of ours that we do not; this origin has ended and a new one begun",
			"ended", from.String(), "ours", c.fsm.Marks()[from].Seq, "theirs", there.Seq)
	}
}

// coldStart is how long after its start a process still counts as fresh.
const coldStart = 10 * time.Second

// awaitMarks waits briefly for the other carrier's marks, if this process has just started and
// there is another carrier. If the data came from a backup, these marks end the old origin before
// anything is written to addresses that are already taken.
func (c *otherCarrier) awaitMarks(ctx context.Context) {
	t := time.NewTimer(c.cfg.Tuning.AwaitWord)
	defer t.Stop()
	for time.Since(c.started) < coldStart && c.isKnown() && !c.marksHandled.Load() {
		change := c.changed.wait()
		if c.marksHandled.Load() {
			return
		}
		select {
		case <-change:
		case <-t.C:
			return
		case <-ctx.Done():
			return
		}
	}
}

// checkMarks acts on the marks that this replica received before it led, when it could not end an
// origin. After an error the replica must not accept writes yet.
func (c *otherCarrier) checkMarks() error {
	own, _ := c.fsm.Own()
	c.mu.Lock()
	there := c.reported[own]
	c.mu.Unlock()
	if !c.lostFacts(own, there) {
		return nil
	}
	c.reincarnate(own)
	if now, _ := c.fsm.Own(); now == own {
		return errors.New("replica: the other carrier remembers more of this origin, which has not ended yet")
	}
	return nil
}

// isKnown reports whether facts of another carrier were ever ingested.
func (c *otherCarrier) isKnown() bool {
	for o := range c.fsm.Marks() {
		if o.Carrier != c.cfg.Carrier {
			return true
		}
	}
	return false
}

// seq returns the sequence number up to which the other carrier has committed our facts of an
// origin. If this store was restored from a backup, the other carrier may hold different facts at
// the same numbers, so only a mark that occurs in our history counts.
func (c *otherCarrier) seq(o fact.Origin) uint64 {
	c.mu.Lock()
	reported, agreed := c.reported[o], c.agreed[o]
	c.mu.Unlock()
	if reported == agreed {
		return agreed.Seq
	}
	if same, _ := c.inHistory(o, reported); !same {
		return agreed.Seq
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if reported.Seq > c.agreed[o].Seq {
		c.agreed[o] = reported
	}
	return reported.Seq
}

// holds reports whether the other carrier has all of our own carrier's origins up to the given
// marks, including origins that have ended.
func (c *otherCarrier) holds(marks map[fact.Origin]fact.Mark) bool {
	for o, m := range marks {
		if o.Carrier == c.cfg.Carrier && c.seq(o) < m.Seq {
			return false
		}
	}
	return true
}

// lacks counts the facts of this carrier that the other is not known to hold.
func (c *otherCarrier) lacks() (n uint64) {
	for o, m := range c.fsm.Marks() {
		if there := c.seq(o); o.Carrier == c.cfg.Carrier && there < m.Seq {
			n += m.Seq - there
		}
	}
	return n
}

// level returns the known durability of a new receipt, without waiting.
func (c *otherCarrier) level(r *machine.Receipt) machine.Level {
	c.mu.Lock()
	version := c.version
	c.mu.Unlock()
	if version == 0 || r.Last == 0 {
		return machine.Committed
	}
	if o, err := fact.ParseOrigin(r.Origin); err == nil && c.seq(o) >= r.Last {
		return machine.Replicated
	}
	return machine.Committed
}
