package apply

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/operate/status"
)

// mover moves shards one at a time. It only publishes placements and waits. Each raft group executes its own move,
// so an interrupted apply leaves no move half done.
type mover struct{ *job }

func (m mover) run(ctx context.Context) error {
	if len(m.rebalances) == 0 {
		return nil
	}
	r, err := m.gatherStatus(ctx, status.Gather)
	if err != nil {
		return err
	}
	for _, s := range m.rebalances {
		moving := slices.ContainsFunc(r.Groups, func(g status.Group) bool { return g.Carrier == s.carrier && g.Subsystem == s.subsystem && g.Moving() })
		if moving || len(s.moves())+len(m.draining) > 0 {
			if err := m.awaitPlacement(ctx, s); err != nil {
				return err
			}
		}
		if err := m.moveShards(ctx, s, r); err != nil {
			return err
		}
	}
	return nil
}

// moveShards moves a cluster's shards, starting with those that have lost the most replicas. It then spreads the
// leaders.
func (m mover) moveShards(ctx context.Context, s rebalance, r status.Report) error {
	deadReplicas := func(shard int) int {
		return len(slices.DeleteFunc(slices.Clone(s.from[shard]), func(name string) bool { return r.Find(name).Answers }))
	}
	holders, shards := slices.Clone(s.from), s.moves()
	slices.SortStableFunc(shards, func(a, b int) int { return deadReplicas(b) - deadReplicas(a) })
	for i, shard := range shards {
		what, _ := m.describeMove(s, shard)
		holders[shard] = s.to[shard]
		m.out.Printf("%s (%d of %d)\n", what, i+1, len(shards))
		if err := m.publish(ctx, s, holders); err != nil {
			return err
		}
		if err := m.awaitPlacement(ctx, s); err != nil {
			return err
		}
	}
	if slices.EqualFunc(holders, s.to, slices.Equal) {
		return nil
	}
	m.out.Println("spreading the leaders of " + s.String())
	return m.publish(ctx, s, s.to)
}

// publish saves a placement in the data directory, and then delivers it to all hosts concurrently.
func (m mover) publish(ctx context.Context, s rebalance, holders [][]string) error {
	m.site.Topology.Place(s.carrier, s.subsystem, holders)
	if err := m.write(); err != nil {
		return err
	}
	quiet := &job{Command: &Command{Source: Source{Data: m.Data}, Unattended: true, Wait: m.Wait}, out: term.New(io.Discard, io.Discard), fleet: m.fleet}
	errs := make([]error, len(m.site.Hosts))
	var wg sync.WaitGroup
	for i, h := range m.site.Hosts {
		if _, answers := m.answer(h); answers || !m.isDraining(h) {
			wg.Go(func() { errs[i] = quiet.updateHost(ctx, h) })
		}
	}
	wg.Wait()
	for i, h := range m.site.Hosts {
		if errs[i] != nil && !m.isDraining(h) {
			return problem.Wrap(errs[i], problem.Unavailable, "host "+h.Name+" was not told where the shards lie, so no further one moves: "+problem.From(errs[i]).Message,
				"bring it back, or take it out of the file; then apply again")
		}
	}
	return nil
}

// quietMove is how long a move may take before apply prints why it is waiting.
const quietMove = 10 * time.Second

// awaitPlacement waits until every shard of a cluster matches the published placement.
func (m mover) awaitPlacement(ctx context.Context, s rebalance) error {
	w, err := admin.Open(m.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	calls := w.Calls()
	defer calls.Close()
	for began, lastReason := time.Now(), ""; ; {
		pending := member.Pending(ctx, calls, w.Topology, s.carrier, s.subsystem)
		maps.DeleteFunc(pending, func(shard int, _ string) bool { // skip shards still placed on a draining host, which may be dead; they move later
			return slices.ContainsFunc(w.Topology.Holders(s.carrier, s.subsystem, shard), func(p topology.Process) bool { return slices.Contains(m.draining, p.Name) })
		})
		if len(pending) == 0 {
			return nil
		}
		shard := slices.Min(slices.Collect(maps.Keys(pending)))
		why := pending[shard]
		if time.Since(began) > m.Wait {
			return problem.New(problem.Unavailable, fmt.Sprintf("shard %d of %s has not moved in time: %s", shard, &s, why),
				"it goes on by itself, as qianma status shows; apply again for the rest, with a longer --wait for large shards")
		}
		if why != lastReason && time.Since(began) > quietMove {
			lastReason = why
			m.out.Printf("shard %d of %s waits: %s\n", shard, &s, why)
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// updateVoters promotes and demotes displays as the file says. Promotions come first.
func (m mover) updateVoters(ctx context.Context) error {
	return m.waitFor(ctx, m.Wait, func(r status.Report) error {
		names := m.pendingVoteChanges(r)
		if len(names) == 0 {
			return nil
		}
		m.admit(ctx, names[0])
		return problem.New(problem.Unavailable, "the vote of "+names[0]+" has not changed in time", "qianma status says why; apply again when it is fixed")
	})
}

// pendingVoteChanges returns the remaining members of unplaced groups that must gain a vote, followed by
// the members that must lose their vote.
func (m mover) pendingVoteChanges(r status.Report) []string {
	var promote, demote []string
	for _, g := range r.Groups {
		if !g.Placed {
			promote = append(promote, g.Joining()...)
			demote = append(demote, g.Leaving()...)
		}
	}
	return slices.DeleteFunc(slices.Concat(promote, demote), m.isRemoved)
}
