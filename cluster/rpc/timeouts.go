package rpc

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"qianma/cluster/mux"
)

const (
	dialTimeout = 2 * time.Second
	// pingTimeoutSlow replaces quiet for slowFor after a connection was closed for silence.
	pingTimeoutSlow = 4 * time.Second
	slowFor         = 30 * time.Second
)

// timeouts are one peer's limits for a handshake and for a ping. They are short, so that calls to
// a dead peer fail early, and longer after they have expired once.
//
// With fixed limits, a host that is short of CPU cannot recover: every timeout causes another TLS
// handshake, and the handshakes use the CPU that was missing.
type timeouts struct {
	handshakeExpired atomic.Bool
	slowUntil        atomic.Int64 // Unix nanoseconds
}

// dial connects to the peer. A long attempt delays no call: after a failed attempt, gRPC fails
// calls at once until it has a connection.
func (t *timeouts) dial(ctx context.Context, dialer *mux.Dialer, peer string) (net.Conn, error) {
	limit := dialTimeout
	if t.handshakeExpired.Load() {
		limit = mux.HelloTimeout
	}
	c, err := dialer.RPCWithin(ctx, peer, limit)
	t.handshakeExpired.Store(errors.Is(err, mux.ErrHandshakeTimeout))
	return c, err
}

func (t *timeouts) ping(now int64) time.Duration {
	if now < t.slowUntil.Load() {
		return pingTimeoutSlow
	}
	return quiet
}

func (t *timeouts) pingExpired(now int64) { t.slowUntil.Store(now + int64(slowFor)) }
