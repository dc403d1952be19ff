package web

import (
	"cmp"
	"container/list"
	"context"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
)

// limiter bounds the work in flight of one class, so that admitted requests finish in time. Other requests wait, which is
// cheaper than refusing them: a waiting request costs no CPU and occupies its connection, whereas a refused request is retried.
//
// The number of slots follows the latency of admitted requests, whatever causes that latency. Every
// finished request adjusts the number, as an acknowledgement adjusts TCP's congestion window. So the
// limiter needs no timer or minimum rate, and a stall lowers the number only once for each request
// that was in flight.
//
// It is safe for concurrent use.
type limiter struct {
	Limit
	clock clock.Clock

	mu          sync.Mutex
	slots       float64       // at most Concurrent
	taken       int           // slots in use; the last admitted request may take more than were free
	requests    int           // in flight
	peakLatency time.Duration // the longest that a recent request held its slots; each finished request lowers it by 1/32
	// Queues of *waiter, the oldest in front. No deferrable request gets a slot while another request waits.
	waiting, deferrable list.List
}

// waiter is a request without a slot.
type waiter struct {
	queue   *list.List
	weight  int
	since   time.Duration // a clock.Elapsed value
	granted chan struct{} // closed once the waiter has its slots
}

func newLimiter(limit Limit, c clock.Clock) *limiter {
	limit.Concurrent = max(1, limit.Concurrent)
	l := &limiter{clock: c}
	l.reset(limit)
	return l
}

// reset sets the limit of a limiter that is not in use yet.
func (l *limiter) reset(limit Limit) {
	l.Limit, l.slots = limit, float64(limit.Concurrent)
	if l.Target > 0 {
		l.slots = l.usual()
	}
}

// usual is the initial number of slots. With fewer slots, raft's entries hold fewer rows, and each row costs more.
// So the number falls below usual only if requests take over twice the target, when their clients would soon give up.
func (l *limiter) usual() float64 { return math.Ceil(float64(l.Concurrent) / 3) }

// isFull reports whether a request would have to wait.
func (l *limiter) isFull() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return float64(l.taken) >= l.slots
}

// tryAcquire takes weight slots if at least one slot is free.
func (l *limiter) tryAcquire(weight int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.take(weight)
}

// acquire takes weight slots. It returns false if the queue is full, the wait expires or ctx ends.
func (l *limiter) acquire(ctx context.Context, queue *list.List, weight int, wait time.Duration) bool {
	l.mu.Lock()
	free := l.take(weight)
	if free || queue.Len() >= l.Queue {
		l.mu.Unlock()
		return free
	}
	w := &waiter{queue: queue, weight: weight, since: l.clock.Elapsed(), granted: make(chan struct{})}
	place := queue.PushBack(w)
	l.mu.Unlock()
	select {
	case <-w.granted:
		return true
	case <-l.clock.After(wait):
	case <-ctx.Done():
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	select {
	case <-w.granted: // granted just as the wait ended
		return true
	default:
		queue.Remove(place)
		return false
	}
}

// take is tryAcquire for a caller that holds mu.
func (l *limiter) take(weight int) bool {
	free := float64(l.taken) < l.slots
	if free {
		l.requests++
		l.taken += weight
	}
	return free
}

// release frees the slots of a finished request, adapts the number of slots to its latency, and admits waiters.
func (l *limiter) release(weight int, held time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.adapt(weight, held)
	l.peakLatency = max(held, l.peakLatency-l.peakLatency/32)
	l.free(weight)
}

// releaseUnused frees the slots of a request that did not run, and so says nothing about capacity.
func (l *limiter) releaseUnused(weight int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.free(weight)
}

// free hands a request's slots to the waiters that fit. The caller holds mu.
func (l *limiter) free(weight int) {
	l.requests--
	l.taken -= weight
	for float64(l.taken) < l.slots {
		next := l.next()
		if next == nil {
			return
		}
		w := next.Value.(*waiter)
		l.take(w.weight)
		w.queue.Remove(next)
		close(w.granted)
	}
}

// next chooses the waiter that gets a slot. That is the oldest waiter, unless its wait plus the highest recent latency
// exceeds Wait plus Target, so that its client may give up. Then next chooses the newest waiter of that queue,
// which has the most time left. The older waiters are refused when their wait ends.
func (l *limiter) next() *list.Element {
	oldest := cmp.Or(l.waiting.Front(), l.deferrable.Front())
	if oldest == nil || l.Target == 0 {
		return oldest
	}
	w := oldest.Value.(*waiter)
	if waited := l.clock.Elapsed() - w.since; waited+l.peakLatency > l.Wait+l.Target {
		return w.queue.Back()
	}
	return oldest
}

// adapt changes the number of slots by up to half of a finished request's weight. By the time all requests in flight have
// finished, the number has thus halved if they took twice the target, and has grown by half if they took no time.
//
// While most slots are free, latency says nothing about capacity, so the number sinks slowly to usual. Otherwise
// a crowd that arrives after a quiet hour would be admitted all at once, and a starved process would answer too late.
func (l *limiter) adapt(weight int, held time.Duration) {
	if l.Target == 0 {
		return
	}
	target, least := l.Target, l.usual()
	if l.slots <= l.usual() {
		target, least = 2*l.Target, math.Ceil(l.usual()/16)
	}
	step := max(-1, 1-float64(held)/float64(target)) / 2
	if mostlyFree := float64(l.taken) < l.slots/2; mostlyFree && l.slots >= l.usual() {
		step, least = -1.0/16, l.usual()
	}
	l.slots = min(max(l.slots+step*float64(weight), least), float64(l.Concurrent))
}

// longestWait is how long the oldest waiting request has waited.
func (l *limiter) longestWait() (longest time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, first := range [...]*list.Element{l.waiting.Front(), l.deferrable.Front()} {
		if first != nil {
			longest = max(longest, l.clock.Elapsed()-first.Value.(*waiter).since)
		}
	}
	return longest
}

// load returns how many requests are in flight, and how many wait.
func (l *limiter) load() (inFlight, waiting int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.requests, l.waiting.Len() + l.deferrable.Len()
}

// slot is the capacity that an admitted request holds until it finishes, or until all that is left
// is to wait for the other carrier.
type slot struct {
	limiter  *limiter // nil: not admitted yet
	weight   int
	since    time.Duration // a clock.Elapsed value
	released atomic.Bool
}

func (s *slot) release() {
	if l := s.limiter; l != nil && s.released.CompareAndSwap(false, true) {
		l.release(s.weight, l.clock.Elapsed()-s.since)
	}
}
