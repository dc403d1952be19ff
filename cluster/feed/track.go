package feed

import (
	"errors"
	"time"

	"qianma/cluster/fact"
)

// track is a follower's state for one origin. It is plain data: the follower's loop drives it.
//
//	sink holds ..sinkMark | ready: chained, waiting for the sink ..tail | (hole) ahead
type track struct {
	origin fact.Origin
	sub    *subscription // the subscription that delivers its live blocks; nil: none

	sinkMark fact.Mark // the sink's mark
	tail     fact.Mark // end of ready; sinkMark when ready is empty
	ready    []item
	ahead    map[uint64]item // blocks behind a hole, by First

	readyBytes, aheadBytes int

	known   uint64        // highest sequence number that any source or the broker has reported
	want    uint64        // highest sequence number a source told of: pull up to here
	due     time.Duration // when to see whether a pull is needed; zero: no reason to
	pulling bool
	settled bool             // has caught up with its sources once, so missing facts are new and not history
	tried   map[*source]bool // sources that had nothing for us since the last progress
	// barred are the sources that contradict the sink, each with the time before which it is not
	// asked for this origin. The nil source is the sink.
	barred map[*source]time.Duration

	nearSeq  uint64        // highest sequence number a near source told of
	bypassAt time.Duration // when to stop waiting for near sources; zero: not waiting
	lostAt   time.Duration // when the missing facts count as lost; zero: they may still come

	foldAt    time.Duration // not before, after a failed fold
	foldDelay time.Duration

	confirmed time.Time // the last moment for which the origin's own carrier vouched, and all of it was held
	newest    int64     // Stamp of the newest block folded
}

// item is a block on its way to the sink.
type item struct {
	block fact.Block
	live  bool
}

// subscription is the state of the broker's delivery for one topic.
type subscription struct {
	topic      Topic
	subscribed bool
	stalled    bool // sources told of blocks that the broker did not bring
}

// offerResult is the outcome of offering a block to a track.
type offerResult int

const (
	taken    offerResult = iota // ready for the sink, and perhaps more behind it
	repeated                    // held already
	kept                        // behind a hole
	dropped                     // behind a hole, and no room to keep it
	refused                     // contradicts the tail
)

// offer takes a block in. room is how many bytes may still be kept ahead.
func (t *track) offer(it item, room int) offerResult {
	b := &it.block
	t.known = max(t.known, b.Last())
	switch err := b.Follows(t.tail); {
	case err == nil:
		it.block = b.After(t.tail)
		t.push(it)
		t.promoteAhead()
		return taken
	case errors.Is(err, fact.ErrRepeat):
		return repeated
	case errors.Is(err, fact.ErrGap):
		return t.keep(it, room)
	}
	return refused
}

func (t *track) push(it item) {
	t.ready = append(t.ready, it)
	t.readyBytes += sizeOf(&it.block)
	t.tail = it.block.Mark()
	t.tried = nil
}

// promoteAhead moves the blocks that the tail has reached from ahead to ready. A block that contradicts the tail is dropped:
// it came from the broker, and a source will supply the right block.
func (t *track) promoteAhead() {
	for {
		it, ok := t.ahead[t.tail.Seq+1]
		if !ok {
			return
		}
		t.forget(it)
		if it.block.Follows(t.tail) != nil {
			return
		}
		t.push(it)
	}
}

func (t *track) keep(it item, room int) offerResult {
	if _, ok := t.ahead[it.block.First]; ok {
		return repeated
	}
	if sizeOf(&it.block) > room {
		return dropped
	}
	if t.ahead == nil {
		t.ahead = map[uint64]item{}
	}
	t.ahead[it.block.First] = it
	t.aheadBytes += sizeOf(&it.block)
	return kept
}

func (t *track) forget(it item) {
	delete(t.ahead, it.block.First)
	t.aheadBytes -= sizeOf(&it.block)
}

// markTried notes that a source had nothing for us.
func (t *track) markTried(s *source) {
	if t.tried == nil {
		t.tried = map[*source]bool{}
	}
	t.tried[s] = true
}

// nearHolds notes how far a near source is. If it advances and has caught up, it is worth waiting for.
func (t *track) nearHolds(seq uint64) {
	if seq > t.nearSeq && seq >= t.tail.Seq {
		t.bypassAt = 0
	}
	t.nearSeq = max(t.nearSeq, seq)
}

// sweep forgets blocks ahead that the tail has passed.
func (t *track) sweep() {
	for first, it := range t.ahead {
		if first <= t.tail.Seq {
			t.forget(it)
		}
	}
}

func (t *track) needsPull() bool { return t.tail.Seq < t.want || len(t.ahead) > 0 }

// scheduleCheck schedules a check for a pull no later than at.
func (t *track) scheduleCheck(at time.Duration) {
	if t.due == 0 || at < t.due {
		t.due = at
	}
}

// liveExpected says whether the broker should bring the missing blocks by
// itself.
func (t *track) liveExpected() bool { return t.sub != nil && t.sub.subscribed && !t.sub.stalled }

// follow moves to the sink's mark. Ready blocks beyond that mark stay, if they still chain.
func (t *track) follow(m fact.Mark) {
	if m == t.sinkMark {
		return
	}
	for i := range t.ready {
		if t.ready[i].block.Last() == m.Seq && t.digestAfter(i) == m.Digest {
			t.cut(i + 1)
			return
		}
	}
	t.reset(m)
}

// digestAfter is the running digest behind ready[i]: the next block names it.
func (t *track) digestAfter(i int) fact.Digest {
	if i+1 < len(t.ready) {
		return t.ready[i+1].block.Prev
	}
	return t.tail.Digest
}

// cut removes the first n ready blocks, which the sink now holds, and advances sinkMark past them.
func (t *track) cut(n int) {
	t.sinkMark = fact.Mark{Seq: t.ready[n-1].block.Last(), Digest: t.digestAfter(n - 1)}
	t.newest = max(t.newest, t.ready[n-1].block.Stamp)
	t.readyBytes -= bytesOf(t.ready[:n])
	clear(t.ready[:n]) // let go of the bodies
	t.ready = t.ready[n:]
	if len(t.ready) == 0 {
		t.ready = nil
	}
}

// reset moves to the sink's mark, and drops the blocks that were chained to the old mark.
func (t *track) reset(m fact.Mark) {
	t.sinkMark, t.tail, t.ready, t.readyBytes = m, m, nil, 0
	t.known = max(t.known, m.Seq)
	t.sweep()
	t.promoteAhead()
}

// folded notes that the sink took the first n ready blocks.
func (t *track) folded(n int) {
	t.cut(n)
	t.foldAt, t.foldDelay = 0, 0
}

func bytesOf(items []item) int {
	n := 0
	for i := range items {
		n += sizeOf(&items[i].block)
	}
	return n
}
