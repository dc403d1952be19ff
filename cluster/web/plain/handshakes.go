package plain

import (
	"crypto/tls"
	"errors"
	"net"
	"runtime"
	"syscall"
)

// handshakeSlots bounds how many TLS handshakes compute their first answer at once. The limit is GOMAXPROCS-1, and at least 1.
//
// A client that times out connects again. Without a bound, those handshakes delay raft's heartbeats, the
// shards lose their leaders, and so every client keeps timing out.
type handshakeSlots chan struct{}

func newTurns() handshakeSlots { return make(handshakeSlots, max(1, runtime.GOMAXPROCS(0)-1)) }

var errClientLeft = errors.New("the client left before its turn")

// handshakeConn lies under a TLS connection. It holds a turn from the end of each read to the next read or
// write, so a slow client holds no turn.
//
// After the server's first write, a handshake takes no more turns, so it never waits behind new handshakes.
// The signature precedes that write, except after a HelloRetryRequest. TLS 1.2 computes its shared secret later.
type handshakeConn struct {
	net.Conn
	raw     syscall.RawConn
	turns   handshakeSlots // nil after the first write
	hasTurn bool
}

func (c *handshakeConn) Read(p []byte) (int, error) {
	if c.turns == nil {
		return c.Conn.Read(p)
	}
	c.endTurn()
	n, err := c.Conn.Read(p)
	if n == 0 {
		return n, err
	}
	c.turns <- struct{}{}
	c.hasTurn = true
	if hungUp(c.raw) {
		return 0, errClientLeft
	}
	return n, err
}

func (c *handshakeConn) Write(p []byte) (int, error) {
	if c.turns != nil {
		c.endTurn()
		c.turns = nil
	}
	return c.Conn.Write(p)
}

// NetConn lets package web find the socket.
func (c *handshakeConn) NetConn() net.Conn { return c.Conn }

func (c *handshakeConn) endTurn() {
	if c.hasTurn {
		c.hasTurn = false
		<-c.turns
	}
}

// handshake completes the handshake of secure, which lies on c.
func (c *handshakeConn) handshake(secure *tls.Conn) error {
	defer c.endTurn()
	return secure.Handshake()
}
