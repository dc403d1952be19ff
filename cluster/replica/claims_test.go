package replica

import (
	"testing"
	"time"

	"qianma/cluster/machine"
)

func TestManyShardsGatherForLonger(t *testing.T) {
	for shards, want := range map[int]time.Duration{1: 80, 3: 80, 4: 120, 12: 120} {
		w := &writer{shared: &shared{process: &process{}}}
		w.cfg.Shards = shards
		if w.cfg.Tuning.setDefaults(); w.round() != want*time.Millisecond {
			t.Errorf("%d shards have rounds of %s", shards, w.round())
		}
	}
}

func TestOnlyRareClaimsEndTheGathering(t *testing.T) {
	q, now := newQueue(1000, 1<<20), time.Unix(1e9, 0)
	// hurried sends a hundred claims at an interval, and counts those that would leave at once.
	hurried := func(interval time.Duration) (count int) {
		for range 100 {
			now = now.Add(interval)
			if err := q.push(&call{proposal: machine.Proposal{Key: newKey()}, since: now}); err != nil {
				t.Fatal(err)
			}
			count += len(q.full)
			if q.take(1<<20, entryCommands); len(q.full) > 0 {
				t.Fatal("a claim has left, and the next call would not gather")
			}
		}
		return count
	}
	for _, c := range []struct {
		name     string
		interval time.Duration
		want     int
	}{
		{"a few labs", 200 * time.Millisecond, 100},
		{"the start of a crowd", time.Millisecond, 7},
		{"a lasting crowd", 50 * time.Millisecond, 0},
		{"calm again", 2 * time.Second, 100},
	} {
		if got := hurried(c.interval); got != c.want {
			t.Errorf("%s: %d claims leave at once, want %d", c.name, got, c.want)
		}
	}
}
