package task_test

import (
	"context"
	"sync/atomic"
	"testing"

	"qianma/cluster/machine"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/task/tasks"
)

// readCounter is a replica that counts scanned rows, and waits for a quorum.
type readCounter struct {
	machine.Proposer
	rows, quorums atomic.Int64
}

type countedView struct {
	machine.View
	rows *atomic.Int64
}

func (c *readCounter) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	if linearizable {
		c.quorums.Add(1)
	}
	v, err := c.Proposer.View(ctx, shard, linearizable)
	return countedView{v, &c.rows}, err
}

func (v countedView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	v.View.Scan(start, end, func(key, value []byte) bool {
		v.rows.Add(1)
		return fn(key, value)
	})
}

// Each new appeal and request for help is counted at once, and makes an unchanged poll read no more.
func TestAnUnchangedPollReadsNoCases(t *testing.T) {
	base := NewEnforced(t)
	counter := &readCounter{Proposer: base.Proposer}
	g := base.Peer(func(c *api.Config) { c.Proposer = counter })
	const requests = 2
	poll := func(want int) (rows, quorums int64) {
		t.Helper()
		var today tasks.Today
		var appeals tasks.Count
		g.Decoded(Maker, "/v1/today?division=520103&limit=1", &today)
		g.Decoded(Maker, "/v1/appeals?division=520103&counts=true", &appeals)
		if help := today.Counts["help"]; help == nil || help.Open != want || appeals.Open != want {
			t.Fatalf("requests for help %+v and appeals %+v, want %d of each", help, appeals, want)
		}
		return counter.rows.Swap(0), counter.quorums.Swap(0)
	}
	var firstRows int64
	for n := 1; n <= 5; n++ {
		p := oneOfMany(n)
		base.Restrict(p, "")
		base.Told(PhoneOf(p), "/v1/help", Taken, `{"person":%q,"need":"food"}`, p)
		base.Told(PhoneOf(p), "/v1/appeals", Taken, `{"person":%q,"text":"not me"}`, p)
		poll(n)
		rows, quorums := poll(n)
		if n == 1 {
			firstRows = rows
		}
		if rows != firstRows || quorums != int64(requests*counter.Shards()) {
			t.Errorf("with %d people: %d rows (with one person: %d), and %d waits for a quorum", n, rows, firstRows, quorums)
		}
	}
}
