package replica

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/replica/state"
)

// callResult is the outcome of one proposal: a receipt or an error.
type callResult struct {
	receipt machine.Receipt
	err     error
}

// call is one caller's pending proposal.
type call struct {
	proposal       machine.Proposal
	size           int
	expedited      bool // it only claims an idempotency key, and is sent without waiting for other calls
	forwarded      bool // came from another replica: must not be forwarded again
	tries          int
	since          time.Time
	maybeCommitted bool            // an earlier attempt was lost, and may have committed
	abandoned      atomic.Bool     // the caller has stopped waiting
	result         chan callResult // capacity 1

	// Guarded by the queue.
	next, prev *call
	queued     bool
}

// callQueue holds calls until they can be sent: a list, so that a caller who gives
// up can leave from the middle. It is bounded in calls and in bytes; at the
// bound a caller is refused at once.
type callQueue struct {
	maxCalls, maxBytes int

	mu     sync.Mutex
	head   *call
	tail   *call
	calls  int
	bytes  int
	bulk   int // commands in queued batches, plus flushCommands for each expedited call
	claims claimRate
	closed bool
	wake   chan struct{} // capacity 1
	full   chan struct{} // has a value while bulk is enough for an entry
}

// A call of batchCommands or more is a batch. Its sender has few in flight, so waiting for a round
// would limit its rate: batches are sent as soon as they total flushCommands.
const (
	batchCommands = 50
	flushCommands = 300
)

func newQueue(maxCalls, maxBytes int) *callQueue {
	return &callQueue{maxCalls: maxCalls, maxBytes: maxBytes, wake: make(chan struct{}, 1), full: make(chan struct{}, 1)}
}

// forCaller adjusts the result of the last attempt for the caller. If an earlier attempt was lost,
// "nothing was written" holds only for the last attempt, so the outcome is unknown.
func (c *call) forCaller(v callResult) callResult {
	if c.maybeCommitted && (problem.Is(v.err, problem.Unavailable) || problem.Is(v.err, problem.Overloaded)) {
		return callResult{err: outcomeUnknown(v.err)}
	}
	return v
}

// push adds a new call at the end.
func (q *callQueue) push(c *call) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	overBytes := q.bytes+c.size > q.maxBytes && q.calls > 0
	switch {
	case q.closed:
		return errClosing
	case q.calls >= q.maxCalls || overBytes:
		return errQueueFull
	}
	c.expedited = len(c.proposal.Commands) == 0 && q.claims.add(c.since)
	q.link(c, q.tail, nil)
	q.signal()
	return nil
}

// requeue puts calls back at the front. It ignores the bounds, because the calls were already
// admitted.
func (q *callQueue) requeue(calls []*call) {
	q.mu.Lock()
	closed := q.closed
	if !closed {
		for i := len(calls) - 1; i >= 0; i-- {
			q.link(calls[i], nil, q.head)
		}
		q.signal()
	}
	q.mu.Unlock()
	if closed {
		answerClosing(calls)
	}
}

func (q *callQueue) link(c, prev, next *call) {
	c.prev, c.next, c.queued = prev, next, true
	if prev == nil {
		q.head = c
	} else {
		prev.next = c
	}
	if next == nil {
		q.tail = c
	} else {
		next.prev = c
	}
	q.calls++
	q.bytes += c.size
	q.countBulk(c, 1)
}

func (q *callQueue) unlink(c *call) {
	if c.prev == nil {
		q.head = c.next
	} else {
		c.prev.next = c.next
	}
	if c.next == nil {
		q.tail = c.prev
	} else {
		c.next.prev = c.prev
	}
	c.prev, c.next, c.queued = nil, nil, false
	q.calls--
	q.bytes -= c.size
	q.countBulk(c, -1)
}

// countBulk adds a call to q.bulk or subtracts it, and updates q.full.
func (q *callQueue) countBulk(c *call, sign int) {
	n := len(c.proposal.Commands)
	if c.expedited {
		n = flushCommands
	}
	if n < batchCommands {
		return
	}
	select {
	case <-q.full:
	default:
	}
	if q.bulk += sign * n; q.bulk >= flushCommands {
		q.full <- struct{}{}
	}
}

func (q *callQueue) signal() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// waiting returns a channel that has a value when a call may be queued.
func (q *callQueue) waiting() <-chan struct{} { return q.wake }

// remove takes a call out of the queue. It returns false if the call is already in flight or
// answered.
func (q *callQueue) remove(c *call) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !c.queued {
		return false
	}
	q.unlink(c)
	return true
}

// take removes calls from the front: at least one if there is one, then as
// many as fit.
func (q *callQueue) take(maxBytes, maxCommands int) []*call {
	q.mu.Lock()
	defer q.mu.Unlock()
	var out []*call
	bytes, commands := 0, 0
	for c := q.head; c != nil; c = q.head {
		bytes += c.size
		commands += max(1, len(c.proposal.Commands))
		if len(out) > 0 && (bytes > maxBytes || commands > maxCommands) {
			break
		}
		q.unlink(c)
		out = append(out, c)
	}
	if q.head != nil {
		q.signal()
	}
	return out
}

// holds reports whether at least the given number of bytes are queued.
func (q *callQueue) holds(bytes int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.bytes >= bytes
}

func (q *callQueue) depth() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.calls
}

// close refuses new calls and fails the queued calls, which were not sent.
func (q *callQueue) close() {
	q.mu.Lock()
	q.closed = true
	var left []*call
	for q.head != nil {
		c := q.head
		q.unlink(c)
		left = append(left, c)
	}
	q.mu.Unlock()
	answerClosing(left)
}

// expire answers calls that have waited since before a time. The oldest are at the front, except
// for requeued calls.
func (q *callQueue) expire(before time.Time) {
	q.mu.Lock()
	var old []*call
	for c := q.head; c != nil && c.since.Before(before); c = q.head {
		q.unlink(c)
		old = append(old, c)
	}
	q.mu.Unlock()
	for _, c := range old {
		if c.maybeCommitted {
			c.result <- callResult{err: outcomeUnknown(context.DeadlineExceeded)}
		} else {
			c.result <- callResult{err: errNoLeader}
		}
	}
}

func answerClosing(calls []*call) {
	for _, c := range calls {
		if c.maybeCommitted {
			c.result <- callResult{err: outcomeUnknown(errClosing)}
		} else {
			c.result <- callResult{err: errClosing}
		}
	}
}

func (q *callQueue) enqueue(p machine.Proposal, forwarded bool) (*call, error) {
	c := &call{proposal: p, size: state.ProposalSize(&p), forwarded: forwarded, since: time.Now(), result: make(chan callResult, 1)}
	return c, q.push(c)
}

// wait returns the call's result. If ctx ends or Proposal.Wait expires first, the error says
// whether the call may have committed.
func (q *callQueue) wait(ctx context.Context, c *call) (machine.Receipt, error) {
	v, err := c.await(ctx)
	if err == nil {
		return v.receipt, v.err
	}
	c.abandoned.Store(true)
	switch removed := q.remove(c); {
	case removed && c.maybeCommitted:
		return machine.Receipt{}, outcomeUnknown(err)
	case removed && errors.Is(err, context.DeadlineExceeded):
		return machine.Receipt{}, errNoLeader
	case removed:
		return machine.Receipt{}, problem.Wrap(err, problem.Unavailable, "the caller left; nothing was written", "send it again")
	}
	select {
	case v := <-c.result: // it came in this very moment
		return v.receipt, v.err
	default:
		return machine.Receipt{}, outcomeUnknown(err)
	}
}

// timers serves waits with their own timeout. Creating a context for each took a fortieth of the
// cost of a registration.
var timers = sync.Pool{New: func() any {
	t := time.NewTimer(time.Hour)
	t.Stop()
	return t
}}

// await blocks until the call has a result. An error says why it returned without one.
func (c *call) await(ctx context.Context) (callResult, error) {
	var over <-chan time.Time
	if c.proposal.Wait > 0 {
		t := timers.Get().(*time.Timer)
		t.Reset(c.proposal.Wait)
		defer func() {
			t.Stop() // after Stop, the timer's next user receives no stale value
			timers.Put(t)
		}()
		over = t.C
	}
	select {
	case v := <-c.result:
		return v, nil
	case <-over:
		return callResult{}, context.DeadlineExceeded
	case <-ctx.Done():
		return callResult{}, ctx.Err()
	}
}
