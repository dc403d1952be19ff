package source

import (
	"context"
	"sync"
	"time"

	"qianma/cluster/clock"
	pb "qianma/middle-store/middlestorepb"
)

// batcher combines concurrent requests into one lookup.
//
// A request is sent at once if no batch was sent during the last linger. Otherwise it waits for the rest of
// that interval, and is sent with all requests that arrived meanwhile: a call costs the two processes about
// twenty times as much as one person in it. Requests for the same person in one batch are merged.
type batcher struct {
	ctx    context.Context
	clock  clock.Clock
	limit  func(usual time.Duration) time.Duration
	timing timing
	met    *meters
	health *health
	ask    func([]pb.PersonID) (*pb.LookupResponse, Kind)

	kick  chan struct{} // signals that a request is waiting
	full  chan struct{} // signals that a whole batch is waiting
	slots chan struct{} // a semaphore for batches in flight
	work  *workers

	mu      sync.Mutex
	waiting []*flight
	index   map[pb.PersonID]*flight
}

// flight is a pending lookup of one person.
type flight struct {
	person pb.PersonID
	done   chan struct{}
	answer Answer // set before done is closed
}

func newBatcher(ctx context.Context, s *Source, t timing, ask func([]pb.PersonID) (*pb.LookupResponse, Kind)) *batcher {
	b := &batcher{
		ctx: ctx, clock: s.cfg.Clock, limit: s.cfg.limit, timing: t, met: s.met, health: s.health, ask: ask, work: newWorkers(ctx), index: map[pb.PersonID]*flight{},
		kick: make(chan struct{}, 1), full: make(chan struct{}, 1), slots: make(chan struct{}, inFlight),
	}
	b.work.start(b.run)
	return b
}

func (b *batcher) wait() { b.work.wait() }

// get waits for the answer. It returns the zero Answer if ctx or the batcher ends first, or if too many
// requests are waiting.
func (b *batcher) get(ctx context.Context, person pb.PersonID) Answer {
	f := b.join(person)
	if f == nil {
		return Answer{}
	}
	select {
	case <-f.done:
		return f.answer
	case <-ctx.Done():
	case <-b.ctx.Done():
	}
	return Answer{}
}

func (b *batcher) join(person pb.PersonID) *flight {
	b.mu.Lock()
	defer b.mu.Unlock()
	if f, ok := b.index[person]; ok {
		return f
	}
	if len(b.waiting) >= maxWaiting {
		b.health.markSlow()
		return nil
	}
	f := &flight{person: person, done: make(chan struct{})}
	b.index[person] = f
	b.waiting = append(b.waiting, f)
	switch len(b.waiting) {
	case 1:
		signal(b.kick)
	case b.timing.enough:
		signal(b.full)
	}
	return f
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// take removes the next batch from the queue, and signals kick again if requests remain.
func (b *batcher) take() []*flight {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := min(len(b.waiting), Batch)
	batch := b.waiting[:n:n]
	b.waiting = b.waiting[n:]
	for _, f := range batch {
		delete(b.index, f.person)
	}
	if len(b.waiting) > 0 {
		signal(b.kick)
	}
	if len(b.waiting) >= Batch {
		signal(b.full)
	}
	return batch
}

func (b *batcher) run() {
	last := b.clock.Elapsed() - b.timing.linger // when the last batch was sent; the first batch does not wait
	for {
		select {
		case <-b.kick:
		case <-b.ctx.Done():
			return
		}
		if !b.pause(last) {
			return
		}
		if !b.slot() {
			b.abandon()
			continue
		}
		batch := b.take()
		last = b.clock.Elapsed()
		b.work.start(func() {
			b.send(batch)
			<-b.slots
		})
	}
}

// slot waits until another batch may be sent. It returns false after a timeout, or when the batcher ends.
func (b *batcher) slot() bool {
	select {
	case b.slots <- struct{}{}:
		return true
	default:
	}
	select {
	case b.slots <- struct{}{}:
		return true
	case <-b.clock.After(b.limit(slotTimeout)):
	case <-b.ctx.Done():
	}
	return false
}

// abandon completes all waiting requests with the zero Answer.
func (b *batcher) abandon() {
	b.health.markSlow()
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, f := range b.waiting {
		close(f.done)
	}
	b.waiting = nil
	clear(b.index)
}

// pause lets requests accumulate until linger has passed since the last batch, the next round begins, or a
// batch is full. It returns false when the batcher ends.
func (b *batcher) pause(last time.Duration) bool {
	left := last + b.timing.linger - b.clock.Elapsed()
	if left <= 0 {
		return true
	}
	select {
	case <-b.clock.After(b.timing.align(b.clock.Now(), left)):
	case <-b.full:
	case <-b.ctx.Done():
		return false
	}
	return true
}

func (b *batcher) send(batch []*flight) {
	if len(batch) == 0 {
		return
	}
	persons := make([]pb.PersonID, len(batch))
	for i, f := range batch {
		persons[i] = f.person
	}
	b.met.batches.Inc()
	b.met.persons.Add(float64(len(batch)))
	resp, kind := b.ask(persons)
	for i, f := range batch {
		if resp != nil {
			f.answer = Answer{Kind: kind, Person: &resp.Persons[i], Batch: resp}
		}
		close(f.done)
	}
}
