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

// door is a listener that bounds the number of open connections. At the bound it
// closes the connection that has been idle for longest to accept a new one: phones
// send one request and keep their connection, so 8,000 phones that have their answer
// would lock out everybody else for idleTimeout.
//
// If a client sends a request at the moment when its idle connection is closed, the
// connection ends without an answer, as it does at the end of idleTimeout. The client
// repeats the request: HTTP clients repeat a GET by themselves, and a write has its
// Idempotency-Key.
type door struct {
	net.Listener
	slots chan struct{}
	done  chan struct{}
	once  sync.Once
	err   error

	mu      sync.Mutex
	idle    list.List // of *guest, the longest idle in front
	starved bool      // at the bound, and none was idle: the next to become idle is closed
}

// guest is an accepted connection.
type guest struct {
	net.Conn
	door *door
	once sync.Once

	// Guarded by door.mu.
	seat *list.Element // in door.idle
	gone bool
}

func newDoor(l net.Listener, connections int) *door {
	return &door{Listener: l, slots: make(chan struct{}, connections), done: make(chan struct{})}
}

// Accept waits until the bound allows a connection, and then for one.
func (d *door) Accept() (net.Conn, error) {
	select {
	case d.slots <- struct{}{}:
	default:
		d.makeRoom()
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
	return &guest{Conn: socket.Direct(c), door: d}, nil
}

// makeRoom closes the connection that has been idle for longest; if there is none,
// the next one that becomes idle is closed.
func (d *door) makeRoom() {
	d.mu.Lock()
	first := d.idle.Front()
	d.starved = first == nil
	d.mu.Unlock()
	if first != nil {
		_ = first.Value.(*guest).Close()
	}
}

// note is the server's ConnState hook.
func (d *door) note(c net.Conn, state http.ConnState) {
	g, ok := c.(*guest)
	if !ok {
		return
	}
	if state != http.StateIdle {
		d.rise(g, false)
	} else if leaves := d.sit(g); leaves {
		_ = g.Close()
	}
}

// sit notes that a connection is idle; leaves says that it must be closed.
func (d *door) sit(g *guest) (leaves bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case d.starved:
		d.starved = false
		return true
	case g.seat == nil && !g.gone:
		g.seat = d.idle.PushBack(g)
	}
	return false
}

// rise notes that a connection is not idle any more; gone says that it is closed.
func (d *door) rise(g *guest, gone bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	g.gone = g.gone || gone
	if g.seat != nil {
		d.idle.Remove(g.seat)
		g.seat = nil
	}
}

// Close ends accepting; open connections stay.
func (d *door) Close() error {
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
func (g *guest) SyscallConn() (syscall.RawConn, error) {
	c, ok := g.Conn.(syscall.Conn)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	return c.SyscallConn()
}

// Close closes the connection and makes room for another.
func (g *guest) Close() error {
	err := g.Conn.Close()
	g.once.Do(func() {
		g.door.rise(g, true)
		<-g.door.slots
	})
	return err
}
