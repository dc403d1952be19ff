package plain

import (
	"cmp"
	"time"
)

// A server's watchdog checks all connections periodically. It replaces a deadline and a reading
// goroutine for each, because most requests end before the first check.
const (
	watchInterval = 500 * time.Millisecond
	// goneAfter is how long a request may take before the watchdog checks whether its client is
	// still there.
	goneAfter = watchInterval
)

// watch checks the connections until none is open.
func (s *Server) watch() {
	tick := time.NewTicker(watchInterval)
	defer tick.Stop()
	for now := range tick.C {
		if !s.checkTimeouts(now) {
			return
		}
	}
}

// checkTimeouts closes connections that have timed out, and cancels the requests of clients that have gone.
// It returns false when no connection is open, and the watchdog then stops.
func (s *Server) checkTimeouts(now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.open {
		c.checkTimeouts(now)
	}
	s.watched = len(s.open) > 0
	return s.watched
}

func (c *conn) checkTimeouts(now time.Time) {
	hs, state := c.s.http, c.state.Load()
	switch took := now.Sub(time.Unix(0, c.since.Load())); state {
	case idle:
		if isPastDeadline(took, cmp.Or(hs.IdleTimeout, hs.ReadTimeout)) {
			c.endIdle()
		}
	case reading:
		if isPastDeadline(took, cmp.Or(hs.ReadHeaderTimeout, hs.ReadTimeout)) {
			c.end()
		}
	case filling:
		if isPastDeadline(took, hs.ReadTimeout) {
			c.end()
		}
	case serving:
		if isPastDeadline(took, hs.WriteTimeout) {
			c.end()
		} else if took > goneAfter && c.clientGone() {
			c.cancel()
		}
	}
}

func (c *conn) clientGone() bool {
	if c.encrypted.Load() {
		return hungUp(c.raw)
	}
	return peerClosed(c.raw)
}

// isPastDeadline reports whether a bound that is set has been passed.
func isPastDeadline(took, bound time.Duration) bool { return bound > 0 && took > bound }
