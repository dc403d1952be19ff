package node

import (
	"context"
	"encoding/json"
	"errors"

	"qianma/cluster/machine"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/replica/state"
	"qianma/cluster/retention"
)

// serveRetention answers member.AskRetention.
func (n *Node) serveRetention(ctx context.Context, _ []byte) ([]byte, error) {
	v, err := n.Replica.View(ctx, 0, false)
	if err != nil {
		return nil, err
	}
	votes := retention.Votes(v)
	r := member.Retention{Audit: retention.Agree(votes, nil).Whole()[retention.Audit]}
	head := retention.HeadOf(v)
	if r.Unordered = len(votes) > 0 && head.Unordered(); head.Erasures > 0 && !head.HasPolicy() {
		terms := retention.TermsOf(v)
		r.Erasing = terms.ErasedSum + terms.PreservedSum
	}
	clock, agreed := n.Clock.Now().UnixMilli(), false
	if r.Now, agreed = retention.Time(votes, clock); !agreed {
		r.Stalled = clock
	}
	raw, err := json.Marshal(r)
	return raw, errors.Join(err, v.Close())
}

// servePause answers member.PauseExpiry.
func (n *Node) servePause(ctx context.Context, req []byte) ([]byte, error) {
	var r retention.Restore
	if err := member.Read(req, &r); err != nil {
		return nil, err
	}
	if n.Replica.Format(0) < state.FormatRelease03 {
		return nil, problem.New(problem.Unavailable, "the province takes no retention policy before its upgrade is finished", "run qianma upgrade --finish")
	}
	receipt, err := n.Replica.Propose(ctx, 0, machine.Proposal{Commands: [][]byte{r.Fact()}})
	for _, row := range receipt.Rows {
		if row.Status == machine.Rejected {
			return nil, problem.New(problem.Conflict, n.Config.Subsystem+" has refused to pause expiry", "run the same build on both sides")
		}
	}
	return nil, err
}

// serveErase answers member.Erase.
func (n *Node) serveErase(ctx context.Context, req []byte) ([]byte, error) {
	var all []retention.Erasure
	if err := member.Read(req, &all); err != nil {
		return nil, err
	}
	for shard := range n.Replica.Shards() {
		if err := n.erase(ctx, shard, all); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

func (n *Node) erase(ctx context.Context, shard int, all []retention.Erasure) error {
	facts, err := n.missingErasures(ctx, shard, all)
	if err != nil || len(facts) == 0 {
		return err
	}
	if n.Replica.Format(shard) < state.FormatRelease03 {
		return problem.New(problem.Conflict, "the province takes no erasure before its upgrade is finished", "run qianma upgrade --finish")
	}
	if _, err := n.Replica.Propose(ctx, shard, machine.Proposal{Commands: facts}); err != nil {
		return err
	}
	if facts, err = n.missingErasures(ctx, shard, all); err == nil && len(facts) > 0 {
		return problem.New(problem.Conflict, n.Config.Subsystem+" has refused an erasure", "run the same build on both sides")
	}
	return err
}

func (n *Node) missingErasures(ctx context.Context, shard int, all []retention.Erasure) (facts [][]byte, err error) {
	v, err := n.Replica.View(ctx, shard, true)
	if err != nil {
		return nil, err
	}
	for _, e := range all {
		if retention.Decide(v, 0, e.Fact()).Status != machine.Duplicate {
			facts = append(facts, e.Fact())
		}
	}
	return facts, v.Close()
}
