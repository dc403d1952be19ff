// Package mux lets the raft groups and the RPC server of a process share one
// TCP port.
//
// Invariants: connections are dispatched by their first bytes, after TLS. The time for these bytes
// and the number of concurrent handshakes are bounded, so silent callers delay others by no more
// than that time. A connection to an unknown group is closed. Close waits for everything that was
// started.
//
// The package does not read a connection after handing it over. All types are safe for concurrent
// use.
package mux

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"qianma/cluster/socket"
)

// A caller opens with one of these bytes. HTTP/2 (RPC) always opens with "PRI *".
const (
	openRPC   = 'P'
	openGroup = 0x01 // then one byte of length and the id of the group
)

// Bounds. A connection that exceeds one is closed, and the caller may dial again.
const (
	MaxGroupID     = 255              // bytes of a group's id
	HelloTimeout   = 15 * time.Second // from accept to the first bytes after TLS
	maxHandshakes  = 256              // callers that have not sent their first bytes yet
	backlog        = 128              // connections waiting for one Accept
	acceptPauseMax = 1 * time.Second  // between two failing accepts
	keepIdle       = 10 * time.Second // TCP keepalive: find peers that vanished
	keepInterval   = 3 * time.Second
	keepCount      = 3
)

var keepAlive = net.KeepAliveConfig{Enable: true, Idle: keepIdle, Interval: keepInterval, Count: keepCount}

// Mux is one listening port.
type Mux struct {
	inner net.Listener
	tls   *tls.Config
	may   Gate
	hello time.Duration

	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	slots  chan struct{}
	wait   sync.WaitGroup
	rpc    *subListener

	mu      sync.Mutex
	closed  bool
	groups  map[string]*subListener
	pending map[net.Conn]struct{} // accepted, not handed over yet
}

// Gate says whether a process may connect to a raft group; "": to the RPC server. The
// certificate is one of the province's, but need not be a process's.
type Gate func(caller *x509.Certificate, group string) bool

// Listen opens the port. A nil config means plain text, for tests alone.
func Listen(addr string, cfg *tls.Config) (*Mux, error) { return ListenFor(addr, cfg, nil) }

// ListenFor is like Listen, but with TLS it closes the connections that may refuses.
func ListenFor(addr string, cfg *tls.Config, may Gate) (*Mux, error) {
	lc := net.ListenConfig{KeepAliveConfig: keepAlive}
	l, err := lc.Listen(context.Background(), "tcp", addr)
	if err != nil {
		return nil, err
	}
	return serve(l, cfg, may, HelloTimeout), nil
}

// Serve is Listen on a port that is open already. The Mux closes it.
func Serve(l net.Listener, cfg *tls.Config) *Mux { return serve(l, cfg, nil, HelloTimeout) }

func serve(l net.Listener, cfg *tls.Config, may Gate, hello time.Duration) *Mux {
	m := &Mux{
		inner: l, tls: cfg, may: may, hello: hello,
		slots:  make(chan struct{}, maxHandshakes),
		groups: map[string]*subListener{}, pending: map[net.Conn]struct{}{},
	}
	m.ctx, m.cancel = context.WithCancel(context.Background())
	m.rpc = m.newSubListener(nil)
	m.wait.Go(m.accept)
	return m
}

// Addr is where the port really is, when port 0 was asked for.
func (m *Mux) Addr() net.Addr { return m.inner.Addr() }

// RPC is the listener of the RPC server.
func (m *Mux) RPC() net.Listener { return m.rpc }

// Group is the listener of one raft group. Asking again for the same group returns the same
// listener until that is closed. Closing it forgets the group: connections to it are closed.
func (m *Mux) Group(id string) net.Listener {
	m.mu.Lock()
	defer m.mu.Unlock()
	if d, ok := m.groups[id]; ok {
		return d
	}
	var d *subListener
	d = m.newSubListener(func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		if m.groups[id] == d {
			delete(m.groups, id)
		}
	})
	if m.closed || len(id) > MaxGroupID {
		d.shut()
		return d
	}
	m.groups[id] = d
	return d
}

// Close closes the port and every listener, closes the connections that were not handed over yet,
// and waits. Connections that were handed over belong to their acceptors and stay up.
func (m *Mux) Close() error {
	m.mu.Lock()
	if m.closed {
		m.mu.Unlock()
		m.wait.Wait()
		return nil
	}
	m.closed = true
	listeners := []*subListener{m.rpc}
	for _, d := range m.groups {
		listeners = append(listeners, d)
	}
	for c := range m.pending {
		c.Close()
	}
	m.mu.Unlock()

	m.cancel()
	err := m.inner.Close()
	m.wait.Wait()
	for _, d := range listeners { // after the wait, no connection can be queued any more
		d.Close()
	}
	return err
}

// accept hands each caller to a goroutine of its own, as many as there are slots.
func (m *Mux) accept() {
	pause := time.Duration(0)
	for {
		select {
		case m.slots <- struct{}{}:
		case <-m.ctx.Done():
			return
		}
		c, err := m.inner.Accept()
		if err != nil {
			<-m.slots
			if errors.Is(err, net.ErrClosed) {
				return
			}
			// Out of descriptors, most likely: wait for some to come back.
			pause = min(max(2*pause, time.Millisecond), acceptPauseMax)
			select {
			case <-time.After(pause):
				continue
			case <-m.ctx.Done():
				return
			}
		}
		pause = 0
		c = socket.Direct(c)
		if !m.adopt(c) {
			<-m.slots
			c.Close()
			return
		}
		m.wait.Go(func() {
			m.open(c)
			<-m.slots
		})
	}
}

func (m *Mux) adopt(c net.Conn) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return false
	}
	m.pending[c] = struct{}{}
	return true
}

func (m *Mux) release(c net.Conn) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pending, c)
}

// open reads the caller's destination and hands the connection over, or closes it.
func (m *Mux) open(raw net.Conn) {
	d, c := m.greet(raw)
	// From here on the mux must not close the connection, because its acceptor may already be
	// reading.
	m.release(raw)
	if d == nil || c.SetDeadline(time.Time{}) != nil || !d.offer(c) {
		c.Close()
	}
}

// greet completes the handshake and finds the caller's listener, within the hello timeout.
func (m *Mux) greet(raw net.Conn) (*subListener, net.Conn) {
	_ = raw.SetDeadline(time.Now().Add(m.hello))
	if m.tls == nil {
		return m.sniff(raw)
	}
	t := tls.Server(raw, m.tls)
	if t.HandshakeContext(m.ctx) != nil {
		return nil, raw
	}
	return m.sniff(t)
}

// sniff reads no further than it must, because the following bytes belong to the next reader.
func (m *Mux) sniff(c net.Conn) (*subListener, net.Conn) {
	var head [1 + MaxGroupID]byte
	if _, err := io.ReadFull(c, head[:1]); err != nil {
		return nil, c
	}
	switch head[0] {
	case openRPC:
		if !m.admits(c, "") {
			return nil, c
		}
		return m.rpc, &peekedConn{Conn: c, first: openRPC, full: true}
	case openGroup:
		if _, err := io.ReadFull(c, head[:1]); err != nil {
			return nil, c
		}
		id := head[1 : 1+int(head[0])]
		if _, err := io.ReadFull(c, id); err != nil {
			return nil, c
		}
		if !m.admits(c, string(id)) {
			return nil, c
		}
		m.mu.Lock()
		defer m.mu.Unlock()
		return m.groups[string(id)], c
	}
	return nil, c
}

func (m *Mux) admits(c net.Conn, group string) bool {
	t, secure := c.(*tls.Conn)
	if m.may == nil || !secure {
		return true
	}
	shown := t.ConnectionState().PeerCertificates
	return len(shown) > 0 && m.may(shown[0], group)
}

// peekedConn is a connection whose first byte was already read, and is replayed.
type peekedConn struct {
	net.Conn
	first byte
	full  bool
}

func (u *peekedConn) Read(p []byte) (int, error) {
	if u.full && len(p) > 0 {
		p[0], u.full = u.first, false
		return 1, nil
	}
	return u.Conn.Read(p)
}

// ConnectionState returns the TLS state of a connection made by this package; ok is false where
// there is no TLS.
func ConnectionState(c net.Conn) (cs tls.ConnectionState, ok bool) {
	if u, is := c.(*peekedConn); is {
		c = u.Conn
	}
	t, is := c.(*tls.Conn)
	if !is {
		return cs, false
	}
	return t.ConnectionState(), true
}

// subListener is a listener that the mux feeds.
type subListener struct {
	addr   net.Addr
	conns  chan net.Conn
	done   chan struct{}
	once   sync.Once
	forget func()
}

func (m *Mux) newSubListener(forget func()) *subListener {
	return &subListener{addr: m.inner.Addr(), conns: make(chan net.Conn, backlog), done: make(chan struct{}), forget: forget}
}

// offer queues a connection without blocking. If the backlog is full, the caller is better off
// elsewhere.
func (d *subListener) offer(c net.Conn) bool {
	select {
	case <-d.done:
		return false
	default:
	}
	select {
	case d.conns <- c:
	default:
		return false
	}
	// Close may have drained the queue between the check and the send, so the later of the two
	// drains it.
	select {
	case <-d.done:
		d.drain()
	default:
	}
	return true
}

// Accept returns the next connection.
func (d *subListener) Accept() (net.Conn, error) {
	select {
	case <-d.done:
		return nil, net.ErrClosed
	default:
	}
	select {
	case c := <-d.conns:
		return c, nil
	case <-d.done:
		return nil, net.ErrClosed
	}
}

// Close closes the connections that were not accepted yet. It may be called twice.
func (d *subListener) Close() error {
	if d.forget != nil {
		d.forget()
	}
	d.shut()
	return nil
}

func (d *subListener) shut() {
	d.once.Do(func() { close(d.done) })
	d.drain()
}

func (d *subListener) drain() {
	for {
		select {
		case c := <-d.conns:
			c.Close()
		default:
			return
		}
	}
}

// Addr is the port's address.
func (d *subListener) Addr() net.Addr { return d.addr }
