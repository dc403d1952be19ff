package web

import (
	"context"
	"net"
	"net/http"
	"syscall"
	"time"
)

type socketKey struct{}

// withSocket is the server's ConnContext.
func withSocket(ctx context.Context, c net.Conn) context.Context {
	for {
		switch is := c.(type) {
		case syscall.Conn:
			if raw, err := is.SyscallConn(); err == nil {
				return context.WithValue(ctx, socketKey{}, raw)
			}
			return ctx
		case interface{ NetConn() net.Conn }:
			c = is.NetConn()
		default:
			return ctx
		}
	}
}

// socketState is the kernel's state of a request's connection.
type socketState struct {
	delay  time.Duration // time since its last byte arrived
	closed bool          // the client has closed it
}

// socketOf returns the zero value if the kernel does not tell.
func socketOf(r *http.Request) (state socketState) {
	if raw, ok := r.Context().Value(socketKey{}).(syscall.RawConn); ok {
		if raw.Control(func(fd uintptr) { state = tcpInfo(fd) }) != nil {
			state.closed = true
		}
	}
	return state
}
