package web

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"

	"qianma/cluster/problem"
)

// CrossOrigin is the error code for a write that a browser sent for another site's page.
const CrossOrigin problem.Code = "cross_origin"

// origins is the set of origins that may use this server from a browser: its own, origins under one
// of its host names, and origins passed to Trust.
type origins struct {
	trusted *atomic.Pointer[[]string]
	names   hosts
	guard   *http.CrossOriginProtection
}

func newOrigins(names []string) origins {
	return origins{trusted: new(atomic.Pointer[[]string]), names: newHosts(names), guard: http.NewCrossOriginProtection()}
}

// Trust lets pages of these origins, such as "http://10.0.0.1:8080", call this server and read its
// responses, over HTTPS too. Entries that are not origins are ignored.
func (s *Server) Trust(list []string) { s.TrustOnly(slices.Concat(s.origins.listed(), list)) }

// TrustOnly is like Trust, but replaces the earlier list. It may be called while serving.
func (s *Server) TrustOnly(list []string) {
	judge := http.NewCrossOriginProtection()
	s.origins.trusted.Store(new(slices.DeleteFunc(BothSchemes(list), func(o string) bool { return judge.AddTrustedOrigin(o) != nil })))
}

func (o *origins) listed() []string {
	if list := o.trusted.Load(); list != nil {
		return *list
	}
	return nil
}

// BothSchemes returns each URL with http:// and with https://, because a process's port serves
// both.
func BothSchemes(urls []string) (out []string) {
	for _, u := range urls {
		if _, at, ok := strings.Cut(u, "://"); ok {
			out = append(out, "http://"+at, "https://"+at)
		}
	}
	return out
}

// trusts reports whether an origin belongs to the province. Any port of a trusted name does,
// because each process has its own port.
func (o *origins) trusts(origin string) bool {
	if slices.Contains(o.listed(), origin) {
		return true
	}
	u, err := url.Parse(origin)
	return err == nil && (u.Scheme == "https" || u.Scheme == "http") && o.names.named(u.Hostname())
}

// exposedHeaders are the response headers that pages of trusted origins may read.
const exposedHeaders = "Date, Retry-After, X-Busy, X-Receipt-Levels, X-Request-Id, X-Served-By, X-Token-Expires-At, X-Token-Kind"

// admit adds the CORS headers. It returns false if it has answered the request: a preflight, or a
// write from an untrusted origin. Clients other than browsers send none of the headers that it
// checks.
func (o *origins) admit(rec *recorder, r *http.Request) bool {
	from := r.Header["Origin"]
	if len(from) == 0 && len(r.Header["Sec-Fetch-Site"]) == 0 {
		return true
	}
	h := rec.Header()
	if len(from) > 0 {
		h.Add("Vary", "Origin")
		if o.trusts(from[0]) {
			h.Set("Access-Control-Allow-Origin", from[0])
			h.Set("Access-Control-Expose-Headers", exposedHeaders)
			if r.Method == http.MethodOptions && r.Header.Get("Access-Control-Request-Method") != "" {
				h.Set("Access-Control-Allow-Methods", "GET, POST")
				h.Set("Access-Control-Allow-Headers", "Authorization, Content-Type, Idempotency-Key")
				h.Set("Access-Control-Max-Age", "600")
				rec.suppressed = false
				rec.WriteHeader(http.StatusNoContent)
				return false
			}
			return true
		}
	}
	if o.guard.Check(r) == nil {
		return true
	}
	rec.suppressed = false
	writeProblem(rec, problem.New(CrossOrigin, "a page of another site asked for this write", "open this service's own page; a program leaves the header Origin out"), http.StatusForbidden)
	return false
}
