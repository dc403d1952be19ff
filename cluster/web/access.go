package web

import (
	"fmt"
	"net/http"
	"strings"

	"qianma/cluster/access"
)

// Permit sets the access rules of routes, by pattern. Call it before the handlers are registered. A
// server that enforces access does not serve if a route has no rule.
func (s *Server) Permit(table map[string]access.Rule) {
	if s.rules == nil {
		s.rules = map[string]access.Rule{}
	}
	for pattern, r := range table {
		s.rules[pattern] = r
	}
}

func (s *Server) door(pattern string) *access.Door {
	if s.cfg.Guard == nil {
		return nil
	}
	r, ok := s.rules[pattern]
	if !ok {
		s.withoutRule = append(s.withoutRule, pattern)
	}
	return s.cfg.Guard.Door(pattern, r)
}

// checkRules returns an error if a route has no access rule. If access is only observed, it logs
// the error instead, and such routes work as they did before there were rules.
func (s *Server) checkRules() error {
	if len(s.withoutRule) == 0 {
		return nil
	}
	err := fmt.Errorf("it is not said who may use %s: a table of rules (Permit) needs an entry", strings.Join(s.withoutRule, ", "))
	if s.cfg.Guard.Mode() == access.Enforce {
		return err
	}
	s.cfg.Logger.Error("this process would not start if access were enforced", "error", err)
	return nil
}

// Visit returns the request's caller and the permissions of its pass. It is valid until the handler
// returns.
func Visit(r *http.Request) *access.Visit { return &bodyOf(r).visit }

// Enforced reports whether the server enforces access.
func (s *Server) Enforced() bool { return s.cfg.Guard != nil && s.cfg.Guard.Mode() == access.Enforce }

// UseHomes is access.Guard.UseHomes.
func (s *Server) UseHomes(homes access.Homes) { s.cfg.Guard.UseHomes(homes) }

// Knows is access.Guard.Knows. A server without a guard knows every division.
func (s *Server) Knows(division string) bool { return s.cfg.Guard.Knows(division) }
