package web

import (
	"fmt"
	"net/http"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
)

// Route is an endpoint, declared once: the mux, admission and the permissions are
// made from it.
type Route struct {
	Pattern string      // an http.ServeMux pattern, with its method
	Class   Class       // priority under overload
	Access  access.Rule // roles and scope; access.Anyone must be explicit
	Handler HandlerFunc
	// Triage: the handler calls Admit itself, once it knows how urgent the request is.
	Triage bool
}

// Mount adds routes, before Serve. If a route has no access rule, the server does not serve,
// whether it enforces access or observes it.
func (s *Server) Mount(routes ...Route) {
	s.Permit(RulesOf(routes))
	for _, r := range routes {
		if !r.Access.Anyone && r.Access.Roles == 0 {
			s.faults = append(s.faults, fmt.Errorf("the route %s does not say who may call it: set Access to access.Only(…) or access.Anyone", r.Pattern))
			continue
		}
		if s.cfg.Frozen && !strings.HasPrefix(r.Pattern, http.MethodGet) {
			r.Handler = refuseFrozen
		}
		s.handle(r)
	}
}

// refuseFrozen answers as an outage does, so that senders keep their rows.
func refuseFrozen(http.ResponseWriter, *http.Request) error {
	return problem.New(problem.Unavailable, "the province is being closed, and takes no more rows", "ask its operators who takes them now")
}

// RulesOf says who may call each of the routes, by pattern.
func RulesOf(routes []Route) map[string]access.Rule {
	rules := make(map[string]access.Rule, len(routes))
	for _, r := range routes {
		rules[r.Pattern] = r.Access
	}
	return rules
}

// Binding is a route without its access rule. The subsystems export it as Route.
type Binding = struct {
	Class   Class
	Pattern string // of http.ServeMux
	Handler func(w http.ResponseWriter, r *http.Request) error
}

// Bindings lists routes without their access rules.
func Bindings[B ~Binding](routes []Route) []B {
	out := make([]B, len(routes))
	for i, r := range routes {
		out[i] = B{r.Class, r.Pattern, r.Handler}
	}
	return out
}
