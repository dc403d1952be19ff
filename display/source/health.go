package source

import (
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
)

const (
	// slowFor outlasts an open circuit breaker and its next trial call.
	slowFor = 3 * time.Second
	// coldFor is how long a store is avoided after it has said that its cache is not full. The next batch
	// then finds out whether that still holds.
	coldFor = 2 * time.Second
)

// health is what recent lookups have shown about the stores. Its times are clock.Elapsed values.
type health struct {
	clock     clock.Clock
	slowUntil atomic.Pointer[time.Duration]
	coldUntil sync.Map // of time.Duration, by the store's name
}

func (h *health) markSlow() { h.slowUntil.Store(new(h.clock.Elapsed() + slowFor)) }

func (h *health) markCold(store string) { h.coldUntil.Store(store, h.clock.Elapsed()+coldFor) }

func (h *health) isCold(store string) bool {
	until, ok := h.coldUntil.Load(store)
	return ok && h.clock.Elapsed() < until.(time.Duration)
}

// StoresAreSlow reports whether a lookup has just gone unanswered because stores were slow or overloaded.
// Stores that are dead, paused or unreachable count as slow for a few seconds at most: their connections
// then fail a ping, and calls fail at once.
func (s *Source) StoresAreSlow() bool {
	until := s.health.slowUntil.Load()
	return until != nil && s.cfg.Clock.Elapsed() < *until
}
