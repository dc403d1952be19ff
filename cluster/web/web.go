// Package web is the public HTTP server of a process.
//
// # Invariants
//
//   - Every error response is a JSON problem with a stable code, a plain message, a fix and the
//     request's id.
//   - Every body, header, wait, connection and queue is bounded.
//   - Admitted requests finish in time. Other requests wait briefly and are refused with
//     Retry-After, by class, before their pass is checked (admission.go).
//   - A handler that panics fails only its own request.
//   - Close lets requests in flight finish.
//   - Logs and metrics name patterns and codes, never paths, queries or bodies, which may identify
//     people.
//
// A handler owns its request, header and body until it returns. They are then reused for another
// request (package plain). The package does not interpret requests or responses. All types are safe
// for concurrent use.
package web

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/web/plain"
)

// Config configures a Server.
type Config struct {
	// Addr is the host:port to listen on.
	Addr string
	// OpenLater makes New only check that Addr is free. The kernel refuses connections until Open,
	// so clients of a process that is starting go to another process instead of waiting.
	OpenLater bool
	// Name is the process's name in the topology, Version its build. Every answer carries the name,
	// so that a client knows which process answered.
	Name, Version string
	// Frozen makes the routes of Mount refuse all but GET: the province is being closed.
	Frozen bool
	// Logger logs faults, and every request at debug level. Nil: no logging.
	Logger *slog.Logger
	// Clock bounds the waits of admission. Nil: the real clock.
	Clock clock.Clock
	// Metrics is the registry shown at /metrics. Nil: a new one.
	Metrics *prometheus.Registry
	// Limits replaces the bounds of the classes it names.
	Limits map[Class]Limit
	// BodyBytes bounds the bodies held at one time, over all requests of all classes, except the
	// bodies of plain requests, which stay in their connections' 4 KiB buffers. 0: 64 MiB.
	BodyBytes int64
	// Connections bounds open connections. At the limit, the longest-idle connection is closed for
	// a new client. If none is idle, new connections wait in the kernel. 0: 8192.
	Connections int
	// Notice is how long Close keeps serving after /readyz starts to fail, so that load balancers
	// can remove the process. 0: no delay.
	Notice time.Duration
	// Operations is the address of the operators' listener, separate from the public port. It is
	// either the path of a Unix socket, protected by file permissions, or host:port, which needs a
	// pass. Empty: only the public port.
	Operations string
	// TLS configures HTTPS, on the same port as plain HTTP. Nil: no HTTPS.
	TLS *tls.Config
	// Proxies are the reverse proxies that terminate TLS. Their plain HTTP is accepted even where
	// access is enforced, and their X-Forwarded-For is trusted. Proxies on this machine need not be
	// listed.
	Proxies []netip.Prefix
	// Hosts are the host names that the server accepts where access is enforced, besides IP
	// addresses. "*.example" matches every direct subdomain.
	Hosts []string
	// Guard checks each caller's access. Nil: no checks, as in tests of handlers.
	Guard *access.Guard
}

// CrowdMiB is the memory that a server needs, besides its work, when it has the maximum number of
// connections and a request waits on each. A plain connection takes a goroutine, a buffer and the
// request: 14 KiB, and 12 more with a batch. Under net/http it takes two goroutines and two
// buffers: 22 KiB. A heap limit needs room for this, or the garbage collector runs continuously at
// peak load.
const (
	CrowdMiB      = connections * perConnection >> 20
	connections   = 8192
	perConnection = 32 << 10
)

// Bounds of one connection.
const (
	headerTimeout = 5 * time.Second // to send the headers
	readTimeout   = 30 * time.Second
	writeTimeout  = 60 * time.Second // more than the longest wait a write may ask for
	idleTimeout   = 2 * time.Minute
	maxHeader     = 16 << 10
	cancelGrace   = 2 * time.Second // for handlers to notice that they were cancelled
)

// plainPaths is the prefix of the paths whose responses never stream, and are written whole.
const plainPaths = "/v1/"

// Server is a process's HTTP server. Handlers are registered before Serve.
type Server struct {
	cfg       Config
	mux       *http.ServeMux
	http      *http.Server
	server    *plain.Server // serves plain requests, and hands the others to http
	lis       *limitListener
	shedUntil atomic.Int64 // the clock.Elapsed until which the last refusal of a vital request counts as recent

	overloadLogDue atomic.Int64 // the clock.Elapsed from which a refusal is logged again
	meter          *meter
	ids            requestIDs
	bodyBytes      atomic.Int64 // bytes of bodies

	pacer      atomic.Pointer[startPacer] // nil before Serve
	limiters   [numClasses]*limiter
	congestion congestion
	socket     func(*http.Request) socketState // socketOf, except in tests

	operations *operations // nil: none

	hosts       hosts
	requireTLS  bool    // plain HTTP is limited to this machine and proxies
	origins     origins // origins that may call from a browser
	rules       map[string]access.Rule
	classes     map[string]Class // by pattern
	withoutRule []string         // patterns without an access rule
	faults      []error          // errors of routes that were not mounted

	// Header values that every response shares. They must not be modified.
	servedBy []string

	inFlight atomic.Int64 // requests being answered
	draining atomic.Bool
	checks   checks
	expiries expiries
	notes    []func() string
	abort    context.CancelFunc // ends every request's context
	closing  sync.Once
	closeErr error
}

// New opens the port and returns a server that does not serve yet.
func New(cfg Config) (*Server, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Clock == nil {
		cfg.Clock = clock.Real
	}
	if cfg.Metrics == nil {
		cfg.Metrics = prometheus.NewRegistry()
	}
	if cfg.BodyBytes == 0 {
		cfg.BodyBytes = 64 << 20
	}
	if cfg.Connections == 0 {
		cfg.Connections = connections
	}
	l, err := net.Listen("tcp", cfg.Addr)
	if err == nil && cfg.OpenLater {
		err = l.Close()
	}
	if err != nil {
		return nil, err
	}
	s := &Server{cfg: cfg, mux: http.NewServeMux(), classes: map[string]Class{}, ids: newRequestIDs(), servedBy: []string{cfg.Name}, requireTLS: cfg.requiresTLS(), hosts: cfg.hosts(), origins: newOrigins(cfg.Hosts)}
	s.lis = newLimitListener(l, cfg.Connections)
	for c := range s.limiters {
		s.limiters[c] = newLimiter(cfg.limit(Class(c)), cfg.Clock)
	}
	s.socket = socketOf
	s.meter = newMeter(s)
	base, abort := context.WithCancel(context.Background())
	s.abort = abort
	s.http = &http.Server{
		Handler:           s,
		TLSConfig:         cfg.TLS,
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       readTimeout,
		WriteTimeout:      writeTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeader,
		ConnContext:       withSocket,
		ConnState:         s.lis.connState,
		BaseContext:       func(net.Listener) context.Context { return base },
		ErrorLog:          slog.NewLogLogger(cfg.Logger.Handler(), slog.LevelDebug),
	}
	s.server = plain.New(s.http, plainPaths)
	s.registerHealth()
	switch err := s.openOperations(cfg.Operations); {
	case err != nil && isSocket(cfg.Operations): // some file systems do not support sockets, and only operators need this one
		cfg.Logger.Warn("operations have no socket of their own: the public port answers them", "error", err)
	case err != nil:
		return nil, errors.Join(fmt.Errorf("the listener of operations: %w", err), s.lis.Close())
	}
	return s, nil
}

// Open opens the port of a server with Config.OpenLater. Call it once, before Serve.
// Close works without Open, but must not run at the same time.
func (s *Server) Open() error {
	l, err := net.Listen("tcp", s.cfg.Addr)
	if err == nil {
		s.lis.Listener = l
	}
	return err
}

// Addr is where the server really listens, when port 0 was asked for.
func (s *Server) Addr() net.Addr { return s.lis.Addr() }

// Metrics is the registry shown at /metrics.
func (s *Server) Metrics() *prometheus.Registry { return s.cfg.Metrics }

// Serve answers requests until Close, and then returns nil.
func (s *Server) Serve() error {
	if err := errors.Join(append(s.faults, s.checkRules())...); err != nil {
		return errors.Join(err, s.lis.Close())
	}
	turns, err := newStartPacer()
	if err != nil {
		return errors.Join(err, s.lis.Close())
	}
	defer turns.close()
	s.pacer.Store(turns)
	s.serveOperations()
	err = s.server.Serve(s.lis)
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

// Close stops in this order: /readyz fails, the port is closed, requests in flight finish or, when
// ctx ends first, are cancelled. It may be called twice.
func (s *Server) Close(ctx context.Context) error {
	s.closing.Do(func() {
		s.draining.Store(true)
		if s.cfg.Notice > 0 {
			select {
			case <-s.cfg.Clock.After(s.cfg.Notice):
			case <-ctx.Done():
			}
		}
		s.closeErr = s.server.Shutdown(ctx)
		s.abort()
		s.closeErr = errors.Join(s.closeErr, s.server.Close(), s.lis.Close())
		s.awaitHandlers()
		s.closeErr = errors.Join(s.closeErr, s.closeOperations())
	})
	return s.closeErr
}

// awaitHandlers waits for cancelled handlers, so that their dependencies can be closed afterwards.
// It gives up on a handler that ignores its context.
func (s *Server) awaitHandlers() {
	for end := time.Now().Add(cancelGrace); s.inFlight.Load() > 0 && time.Now().Before(end); {
		<-time.After(time.Millisecond)
	}
}
