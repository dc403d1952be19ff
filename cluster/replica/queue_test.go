package replica

import (
	"context"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

func entered(t *testing.T, q *callQueue, wait time.Duration) *call {
	t.Helper()
	c, err := q.enqueue(machine.Proposal{Key: newKey(), Wait: wait}, false)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Goal: a wait ends when its proposal says, under a context that does not, and its
// caller is told what is known. Method: one call still in the queue, one under way,
// one that came back from a try that was lost, one whose caller leaves.
func TestAWaitEndsByItself(t *testing.T) {
	left, leave := context.WithCancel(t.Context())
	leave()
	for name, c := range map[string]struct {
		ctx  context.Context
		wait time.Duration
		meet func(q *callQueue, c *call)
		want problem.Code
	}{
		"in the queue": {t.Context(), time.Millisecond, func(*callQueue, *call) {}, problem.Unavailable},
		"under way":    {t.Context(), time.Millisecond, func(q *callQueue, _ *call) { q.take(1<<20, 10) }, problem.Unknown},
		"lost once": {t.Context(), time.Millisecond, func(q *callQueue, c *call) {
			c.maybeCommitted = true
			q.requeue(q.take(1<<20, 10))
		}, problem.Unknown},
		"its caller leaves": {left, time.Hour, func(*callQueue, *call) {}, problem.Unavailable},
	} {
		t.Run(name, func(t *testing.T) {
			q := newQueue(4, 1<<20)
			one := entered(t, q, c.wait)
			c.meet(q, one)
			if _, err := q.wait(c.ctx, one); !problem.Is(err, c.want) {
				t.Errorf("%v, want %s", err, c.want)
			}
			if !one.abandoned.Load() || q.depth() != 0 {
				t.Errorf("gone %v, and %d still wait", one.abandoned.Load(), q.depth())
			}
		})
	}
}

// Goal: what ends one wait does not end another. Method: waits whose end comes with
// their answer, and behind each one that has an hour, on timers that are used again.
func TestAWaitIsNotEndedForAnother(t *testing.T) {
	q := newQueue(4, 1<<20)
	for range 2000 {
		short := entered(t, q, time.Microsecond)
		go func() { short.result <- callResult{} }()
		_, _ = q.wait(t.Context(), short) // its answer or its end, whichever is first
		long := entered(t, q, time.Hour)
		long.result <- callResult{receipt: machine.Receipt{Last: 7}}
		if r, err := q.wait(t.Context(), long); err != nil || r.Last != 7 {
			t.Fatalf("%+v, %v", r, err)
		}
		q.take(1<<20, 10)
	}
}

// Goal: a try that was lost is made again for those who wait, not for those who have
// left. Method: one of each comes back.
func TestNobodyIsServedWhoHasLeft(t *testing.T) {
	w := &writer{shared: &shared{process: &process{}}, queue: newQueue(4, 1<<20)}
	w.cfg.Tuning.Leaderless = time.Hour
	here, left := entered(t, w.queue, 0), entered(t, w.queue, 0)
	left.abandoned.Store(true)
	w.retry(w.queue.take(1<<20, 10), errLost, false)
	if again := w.queue.take(1<<20, 10); len(again) != 1 || again[0] != here {
		t.Errorf("%d calls are tried again, want the one that is waited for", len(again))
	}
	if v := <-left.result; !problem.Is(v.err, problem.Unknown) {
		t.Errorf("%v, want unknown", v.err)
	}
}

func TestOnlyEnoughBatchesEndTheGathering(t *testing.T) {
	for _, c := range []struct {
		calls, rows int
		ripe        bool
	}{{100, 20, false}, {2, 100, false}, {3, 100, true}, {1, 1000, true}} {
		w := &writer{shared: &shared{process: &process{}, tasks: &tasks{ctx: t.Context()}}, queue: newQueue(1000, 1<<20)}
		w.router = &router{raft: new(raftNode)}
		w.cfg.Tuning = Tuning{Gather: time.Hour, EntryBytes: 1 << 20}
		enter := func() {
			for range c.calls {
				if _, err := w.queue.enqueue(machine.Proposal{Commands: make([][]byte, c.rows)}, false); err != nil {
					t.Fatal(err)
				}
			}
		}
		if enter(); len(w.queue.full) > 0 != c.ripe {
			t.Fatalf("%d calls of %d rows: ripe is not %v", c.calls, c.rows, c.ripe)
		}
		if c.ripe {
			w.gather(time.Now())
		}
		enter()
		if w.queue.take(1<<20, entryCommands); len(w.queue.full) > 0 {
			t.Errorf("%d calls of %d rows have left, and the next would not gather", c.calls, c.rows)
		}
	}
}
