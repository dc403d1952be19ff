package admin

import (
	"context"
	"errors"
	"slices"

	"qianma/cluster/member"
)

// Loss is a raft group without a leader, and the surviving replica that still has its disk.
type Loss struct {
	member.Loss
	Carrier, Subsystem string
	Survivor           string
}

// Losses returns the leaderless groups of a carrier's subsystem, as reported by their replicas. A replica that does not
// answer is skipped.
func (w *World) Losses(ctx context.Context, carrier, subsystem string) ([]Loss, error) {
	var out []Loss
	err := w.calls(carrier, subsystem, func(calls member.Calls) error {
		for shard := range w.Topology.ShardsOf(subsystem) {
			found, led := Loss{Carrier: carrier, Subsystem: subsystem}, false
			for _, p := range w.Topology.Select(carrier, subsystem) {
				l, err := member.AskLoss(ctx, calls, p.Name, shard)
				if err != nil {
					continue
				}
				led = led || l.Leader != ""
				if slices.Contains(l.Kept, p.Name) {
					found.Loss, found.Survivor = l, p.Name
				}
			}
			if !led && found.Survivor != "" {
				out = append(out, found)
			}
		}
		return nil
	})
	return out, err
}

// Recover makes the surviving replica take over its group.
func (w *World) Recover(ctx context.Context, l Loss, how member.Recover) error {
	how.Shard = l.Shard
	return w.calls(l.Carrier, l.Subsystem, func(calls member.Calls) error { return how.Ask(ctx, calls, l.Survivor) })
}

// Members returns a group's members, as the surviving replica knows them.
func (w *World) Members(ctx context.Context, l Loss) (list []member.Member, err error) {
	err = w.calls(l.Carrier, l.Subsystem, func(calls member.Calls) error {
		list, err = member.List(ctx, calls, l.Survivor, l.Shard)
		return err
	})
	return list, err
}

// calls runs do with an RPC client for the processes of a carrier's subsystem.
func (w *World) calls(carrier, subsystem string, do func(member.Calls) error) error {
	if len(w.Topology.Select(carrier, subsystem)) == 0 {
		return errors.New("there is no " + subsystem + " at " + carrier)
	}
	calls := w.Calls()
	defer calls.Close()
	return do(calls)
}
