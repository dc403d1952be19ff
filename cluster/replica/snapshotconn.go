package replica

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// A snapshot travels on a connection of its own, for as long as its bytes move. Raft
// gives the sender one deadline by the size, which is too soon on a slow link and days
// away for a large state, gives the receiver none, and waits for both when it shuts down.

const (
	stallTimeouts   = 10       // a transfer ends after this many Tuning.RPCTimeout without progress
	progressBytes   = 16 << 10 // bytes that count as progress
	installSnapshot = 2        // the first byte of that message in raft's protocol
)

// snapshotConns is the state that the transfers of one raft instance share.
type snapshotConns struct {
	ctx      context.Context // cancelling it ends the transfers
	stall    time.Duration
	arriving atomic.Int32
}

// sendingLayer is a raft.StreamLayer that dials for snapshots, and accepts nothing.
type sendingLayer struct {
	raft.StreamLayer
	*snapshotConns
}

// Accept implements net.Listener.
func (l sendingLayer) Accept() (net.Conn, error) {
	<-l.ctx.Done()
	return nil, net.ErrClosed
}

// Close implements net.Listener. The layer below has another owner.
func (sendingLayer) Close() error { return nil }

// Dial implements raft.StreamLayer.
func (l sendingLayer) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	c, err := l.StreamLayer.Dial(to, timeout)
	if err != nil {
		return nil, err
	}
	return &sendingConn{Conn: c, stall: l.stall, forget: context.AfterFunc(l.ctx, func() { c.Close() })}, nil
}

type sendingConn struct {
	net.Conn
	stall  time.Duration
	answer time.Duration
	forget func() bool
}

// SetDeadline keeps raft's time for the answer alone: a larger state takes longer to open.
func (c *sendingConn) SetDeadline(t time.Time) error {
	c.answer = max(0, time.Until(t))
	return nil
}

func (c *sendingConn) Write(p []byte) (written int, err error) {
	for part := range slices.Chunk(p, progressBytes) {
		_ = c.SetWriteDeadline(time.Now().Add(c.stall))
		n, err := c.Conn.Write(part)
		if written += n; err != nil {
			return written, err
		}
	}
	return written, nil
}

func (c *sendingConn) Read(p []byte) (int, error) {
	_ = c.SetReadDeadline(time.Now().Add(c.stall + c.answer))
	return c.Conn.Read(p)
}

func (c *sendingConn) Close() error {
	c.forget()
	return c.Conn.Close()
}

// receivingLayer is a raft.StreamLayer that watches the connections that begin with a snapshot.
type receivingLayer struct {
	raft.StreamLayer
	*snapshotConns
}

// Accept implements net.Listener. It closes new connections while a snapshot arrives. Raft answers
// no messages then, and each heartbeat that timed out would leave a socket and 256 KiB until the
// end.
func (l receivingLayer) Accept() (net.Conn, error) {
	for {
		c, err := l.StreamLayer.Accept()
		if err != nil {
			return nil, err
		}
		if l.arriving.Load() == 0 {
			return &receivingConn{Conn: c, snapshotConns: l.snapshotConns}, nil
		}
		c.Close()
	}
}

type receivingConn struct {
	net.Conn
	*snapshotConns
	begun bool
	over  func() // nil unless it carries a snapshot
	err   error  // raft reads on after an error, and must not wait again
}

func (c *receivingConn) Read(p []byte) (n int, err error) {
	if c.over != nil {
		return c.readSnapshot(p)
	}
	if n, err = c.Conn.Read(p); n > 0 && !c.begun {
		c.begun = true
		if p[0] == installSnapshot {
			c.arriving.Add(1)
			// Only reading is interrupted: a snapshot that is installed already is still answered.
			forget := context.AfterFunc(c.ctx, func() { _ = c.SetReadDeadline(time.Now()) })
			c.over = sync.OnceFunc(func() {
				forget()
				c.arriving.Add(-1)
			})
		}
	}
	return n, err
}

func (c *receivingConn) readSnapshot(p []byte) (n int, err error) {
	_ = c.SetReadDeadline(time.Now().Add(c.stall))
	if c.err == nil {
		c.err = c.ctx.Err()
	}
	if c.err == nil {
		n, c.err = c.Conn.Read(p)
	}
	return n, c.err
}

// Write sends raft's response, which means that the snapshot has arrived.
func (c *receivingConn) Write(p []byte) (int, error) {
	if c.over != nil {
		c.over()
	}
	return c.Conn.Write(p)
}

func (c *receivingConn) Close() error {
	if c.over != nil {
		c.over()
	}
	return c.Conn.Close()
}
