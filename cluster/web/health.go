package web

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"qianma/cluster/access"
	"qianma/cluster/problem"
)

// checkTimeout bounds one named check, and checkTTL is how long the outcomes are cached, so that
// many probes cost one run.
const (
	checkTimeout = 2 * time.Second
	checkTTL     = 100 * time.Millisecond
)

type checks struct {
	mu   sync.Mutex // held while the checks run, so that one run happens at a time
	list []check
	at   time.Time
	last []outcome
}

type check struct {
	name string
	fn   func(context.Context) error
}

type outcome struct {
	name string
	err  error
	took time.Duration
}

// Check adds a named condition to /readyz: the process is ready while every condition returns nil.
// An error is shown to any client that asks for ?verbose, so it must not hold a secret.
func (s *Server) Check(name string, fn func(ctx context.Context) error) {
	s.checks.mu.Lock()
	defer s.checks.mu.Unlock()
	s.checks.list = append(s.checks.list, check{name, fn})
	s.checks.at = time.Time{}
}

// Note adds an informational line to /readyz?verbose, which does not affect readiness. Call it
// before Serve.
func (s *Server) Note(line func() string) { s.notes = append(s.notes, line) }

// run runs all checks concurrently, and returns the outcomes in the order the checks were added.
func (c *checks) run(ctx context.Context, now time.Time) []outcome {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.at.IsZero() && now.Sub(c.at) < checkTTL && now.Sub(c.at) >= 0 {
		return c.last
	}
	// A probe that hangs up must not spoil the outcome for the others.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), checkTimeout)
	defer cancel()
	out := make([]outcome, len(c.list))
	done := make(chan int, len(c.list))
	for i, k := range c.list {
		out[i] = outcome{name: k.name, err: context.DeadlineExceeded, took: checkTimeout}
		go func() {
			start := time.Now()
			err := k.fn(ctx)
			out[i] = outcome{k.name, err, time.Since(start)}
			done <- i
		}()
	}
	// Wait even for a check that ignores its context, or each probe would leave one more goroutine
	// running.
	for range c.list {
		<-done
	}
	c.at, c.last = now, out
	return out
}

// HealthRules says who may use the routes of health, metrics and profiles.
var HealthRules = map[string]access.Rule{
	"GET /livez":        access.Anyone,
	"GET /readyz":       access.Anyone,
	"GET /metrics":      access.Only(access.SRE, access.Metrics),
	"GET /debug/pprof/": access.Only(access.SRE),
}

// registerHealth registers the health, metrics and profiling routes of every process. They bypass
// admission, because an overloaded process must still report that it is alive.
func (s *Server) registerHealth() {
	s.mux.HandleFunc("GET /livez", s.withoutAdmission(func(w http.ResponseWriter, _ *http.Request) { text(w, http.StatusOK, "ok\n") }))
	s.mux.HandleFunc("GET /readyz", s.withoutAdmission(s.readyz))
	metrics := promhttp.HandlerFor(s.cfg.Metrics, promhttp.HandlerOpts{MaxRequestsInFlight: 4, Timeout: 10 * time.Second})
	s.mux.HandleFunc("GET /metrics", s.withoutAdmission(s.withAccessRule("GET /metrics", HealthRules["GET /metrics"], metrics.ServeHTTP)))
	for path, h := range map[string]http.HandlerFunc{
		"/debug/pprof/": pprof.Index, "/debug/pprof/cmdline": pprof.Cmdline, "/debug/pprof/profile": pprof.Profile,
		"/debug/pprof/symbol": pprof.Symbol, "/debug/pprof/trace": pprof.Trace,
	} {
		s.mux.HandleFunc("GET "+path, s.withoutAdmission(s.withAccessRule("GET "+path, HealthRules["GET /debug/pprof/"], loopbackOnly(h))))
	}
}

func isHealthProbe(r *http.Request) bool { return r.URL.Path == "/livez" || r.URL.Path == "/readyz" }

// withoutAdmission marks a request as matched, and bypasses admission.
func (s *Server) withoutAdmission(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.(*recorder).suppressed = false
		h(w, r)
	}
}

// withAccessRule checks the caller's pass against a rule, unless the request came through the
// operations socket.
func (s *Server) withAccessRule(pattern string, rule access.Rule, h http.HandlerFunc) http.HandlerFunc {
	if s.cfg.Guard == nil {
		return h
	}
	door := s.cfg.Guard.Door(pattern, rule)
	return func(w http.ResponseWriter, r *http.Request) {
		var v access.Visit
		if viaOwnSocket(r) {
			h(w, r)
			return
		}
		if bad := door.Admit(&v, r.Header["Authorization"]); bad != nil {
			writeProblem(w, bad, bad.Status())
			return
		}
		h(w, r)
	}
}

// loopbackOnly answers 404 unless the request comes from this machine. A request that a local proxy
// has forwarded counts as remote.
func loopbackOnly(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		host, _, err := net.SplitHostPort(r.RemoteAddr)
		isLoopback := err == nil && net.ParseIP(host).IsLoopback()
		if isForwarded := r.Header["X-Forwarded-For"] != nil; !isLoopback || isForwarded {
			writeProblem(w, problem.New(problem.NotFound, "there is nothing at this path", "see /openapi.yaml for what there is"), http.StatusNotFound)
			return
		}
		h(w, r)
	}
}

// TimeHeader carries the process's time on every response of /readyz. Tools that manage processes
// use this time.
const TimeHeader = "Qianma-Time"

// readyz reports readiness. With ?verbose, it adds one line for each check.
func (s *Server) readyz(w http.ResponseWriter, r *http.Request) {
	outcomes := s.checks.run(r.Context(), s.cfg.Clock.Now())
	if s.draining.Load() {
		outcomes = append(slices.Clone(outcomes), outcome{name: "draining", err: fmt.Errorf("this process is being stopped")})
	}
	failed := slices.DeleteFunc(slices.Clone(outcomes), func(o outcome) bool { return o.err == nil })
	status := http.StatusOK
	if len(failed) > 0 {
		status = http.StatusServiceUnavailable
		w.Header()["Retry-After"] = []string{"1"}
	}
	var b strings.Builder
	_, verbose := r.URL.Query()["verbose"]
	if !verbose {
		outcomes = failed
	}
	for _, o := range outcomes {
		if o.err == nil {
			fmt.Fprintf(&b, "[+] %s ok (%v)\n", o.name, o.took.Round(time.Microsecond))
		} else {
			fmt.Fprintf(&b, "[-] %s: %s\n", o.name, problemLine(o.err))
		}
	}
	now := s.cfg.Clock.Now()
	if verbose {
		for _, n := range s.notes {
			fmt.Fprintf(&b, "[+] %s\n", n())
		}
		for _, e := range s.EndsNow() {
			b.WriteString(e.line(now))
		}
	}
	w.Header().Set(TimeHeader, now.UTC().Format(time.RFC3339Nano))
	if status == http.StatusOK {
		b.WriteString("ready\n")
	} else {
		b.WriteString("not ready\n")
	}
	text(w, status, b.String())
}

// problemLine keeps a check's reason on its line.
func problemLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }

func text(w http.ResponseWriter, status int, s string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header()["Cache-Control"] = noStore
	w.WriteHeader(status)
	_, _ = w.Write([]byte(s))
}
