package plain

import (
	"crypto/tls"
	"errors"
)

// handshake is the first byte of TLS. No request begins with it.
const handshake = 0x16

// beginsTLS reports whether the bytes read so far are the start of a handshake.
func (c *conn) beginsTLS() bool {
	return c.buf[0] == handshake && c.blank.TLS == nil && c.s.http.TLSConfig != nil
}

// startTLS completes the handshake, within the watchdog's bound for a request's head. It is false
// if that fails, or if the connection was handed to net/http for HTTP/2.
func (c *conn) startTLS() bool {
	under := &handshakeConn{Conn: &resumed{Conn: c.Conn, ahead: c.buf[:c.held]}, raw: c.raw, turns: c.s.turns}
	secure := tls.Server(under, c.s.http.TLSConfig)
	c.buf, c.held = make([]byte, bufSize), 0
	if err := under.handshake(secure); err != nil {
		if !errors.Is(err, errClientLeft) {
			c.logf("plain: TLS handshake: %v", err)
		}
		return false
	}
	state := secure.ConnectionState()
	if state.NegotiatedProtocol == "h2" {
		c.handOver(secure)
		return false
	}
	c.stream, c.blank.TLS = secure, &state
	c.encrypted.Store(true)
	return true
}

// resumedTLS is a TLS connection of which some plaintext has been read.
type resumedTLS struct {
	resumed
	state *tls.ConnectionState
}

// ConnectionState is how net/http learns that requests are encrypted.
func (c *resumedTLS) ConnectionState() tls.ConnectionState { return *c.state }
