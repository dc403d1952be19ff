package simulated

import (
	"context"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"qianma/cluster/simulated/contract"
)

// network is the process's port and its connections.
type network struct {
	name     string
	incoming chan net.Conn
	asked    func(id uint64, request []byte)
	brought  func(block []byte)

	mu    sync.Mutex
	conns map[uint64]*conn
}

func newNetwork(name string, asked func(uint64, []byte)) *network {
	return &network{name: name, incoming: make(chan net.Conn, 1024), asked: asked, conns: map[uint64]*conn{}}
}

// dispatchFrames dispatches the host's frames until the input ends.
func (n *network) dispatchFrames(from io.Reader) error {
	var head [contract.FrameHead]byte
	for {
		if _, err := io.ReadFull(from, head[:]); err != nil {
			return err
		}
		kind, id, size := contract.ReadHead(head[:])
		body := make([]byte, size)
		if _, err := io.ReadFull(from, body); err != nil {
			return err
		}
		n.frame(kind, id, body)
	}
}

func (n *network) frame(kind contract.Kind, id uint64, body []byte) {
	switch kind {
	case contract.Asked:
		n.asked(id, body)
		return
	case contract.Brought:
		n.brought(body)
		return
	case contract.Incoming:
		n.incoming <- n.add(id, string(body))
		return
	}
	n.mu.Lock()
	c := n.conns[id]
	n.mu.Unlock()
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch kind {
	case contract.Opened:
		close(c.opened)
	case contract.Refused:
		c.refused = true
		close(c.opened)
	case contract.Data:
		c.unread = append(c.unread, body...)
	case contract.Closed:
		c.over = true
	}
	c.change.Broadcast()
}

func (n *network) add(id uint64, to string) *conn {
	c := &conn{net: n, id: id, to: to, opened: make(chan struct{})}
	c.change.L = &c.mu
	n.mu.Lock()
	defer n.mu.Unlock()
	n.conns[id] = c
	return c
}

// connect is mux.Dialer's.
func (n *network) connect(ctx context.Context, to string) (net.Conn, error) {
	c := n.add(hostDial(to), to)
	select {
	case <-c.opened:
		if c.refused {
			c.Close()
			return nil, &net.OpError{Op: "dial", Net: "sim", Addr: address(to), Err: syscall.ECONNREFUSED}
		}
		return c, nil
	case <-ctx.Done():
		c.Close()
		return nil, &net.OpError{Op: "dial", Net: "sim", Addr: address(to), Err: ctx.Err()}
	}
}

// port is the listener of a process, which never closes it.
type port struct{ *network }

func (p port) Accept() (net.Conn, error) { return <-p.incoming, nil }
func (p port) Close() error              { return nil }
func (p port) Addr() net.Addr            { return address(p.name) }

type address string

func (address) Network() string  { return "sim" }
func (a address) String() string { return string(a) }

// conn is one end of a connection.
type conn struct {
	net     *network
	id      uint64
	to      string
	opened  chan struct{} // closed once it is, or refused
	refused bool

	mu      sync.Mutex
	change  sync.Cond
	unread  []byte
	over    bool // nothing more comes
	closed  bool
	readBy  time.Time
	writeBy time.Time
	timer   *time.Timer
}

func (c *conn) Read(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		switch {
		case c.closed:
			return 0, net.ErrClosed
		case len(c.unread) > 0:
			n := copy(p, c.unread)
			if c.unread = c.unread[n:]; len(c.unread) == 0 {
				c.unread = nil
			}
			return n, nil
		case c.over:
			return 0, io.EOF
		case past(c.readBy):
			return 0, os.ErrDeadlineExceeded
		}
		c.change.Wait()
	}
}

func past(t time.Time) bool { return !t.IsZero() && !time.Now().Before(t) }

// Write never waits: the host holds as much as there is.
func (c *conn) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.closed:
		return 0, net.ErrClosed
	case c.over:
		return 0, syscall.EPIPE
	case past(c.writeBy):
		return 0, os.ErrDeadlineExceeded
	case len(p) > 0:
		hostSend(c.id, unsafe.Pointer(unsafe.SliceData(p)), uint32(len(p)))
	}
	return len(p), nil
}

func (c *conn) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil
	}
	c.closed = true
	if c.timer != nil {
		c.timer.Stop()
	}
	c.change.Broadcast()
	hostHangUp(c.id)
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	delete(c.net.conns, c.id)
	return nil
}

func (c *conn) LocalAddr() net.Addr  { return address(c.net.name) }
func (c *conn) RemoteAddr() net.Addr { return address(c.to) }

func (c *conn) SetDeadline(t time.Time) error {
	_ = c.SetWriteDeadline(t)
	return c.SetReadDeadline(t)
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writeBy = t
	return nil
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readBy = t
	if c.timer != nil {
		c.timer.Stop()
		c.timer = nil
	}
	if !t.IsZero() && !c.closed {
		c.timer = time.AfterFunc(time.Until(t), c.wake)
	}
	c.change.Broadcast()
	return nil
}

func (c *conn) wake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.change.Broadcast()
}
