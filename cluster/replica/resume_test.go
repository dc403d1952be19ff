package replica

import (
	"context"
	"math/rand/v2"
	"net"
	"slices"
	"sync/atomic"
	"testing"
)

// brittleLink breaks once it has carried so many bytes of a snapshot.
type brittleLink struct {
	net.Conn
	begun, snapshot bool
	left            int
	breaks          *atomic.Int64
}

func (c *brittleLink) Write(p []byte) (int, error) {
	if !c.begun {
		c.begun, c.snapshot = true, p[0] == installSnapshot
	}
	if c.left -= len(p); c.snapshot && c.left < 0 {
		c.breaks.Add(1)
		c.Close()
	}
	return c.Conn.Write(p)
}

// Goal: a replica catches up over a link that never lasts for a whole snapshot.
func TestASnapshotResumes(t *testing.T) {
	t.Parallel()
	const lasts, facts, size = 5 << 20, 5000, 1 << 10
	var breaks atomic.Int64
	w := three(t, func(c *Config) {
		under := c.Dialer
		c.Dialer = dialFunc(func(ctx context.Context, name, group string) (net.Conn, error) {
			conn, err := under.Group(ctx, name, group)
			if err != nil {
				return nil, err
			}
			return &brittleLink{Conn: conn, left: lasts, breaks: &breaks}, nil
		})
	})
	away := w.follower()
	away.shut()
	noise, value := rand.NewChaCha8([32]byte{}), make([]byte, size)
	var commands [][]byte
	for i := range uint64(facts) {
		noise.Read(value)
		commands = append(commands, toyCommand(i+1, "noise"+string(value)))
	}
	for batch := range slices.Chunk(commands, 100) {
		w.leader().put(t, batch...)
	}
	for _, n := range w.up() {
		_ = n.group0().raft.snapshot(1) // a failure shows below
	}
	away = w.start(away.name)
	w.equal()
	if got := away.history(t); len(got) != facts || !slices.Equal(got, w.leader().history(t)) || breaks.Load() == 0 {
		t.Fatalf("%d facts of %d after %d breaks, or other ones than the leader's", len(got), facts, breaks.Load())
	}
}

type failingCalls struct{ err error }

func (c failingCalls) Call(context.Context, string, string, []byte) ([]byte, error) {
	return nil, c.err
}

func TestNoSnapshotIsSentWithoutAnOffer(t *testing.T) {
	s := &shared{process: &process{cfg: Config{Calls: failingCalls{context.DeadlineExceeded}}}}
	if err := s.resume(t.Context(), serverID("a", "1"), nil, nil); err == nil {
		t.Error("a member that did not answer would get the whole snapshot")
	}
}
