// Package clock abstracts time, so that a test can control it.
//
// State machines never read a clock: the proposer stamps the time. Code around them takes a Clock
// and asks it, never the time package.
//
// A Clock has two readings. Now is the wall time, for stamps and ages that people or other
// processes see. It may be set forwards or back. Elapsed is monotonic, for durations and deadlines.
package clock

import (
	"context"
	"sync"
	"time"
)

// Clock tells the time and waits. Implementations are safe for concurrent use.
type Clock interface {
	Now() time.Time
	// Elapsed is the monotonic time since the process started. A deadline or an age based on Now
	// would last for hours after the clock is set back. It is above zero, so that zero can mean
	// never.
	Elapsed() time.Duration
	// After behaves as time.After.
	After(d time.Duration) <-chan time.Time
}

// Real is the machine's clock.
var Real Clock = real{}

type real struct{}

var began = time.Now()

func (real) Now() time.Time                         { return time.Now() }
func (real) Elapsed() time.Duration                 { return time.Since(began) + 1 }
func (real) After(d time.Duration) <-chan time.Time { return time.After(d) }

// Wait waits for d on a clock. It reports false as soon as ctx has ended.
func Wait(ctx context.Context, c Clock, d time.Duration) bool {
	if d > 0 {
		select {
		case <-c.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}

// Manual is a clock that a test moves by hand.
type Manual struct {
	mu      sync.Mutex
	now     time.Time
	elapsed time.Duration
	waiters []waiter
}

type waiter struct {
	at time.Duration // of Elapsed: a wait is not shortened by setting the clock
	c  chan time.Time
}

// NewManual returns a clock that stands at now until it is moved.
func NewManual(now time.Time) *Manual { return &Manual{now: now, elapsed: 1} }

// Now returns where the clock stands.
func (m *Manual) Now() time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.now
}

// Elapsed is by how much the clock has been advanced.
func (m *Manual) Elapsed() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.elapsed
}

// After fires once the clock has been advanced by d.
func (m *Manual) After(d time.Duration) <-chan time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	c := make(chan time.Time, 1)
	if d <= 0 {
		c <- m.now
		return c
	}
	m.waiters = append(m.waiters, waiter{m.elapsed + d, c})
	return c
}

// Advance moves the clock and fires every wait that has come due.
func (m *Manual) Advance(d time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.now, m.elapsed = m.now.Add(d), m.elapsed+d
	left := m.waiters[:0]
	for _, w := range m.waiters {
		if w.at > m.elapsed {
			left = append(left, w)
			continue
		}
		w.c <- m.now
	}
	m.waiters = left
}

// Set puts the clock to another time, as somebody at the machine does: no time
// passes by it.
func (m *Manual) Set(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.now = now
}

// Waiting reports how many waits have not come due yet, so that a test can
// advance only once the code under test has begun to wait.
func (m *Manual) Waiting() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.waiters)
}
