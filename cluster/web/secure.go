package web

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
)

// PlainHTTP is the code of a request that may not go over plain HTTP.
const PlainHTTP problem.Code = "plain_http"

// hstsHeader makes browsers use only HTTPS for a year.
var hstsHeader = []string{"max-age=31536000"}

// Secure reports whether a request came over HTTPS, here or at a proxy in front.
func Secure(r *http.Request) bool {
	proto := r.Header["X-Forwarded-Proto"]
	secureAtProxy := len(proto) == 1 && proto[0] == "https"
	return r.TLS != nil || secureAtProxy
}

// checkTLS requires HTTPS where access is enforced, because an eavesdropper could reuse a pass. If
// it returns false, it has answered the request.
func (s *Server) checkTLS(rec *recorder, r *http.Request) bool {
	if Secure(r) {
		rec.Header()["Strict-Transport-Security"] = hstsHeader
	}
	if r.TLS != nil || !s.requireTLS || s.isLocalOrProxy(r) || isHealthProbe(r) {
		return true
	}
	rec.suppressed = false
	if isRead := r.Method == http.MethodGet || r.Method == http.MethodHead; isRead && len(r.Header["Authorization"]) == 0 {
		rec.Header()["Location"] = []string{"https://" + r.Host + r.URL.RequestURI()}
		text(rec, http.StatusTemporaryRedirect, "This address is served over HTTPS.\n")
		return false
	}
	writeProblem(rec, problem.New(PlainHTTP, "requests from other machines are taken over HTTPS alone", "write https:// in place of http://, and get a new access token: others may have read this one"), http.StatusForbidden)
	return false
}

// requiresTLS reports whether plain HTTP is limited to this machine and proxies.
func (c *Config) requiresTLS() bool {
	return c.TLS != nil && c.Guard != nil && c.Guard.Mode() == access.Enforce
}

// isLocalOrProxy reports whether a request comes from this machine or from a proxy that terminates
// TLS.
func (s *Server) isLocalOrProxy(r *http.Request) bool {
	if strings.HasPrefix(r.RemoteAddr, "127.") {
		return true
	}
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return false
	}
	addr := from.Addr().Unmap()
	if s.isProxy(addr) {
		return true
	}
	here, ok := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	if !ok {
		return false
	}
	to, err := netip.ParseAddrPort(here.String())
	return err == nil && to.Addr().Unmap() == addr
}

// isProxy reports whether a machine may forward requests for others: it is this machine, or in
// Config.Proxies.
func (s *Server) isProxy(addr netip.Addr) bool {
	return addr.IsLoopback() || slices.ContainsFunc(s.cfg.Proxies, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// Address returns the client's address: the last hop, following X-Forwarded-For, that is not a
// trusted proxy. It returns "" if a proxy does not name its client, or if the client is a program
// on this machine. For IPv6 it returns the /64 network, which one household shares.
func (b *body) Address() string {
	from, err := netip.ParseAddrPort(b.r.RemoteAddr)
	if err != nil {
		return ""
	}
	addr := from.Addr().Unmap()
	told := strings.Split(strings.Join(b.r.Header["X-Forwarded-For"], ","), ",")
	for i := len(told) - 1; i >= 0 && b.srv.isProxy(addr); i-- {
		before, err := netip.ParseAddr(strings.TrimSpace(told[i]))
		if err != nil {
			break
		}
		addr = before.Unmap()
	}
	if b.srv.isProxy(addr) {
		return ""
	}
	if addr.Is6() {
		if net, err := addr.Prefix(64); err == nil {
			return net.String()
		}
	}
	return addr.String()
}
