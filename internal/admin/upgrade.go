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

// FinishUpgrade switches a group to formats that only the running build and later builds can read. It asks the group's
// processes in turn until one answers.
func (w *World) FinishUpgrade(ctx context.Context, g Group) error {
	calls := w.Calls()
	defer calls.Close()
	var faults []error
	for _, p := range w.Topology.Select(g.Carrier, g.Subsystem) {
		err := member.Finish(ctx, calls, p.Name, g.Shard)
		if err == nil || problem.Is(err, problem.Conflict) {
			return err // a member is too old; the other processes would report the same
		}
		faults = append(faults, err)
	}
	return errors.Join(faults...)
}
