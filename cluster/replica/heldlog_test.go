package replica

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// Goal: the log is held for as long as that helps a member, and no longer. Method: a snapshot at
// entry 10 of 20 is sent, 80 entries of a byte follow, something happens, and raft cuts up to 90.
func TestTheLogIsHeldWhileItHelps(t *testing.T) {
	span := func(from, to uint64) (out []*raft.Log) {
		for i := from; i <= to; i++ {
			out = append(out, &raft.Log{Index: i, Data: []byte{1}})
		}
		return out
	}
	var l *heldLog
	var sent func(bool)
	for name, c := range map[string]struct {
		happen func()
		first  uint64
	}{
		"it travels for a day":             {func() { time.Sleep(24 * time.Hour) }, 11},
		"it fails":                         {func() { sent(false) }, 91},
		"an earlier one fails":             {func() { l.hold("c", 15); sent(false) }, 16},
		"another member is further behind": {func() { l.hold("b", 5) }, 6},
		"it is installed":                  {func() { sent(true); time.Sleep(holdTimeout) }, 11},
		"the member is gone":               {func() { sent(true); time.Sleep(holdTimeout + 1) }, 91},
		"the member takes entries":         {func() { sent(true); time.Sleep(time.Hour); l.appended("c", span(11, 40)) }, 41},
		"the limit is reached":             {func() { l.StoreLogs(span(101, 120)) }, 11},
		"the limit is passed":              {func() { l.StoreLogs(span(101, 121)) }, 91},
		"what it took does not count":      {func() { l.appended("c", span(11, 40)); l.StoreLogs(span(101, 140)) }, 41},
		"a leader contradicts the log":     {func() { l.DeleteRange(1, 100) }, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			l = newHeldLog(raft.NewInmemStore(), 100, slog.New(slog.DiscardHandler))
			l.StoreLogs(span(1, 20))
			sent, _ = l.hold("c", 10)
			l.StoreLogs(span(21, 100))
			c.happen()
			err := l.DeleteRange(1, 90)
			if first, _ := l.FirstIndex(); err != nil || first != c.first {
				t.Errorf("%s: the log begins at %d, want %d: %v", name, first, c.first, err)
			}
			if _, err := l.hold("d", 10); errors.Is(err, errLogTruncated) != (c.first > 11) {
				t.Errorf("%s: the same snapshot for another member: %v", name, err)
			}
		})
	}
}

// slowLink lets the second half of a snapshot's first bytes pass when the test says so.
type slowLink struct {
	net.Conn
	begun bool
	wait  func()
}

func (c *slowLink) Write(p []byte) (n int, err error) {
	if !c.begun && p[0] == installSnapshot {
		if n, err = c.Conn.Write(p[:len(p)/2]); err != nil {
			return n, err
		}
		c.wait()
	}
	c.begun = true
	rest, err := c.Conn.Write(p[n:])
	return n + rest, err
}

// Goal: a replica whose snapshot outlasts the trailing log catches up under load, and the log is
// let go afterwards. Method: writes and cuts never stop, and the link is timed by them: every
// snapshot takes as long as five trailing logs.
func TestAReplicaBehindASlowLinkCatchesUp(t *testing.T) {
	t.Parallel()
	const trailing = 8
	var writes, snapshots atomic.Uint64
	w := three(t, func(c *Config) {
		c.Tuning.TrailingLogs, c.Tuning.Gather = trailing, time.Millisecond
		under := c.Dialer
		c.Dialer = dialFunc(func(ctx context.Context, name, group string) (net.Conn, error) {
			conn, err := under.Group(ctx, name, group)
			if err != nil {
				return nil, err
			}
			return &slowLink{Conn: conn, wait: func() {
				snapshots.Add(1)
				// A leader without a majority writes nothing, and its snapshot must arrive all the same.
				for end := writes.Load() + 5*trailing; writes.Load() < end; {
					was := writes.Load()
					if pause(t.Context(), 500*time.Millisecond); writes.Load() == was {
						return
					}
				}
			}}, nil
		})
	})
	load := func() {
		w.leader().put(t, toyCommand(writes.Add(1), strings.Repeat("x", 100)))
		_ = w.leader().group0().raft.snapshot(trailing) // the next one makes up for a failure
	}
	slow := w.follower()
	slow.shut()
	had := w.leader().group0().applied()
	cutBeyond := func(index uint64) func() bool {
		return func() bool {
			load()
			first, _ := w.leader().group0().raft.logs.FirstIndex()
			return first > index
		}
	}
	until(t, "the log to be cut, though a member is away", cutBeyond(had+trailing))
	for _, n := range w.up() { // whoever leads next
		_ = n.group0().raft.snapshot(1)
	}
	slow = w.start(slow.name)
	until(t, "the replica to catch up", func() bool {
		if snapshots.Load() > 8 { // an election may cost one
			t.Fatal("one snapshot follows another")
		}
		before := w.leader().group0().applied()
		load()
		last, _ := slow.group0().raft.logs.LastIndex()
		return last >= before
	})
	if snapshots.Load() == 0 {
		t.Fatal("no snapshot was needed")
	}
	until(t, "the log to be let go", cutBeyond(w.leader().group0().applied()))
	w.equal()
	if got := slow.history(t); uint64(len(got)) != writes.Load() || !slices.Equal(got, w.leader().history(t)) {
		t.Fatalf("%d facts of %d, or other ones than the leader's", len(got), writes.Load())
	}
}
