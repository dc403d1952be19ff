package node

import (
	"context"
	"errors"
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/internal/domain/identity"
)

// Facts of the class retention.Brief reach no read model, and expire without a policy.
const (
	methodExpireBrief = "retention.expire_brief" // served by the governor's processes
	methodBriefOf     = "retention.brief_of"     // served by the processes that hold such facts
)

// WhileLeading calls step once a second while this node leads a shard whose upgrade is finished.
func (n *Node) WhileLeading(shard int, step func(context.Context)) {
	n.vote(shard, func(ctx context.Context, _ *retention.Voter) error { step(ctx); return nil })
}

func (n *Node) votesBrief(ctx context.Context, shard int) (bool, error) {
	v, err := n.Replica.View(ctx, shard, false)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(retention.Votes(v), func(v retention.Vote) bool { return v.Carrier == n.Config.Carrier && v.HasBrief() }), v.Close()
}

// ExpireBrief asks this carrier to vote on brief facts, unless the shard shows that it already
// does. A subsystem with such facts calls it repeatedly, because the request is kept only in memory
// until the first vote.
func (n *Node) ExpireBrief(ctx context.Context, shard int) error {
	votes, err := n.votesBrief(ctx, shard)
	if votes || err != nil {
		return err
	}
	for _, p := range n.Current().Holders(n.Config.Carrier, catalog.Governor, 0) {
		_, callErr := n.callWithTimeout(ctx, p.Name, methodExpireBrief, nil)
		err = errors.Join(err, callErr)
	}
	return err
}

func (n *Node) callWithTimeout(ctx context.Context, process, method string, req []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return n.Calls.Call(ctx, process, method, req)
}

// ServeBrief answers BriefOf.
func (n *Node) ServeBrief(of func(context.Context, identity.Person) ([]byte, error)) {
	n.RPC.Handle(methodBriefOf, func(ctx context.Context, req []byte) ([]byte, error) {
		if len(req) != len(identity.Person{}) {
			return nil, problem.New(problem.Malformed, "not a request of "+methodBriefOf, "run the same build on both sides")
		}
		return of(ctx, identity.Person(req))
	})
}

// BriefOf is for the governor: it asks a subsystem for a person's brief facts, which are in its
// shard 0. In a province without brief facts it makes no call.
func (n *Node) BriefOf(ctx context.Context, subsystem string, p identity.Person) (answer []byte, err error) {
	votes, err := n.votesBrief(ctx, 0)
	if mayHaveBrief := votes || n.briefWanted.Load(); err != nil || !mayHaveBrief {
		return nil, err
	}
	for _, holder := range n.Current().Holders(n.Config.Carrier, subsystem, 0) {
		if answer, err = n.callWithTimeout(ctx, holder.Name, methodBriefOf, p[:]); err == nil {
			break
		}
	}
	return answer, err
}
