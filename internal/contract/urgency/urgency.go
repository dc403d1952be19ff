// Package urgency declares which requests are urgent. The servers take their routes' classes from it,
// and package proxyconf generates nginx's rules from it.
//
// It judges a request by its route and its raw query alone, because the proxy sees no more.
// A server that knows the person may still find a request urgent that could otherwise wait.
package urgency

import (
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/web"
)

// Rule gives the priority of a route's requests under overload.
type Rule struct {
	Pattern string    // an http.ServeMux pattern
	Class   web.Class // a request is urgent if this is web.Vital, unless a hint says that it can wait
	Lane    string    // the proxy limits the requests in flight of each lane separately
	Hints   []Hint    // the first hint that matches decides; the rules of one lane have the same hints
}

// Hint is a query parameter with which a client says how urgent its request is.
type Hint struct {
	Name    string
	Value   string // "" matches every value that is not empty
	CanWait bool
	Lane    string // in place of the rule's lane
}

var phoneHints = []Hint{
	{Name: "urgent", Value: "true", Lane: "phones"}, // the saved code would not pass a gate
	{Name: "seen", CanWait: true, Lane: "phones"},   // the phone has a saved code
}

var gateHints = []Hint{
	{Name: "current", Value: "true", CanWait: true, Lane: "gates"}, // the gate can ask for a document instead
}

// Codes are the rules of code servers and displays.
var Codes = []Rule{
	{"GET /v1/opening", web.Vital, "no_code", phoneHints},
	{"GET /v1/code", web.Vital, "no_code", phoneHints},
	{"POST /v1/verify", web.Vital, "gates", gateHints},
	{"POST /v1/sessions/passes", web.Vital, "renewals", nil},
	{"GET /v1/keys", web.Normal, "keys", nil},
	{"GET /v1/code.png", web.Normal, "extras", nil},
	{"GET /v1/vaccinations", web.Optional, "extras", nil},
	{"POST /v1/booths/looks", web.Optional, "booths", nil},
}

// Uploads are the rules of nucleic. Its other routes share one lane.
var Uploads = []Rule{
	{"POST /v1/registrations", web.Vital, "booths", nil},
	{"POST /v1/registrations/batch", web.Vital, "booths", nil},
	{"POST /v1/registrations/tubes", web.Vital, "booths", nil},
	{"POST /v1/tubes", web.Vital, "booths", nil},
	{"POST /v1/tubes/{tube}/seal", web.Vital, "booths", nil},
	{"POST /v1/receptions", web.Normal, "labs", nil},
	{"POST /v1/results", web.Normal, "labs", nil},
	{"POST /v1/results/batch", web.Normal, "labs", nil},
	{"POST /v1/results/tubes", web.Normal, "labs", nil},
}

var rules = slices.Concat(Codes, Uploads)

// RuleOf returns the rule of a pattern, or nil.
func RuleOf(pattern string) *Rule {
	for i := range rules {
		if rules[i].Pattern == pattern {
			return &rules[i]
		}
	}
	return nil
}

// Route returns a route with the class of its rule, and panics if the pattern has no rule.
// If the rule has hints, the handler must call Admit.
func Route(pattern string, who access.Rule, handler web.HandlerFunc) web.Route {
	rule := RuleOf(pattern)
	if rule == nil {
		panic("package urgency has no rule for " + pattern)
	}
	return web.Route{Pattern: pattern, Class: rule.Class, Access: who, Handler: handler, Triage: rule.Hints != nil}
}

// Admit takes a slot for a request whose rule has hints, or returns the refusal. urgentAnyway may overrule
// a hint that the request can wait. It is called only if the server is busy, and may be nil.
func Admit(r *http.Request, urgentAnyway func() bool) error {
	return web.Admit(r, func() bool {
		return RuleOf(r.Pattern).IsUrgent(r.URL.RawQuery) || urgentAnyway != nil && urgentAnyway()
	})
}

// IsUrgent reports whether a request with this raw query is refused last.
func (r *Rule) IsUrgent(query string) bool {
	for _, hint := range r.Hints {
		if hint.matches(query) {
			return !hint.CanWait
		}
	}
	return r.Class == web.Vital
}

func (h Hint) matches(query string) bool {
	for pair := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(pair, "=")
		if name == h.Name && value != "" && (h.Value == "" || value == h.Value) {
			return true
		}
	}
	return false
}
