package apply

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"qianma/chaos/world"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/operate/status"
)

// mover takes shards to their holders, one at a time. It only publishes maps and waits: each
// group moves by itself, so nothing is left half done when apply ends.
type mover struct{ *job }

func (m mover) run(ctx context.Context) error {
	if len(m.shifts) == 0 {
		return nil
	}
	r, err := m.look(ctx, status.Gather)
	if err != nil {
		return err
	}
	for _, s := range m.shifts {
		moving := slices.ContainsFunc(r.Groups, func(g status.Group) bool { return g.Carrier == s.carrier && g.Subsystem == s.subsystem && g.Moving() })
		if moving || len(s.moves())+len(m.parting) > 0 {
			if err := m.settle(ctx, s); err != nil {
				return err
			}
		}
		if err := m.shift(ctx, s, r); err != nil {
			return err
		}
	}
	return nil
}

// shift moves first the shards that have lost a replica, and in the end spreads the leaders.
func (m mover) shift(ctx context.Context, s shift, r status.Report) error {
	down := func(shard int) int {
		return len(slices.DeleteFunc(slices.Clone(s.from[shard]), func(name string) bool { return r.Find(name).Answers }))
	}
	now, shards := slices.Clone(s.from), s.moves()
	slices.SortStableFunc(shards, func(a, b int) int { return down(b) - down(a) })
	for i, shard := range shards {
		what, _ := m.moveWords(s, shard)
		now[shard] = s.to[shard]
		m.out.Printf("%s (%d of %d)\n", what, i+1, len(shards))
		if err := m.publish(ctx, s, now); err != nil {
			return err
		}
		if err := m.settle(ctx, s); err != nil {
			return err
		}
	}
	if slices.EqualFunc(now, s.to, slices.Equal) {
		return nil
	}
	m.out.Println("spreading the leaders of " + s.String())
	return m.publish(ctx, s, s.to)
}

// publish gives all hosts the next map at once, after the directory has it.
func (m mover) publish(ctx context.Context, s shift, holders [][]string) error {
	m.site.Topology.Place(s.carrier, s.subsystem, holders)
	if err := m.write(); err != nil {
		return err
	}
	quiet := &job{Command: &Command{Source: Source{Data: m.Data}, Unattended: true, Wait: m.Wait}, out: term.New(io.Discard, io.Discard), fleet: m.fleet}
	faults := make([]error, len(m.site.Hosts))
	var wg sync.WaitGroup
	for i, h := range m.site.Hosts {
		if _, answers := m.answer(h); answers || !m.parts(h) {
			wg.Go(func() { faults[i] = quiet.host(ctx, h) })
		}
	}
	wg.Wait()
	for i, h := range m.site.Hosts {
		if faults[i] != nil && !m.parts(h) {
			return problem.Wrap(faults[i], problem.Unavailable, "host "+h.Name+" was not told where the shards lie, so no further one moves: "+problem.From(faults[i]).Message,
				"bring it back, or take it out of the file; then apply again")
		}
	}
	return nil
}

// quietMove is how long a move may take before apply says what it waits for.
const quietMove = 10 * time.Second

// settle waits until every shard of a cluster is where the map has it.
func (m mover) settle(ctx context.Context, s shift) error {
	w, err := world.Open(m.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	calls := w.Calls()
	defer calls.Close()
	for began, told := time.Now(), ""; ; {
		pending := member.Pending(ctx, calls, w.Topology, s.carrier, s.subsystem)
		maps.DeleteFunc(pending, func(shard int, _ string) bool { // it may be on its way to a host that has died: its own turn comes
			return slices.ContainsFunc(w.Topology.Holders(s.carrier, s.subsystem, shard), func(p topology.Process) bool { return slices.Contains(m.parting, p.Name) })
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
		if why != told && time.Since(began) > quietMove {
			told = why
			m.out.Printf("shard %d of %s waits: %s\n", shard, &s, why)
		}
		select {
		case <-time.After(pace):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// revote gives votes to the displays that should have one, and then takes them from those that
// should not.
func (m mover) revote(ctx context.Context) error {
	return m.until(ctx, m.Wait, func(r status.Report) error {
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
	return slices.DeleteFunc(slices.Concat(promote, demote), m.leaves)
}
