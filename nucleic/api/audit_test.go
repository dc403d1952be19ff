package api_test

import (
	"context"
	"slices"
	"testing"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

// faults are those of a shard that lies elsewhere.
type faults struct {
	views      int  // so many that need no leader fail
	unanswered bool // a write is committed, and its answer is lost
}

func (l line) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	if f := &l.from.faults; f.views > 0 && !linearizable {
		f.views--
		return nil, problem.New(problem.Unavailable, "the holder has stopped", "ask again")
	}
	return l.Proposer.View(ctx, shard, linearizable)
}

func (l line) Propose(ctx context.Context, shard int, p machine.Proposal) (machine.Receipt, error) {
	receipt, err := l.Proposer.Propose(ctx, shard, p)
	if l.from.faults.unanswered {
		return machine.Receipt{}, context.DeadlineExceeded
	}
	return receipt, err
}

func TestAPositiveIsInTheAuditAlthoughItsHolderStops(t *testing.T) {
	for f, remark := range map[faults]string{{views: 1}: "", {views: 9}: " (people unknown)", {unanswered: true}: " (outcome unknown)"} {
		c := newCarrier(t, access.Enforce)
		c.test("")
		c.faults = f
		c.lab.do("POST", "/v1/results", result("TUBE1", "outcome", "positive"))
		if !slices.ContainsFunc(c.notes, func(n access.Note) bool {
			return n.Why == "result of tube TUBE1"+remark && (n.Person == "") == (f.views > 1)
		}) {
			t.Errorf("%+v: %+v", f, c.notes)
		}
	}
}
