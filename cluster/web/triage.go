package web

import (
	"net/http"
	"time"
)

// Admit takes a vital slot for a request of a route with Triage, or returns the refusal.
// urgent is called only where requests wait. A request that is not urgent waits after all
// others, and is shed first.
func Admit(r *http.Request, urgent func() bool) error {
	b, ok := r.Body.(*body)
	if !ok || b.srv == nil || b.slot.gate != nil {
		return nil
	}
	if err := b.srv.enterVital(r, urgent); err != nil {
		b.srv.countRefusal(Vital)
		return err
	}
	b.slot.gate, b.slot.weight = b.srv.gates[Vital], 1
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
	return busy(Vital)
}

// enterVital takes a vital slot, or returns the refusal. A nil urgent counts as urgent.
func (s *Server) enterVital(r *http.Request, urgent func() bool) error {
	g := s.gates[Vital]
	level, congested := s.threshold.read()
	if !congested && g.tryEnter() {
		s.observe(r, float64(rankVital))
		return nil
	}
	of, queue := rankVital, &g.waiting
	if urgent != nil && !urgent() {
		of, queue = rankDeferrable, &g.deferrable
	}
	priority := s.priority(r, of, congested)
	s.observe(r, priority)
	if err := s.checkPriority(priority, level); err != nil {
		return err
	}
	if !g.enterBy(r.Context(), queue, 1) {
		return busy(Vital)
	}
	return nil
}

// Overloaded reports whether vital requests wait for long at the server of a request.
func Overloaded(r *http.Request) bool {
	b, ok := r.Body.(*body)
	return ok && b.srv != nil && b.srv.Overloaded()
}

// Overloaded reports whether requests are refused for their priority, or vital requests wait for long.
func (s *Server) Overloaded() bool {
	level, _ := s.threshold.read()
	return level > 0 || s.gates[Vital].longestWait() > lateAfter
}
