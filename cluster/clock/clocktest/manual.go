// Package clocktest provides a clock.Clock that a test controls.
package clocktest

import (
	"sync"
	"time"
)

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
