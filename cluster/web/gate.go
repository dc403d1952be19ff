package web

import (
	"cmp"
	"container/list"
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/problem"
)

// Class says what a request is worth when there is not room for all.
type Class uint8

// The classes.
const (
	// Normal is every request that is neither of the others.
	Normal Class = iota
	// Vital is never shed for the sake of others: binding a swab to a person,
	// showing a code. It waits a second for a slot at most.
	Vital
	// Optional is shed first.
	Optional
	// Operations is what those ask who look after the province: few, and the more
	// needed the busier it is. It is shed for nobody and waits behind nobody.
	Operations
	numClasses
)

// String is the class as metrics show it.
func (c Class) String() string { return [...]string{"normal", "vital", "optional", "operations"}[c] }

// Limit bounds one class.
type Limit struct {
	Concurrent int           // slots; most requests take one, see weightOf
	Queue      int           // requests that wait for a slot
	Wait       time.Duration // how long one waits before it is shed
}

// limits are for each processor that the process may use. What is at work is
// bounded because everything a process has to do shares them: a replica with
// ten thousand requests at work gets round to its heartbeat so late that it is
// taken for dead. A request that only waits for the other carrier needs no slot
// (Options.Rest).
var limits = [numClasses]Limit{
	// Nobody waits long for a slot: a caller that is told so at once can go to
	// another process.
	Normal: {Concurrent: 512, Queue: 256, Wait: 8 * time.Millisecond},
	// A caller that is refused in time comes back later; one that gives up asks again at once.
	Vital:      {Concurrent: 512, Queue: 16384, Wait: time.Second},
	Optional:   {Concurrent: 64, Queue: 64, Wait: 5 * time.Millisecond},
	Operations: {Concurrent: 32, Queue: 256, Wait: 5 * time.Second},
}

// Bound sets how many requests of a class may be at work for each processor,
// where the subsystem knows better. It is called before Serve.
func (s *Server) Bound(c Class, perProcessor int) {
	s.gates[c].limit.Concurrent = perProcessor * runtime.GOMAXPROCS(0)
}

func (c *Config) limit(class Class) Limit {
	if l, ok := c.Limits[class]; ok {
		return l
	}
	l := limits[class]
	l.Concurrent *= runtime.GOMAXPROCS(0)
	return l
}

const (
	// patience: a request is refused at once when the first in its queue has waited
	// for this part of Limit.Wait. It would most likely be refused after waiting.
	patience = 4
	// lateAfter is the queueing delay that may mean overload.
	lateAfter = 100 * time.Millisecond
)

// A vital request takes a further slot for each slotBytes of its body, up to weightMax.
const (
	slotBytes = 512
	weightMax = 8
)

// weightOf is how many slots a request takes. A tube of ten is several times the work of a single
// swab. If it took one slot, seconds of work would queue for raft, where the threshold sees no delay.
func weightOf(class Class, bodyBytes int64) int {
	if class != Vital {
		return 1
	}
	return int(min(1+bodyBytes/slotBytes, weightMax))
}

// gate lets a bounded number of requests of one class through.
type gate struct {
	limit Limit
	clock clock.Clock

	mu       sync.Mutex
	requests int // at work
	taken    int // their slots; the last request to enter may exceed the limit
	// Of *waiter, the oldest in front. No deferrable request gets a slot while another waits.
	waiting, deferrable list.List
}

// waiter is a request without a slot.
type waiter struct {
	queue  *list.List
	weight int
	since  time.Duration // as elapsed
	come   chan struct{} // closed once it has one
}

func newGate(l Limit, c clock.Clock) *gate {
	l.Concurrent = max(1, l.Concurrent)
	return &gate{limit: l, clock: c}
}

// enter takes weight slots, or reports that none became free in time.
func (g *gate) enter(ctx context.Context, weight int) bool { return g.enterBy(ctx, &g.waiting, weight) }

// tryEnter takes a slot if one is free.
func (g *gate) tryEnter() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.take(1)
}

func (g *gate) take(weight int) bool {
	free := g.taken < g.limit.Concurrent
	if free {
		g.requests++
		g.taken += weight
	}
	return free
}

func (g *gate) enterBy(ctx context.Context, queue *list.List, weight int) bool {
	g.mu.Lock()
	if g.take(weight) {
		g.mu.Unlock()
		return true
	}
	if queue.Len() >= g.limit.Queue || max(g.delay(queue), g.delay(&g.waiting)) > g.limit.Wait/patience {
		g.mu.Unlock()
		return false
	}
	w := &waiter{queue: queue, weight: weight, since: g.clock.Elapsed(), come: make(chan struct{})}
	at := queue.PushBack(w)
	g.mu.Unlock()
	select {
	case <-w.come:
		return true
	case <-g.clock.After(g.limit.Wait):
	case <-ctx.Done():
	}
	return !g.giveUp(at, w)
}

// giveUp takes a waiter out; false when it was given a slot in this very moment.
func (g *gate) giveUp(at *list.Element, w *waiter) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	select {
	case <-w.come:
		return false
	default:
		w.queue.Remove(at)
		return true
	}
}

// leave frees a request's slots, and lets in the waiters that then fit.
func (g *gate) leave(weight int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.requests--
	g.taken -= weight
	for {
		next := cmp.Or(g.waiting.Front(), g.deferrable.Front())
		if next == nil {
			return
		}
		w := next.Value.(*waiter)
		if !g.take(w.weight) {
			return
		}
		w.queue.Remove(next)
		close(w.come)
	}
}

// longestWait is how long the oldest waiting request has waited.
func (g *gate) longestWait() time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	return max(g.delay(&g.waiting), g.delay(&g.deferrable))
}

// delay is how long the first of a queue has waited. The caller holds mu.
func (g *gate) delay(queue *list.List) time.Duration {
	if first := queue.Front(); first != nil {
		return g.clock.Elapsed() - first.Value.(*waiter).since
	}
	return 0
}

// full is how many are at work, and how many wait.
func (g *gate) full() (taken, waiting int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.requests, g.waiting.Len() + g.deferrable.Len()
}

// slot is what a request that was let through holds until it is done, or has
// nothing left to do but wait.
type slot struct {
	gate   *gate
	weight int
	left   atomic.Bool
}

func (p *slot) leave() {
	if p.gate != nil && p.left.CompareAndSwap(false, true) {
		p.gate.leave(p.weight)
	}
}

// busy is what a shed request is told. The pause grows with the class's
// distance from the vital, so that those who may come back first do.
func busy(c Class) *problem.Problem {
	if c == Optional {
		return refusals[2]
	}
	return refusals[0]
}

func overloaded(pause time.Duration) *problem.Problem {
	return problem.New(problem.Overloaded, "the system is overloaded right now", "wait as long as Retry-After says, then repeat").After(pause)
}
