package restriction_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"qianma/cluster/machine"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/store/stored"
)

// applicationReads counts the scans of people's applications.
type applicationReads struct {
	machine.Proposer
	count atomic.Int64
}

type countedView struct {
	machine.View
	reads *applicationReads
}

func (r *applicationReads) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := r.Proposer.View(ctx, shard, linearizable)
	return countedView{v, r}, err
}

func (v countedView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	if len(start) > 0 && start[0] == stored.SpaceCitizen {
		v.reads.count.Add(1)
	}
	v.View.Scan(start, end, fn)
}

// Offices send a list again every day, and every display indexes each person on it again.
func TestTheRosterFindsAHomeOnceForAllUnchangedVersions(t *testing.T) {
	reads := new(applicationReads)
	g := NewEnforced(t, func(c *api.Config) { reads.Proposer, c.Proposer = c.Proposer, reads })
	g.Imposes("first", "", Somebody(1))
	g.MustPass("roster")
	for version := range 4 {
		g.ApproveList(First, g.Sent(fmt.Sprint(version), "", Somebody(1)), 0, OneTaken)
	}
	reads.count.Store(0)
	if g.MustPass("roster"); reads.count.Load() != 1 {
		t.Errorf("the person's applications were read %d times", reads.count.Load())
	}
}
