package web

import "net/http"

// Admit takes a vital slot for a request of a route with Triage, or returns the refusal.
// It calls urgent only if the request may have to wait; nil counts as urgent. A request that is not
// urgent is deferrable: it waits behind all urgent requests, and is shed sooner.
func Admit(r *http.Request, urgent func() bool) error {
	b, ok := r.Body.(*body)
	if !ok || b.srv == nil || b.slot.limiter != nil {
		return nil
	}
	s, l := b.srv, b.srv.limiters[Vital]
	unread := s.congestion.delay(s.cfg.Clock.Elapsed())
	queue, wait := &l.waiting, l.Wait-unread
	if mayWait := unread > 0 || l.isFull(); mayWait && urgent != nil && !urgent() {
		queue, wait = &l.deferrable, maxDelayDeferrable-unread
	}
	if wait < 0 || !s.acquire(r, l, queue, 1, wait, &b.slot) {
		return s.refuse(Vital)
	}
	return nil
}

// ShedLate decides whether to refuse an admitted request whose dependency did not answer. It returns
// the refusal if overload is the likely cause: the server is overloaded, or has recently refused
// vital requests. Otherwise it returns nil.
func ShedLate(r *http.Request) error {
	b, ok := r.Body.(*body)
	if !ok || b.srv == nil {
		return nil
	}
	s := b.srv
	if refusedRecently := int64(s.cfg.Clock.Elapsed()) < s.shedUntil.Load(); !refusedRecently && !s.Overloaded() {
		return nil
	}
	s.meter.shed[Vital].Inc()
	s.logOverload(Vital)
	return errOverloaded
}

// Overloaded reports whether the server of a request is overloaded.
func Overloaded(r *http.Request) bool {
	b, ok := r.Body.(*body)
	return ok && b.srv != nil && b.srv.Overloaded()
}
