package web

import (
	"net/http"
	"time"
)

// Admit takes a vital place for a request of a route with Triage, or returns the refusal.
// urgent is called only where requests wait. A request that is not urgent waits after all
// others, and is shed first.
func Admit(r *http.Request, urgent func() bool) error {
	b, ok := r.Body.(*body)
	if !ok || b.srv == nil || b.place.gate != nil {
		return nil
	}
	if !b.srv.enterVital(r, urgent) {
		b.srv.shed.Store(int64(b.srv.cfg.Clock.Elapsed() + recently))
		b.srv.meter.shed[Vital].Inc()
		return vitalBusy
	}
	b.place.gate = b.srv.gates[Vital]
	return nil
}

// recently outlasts a circuit breaker that the overload has opened.
const recently = 2 * time.Second

// ShedLate is for an admitted request whose answer would be of no use, because what it
// depends on did not answer. It returns the refusal if overload is the likely cause: the
// server is overloaded, or has recently refused others. Else it returns nil.
func ShedLate(r *http.Request) error {
	b, ok := r.Body.(*body)
	if !ok || b.srv == nil || !b.srv.Overloaded() && int64(b.srv.cfg.Clock.Elapsed()) >= b.srv.shed.Load() {
		return nil
	}
	b.srv.meter.shed[Vital].Inc()
	return vitalBusy
}

// vitalBusy is made once: past capacity most requests get it.
var vitalBusy = busy(Vital)

// enterVital takes a vital place, unless the request has waited for too long already, or
// would. A nil urgent is for requests that are never triaged: they are shed last.
func (s *Server) enterVital(r *http.Request, urgent func() bool) bool {
	g := s.gates[Vital]
	unread, stands := s.backlog.delay(r)
	if unread <= backlogPrompt && g.tryEnter() || unread <= backlogDeferrable && g.tryShare(backlogShare) {
		return true
	}
	if urgent == nil {
		return unread <= backlogVital && g.enter(r.Context())
	}
	var entered bool
	switch {
	case !stands && urgent():
		entered = g.enter(r.Context())
	case !stands:
		entered = g.enterBy(r.Context(), &g.deferrable)
	default:
		// Whoever waits keeps a connection from those who could be refused meanwhile.
		entered = unread <= backlogUrgent && g.short() && urgent() && g.enter(r.Context())
	}
	if !entered && r.Context().Err() == nil {
		s.backlog.refused()
	}
	return entered
}

// Overloaded reports whether vital requests wait for long at the server of a request.
func Overloaded(r *http.Request) bool {
	b, ok := r.Body.(*body)
	return ok && b.srv != nil && b.srv.Overloaded()
}

// Overloaded reports whether vital requests wait for long.
func (s *Server) Overloaded() bool { return s.gates[Vital].late() || s.backlog.stands() }
