package proxyconf

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"qianma/internal/contract/urgency"
)

// The paths under which the proxy serves a process's routes.
const (
	nucleicPrefix = `^/[a-z]+-nucleic-[0-9]+`
	codesPrefix   = `^(/[a-z0-9-]+)?`
)

// classes returns the maps that define $qianma_class as ZONE.LANE. They ignore the method, so that a
// preflight counts in the lane of its request.
func classes() string {
	var routes, queries []string
	for _, rule := range urgency.Codes { // first, because nginx tries the entries in order, and codes are most of the requests
		class := codeClass(rule.IsUrgent(""), rule.Lane)
		routes = append(routes, mapEntry(codesPrefix+pathRegexp(rule.Pattern), class))
		for _, hint := range rule.Hints {
			entry := mapEntry("^"+regexp.QuoteMeta(class+"?")+hintRegexp(hint), codeClass(!hint.CanWait, hint.Lane))
			if !slices.Contains(queries, entry) {
				queries = append(queries, entry)
			}
		}
	}
	for _, rule := range urgency.Uploads {
		routes = append(routes, mapEntry(nucleicPrefix+pathRegexp(rule.Pattern), "uploads."+rule.Lane))
	}
	routes = append(routes, mapEntry(nucleicPrefix+"/v1/(?!monitor|status)", "uploads.nucleic"))
	// A process never refuses its list of endpoints, but every new phone asks for it.
	routes = append(routes, mapEntry(codesPrefix+"/v1/doors$", codeClass(false, "extras")))
	// Uploads that wait for the other carrier are slow during a partition, so they get a separate lane.
	queries = append(queries, mapEntry(`^uploads\..*&ack=replicated`, "$qianma_route.replicated"))
	return fmt.Sprintf("map $uri $qianma_route {\n%s}\nmap \"$qianma_route?&$args\" $qianma_class {\n%s    default $qianma_route;\n}\n",
		strings.Join(routes, ""), strings.Join(queries, ""))
}

func mapEntry(expression, class string) string {
	return fmt.Sprintf("    \"~%s\" %s;\n", expression, class)
}

func codeClass(urgent bool, lane string) string {
	if urgent {
		return "urgent." + lane
	}
	return "can_wait." + lane
}

var quotedWildcard = regexp.MustCompile(`\\\{\w+\\\}`)

// pathRegexp translates the path of a pattern of http.ServeMux.
func pathRegexp(pattern string) string {
	_, path, _ := strings.Cut(pattern, " ")
	return quotedWildcard.ReplaceAllString(regexp.QuoteMeta(path), "[^/]+") + "$"
}

// hintRegexp matches a query that has "&" before each parameter.
func hintRegexp(hint urgency.Hint) string {
	if hint.Value == "" {
		return ".*&" + hint.Name + "=[^&]"
	}
	return ".*&" + hint.Name + "=" + regexp.QuoteMeta(hint.Value) + "(&|$)"
}
