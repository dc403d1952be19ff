package web

import (
	"sync"
	"time"
)

const (
	// lateAfter is the queueing delay that may mean overload.
	lateAfter = 100 * time.Millisecond
	// sampleEvery is the shortest interval between two measurements of the delay. Each
	// measurement takes a system call.
	sampleEvery = 2 * time.Millisecond
	// overloadMemory is how long an overload counts as recent. It is longer than a circuit breaker
	// stays open after the overload has tripped it.
	overloadMemory = 2 * time.Second
)

// congestion notices that a process reads requests more slowly than they arrive. The requests wait
// unread in their sockets, where no limiter sees them.
//
// A stall leaves a queue too, but that queue drains. As in CoDel, only a standing queue counts. The
// test needs no timer: once a late request has been read, the queue is standing if a request that arrives
// afterwards is nearly as late. The queue stops standing when a request is read in time.
//
// Times are clock.Elapsed values. It is safe for concurrent use.
type congestion struct {
	mu       sync.Mutex
	last     delaySample
	marker   delaySample // the late request that the next arrivals are compared with; zero: none
	standing bool
}

// delaySample is how long a request had waited when it was read.
type delaySample struct{ at, delay time.Duration }

// observe is called for each request. It returns the delay of a standing queue, and 0 if there is none.
func (c *congestion) observe(now time.Duration, measure func() time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if now-c.last.at >= sampleEvery {
		c.add(delaySample{now, measure()})
	}
	if !c.standing {
		return 0
	}
	return c.last.delay
}

func (c *congestion) add(s delaySample) {
	arrived := s.at - s.delay
	if wasIdle := arrived > c.last.at; wasIdle || s.delay < lateAfter/2 {
		c.standing, c.marker = false, delaySample{}
	}
	c.last = s
	if s.delay > lateAfter && arrived >= c.marker.at {
		isDraining := c.marker.at == 0 || s.delay < c.marker.delay*3/4
		c.standing, c.marker = c.standing || !isDraining, s
	}
}

// delay returns the delay of the standing queue, or 0 if there is none or its last sample is too old.
func (c *congestion) delay(now time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.standing || now-c.last.at >= overloadMemory {
		return 0
	}
	return c.last.delay
}
