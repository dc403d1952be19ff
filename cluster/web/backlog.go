package web

import (
	"context"
	"net"
	"net/http"
	"sync/atomic"
	"syscall"
	"time"

	"qianma/cluster/clock"
)

// backlog finds the queue that no gate sees: a process that is short of a processor leaves
// requests unread in their sockets, and the kernel knows for how long. A stall makes such a
// queue too, but that one drains by itself; only a queue that stands is overload.
type backlog struct {
	clock  clock.Clock
	waited func(*http.Request) time.Duration

	next        atomic.Int64 // when to look again while there is no queue, as elapsed
	first, last atomic.Int64 // when requests began and ceased to come late; first 0: they do not
	draining    atomic.Int64 // until when the queue stands because a request was refused for it
}

const (
	backlogEvery  = 5 * time.Millisecond   // between two looks while there is no queue
	backlogStands = 400 * time.Millisecond // for so long every request has to come late
)

// How long a request may have waited in a queue that stands. A proxy's pool of a thousand
// connections passes a thousand requests in that time and queues the rest out of sight, so
// the limits are short for codes, of which most are asked.
const (
	backlogVital      = 300 * time.Millisecond
	backlogUrgent     = 80 * time.Millisecond
	backlogDeferrable = 40 * time.Millisecond
)

// A process that reads requests later than backlogPrompt is short of a processor. It then keeps
// one place in backlogShare for those that can be deferred: with all places it would work on
// them for so long that the next ones all come too late.
const (
	backlogPrompt = 5 * time.Millisecond
	backlogShare  = 4
)

// delay is how long a request has waited unread; 0 unless the queue stands.
func (b *backlog) delay(r *http.Request) (waited time.Duration, stands bool) {
	now := int64(b.clock.Elapsed())
	if now < b.draining.Load() {
		return b.waited(r), true
	}
	if now < b.next.Load() {
		return 0, false
	}
	waited = b.waited(r)
	if waited <= lateAfter {
		b.next.Store(now + int64(backlogEvery))
		b.first.Store(0)
		return 0, false
	}
	if b.last.Swap(now) < now-int64(backlogStands) || b.first.Load() == 0 {
		b.first.Store(max(1, now))
	}
	if !b.stands() {
		return 0, false
	}
	return waited, true
}

// refused notes a request that had waited too long. Refusals keep the queue short, so a
// short wait among them does not mean that the overload is over.
func (b *backlog) refused() { b.draining.Store(int64(b.clock.Elapsed() + backlogStands)) }

func (b *backlog) stands() bool {
	now, first, last := int64(b.clock.Elapsed()), b.first.Load(), b.last.Load()
	return now < b.draining.Load() || first != 0 && last-first >= int64(backlogStands) && now-last < int64(backlogStands)
}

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

// waitedInSocket is how long ago the last byte of a request's connection arrived.
func waitedInSocket(r *http.Request) (waited time.Duration) {
	if raw, ok := r.Context().Value(socketKey{}).(syscall.RawConn); ok {
		_ = raw.Control(func(fd uintptr) { waited = sinceLastByte(fd) }) // a closed one has not waited
	}
	return waited
}
