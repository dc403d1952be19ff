package person_test

import (
	"context"
	"testing"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
)

// laggingReplica serves local reads from an older state, once that is set.
type laggingReplica struct {
	machine.Proposer
	older      machine.Proposer
	leaderless bool
}

func (r *laggingReplica) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	switch {
	case linearizable && r.leaderless:
		return nil, problem.New(problem.Unavailable, "no leader", "try again")
	case !linearizable && r.older != nil:
		return r.older.View(ctx, shard, false)
	}
	return r.Proposer.View(ctx, shard, linearizable)
}

// A phone that is told pass_revoked signs out, so a display must not say that from a replica that lags.
func TestANewSessionIsNotCalledRevoked(t *testing.T) {
	replica, phone := new(laggingReplica), NewPhone("a")
	s := NewSignIns(t, func(c *api.Config) { replica.Proposer, c.Proposer = c.Proposer, replica })
	mother := s.Open("", phone, ResidentCard(MotherID), s.Slip(MotherID), "").Person
	replica.older = NewEnforced(t).Proposer
	s.Renew("", phone, mother)
	replica.leaderless = true
	s.Renew("unavailable", phone, mother)
}
