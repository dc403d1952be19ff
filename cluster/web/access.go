package web

import (
	"fmt"
	"net/http"
	"strings"

	"qianma/cluster/access"
)

// Permit says who may use routes, by pattern. It is called before the handlers are
// registered; a server that enforces access and has a route without a rule does not serve.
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
		s.unruled = append(s.unruled, pattern)
	}
	return s.cfg.Guard.Door(pattern, r)
}

// ruled says which routes have no rule. Where access is only observed they work all the
// same, as they did before there were rules.
func (s *Server) ruled() error {
	if len(s.unruled) == 0 {
		return nil
	}
	err := fmt.Errorf("it is not said who may use %s: a table of rules (Permit) needs an entry", strings.Join(s.unruled, ", "))
	if s.cfg.Guard.Mode() == access.Enforce {
		return err
	}
	s.cfg.Logger.Error("this process would not start if access were enforced", "error", err)
	return nil
}

// Visit is what is known of whoever makes a request: who it is, and what the pass is
// good for. It is the handler's until it returns.
func Visit(r *http.Request) *access.Visit { return &bodyOf(r).visit }

// Enforced reports whether the server enforces access.
func (s *Server) Enforced() bool { return s.cfg.Guard != nil && s.cfg.Guard.Mode() == access.Enforce }

// UseHomes is access.Guard.UseHomes.
func (s *Server) UseHomes(homes access.Homes) { s.cfg.Guard.UseHomes(homes) }

// Knows is access.Guard.Knows. A server without a guard knows every division.
func (s *Server) Knows(division string) bool { return s.cfg.Guard.Knows(division) }
