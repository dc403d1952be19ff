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

// originLog is what otherCarrier needs of the node in the raft group.
type originLog interface {
	leadership
	barrier() error
	apply(state.Kind, []byte) (any, error)
}

// turns are shared with the writer: one entry with facts is under way at a time.
type turns interface {
	reserve(context.Context) (release func(), err error)
	isBusy() bool
}

// freshState has the state hold all that was acknowledged before the call.
type freshState interface{ catchUp(context.Context) error }

// otherCarrier knows how far the other carrier has committed what is held here. That
// is what makes a receipt "replicated". It also takes in the other carrier's facts.
type otherCarrier struct {
	*shared
	raft    originLog
	writes  turns
	reads   freshState
	limit   ingestLimit
	heard   atomic.Bool // the other carrier has said what it holds; a leader has acted upon it
	polling atomic.Bool // the leader is being asked for its marks
	asked   uint64      // the leader's version, as of its last answer; owned by who polls

	lastWord atomic.Int64 // when the other carrier last spoke, as the time since this process started

	mu      sync.Mutex                // protects the fields below
	told    map[fact.Origin]fact.Mark // what the other carrier has said
	agreed  map[fact.Origin]fact.Mark // the newest of it that is ours too; see seq
	version uint64                    // of told
}

func newOtherCarrier(s *shared, raft originLog, writes turns, reads freshState) *otherCarrier {
	return &otherCarrier{shared: s, raft: raft, writes: writes, reads: reads, told: map[fact.Origin]fact.Mark{}, agreed: map[fact.Origin]fact.Mark{}}
}

// hear takes in a report that the other carrier has just sent.
func (c *otherCarrier) hear(marks map[fact.Origin]fact.Mark) {
	c.noteWord()
	c.learn(marks)
}

// learn takes in what the other carrier has committed. A mark ahead of ours
// in our own living origin means that we have forgotten facts that others
// remember: this store was restored from a backup. Its next addresses are
// taken, so the origin must end and a new one begin.
func (c *otherCarrier) learn(marks map[fact.Origin]fact.Mark) {
	c.mu.Lock()
	changed := false
	for o, m := range marks {
		if old := c.told[o]; m.Seq > old.Seq {
			c.told[o] = m
			changed = true
		}
	}
	if changed {
		c.version++
	}
	c.mu.Unlock()
	if changed {
		c.noteWord() // also if only the leader was told
		c.changed.notify()
	}
	if own, ok := c.fsm.Own(); ok && c.forgot(own, marks[own]) {
		c.spawn(func() {
			c.reincarnate(own)
			c.actedUpon()
		})
		return
	}
	c.actedUpon()
}

func (c *otherCarrier) actedUpon() {
	if c.heard.CompareAndSwap(false, true) {
		c.changed.notify()
	}
}

// forgot reports whether somebody else's mark of our living origin is ahead of
// ours, or contradicts it.
func (c *otherCarrier) forgot(own fact.Origin, there fact.Mark) bool {
	if there.Seq == 0 {
		return false
	}
	same, known := c.remembers(own, there)
	return known && !same // what is not known now will be told again
}

// remembers reports whether somebody else's mark of an origin is one that our own
// history of it has gone through; known is false where that cannot be read now.
func (c *otherCarrier) remembers(o fact.Origin, there fact.Mark) (same, known bool) {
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

// reincarnate ends the life of an origin, if this replica leads. A mark that
// was read while an entry was being applied may be ahead of us for a moment:
// what counts is that it still is when everything committed has been applied.
func (c *otherCarrier) reincarnate(from fact.Origin) {
	if _, self := c.raft.leader(); !self || c.raft.barrier() != nil {
		return
	}
	c.mu.Lock()
	there := c.told[from]
	c.mu.Unlock()
	if own, _ := c.fsm.Own(); own != from || !c.forgot(from, there) {
		return
	}
	if _, err := c.raft.apply(state.KindReincarnate, appendLives(nil, from, c.cfg.Clock.Now())); err == nil {
		c.log.Warn("the other carrier remembers facts of ours that we do not; this origin has ended and a new one begun",
			"ended", from.String(), "ours", c.fsm.Marks()[from].Seq, "theirs", there.Seq)
	}
}

// coldStart is how long after its start a process still counts as fresh.
const coldStart = 10 * time.Second

// awaitWord gives the other carrier a moment to say what it remembers, when
// this process has only just started and there is another carrier. If the data
// came from a backup, that word ends the old origin before anything is written
// to addresses that were taken.
func (c *otherCarrier) awaitWord(ctx context.Context) {
	t := time.NewTimer(c.cfg.Tuning.AwaitWord)
	defer t.Stop()
	for time.Since(c.started) < coldStart && c.isKnown() && !c.heard.Load() {
		change := c.changed.wait()
		if c.heard.Load() {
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

// heedWord acts on what this replica was told before it led, when it could not end an
// origin. After an error it must not take writes yet.
func (c *otherCarrier) heedWord() error {
	own, _ := c.fsm.Own()
	c.mu.Lock()
	there := c.told[own]
	c.mu.Unlock()
	if !c.forgot(own, there) {
		return nil
	}
	c.reincarnate(own)
	if now, _ := c.fsm.Own(); now == own {
		return errors.New("replica: the other carrier remembers more of this origin, which has not ended yet")
	}
	return nil
}

// isKnown reports whether facts of another carrier were ever taken in.
func (c *otherCarrier) isKnown() bool {
	for o := range c.fsm.Marks() {
		if o.Carrier != c.cfg.Carrier {
			return true
		}
	}
	return false
}

// seq is how far the other carrier has committed what we hold of an origin. Of
// one that was given other facts there (this store was restored from a backup) no
// larger number means ours: only a mark that our history has gone through counts.
func (c *otherCarrier) seq(o fact.Origin) uint64 {
	c.mu.Lock()
	told, agreed := c.told[o], c.agreed[o]
	c.mu.Unlock()
	if told == agreed {
		return agreed.Seq
	}
	if same, _ := c.remembers(o, told); !same {
		return agreed.Seq
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if told.Seq > c.agreed[o].Seq {
		c.agreed[o] = told
	}
	return told.Seq
}

// holds reports whether the other carrier has all of our own carrier's origins up to
// some marks, those also that have ended.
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

// level is what is known of a fresh receipt, without waiting.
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
