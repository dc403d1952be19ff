package rpc

import (
	"context"
	"fmt"
	"maps"
	"slices"
)

// Caller is a process as others know it by its certificate.
type Caller struct{ Carrier, Subsystem string }

// Callers says who may call a method. The zero value is nobody.
type Callers struct {
	Every      bool     // every process of the province, except the subsystems in Not
	Not        []string // subsystems
	Kin        bool     // processes of the same subsystem, at each carrier
	Members    bool     // processes of the same subsystem at this carrier
	Subsystems []string // processes of these other subsystems, at each carrier
}

// Has reports whether from may call a process self.
func (c Callers) Has(self, from Caller) bool {
	if from == (Caller{}) {
		return false
	}
	kin := from.Subsystem == self.Subsystem
	switch {
	case c.Every && !slices.Contains(c.Not, from.Subsystem):
		return true
	case kin && (c.Kin || c.Members && from.Carrier == self.Carrier):
		return true
	}
	return slices.Contains(c.Subsystems, from.Subsystem)
}

// Permit says who may call methods. It comes before Handle.
func (s *Server) Permit(table map[string]Callers) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.Copy(s.callers, table)
}

// mustPermit panics if no Callers were set for a method.
func (s *Server) mustPermit(method string) {
	if _, ok := s.callers[method]; !ok && s.cfg.Who != nil {
		panic(fmt.Sprintf("rpc: nobody said who may call %q: Permit comes before Handle", method))
	}
}

// admits reports whether the caller may make a call. Plain text authenticates no caller, and is for
// tests.
func (s *Server) admits(ctx context.Context, may Callers) bool {
	if s.cfg.Who == nil {
		return true
	}
	info := callerOf(ctx)
	return !info.secure || may.Has(s.cfg.Self, info.caller)
}
