package admin

import (
	"context"
	"errors"
	"slices"

	"qianma/cluster/member"
)

// Loss is a group that nobody leads, and the replica of it that has its disk.
type Loss struct {
	member.Loss
	Carrier, Subsystem string
	Survivor           string
}

// Losses are the groups of a carrier's subsystem that nobody leads, as their own
// replicas say. A replica that does not answer is passed over.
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

// Recover has the survivor of a loss take its group over.
func (w *World) Recover(ctx context.Context, l Loss, how member.Recover) error {
	how.Shard = l.Shard
	return w.calls(l.Carrier, l.Subsystem, func(calls member.Calls) error { return how.Ask(ctx, calls, l.Survivor) })
}

// Members are a group's, as one of its replicas knows them.
func (w *World) Members(ctx context.Context, l Loss) (list []member.Member, err error) {
	err = w.calls(l.Carrier, l.Subsystem, func(calls member.Calls) error {
		list, err = member.List(ctx, calls, l.Survivor, l.Shard)
		return err
	})
	return list, err
}

// calls reaches the processes of a carrier's subsystem.
func (w *World) calls(carrier, subsystem string, do func(member.Calls) error) error {
	if len(w.Topology.Select(carrier, subsystem)) == 0 {
		return errors.New("there is no " + subsystem + " at " + carrier)
	}
	calls := w.Calls()
	defer calls.Close()
	return do(calls)
}
