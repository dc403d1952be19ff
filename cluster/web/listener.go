package web

import (
	"container/list"
	"errors"
	"net"
	"net/http"
	"sync"
	"syscall"

	"qianma/cluster/socket"
)

// limitListener bounds the number of open connections. At the limit, it closes the longest-idle
// connection to accept a new one. Phones send one request and keep their connection, so 8,000 idle
// phones would otherwise lock out all other clients for idleTimeout.
//
// If a client sends a request at the moment when its idle connection is closed, the
// connection ends without an answer, as it does at the end of idleTimeout. The client
// repeats the request: HTTP clients repeat a GET by themselves, and a write has its
// Idempotency-Key.
type limitListener struct {
	net.Listener
	slots chan struct{}
	done  chan struct{}
	once  sync.Once
	err   error

	mu      sync.Mutex
	idle    list.List // of *limitedConn, longest idle first
	starved bool      // at the limit with no idle connection: the next to become idle is closed
}

// limitedConn is an accepted connection.
type limitedConn struct {
	net.Conn
	listener *limitListener
	once     sync.Once

	// Guarded by listener.mu.
	idleElem *list.Element // element in listener.idle; nil unless idle
	closed   bool
}

func newLimitListener(l net.Listener, connections int) *limitListener {
	return &limitListener{Listener: l, slots: make(chan struct{}, connections), done: make(chan struct{})}
}

// Accept waits until the bound allows a connection, and then for one.
func (d *limitListener) Accept() (net.Conn, error) {
	select {
	case d.slots <- struct{}{}:
	default:
		d.evictIdle()
		select {
		case d.slots <- struct{}{}:
		case <-d.done:
			return nil, net.ErrClosed
		}
		d.mu.Lock()
		d.starved = false
		d.mu.Unlock()
	}
	c, err := d.Listener.Accept()
	if err != nil {
		<-d.slots
		return nil, err
	}
	return &limitedConn{Conn: socket.Direct(c), listener: d}, nil
}

// evictIdle closes the connection that has been idle for longest; if there is none, the next
// connection to become idle is closed.
func (d *limitListener) evictIdle() {
	d.mu.Lock()
	first := d.idle.Front()
	d.starved = first == nil
	d.mu.Unlock()
	if first != nil {
		_ = first.Value.(*limitedConn).Close()
	}
}

// connState is the server's ConnState hook.
func (d *limitListener) connState(c net.Conn, state http.ConnState) {
	g, ok := c.(*limitedConn)
	if !ok {
		return
	}
	if state != http.StateIdle {
		d.markActive(g, false)
	} else if leaves := d.markIdle(g); leaves {
		_ = g.Close()
	}
}

// markIdle records that a connection is idle, and reports whether it must be closed.
func (d *limitListener) markIdle(g *limitedConn) (leaves bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case d.starved:
		d.starved = false
		return true
	case g.idleElem == nil && !g.closed:
		g.idleElem = d.idle.PushBack(g)
	}
	return false
}

// markActive records that a connection is no longer idle, because it is in use or closed.
func (d *limitListener) markActive(g *limitedConn, gone bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	g.closed = g.closed || gone
	if g.idleElem != nil {
		d.idle.Remove(g.idleElem)
		g.idleElem = nil
	}
}

// Close ends accepting; open connections stay.
func (d *limitListener) Close() error {
	d.once.Do(func() {
		close(d.done)
		if err := d.Listener.Close(); !errors.Is(err, net.ErrClosed) { // with Config.OpenLater, it is closed until Open
			d.err = err
		}
	})
	return d.err
}

// SyscallConn implements syscall.Conn: package plain uses it to notice that the
// client has gone.
func (g *limitedConn) SyscallConn() (syscall.RawConn, error) {
	c, ok := g.Conn.(syscall.Conn)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	return c.SyscallConn()
}

// Close closes the connection and makes room for another.
func (g *limitedConn) Close() error {
	err := g.Conn.Close()
	g.once.Do(func() {
		g.listener.markActive(g, true)
		<-g.listener.slots
	})
	return err
}
