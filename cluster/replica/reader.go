package replica

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/replica/state"
)

// quorum is the part of raftNode that the reader uses.
type quorum interface {
	leadership
	confirm() (index uint64, err error)
	contact() time.Time
}

// reader serves two kinds of read. A local read sees the state as it is here, with a known
// staleness. A linearizable read sees every write that was acknowledged anywhere before it.
type reader struct {
	*shared
	raft     quorum
	catching atomic.Bool // this replica is catching up, to be in touch again

	mu         sync.Mutex // protects the fields below
	next       *readRound // collects readers while another round is running
	running    bool
	fresh      freshness
	completeAt time.Time     // the state has every write acknowledged before this time; zero: never known
	vouchDone  chan struct{} // closed when the round that renews completeAt ends; nil: none is running
}

func newReader(s *shared, raft quorum) *reader { return &reader{shared: s, raft: raft} }

// readRound is one read-index request, which serves all readers that arrived before it.
type readRound struct {
	done  chan struct{}
	index uint64
	err   error
}

// readIndex returns an index such that a state at it contains every write that
// was acknowledged before the call.
func (r *reader) readIndex(ctx context.Context) (uint64, error) {
	r.mu.Lock()
	if r.next == nil {
		r.next = &readRound{done: make(chan struct{})}
	}
	mine := r.next
	if !r.running {
		r.running = r.spawn(r.rounds)
	}
	r.mu.Unlock()
	select {
	case <-mine.done:
		return mine.index, mine.err
	case <-ctx.Done():
		return 0, ctx.Err()
	case <-r.ctx.Done():
		return 0, errClosing
	}
}

func (r *reader) rounds() {
	for {
		r.mu.Lock()
		now := r.next
		r.next = nil
		r.running = now != nil
		r.mu.Unlock()
		if now == nil {
			return
		}
		now.index, now.err = r.ask()
		close(now.done)
	}
}

// ask runs one round: the leader confirms with a quorum, and a follower asks the leader.
func (r *reader) ask() (uint64, error) {
	if r.raft.leads() {
		return r.raft.confirm()
	}
	to, self := r.raft.leader()
	if to == "" || self {
		return 0, errNotLeader
	}
	ctx, cancel := context.WithTimeout(r.ctx, r.cfg.Tuning.RPCTimeout)
	defer cancel()
	raw, err := r.cfg.Calls.Call(ctx, to, methodReadIndex, r.request().b)
	if err != nil {
		return 0, err
	}
	d := newDec(raw)
	index := d.num()
	return index, d.err()
}

// serveReadIndex answers a follower. The heartbeats that confirm leadership also tell the follower
// that the index is committed.
func (r *reader) serveReadIndex(ctx context.Context) (uint64, error) {
	if !r.raft.leads() {
		return 0, errNotLeader
	}
	return r.readIndex(ctx)
}

// firstReminder is how long a follower waits for a commit before it asks the leader again.
const firstReminder = 20 * time.Millisecond

// awaitCommit waits until the state has reached a read index. A heartbeat announces only entries that the follower
// has already stored, so a follower that was still storing the entry asks for further heartbeats.
func (r *reader) awaitCommit(ctx context.Context, index uint64) error {
	for wait := firstReminder; r.applied() < index; wait *= 2 {
		short, cancel := context.WithTimeout(ctx, wait)
		err := r.awaitApplied(short, index)
		cancel()
		if err == nil || ctx.Err() != nil || r.ctx.Err() != nil {
			return err
		}
		if r.fsm.Applying() < index {
			_, _ = r.readIndex(ctx) // only its heartbeat matters, and the next turn tries again
		}
	}
	return nil
}

// awaitApplied waits until the state has reached an index.
func (r *reader) awaitApplied(ctx context.Context, index uint64) error {
	for {
		change := r.changed.wait()
		if r.applied() >= index {
			return nil
		}
		select {
		case <-change:
		case <-ctx.Done():
			return ctx.Err()
		case <-r.ctx.Done():
			return errClosing
		}
	}
}

// catchUp returns when the state holds every write that was acknowledged before the
// call. It asks again until it has an answer or ctx ends.
func (r *reader) catchUp(ctx context.Context) error {
	for {
		change := r.changed.wait()
		index, err := r.readIndex(ctx)
		if err == nil {
			return r.awaitCommit(ctx, index)
		}
		if ctx.Err() != nil || r.ctx.Err() != nil {
			return err
		}
		select { // a new leader notifies; a stale answer is worth asking again soon
		case <-change:
		case <-time.After(20 * time.Millisecond):
		case <-ctx.Done():
		}
	}
}

// view opens a reader of the state. A linearizable one asks again until it has an
// answer or the caller's time is up.
func (r *reader) view(ctx context.Context, linearizable bool) (machine.View, error) {
	if linearizable {
		if _, ok := ctx.Deadline(); !ok {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, 2*r.cfg.Tuning.RPCTimeout)
			defer cancel()
		}
		// A machine notifies its watchers while it folds. A caller that reads because of such a
		// notification must see the change, although it has not been acknowledged yet.
		folding := r.fsm.Applying()
		err := r.catchUp(ctx)
		if err == nil {
			err = r.awaitApplied(ctx, folding)
		}
		if err != nil {
			return nil, problem.Wrap(err, problem.Unavailable, "no majority answered in time, so the newest state is not known here",
				"try again, or ask without demanding the newest").After(millis(500))
		}
	}
	v, err := r.fsm.View()
	if err != nil {
		return nil, errClosing
	}
	return v, nil
}

// peek reads one key.
func (r *reader) peek(key []byte) (value []byte, found bool, err error) {
	value, found, err = r.fsm.Peek(key)
	return value, found, closing(err)
}

// blocks reads a range of one origin.
func (r *reader) blocks(o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	if at, ok := r.fsm.Marks()[o]; !ok || at.Seq <= after {
		return nil, nil
	}
	out, err := r.fsm.Blocks(o, after, maxBytes)
	return out, closing(err)
}

// closing translates state.ErrClosed into an error for callers.
func closing(err error) error {
	if errors.Is(err, state.ErrClosed) {
		return errClosing
	}
	return err
}
