// Package plain answers plain HTTP/1.1 requests at a fraction of net/http's cost, and leaves every
// other request to net/http.
//
// A province's load is millions of small, similar requests: a GET with a query, or a POST of a few
// hundred bytes. net/http supports all of HTTP, so each request gets a second goroutine that
// watches for a disconnect, its own deadlines, and new headers and bodies. That was a third of a
// process's work for a booth's registration. Here each connection has one goroutine, one buffer and
// one reused request.
//
// Clients see no difference. A request that is not plain (see parse.go) is read again from its
// first byte by net/http, which keeps that connection. This package refuses nothing and answers
// nothing by itself, so it can differ from net/http only in which requests it accepts. A fuzz test
// checks that against http.ReadRequest.
//
// Handlers see some differences. The request, its header and its body are valid only until the
// handler returns. The response is sent in one piece when the handler returns, with its actual
// length, regardless of any declared length. There is no flushing, hijacking, 1xx status or
// trailer, so a streaming handler belongs under a path that this package does not serve. The
// request's context is the connection's: it ends within a second after the client has gone, and not
// when the handler returns.
package plain

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// Server serves the connections of a listener. It is safe for concurrent use.
type Server struct {
	http     *http.Server
	prefix   string
	fallback *fallbackListener
	turns    handshakeSlots

	closing atomic.Bool
	emptied sync.Once
	empty   chan struct{} // closed once nothing is open and nothing will be

	mu       sync.Mutex // protects the fields below, and that closing comes to be set
	listener net.Listener
	open     map[*conn]struct{}
	watched  bool // the watchdog is running
}

// New makes a server of the paths that begin with prefix, and of /livez. Everything else, the
// handler, the bounds of time and the hooks ConnState and BaseContext come from hs, which belongs
// to it from here on. With a TLSConfig the same port answers HTTPS too: the first byte of a
// connection tells.
func New(hs *http.Server, prefix string) *Server {
	s := &Server{http: hs, prefix: prefix, turns: newTurns(), open: map[*conn]struct{}{}, empty: make(chan struct{})}
	s.fallback = &fallbackListener{conns: make(chan net.Conn), done: make(chan struct{})}
	if told := hs.ConnState; told != nil {
		hs.ConnState = func(c net.Conn, state http.ConnState) {
			if r, secure := c.(*resumedTLS); secure {
				c = r.Conn
			}
			if t, secure := c.(*tls.Conn); secure {
				c = t.NetConn()
			}
			if h, secure := c.(*handshakeConn); secure {
				c = h.Conn
			}
			switch r, again := c.(*resumed); {
			case !again:
				told(c, state)
			case state != http.StateNew: // it was new before it was handed on
				told(r.Conn, state)
			}
		}
	}
	return s
}

// Serve answers requests until Shutdown or Close, and then returns
// http.ErrServerClosed. It closes l. It is called once.
func (s *Server) Serve(l net.Listener) error {
	if !supported {
		return s.http.Serve(l)
	}
	s.fallback.addr = l.Addr()
	if !s.listens(l) {
		_ = l.Close()
		return http.ErrServerClosed
	}
	others := make(chan error, 1)
	go func() { others <- s.http.Serve(s.fallback) }()
	err := errors.Join(s.accept(l), l.Close(), s.fallback.Close(), <-others)
	if s.closing.Load() {
		return http.ErrServerClosed
	}
	return err
}

func (s *Server) listens(l net.Listener) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.listener = l
	return !s.closing.Load()
}

func (s *Server) accept(l net.Listener) error {
	base := context.Background()
	if s.http.BaseContext != nil {
		base = s.http.BaseContext(l)
	}
	base = context.WithValue(base, http.ServerContextKey, s.http)
	for pause := time.Duration(0); ; {
		c, err := l.Accept()
		switch {
		case err == nil:
			pause = 0
			s.admit(base, c)
		case !isTemporary(err):
			return err
		default:
			pause = min(max(2*pause, 5*time.Millisecond), time.Second)
			select {
			case <-time.After(pause):
			case <-s.fallback.done:
			}
		}
	}
}

// isTemporary reports whether Accept may work again in a moment, usually after too many open files.
func isTemporary(err error) bool {
	var t interface{ Temporary() bool }
	return errors.As(err, &t) && t.Temporary()
}

// admit begins to serve a connection.
func (s *Server) admit(base context.Context, nc net.Conn) {
	c := newConn(s, base, nc)
	if c == nil {
		if !s.fallback.take(nc) {
			_ = nc.Close()
		}
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing.Load() {
		c.end()
		return
	}
	s.open[c] = struct{}{}
	if !s.watched {
		s.watched = true
		go s.watch()
	}
	go c.serve()
}

// forget is told that a connection is no longer served here.
func (s *Server) forget(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, c)
	s.mayBeEmpty()
}

func (s *Server) mayBeEmpty() {
	if s.closing.Load() && len(s.open) == 0 {
		s.emptied.Do(func() { close(s.empty) })
	}
}

// Shutdown closes the port and the idle connections, and waits until the requests in flight are
// answered or ctx ends.
func (s *Server) Shutdown(ctx context.Context) error {
	err := s.stop((*conn).endIdle)
	err = errors.Join(err, s.http.Shutdown(ctx))
	select {
	case <-s.empty:
		return err
	case <-ctx.Done():
		return errors.Join(err, ctx.Err())
	}
}

// Close cuts every connection.
func (s *Server) Close() error {
	return errors.Join(s.stop((*conn).end), s.http.Close())
}

// stop closes the port and does something to every connection.
func (s *Server) stop(each func(*conn)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closing.Store(true)
	var err error
	if s.listener != nil {
		if err = s.listener.Close(); errors.Is(err, net.ErrClosed) {
			err = nil
		}
	}
	for c := range s.open {
		each(c)
	}
	s.mayBeEmpty()
	return err
}
