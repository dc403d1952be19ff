package rpc

import (
	"net"
	"testing"
	"time"
)

// lateConn delivers nothing until ready is closed.
type lateConn struct {
	net.Conn
	ready chan struct{}
}

func (c lateConn) Read(p []byte) (int, error) {
	<-c.ready
	return c.Conn.Read(p)
}

// Every handshake takes longer than the first attempt allows, as on a host that is short of CPU.
func TestAPeerWithSlowHandshakesIsReached(t *testing.T) {
	f := newFixture(t, ServerConfig{}, PoolConfig{})
	f.dialer.Wrap = func(_ string, c net.Conn) net.Conn {
		late := lateConn{c, make(chan struct{})}
		time.AfterFunc(2100*time.Millisecond, func() { close(late.ready) })
		return late
	}
	eventually(t, func() bool {
		_, err := f.Call(patience(t), "b", "echo", nil)
		return err == nil
	})
}

func TestAPeerThatMissedAPingGetsLongerForAWhile(t *testing.T) {
	var l link
	l.inFlight.Store(1)
	secondsUntilClosed := func(from time.Duration) (seconds int) {
		for now := from; l.judge(int64(now)) != cut; now += time.Second {
			seconds++
		}
		return seconds
	}
	first, soonAfter, muchLater := secondsUntilClosed(10*time.Second), secondsUntilClosed(15*time.Second), secondsUntilClosed(time.Hour)
	if first != 1 || soonAfter != 4 || muchLater != 1 {
		t.Errorf("closed after %d, %d and %d s; want 1, 4 and 1", first, soonAfter, muchLater)
	}
}
