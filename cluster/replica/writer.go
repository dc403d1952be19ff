package replica

import (
	"context"
	"sync/atomic"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/mishap"
	"qianma/cluster/problem"
	"qianma/cluster/replica/state"
)

// entryLog is the part of raftNode that the writer uses.
type entryLog interface {
	leadership
	header(state.Kind) state.Header
	nextNonce() uint64
	applyEntry(nonce uint64, data []byte) (any, error)
}

// writer queues proposals and commits them in batches. A batch becomes one entry on the leader, and
// one forwarded message on any other replica.
type writer struct {
	*shared
	raft    entryLog
	router  *router
	queue   *callQueue
	slots   chan struct{} // semaphore for entries and forwarded calls in flight
	turn    chan struct{} // held for an entry with facts, from before it is validated until it is applied
	retryAt atomic.Int64  // requeued calls are not sent again before this time
}

func newWriter(s *shared, raft entryLog, to *router) *writer {
	t := &s.cfg.Tuning
	return &writer{shared: s, raft: raft, router: to, queue: newQueue(t.QueueCalls, t.QueueBytes),
		slots: make(chan struct{}, t.Inflight), turn: make(chan struct{}, 1)}
}

// propose queues one local caller's proposal and waits for its result.
func (w *writer) propose(ctx context.Context, p machine.Proposal) (machine.Receipt, error) {
	if err := checkSize(&p); err != nil {
		return machine.Receipt{}, err
	}
	c, err := w.queue.enqueue(p, false)
	if err != nil {
		return machine.Receipt{}, err
	}
	receipt, err := w.queue.wait(ctx, c)
	mishap.BeforeReply.Hit()
	return receipt, err
}

func checkSize(p *machine.Proposal) error {
	if len(p.Commands) > MaxCommands || state.ProposalSize(p) > MaxProposalBytes {
		return problem.New(problem.TooLarge, "too many rows, or too large ones, in one request", "send them in several requests")
	}
	return nil
}

// proposeMany queues the proposals that another replica has forwarded, and waits for their results.
func (w *writer) proposeMany(ctx context.Context, ps []machine.Proposal) ([]callResult, error) {
	if !w.raft.leads() {
		return nil, errNotLeader
	}
	out := make([]callResult, len(ps))
	calls := make([]*call, len(ps))
	for i, p := range ps {
		if out[i].err = checkSize(&p); out[i].err == nil {
			calls[i], out[i].err = w.queue.enqueue(p, true)
		}
	}
	for i, c := range calls {
		if out[i].err == nil {
			out[i].receipt, out[i].err = w.queue.wait(ctx, c)
		}
	}
	return out, nil
}

// takeTurn waits until no entry with facts is in flight here, so that the next validation sees
// every earlier write. It returns false if ctx or the group ends first.
func (w *writer) takeTurn(ctx context.Context) bool {
	select {
	case w.turn <- struct{}{}:
		return true
	case <-ctx.Done():
	case <-w.ctx.Done():
	}
	return false
}

func (w *writer) endTurn() { <-w.turn }

// reserve takes a slot and the write turn, for an entry with facts that does not come from the
// queue.
func (w *writer) reserve(ctx context.Context) (release func(), err error) {
	select {
	case w.slots <- struct{}{}:
	case <-ctx.Done():
		return nil, problem.Wrap(ctx.Err(), problem.Overloaded, "too much is being written", "try again").After(millis(200))
	case <-w.ctx.Done():
		return nil, errClosing
	}
	if !w.takeTurn(ctx) {
		<-w.slots
		return nil, problem.Wrap(ctx.Err(), problem.Overloaded, "too much is being written", "try again").After(millis(200))
	}
	return func() { w.endTurn(); <-w.slots }, nil
}

// depth returns the number of queued calls.
func (w *writer) depth() int { return w.queue.depth() }

// close refuses new callers and fails the queued calls.
func (w *writer) close() { w.queue.close() }

// isBusy reports whether a write is queued or in flight.
func (w *writer) isBusy() bool { return w.queue.depth() > 0 || len(w.slots) > 0 }

// maxTries bounds how often a call is sent again after it was refused or lost. With the pauses in
// between it is far beyond an election; the caller's ctx usually ends first.
const maxTries = 1000

// retryBackoff keeps requeued calls from spinning during an election, which takes longer.
const retryBackoff = 20 * time.Millisecond

// retry requeues the calls that were certainly not written, and the calls that are idempotent. The
// other calls fail with an unknown outcome. notWritten says that this attempt certainly wrote nothing.
func (w *writer) retry(calls []*call, why error, notWritten bool) {
	var again []*call
	for _, c := range calls {
		c.tries++
		c.maybeCommitted = c.maybeCommitted || !notWritten
		repeatable := notWritten || w.cfg.Repeatable || c.proposal.Key != ([16]byte{})
		senderRetries := c.forwarded && notWritten
		switch {
		case notWritten && time.Since(c.since) > w.cfg.Tuning.Leaderless && !c.maybeCommitted:
			c.result <- callResult{err: errNoLeader} // the supposed leader has refused for too long
		case repeatable && c.tries < maxTries && !c.abandoned.Load() && !senderRetries:
			again = append(again, c)
		case !c.maybeCommitted:
			c.result <- callResult{err: problem.Wrap(why, problem.Unavailable, "nobody could take the write; nothing was written", "send it again").After(millis(200))}
		default:
			c.result <- callResult{err: outcomeUnknown(why)}
		}
	}
	if len(again) == 0 {
		return
	}
	w.retryAt.Store(time.Now().Add(retryBackoff).UnixNano())
	w.queue.requeue(again)
}

// upkeep fails the calls that have waited too long for a leader, and searches for one.
func (w *writer) upkeep(tick int) {
	if now := time.Now(); w.router.isLeaderless(now) {
		w.queue.expire(now)
	}
	if tick%4 == 0 {
		w.queue.expire(time.Now().Add(-maxLeaderWait))
		w.router.refreshHint()
	}
}
