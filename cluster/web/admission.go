package web

import (
	"container/list"
	"net/http"
	"time"

	"qianma/cluster/pace"
	"qianma/cluster/problem"
)

// busyHeader is set on the responses of an overloaded process. It asks clients that have a saved
// code or a spool to back off for that many seconds.
const busyHeader = "X-Busy"

var busySeconds = []string{"30"}

// While requests wait unread in a standing queue, a request is refused if the queue's delay exceeds
// the maximum for its class, which the manual calls patience. The classes with the lowest maximum are
// thus refused first, which keeps the queue short for the other classes. The maximum of the vital class
// is its Wait. The optional class tolerates no delay.
const (
	maxDelayDeferrable = 250 * time.Millisecond // also bounds the wait for a slot
	maxDelayNormal     = 500 * time.Millisecond
)

// These errors are allocated once, because an overloaded process refuses most requests.
var (
	errOverloaded         = overloaded(time.Second)
	errOverloadedOptional = overloaded(3 * time.Second)
)

func overloaded(pause time.Duration) *problem.Problem {
	return problem.New(problem.Overloaded, "the system is overloaded right now", "wait as long as Retry-After says, then repeat").After(pause)
}

// admit takes a request's slots, or returns the refusal. It reads neither the access token nor
// the body. On a route with Triage it takes no slot: the handler calls Admit.
func (e *endpoint) admit(w http.ResponseWriter, r *http.Request, into *slot) error {
	s, l := e.s, e.s.limiters[e.class]
	var unread time.Duration
	if e.class != Operations {
		s.pacer.Load().wait()
		unread = s.congestion.observe(s.cfg.Clock.Elapsed(), func() time.Duration { return s.socket(r).delay })
		busy := unread > 0 || s.limiters[Vital].longestWait() > lateAfter
		if busy {
			w.Header()[busyHeader] = busySeconds
		}
		if e.class == Vital {
			pace.Serving(busy)
		}
		shedOptional := e.class == Optional && busy
		shedNormal := e.class == Normal && unread > maxDelayNormal
		if shedOptional || shedNormal || unread > l.Wait {
			return s.refuse(e.class)
		}
	}
	if e.triage {
		return nil
	}
	if !s.acquire(r, l, &l.waiting, weightOf(e.class, r.ContentLength), l.Wait-unread, into) {
		return s.refuse(e.class)
	}
	return nil
}

// acquire takes slots for a request, and reports false if none became free in time or the client has gone.
func (s *Server) acquire(r *http.Request, l *limiter, queue *list.List, weight int, wait time.Duration, into *slot) bool {
	if !l.tryAcquire(weight) {
		if !l.acquire(r.Context(), queue, weight, wait) {
			return false
		}
		if s.socket(r).closed {
			l.releaseUnused(weight)
			return false
		}
	}
	into.limiter, into.weight, into.since = l, weight, s.cfg.Clock.Elapsed()
	return true
}

// refuse counts a refusal, and returns it.
func (s *Server) refuse(c Class) error {
	s.meter.shed[c].Inc()
	s.logOverload(c)
	switch c {
	case Vital:
		s.shedUntil.Store(int64(s.cfg.Clock.Elapsed() + overloadMemory))
	case Optional:
		return errOverloadedOptional
	}
	return errOverloaded
}

// logOverload writes one line a minute at most, however many requests are refused.
func (s *Server) logOverload(c Class) {
	now, due := s.cfg.Clock.Elapsed(), s.overloadLogDue.Load()
	if int64(now) >= due && s.overloadLogDue.CompareAndSwap(due, int64(now+time.Minute)) {
		s.cfg.Logger.Warn("overloaded: requests are refused", "class", c.String(), "queue_delay", s.queueDelay(c))
	}
}

// queueDelay is how long the requests of a class now wait before they start.
func (s *Server) queueDelay(c Class) time.Duration {
	return s.congestion.delay(s.cfg.Clock.Elapsed()) + s.limiters[c].longestWait()
}

// Overloaded reports whether requests wait unread in a standing queue, or vital requests wait long
// for a slot.
func (s *Server) Overloaded() bool {
	return s.congestion.delay(s.cfg.Clock.Elapsed()) > 0 || s.limiters[Vital].longestWait() > lateAfter
}
