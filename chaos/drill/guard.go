package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"qianma/chaos/agent"
	"qianma/chaos/fault"
	"qianma/cluster/clock"
	"qianma/cluster/topology"
	"qianma/internal/admin"
)

// healthProblems returns the province's health problems. An empty result means that the steady state holds.
func healthProblems(ctx context.Context, w *admin.World, needs string, unequal func(context.Context) []string) []string {
	r, err := w.Report(ctx)
	if err != nil {
		return []string{err.Error()}
	}
	var out []string
	for _, p := range r.Processes {
		if p.State != admin.Ready {
			out = append(out, p.Name+" is "+p.State)
		}
	}
	left, err := agent.Leftovers(ctx, w)
	// Only partitions need ssh. A partition that was left behind also shows as unequal replicas.
	loginUnneeded := errors.Is(err, admin.ErrLogin) && needs != fault.Links
	if err != nil && !loginUnneeded {
		return append(out, err.Error())
	}
	out = append(out, left...)
	for _, carrier := range w.Topology.Carriers {
		for _, s := range w.Topology.Replicated() {
			if len(w.Leaders(ctx, carrier, s)) < w.Topology.ShardsOf(s) {
				out = append(out, s+" at "+carrier+" has no leader of some shard")
			}
		}
	}
	return append(out, unequal(ctx)...)
}

// convergenceCheck returns the check that replicas have converged. Only on one machine is a drill the sole writer.
func convergenceCheck(w *admin.World) func(context.Context) []string {
	if w.Hosts != nil {
		return w.CatchingUp()
	}
	return w.Unequal
}

// pollEvery is the interval between two polls of the whole province.
const pollEvery = 300 * time.Millisecond

// pollUntilHealthy polls until there are no problems. On timeout, it returns the problems of the last complete poll.
func pollUntilHealthy(ctx context.Context, timeout time.Duration, problems func(context.Context) []string) []string {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	last := []string{"nobody has looked"}
	for ctx.Err() == nil {
		if now := problems(ctx); ctx.Err() == nil {
			last = now
		}
		if len(last) == 0 {
			return nil
		}
		clock.Wait(ctx, clock.Real, pollEvery)
	}
	return last
}

// RemainingVoters describes how many voters of each raft group remain when the given processes are down. lost names the
// groups that lose their quorum.
func RemainingVoters(w *admin.World, down []string) (lines, lost []string) {
	for _, g := range admin.Groups(w.Topology) {
		voters := g.Voters(w.Topology)
		all := len(voters)
		up := len(slices.DeleteFunc(voters, func(p topology.Process) bool { return slices.Contains(down, p.Name) }))
		if up == all || g.Shard > 0 && !g.Placed(w.Topology) {
			continue
		}
		lines = append(lines, fmt.Sprintf("%s: %d of %d left, %d needed", g.Name(w.Topology), up, all, all/2+1))
		if up <= all/2 {
			lost = append(lost, g.Name(w.Topology))
		}
	}
	return lines, lost
}

// admit checks a plan, together with the other active plans, against the drill's limits.
func (d *Drill) admit(w *admin.World, p fault.Plan, others []fault.Plan) error {
	touched, down := slices.Clone(p.Targets), slices.Clone(p.Down)
	for _, o := range others {
		touched, down = append(touched, o.Targets...), append(down, o.Down...)
	}
	slices.Sort(touched)
	var refusals []error
	if n, most := len(slices.Compact(touched)), d.Limits.processesMax(w.Topology); n > most && len(down) > 0 && clustersOf(w.Topology, touched[:n]) > d.Limits.Clusters {
		refusals = append(refusals, fmt.Errorf("%s would touch %d processes at once; limits.processes allows %d", p.Spec.Fault, n, most))
	}
	if _, lost := RemainingVoters(w, down); len(lost) > 0 && d.Limits.Quorum != mayLose {
		refusals = append(refusals, fmt.Errorf("%s would take the quorum of %v; a drill that means it says limits: {quorum: %s}", p.Spec.Fault, lost, mayLose))
	}
	return errors.Join(refusals...)
}

// clustersOf counts the clusters that processes belong to.
func clustersOf(t *topology.Topology, names []string) int {
	all := map[[2]string]bool{}
	for _, name := range names {
		p, _ := t.Find(name)
		all[[2]string{p.Carrier, p.Subsystem}] = true
	}
	return len(all)
}

// processesMax is how many processes of a province may be touched at once.
func (l Limits) processesMax(t *topology.Topology) int {
	carrier, subsystems := 0, map[string]bool{} // a host runs at most one process of each subsystem
	for _, p := range t.Processes {
		carrier, subsystems[p.Subsystem] = max(carrier, len(t.Select(p.Carrier, ""))), true
	}
	return max(1, l.Processes+l.Carriers*carrier+l.Hosts*len(subsystems))
}

// Plan resolves every step's targets against the current province and returns the plans. It changes nothing.
func (d *Drill) Plan(ctx context.Context, w *admin.World, seed uint64) ([]fault.Plan, error) {
	return d.plan(w, seed, func(id string, s fault.Spec, seed uint64) (fault.Plan, error) {
		return fault.Prepare(ctx, w, id, s, seed)
	})
}

// plan lays out each step with prepare, and reports every step that is refused.
func (d *Drill) plan(w *admin.World, seed uint64, prepare func(id string, s fault.Spec, seed uint64) (fault.Plan, error)) ([]fault.Plan, error) {
	var out []fault.Plan
	var refusals []error
	for i, s := range d.Steps {
		var concurrent []fault.Plan
		for k, o := range out {
			if at := d.Steps[k]; at.At <= s.At && s.At < at.At+max(at.For, 1) {
				concurrent = append(concurrent, o)
			}
		}
		p, err := prepare(fmt.Sprintf("%splan-%d", agent.RulePrefix, i+1), s.Spec, stepSeed(seed, i))
		if err == nil {
			err = d.admit(w, p, concurrent)
		}
		if err != nil {
			p, refusals = fault.Plan{}, append(refusals, fmt.Errorf("step %d: %w", i+1, err))
		}
		out = append(out, p)
	}
	if len(refusals) > 0 {
		return nil, errors.Join(refusals...)
	}
	return out, nil
}

func stepSeed(seed uint64, i int) uint64 { return seed*1_000_003 + uint64(i) }
