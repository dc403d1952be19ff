package admin

import (
	"context"
	"errors"

	"qianma/cluster/member"
	"qianma/cluster/problem"
)

// Group is one raft group: a shard of a subsystem at a carrier.
type Group struct {
	Carrier   string `json:"carrier"`
	Subsystem string `json:"subsystem"`
	Shard     int    `json:"shard"`
}

// FinishUpgrade has a group write what only the build that runs now and later ones
// read. It asks one process of the group after another until one answers for it.
func (w *World) FinishUpgrade(ctx context.Context, g Group) error {
	calls := w.Calls()
	defer calls.Close()
	var faults []error
	for _, p := range w.Topology.Select(g.Carrier, g.Subsystem) {
		err := member.Finish(ctx, calls, p.Name, g.Shard)
		if err == nil || problem.Is(err, problem.Conflict) {
			return err // a member cannot follow: the others would say the same
		}
		faults = append(faults, err)
	}
	return errors.Join(faults...)
}
