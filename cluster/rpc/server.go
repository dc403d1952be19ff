package rpc

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"runtime/debug"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/peer"

	"qianma/cluster/mux"
	"qianma/cluster/pki"
	"qianma/cluster/problem"
)

// ServerConfig tunes a server; the zero value is good.
type ServerConfig struct {
	// Logger logs handlers that panic. Nil: no logging.
	Logger *slog.Logger
	// Metrics receives the server's metrics. Nil: none.
	Metrics prometheus.Registerer
	// Handling is how many calls are worked on at a time; a call over it is
	// answered problem.Overloaded at once. 0: 8192.
	Handling int
	// Drain is how long Close lets calls finish. 0: 2 s.
	Drain time.Duration
	// Self is the process that answers, and Who finds the process that a certificate names. Who is
	// nil: everybody may call everything, as where there is no TLS.
	Self Caller
	Who  func(name string) (Caller, bool)
}

// Server answers calls.
type Server struct {
	cfg      ServerConfig
	grpc     *grpc.Server
	slots    chan struct{}
	measured *measures
	draining chan struct{}  // closed by Close
	readers  sync.WaitGroup // of streams with many calls

	mu       sync.RWMutex
	handlers map[string]Handler
	callers  map[string]Callers
	closing  sync.Once
}

// NewServer returns a server that listens nowhere yet.
func NewServer(cfg ServerConfig) *Server {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Handling == 0 {
		cfg.Handling = maxHandling
	}
	if cfg.Drain == 0 {
		cfg.Drain = 2 * time.Second
	}
	s := &Server{
		cfg: cfg, handlers: map[string]Handler{}, callers: map[string]Callers{ping: {Every: true}},
		draining: make(chan struct{}),
		slots:    make(chan struct{}, cfg.Handling),
		measured: newMeasures(cfg.Metrics, "server", "method"),
	}
	s.grpc = grpc.NewServer(
		grpc.ForceServerCodecV2(codec{}),
		grpc.Creds(callerCreds{cfg.Who}),
		grpc.MaxRecvMsgSize(MaxMessage+maxHead), grpc.MaxSendMsgSize(MaxMessage+maxHead),
		grpc.MaxConcurrentStreams(maxHandling),
		grpc.MaxHeaderListSize(16<<10),
		grpc.StaticStreamWindowSize(streamWindow), grpc.StaticConnWindowSize(connWindow),
		grpc.ReadBufferSize(readBufferBytes),
		grpc.ConnectionTimeout(mux.HelloTimeout),
		grpc.WaitForHandlers(true),
		// Callers detect dead peers (see Pool). These settings only free the resources of callers
		// that vanished without closing.
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: time.Minute, Timeout: 10 * time.Second}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second}),
		grpc.UnknownServiceHandler(s.calls),
	)
	s.Handle(ping, func(context.Context, []byte) ([]byte, error) { return nil, nil })
	return s
}

// Windows are fixed: gRPC's estimator would ping on every connection to save
// memory that a handful of peers does not need.
const (
	streamWindow = 2 << 20
	connWindow   = 8 << 20
)

// readBufferBytes is small because TLS already buffers each record, so a larger buffer saves no
// system call. Every connection keeps its buffer while idle, and a process has dozens of connections.
const readBufferBytes = 2 << 10

// Handle makes h answer the method. It may be called while serving; a method
// has one handler, and a second one is a fault of the program.
func (s *Server) Handle(method string, h Handler) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, ok := s.handlers[method]; ok {
		panic(fmt.Sprintf("rpc: method %q has two handlers", method))
	}
	s.mustPermit(method)
	s.handlers[method] = h
}

// Serve answers callers of l until Close. It returns nil after Close.
func (s *Server) Serve(l net.Listener) error {
	err := s.grpc.Serve(l)
	if errors.Is(err, grpc.ErrServerStopped) || errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// Close refuses new calls, lets calls in flight finish for a bounded time, ends the rest and waits
// for their handlers. It may be called twice.
func (s *Server) Close() error {
	s.closing.Do(func() {
		timer := time.AfterFunc(s.cfg.Drain, s.grpc.Stop)
		defer timer.Stop()
		close(s.draining)
		s.grpc.GracefulStop()
		s.readers.Wait()
	})
	return nil
}

func callerOf(ctx context.Context) callerInfo {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return callerInfo{}
	}
	info, _ := p.AuthInfo.(callerInfo)
	return info
}

// reply is the message that answers a call.
func (s *Server) reply(ctx context.Context, method string, req []byte) *message {
	start := time.Now()
	answer, err := s.answer(ctx, method, req)
	s.measured.done(method, start, err)
	if err != nil {
		return &message{head: []byte{kindStreamed | kindProblem}, body: encodeProblem(problem.From(err))}
	}
	return &message{head: []byte{kindStreamed | kindAnswer}, body: answer}
}

func (s *Server) answer(ctx context.Context, method string, req []byte) (answer []byte, err error) {
	s.mu.RLock()
	h, ok := s.handlers[method]
	may := s.callers[method]
	s.mu.RUnlock()
	if !ok {
		return nil, problem.New(problem.Unsupported, "this process has no method "+method, "check that both processes run versions that belong together")
	}
	if !s.admits(ctx, may) {
		return nil, problem.New(problem.Unauthenticated, "the process that calls may not call "+method, "call with the certificate of a process that may: go doc qianma/cluster/pki lists them")
	}
	select {
	case s.slots <- struct{}{}:
		defer func() { <-s.slots }()
	default:
		return nil, problem.New(problem.Overloaded, "this process already handles as many calls as it can", "wait a moment and repeat").After(200 * time.Millisecond)
	}
	if at, ok := ctx.Deadline(); !ok || time.Until(at) > HandleTimeout {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, HandleTimeout)
		defer cancel()
	}
	defer s.recoverPanic(method, &err)
	answer, err = h(ctx, req)
	if err == nil && len(answer) > MaxMessage {
		return nil, problem.New(problem.TooLarge, "the answer is too large for one message", "ask for less at a time")
	}
	return answer, timeoutAsUnknown(err)
}

// recoverPanic turns a panic into an answer: one bad call must not end the process.
func (s *Server) recoverPanic(method string, err *error) {
	if r := recover(); r != nil {
		s.cfg.Logger.Error("rpc handler panicked", "method", method, "stack", string(debug.Stack()))
		*err = problem.New(problem.Internal, "something went wrong on our side", "try again; if it stays, tell operations the time and this code")
	}
}

// timeoutAsUnknown converts a cancelled or expired context to problem.Unknown, because the handler
// may have done its work.
func timeoutAsUnknown(err error) error {
	var p *problem.Problem
	if err == nil || errors.As(err, &p) {
		return err
	}
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return outcomeUnknown(err)
	}
	return err
}

// callerCreds takes connections that the mux has already secured and keeps
// who is on the other side.
type callerCreds struct {
	who func(name string) (Caller, bool) // nil: it does not matter
}

type callerInfo struct {
	credentials.CommonAuthInfo
	name   string
	caller Caller
	secure bool
}

func (callerInfo) AuthType() string { return "mux" }

func (k callerCreds) ServerHandshake(c net.Conn) (net.Conn, credentials.AuthInfo, error) {
	info := callerInfo{}
	if cs, ok := mux.ConnectionState(c); ok {
		info.name, info.secure = pki.PeerName(cs), true
		if k.who != nil {
			if is, ok := k.who(info.name); ok {
				info.caller = is
			}
		}
		info.SecurityLevel = credentials.PrivacyAndIntegrity
	}
	return c, info, nil
}

func (callerCreds) ClientHandshake(_ context.Context, _ string, c net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return c, callerInfo{}, nil
}

func (callerCreds) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "mux"}
}

func (k callerCreds) Clone() credentials.TransportCredentials { return k }

func (callerCreds) OverrideServerName(string) error { return nil }
