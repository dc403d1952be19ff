package plain

import (
	"net"
	"sync"
)

// fallbackListener is net/http's listener. It delivers the connections that are not plain.
type fallbackListener struct {
	conns chan net.Conn
	done  chan struct{}
	once  sync.Once
	addr  net.Addr
}

// take hands a connection on. It is false after the end.
func (l *fallbackListener) take(c net.Conn) bool {
	select {
	case l.conns <- c:
		return true
	case <-l.done:
		return false
	}
}

func (l *fallbackListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.done:
		return nil, net.ErrClosed
	}
}

func (l *fallbackListener) Close() error {
	l.once.Do(func() { close(l.done) })
	return nil
}

func (l *fallbackListener) Addr() net.Addr { return l.addr }

// resumed is a connection of which something has been read.
type resumed struct {
	net.Conn
	ahead []byte
}

// Read first replays the bytes that were already read.
func (c *resumed) Read(p []byte) (int, error) {
	if len(c.ahead) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.ahead)
	if c.ahead = c.ahead[n:]; len(c.ahead) == 0 {
		c.ahead = nil // the buffer is free
	}
	return n, nil
}

// CloseWrite half-closes the connection. net/http does this before it closes a connection with
// unread data, or the client might miss the response.
func (c *resumed) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// NetConn is the connection below, as tls.Conn has it.
func (c *resumed) NetConn() net.Conn { return c.Conn }
