package checksum

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"qianma/cluster/problem"
)

// slow is a process whose two shards take an hour each.
type slow struct {
	Server
	open atomic.Int32
}

type slowSnapshot struct{ of *slow }

func newSlow(t *testing.T) *slow {
	s := new(slow)
	s.Shards, s.Open = 2, func(int) (Snapshot, error) { s.open.Add(1); return slowSnapshot{s}, nil }
	t.Cleanup(s.Close)
	return s
}

func (s *slow) Call(ctx context.Context, _, method string, req []byte) ([]byte, error) {
	if method == MethodPin {
		return s.pin(ctx, req)
	}
	return s.sum(ctx, req)
}

func (s slowSnapshot) Basis() Basis { return Basis{} }
func (s slowSnapshot) Close() error { s.of.open.Add(-1); return nil }

func (s slowSnapshot) Sum(ctx context.Context) (Sums, error) {
	select {
	case <-time.After(time.Hour):
	case <-ctx.Done():
	}
	return Sums{Due: Sum{Count: 7}}, ctx.Err()
}

func TestASumOutlastsEveryCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlow(t)
		replaced, _ := Pin(t.Context(), s, "")
		pinned, _ := Pin(t.Context(), s, "")
		if _, err := replaced.Sum(t.Context(), s, ""); !problem.Is(err, problem.NotFound) {
			t.Errorf("of snapshots that were replaced: %v", err)
		}
		if sums, err := pinned.Sum(t.Context(), s, ""); err != nil || len(sums) != 2 || sums[1].Due.Count != 7 || s.open.Load() != 0 {
			t.Errorf("%v, %v, with %d snapshots open", sums, err, s.open.Load())
		}
	})
}

func TestSnapshotsGoWithTheirCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlow(t)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		pinned, _ := Pin(ctx, s, "")
		_, _ = pinned.Sum(ctx, s, "")
		time.Sleep(2 * idleLimit)
		if _, err := pinned.Sum(t.Context(), s, ""); !problem.Is(err, problem.NotFound) || s.open.Load() != 0 {
			t.Errorf("%v, with %d snapshots open", err, s.open.Load())
		}
	})
}

func TestASumMindsPairsAndNoOrder(t *testing.T) {
	of := func(rows ...string) (s Sum) {
		for _, r := range rows {
			s.Add([]byte(r[:1]), []byte(r[1:]))
		}
		return s
	}
	if want := of("a1", "b2"); want != of("b2", "a1") || want == of("a2", "b1") || want == of("1a", "b2") {
		t.Error("it does not")
	}
}
