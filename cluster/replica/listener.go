package replica

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// listener accepts raft's connections for one group. It outlives raft instances, which come and go
// when a guard restarts one.
type listener struct {
	under net.Listener
	conns chan net.Conn
	done  chan struct{}
	once  sync.Once
	wait  sync.WaitGroup
}

func newListener(under net.Listener) *listener {
	l := &listener{under: under, conns: make(chan net.Conn), done: make(chan struct{})}
	l.wait.Go(l.accept)
	return l
}

func (l *listener) accept() {
	for {
		c, err := l.under.Accept()
		if err != nil {
			return // a listener of the mux fails only when it is closed
		}
		select {
		case l.conns <- c:
		case <-time.After(5 * time.Second): // no raft instance wants it
			c.Close()
		case <-l.done:
			c.Close()
			return
		}
	}
}

func (l *listener) close() {
	l.once.Do(func() {
		close(l.done)
		l.under.Close()
	})
	l.wait.Wait()
}

// streamLayer is the raft.StreamLayer of one raft instance. Closing it closes every connection the
// instance had, in both directions: the library relies on this to end its connection goroutines.
type streamLayer struct {
	listener *listener
	self     raft.ServerID
	dialer   Dialer
	group    func(life string) string

	mu     sync.Mutex
	closed bool
	done   chan struct{}
	conns  map[*trackedConn]struct{}
}

var _ raft.StreamLayer = (*streamLayer)(nil)

func newStreamLayer(from *listener, self raft.ServerID, dialer Dialer, group func(life string) string) *streamLayer {
	return &streamLayer{listener: from, self: self, dialer: dialer, group: group, done: make(chan struct{}), conns: map[*trackedConn]struct{}{}}
}

// Accept implements net.Listener.
func (l *streamLayer) Accept() (net.Conn, error) {
	select {
	case c := <-l.listener.conns:
		return l.track(c)
	case <-l.done:
		return nil, net.ErrClosed
	case <-l.listener.done:
		return nil, net.ErrClosed
	}
}

// Dial implements raft.StreamLayer.
func (l *streamLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	name, life := splitID(address)
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	c, err := l.dialer.Group(ctx, name, l.group(life))
	if err != nil {
		return nil, err
	}
	return l.track(c)
}

func (l *streamLayer) track(c net.Conn) (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		c.Close()
		return nil, net.ErrClosed
	}
	t := &trackedConn{Conn: c, layer: l}
	l.conns[t] = struct{}{}
	return t, nil
}

// Close implements net.Listener.
func (l *streamLayer) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil
	}
	l.closed = true
	close(l.done)
	for c := range l.conns {
		c.Conn.Close()
	}
	l.conns = nil
	return nil
}

// Addr implements net.Listener: the name other members know this one by.
func (l *streamLayer) Addr() net.Addr { return serverAddr(l.self) }

type serverAddr string

func (serverAddr) Network() string  { return "qianma" }
func (a serverAddr) String() string { return string(a) }

type trackedConn struct {
	net.Conn
	layer *streamLayer
}

func (t *trackedConn) Close() error {
	t.layer.mu.Lock()
	delete(t.layer.conns, t)
	t.layer.mu.Unlock()
	return t.Conn.Close()
}
