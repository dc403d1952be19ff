package web

import (
	"net"
	"net/http"
	"net/netip"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
)

// UnknownHost is the code of a request for a name that the server does not have.
const UnknownHost problem.Code = "unknown_host"

// hosts is the set of host names that a server accepts. After DNS rebinding, a browser treats
// another site's page as the server's own, and only the Host header reveals it. The zero value
// accepts every name.
type hosts map[string]bool // "*.example" matches every direct subdomain

func (c *Config) hosts() hosts {
	if c.Guard == nil || c.Guard.Mode() != access.Enforce {
		return nil
	}
	return newHosts(append([]string{"localhost", c.Name}, c.Hosts...))
}

func newHosts(names []string) hosts {
	h := hosts{}
	for _, name := range names {
		h[strings.ToLower(name)] = true
	}
	return h
}

// has reports whether the header Host names this server. An IP address always does, because
// rebinding needs a name.
func (h hosts) has(host string) bool {
	if h == nil {
		return true
	}
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	if _, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
		return true
	}
	return h.named(host)
}

// named reports whether a host name is in the set.
func (h hosts) named(host string) bool {
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	_, above, _ := strings.Cut(host, ".")
	return h[host] || h["*."+above]
}

// checkHost reports whether the request names this server. If not, it has answered the request.
func (s *Server) checkHost(rec *recorder, r *http.Request) bool {
	if s.hosts.has(r.Host) || viaOwnSocket(r) || isHealthProbe(r) {
		return true
	}
	rec.suppressed = false
	writeProblem(rec, problem.New(UnknownHost, "the province does not have the name that was asked for", "ask by an address, or write the name into the field names of province.yaml"), http.StatusMisdirectedRequest)
	return false
}
