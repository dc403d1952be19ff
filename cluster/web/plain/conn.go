package plain

import (
	"bytes"
	"context"
	"log"
	"net"
	"net/http"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"qianma/cluster/socket"
)

// bufSize is the size of a connection's buffer, and so of the largest plain head. It grows to
// bufSizeMax if a body fills it, which holds a batch of some 200 facts.
const (
	bufSize    = 4 << 10
	bufSizeMax = 16 << 10
)

// Connection states. Only the connection's own goroutine advances the state; any
// goroutine may set it to over.
const (
	idle    int32 = iota // waiting for the next request
	reading              // a part of a request's head has arrived
	filling              // the head has arrived, and a part of the body
	serving              // the handler runs, or its answer is being written
	over                 // closed, or handed to net/http
)

// conn is one connection. All fields but the atomic ones belong to its goroutine.
type conn struct {
	net.Conn
	s   *Server
	raw syscall.RawConn

	stream    net.Conn // of requests and answers: Conn, or TLS over it
	encrypted atomic.Bool

	state atomic.Int32
	since atomic.Int64 // when the state last changed; Unix nanoseconds

	ctx    context.Context
	cancel context.CancelFunc

	buf    []byte
	held   int  // bytes used in buf
	posted bool // the last request was a POST
	blank  *http.Request
	r      http.Request
	m      message
	a      answer
}

// newConn returns nil for a connection that is not a socket: the server could not
// notice that its client has gone.
func newConn(s *Server, base context.Context, nc net.Conn) *conn {
	nc = socket.Direct(nc)
	has, ok := nc.(syscall.Conn)
	if !ok {
		return nil
	}
	raw, err := has.SyscallConn()
	if err != nil {
		return nil
	}
	c := &conn{Conn: nc, stream: nc, s: s, raw: raw, buf: make([]byte, bufSize)}
	if with := s.http.ConnContext; with != nil {
		base = with(base, nc)
	}
	c.ctx, c.cancel = context.WithCancel(context.WithValue(base, http.LocalAddrContextKey, nc.LocalAddr()))
	c.blank = (&http.Request{RemoteAddr: nc.RemoteAddr().String()}).WithContext(c.ctx)
	c.state.Store(reading) // a silent new connection gets the shorter timeout of a head, not the idle timeout
	c.since.Store(time.Now().UnixNano())
	c.notifyState(http.StateNew)
	return c
}

// serve answers one request after another.
func (c *conn) serve() {
	defer func() {
		if v := recover(); v != nil && v != http.ErrAbortHandler {
			c.logf("plain: a handler panicked with a %T\n%s", v, debug.Stack())
		}
		c.end()
		c.s.forget(c)
	}()
	for c.next() && c.answer() {
	}
}

// next waits for a whole request and parses it. It is false at the end of the connection, and after
// it was handed on.
func (c *conn) next() bool {
	for {
		if c.held > 0 {
			if c.beginsTLS() {
				return c.startTLS() && c.next()
			}
			c.r = *c.blank
			switch v, size := c.m.parse(c.buf[:c.held], c.s.prefix, &c.r); {
			case v == plain:
				return c.state.CompareAndSwap(reading, serving) || c.state.CompareAndSwap(filling, serving)
			case v == other, size > bufSizeMax, size == 0 && c.held >= bufSize:
				c.handToNetHTTP()
				return false
			case size > 0:
				c.state.CompareAndSwap(reading, filling)
				if c.held == len(c.buf) {
					c.buf = slices.Grow(c.buf, bufSizeMax-c.held)[:bufSizeMax]
				}
			}
		} else if c.s.closing.Load() {
			return false
		}
		n, err := c.stream.Read(c.buf[c.held:])
		if n == 0 && err != nil { // TLS may return its last bytes together with the end
			return false
		}
		if c.held > 0 {
			c.held += n
		} else if c.held = c.keep(c.buf[:n]); c.held > 0 && !c.wake() {
			return false
		}
	}
}

// keep moves the bytes after a request to the front of the buffer. Old callers send an empty line
// after the body of a POST, and net/http overlooks it there.
func (c *conn) keep(rest []byte) int {
	if c.posted {
		rest = bytes.TrimLeft(rest, "\r\n")
	}
	return copy(c.buf, rest)
}

// wake notes that a request begins; false when the connection was closed in that moment. The
// watchdog may check at any moment, so since is stored first, and is never older than state.
func (c *conn) wake() bool {
	if c.state.Load() == idle {
		c.since.Store(time.Now().UnixNano())
		c.state.CompareAndSwap(idle, reading)
	}
	if c.state.Load() != reading {
		return false
	}
	c.notifyState(http.StateActive)
	return true
}

// answer runs the handler, sends its response, and prepares for the next request. It is false at
// the end of the connection.
func (c *conn) answer() bool {
	c.a.begin()
	c.posted = c.r.Method == http.MethodPost
	c.s.http.Handler.ServeHTTP(&c.a, &c.r)
	if c.a.status == 0 {
		c.a.WriteHeader(http.StatusOK)
	}
	now, last := time.Now(), c.a.last() || c.s.closing.Load()
	out := c.a.end(now, last)
	_, err := c.stream.Write(*out)
	putBack(out)
	if last && c.encrypted.Load() {
		_ = c.stream.Close() // sends the closing alert
	}
	if err != nil || last {
		return false
	}
	c.held = c.keep(c.buf[c.m.size:c.held])
	c.since.Store(now.UnixNano())
	if c.held > 0 {
		return c.state.CompareAndSwap(serving, reading)
	}
	if !c.state.CompareAndSwap(serving, idle) {
		return false
	}
	c.notifyState(http.StateIdle)
	return true
}

// handToNetHTTP gives the connection to net/http, with the bytes already read.
func (c *conn) handToNetHTTP() {
	rest := resumed{Conn: c.stream, ahead: c.buf[:c.held]}
	if c.encrypted.Load() {
		c.handOver(&resumedTLS{rest, c.blank.TLS})
		return
	}
	c.handOver(&rest)
}

func (c *conn) handOver(to net.Conn) {
	if c.state.Swap(over) == over {
		return
	}
	c.cancel()
	if !c.s.fallback.take(to) {
		c.close()
	}
}

// end closes the connection, once.
func (c *conn) end() {
	if c.state.Swap(over) != over {
		c.close()
	}
}

// endIdle closes the connection if it is idle.
func (c *conn) endIdle() {
	if c.state.CompareAndSwap(idle, over) {
		c.close()
	}
}

func (c *conn) close() {
	_ = c.Conn.Close() // first, or a handler that hears of it might still answer
	c.cancel()
	c.notifyState(http.StateClosed)
}

func (c *conn) notifyState(state http.ConnState) {
	if hook := c.s.http.ConnState; hook != nil {
		hook(c.Conn, state)
	}
}

func (c *conn) logf(format string, args ...any) {
	if l := c.s.http.ErrorLog; l != nil {
		l.Printf(format, args...)
		return
	}
	log.Printf(format, args...)
}
