package apply

import (
	"context"
	"net"
	"slices"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

// A replica is "unchecked" if it was dropped from the topology before its facts were seen elsewhere. No process
// replicates from it any more, so the apply that stops it must copy its facts.

// markUnchecked records replicas as unchecked, and returns a warning for the user.
func (d *draft) markUnchecked(names []string) string {
	for _, name := range names {
		p, _ := d.old.Find(name)
		d.former.Unchecked = append(d.former.Unchecked, p)
	}
	return list(names) + " may have or still take facts that nobody else gets, and that no code shows until the next qianma apply has fetched them: until then keep what runs on " +
		list(d.hostsOf(names)) + " running, and run no install.sh there; else send the last uploads again"
}

func (f former) unchecked() []string { return topology.Names(f.Unchecked) }

// rescue copies the facts of a machine's unchecked replicas to the province, and stops these replicas.
func (d *departure) rescue(ctx context.Context, old province.Host) error {
	for _, p := range d.former.Unchecked {
		if !slices.Contains(d.removedFrom(old), p.Name) || !listensOn(p, old) {
			continue
		}
		switch fetched, err := d.rescueOne(ctx, old, p); {
		case fetched:
			d.out.Println(p.Name + ": the province has all its facts")
		case err != nil && !d.Lost:
			return problem.Wrap(err, Risk, p.Name+" may have facts that nobody else has, and stays: "+problem.From(err).Message,
				"see that it and the other carrier run, then apply again; --lost gives those facts up")
		default:
			d.note("the facts of " + p.Name + " were not fetched: if it took uploads, send those again that came after the carriers were last equal")
		}
	}
	return nil
}

// listensOn reports whether p has the host's address. A process name alone may refer to several machines over time.
func listensOn(p topology.Process, h province.Host) bool {
	address, _, _ := net.SplitHostPort(p.Node)
	return address == h.Address
}

// rescueOne starts a replica if necessary, copies its facts, and stops it. It returns false and no error if the host
// has not reported the process.
func (d *departure) rescueOne(ctx context.Context, old province.Host, p topology.Process) (fetched bool, err error) {
	a, _ := d.answer(old)
	i := slices.IndexFunc(a.states, func(s control.Process) bool { return s.Name == p.Name })
	if i < 0 {
		return false, nil
	}
	host, err := fleet.Client(province.Layout(d.Data), old)
	if err == nil && a.states[i].State == control.Stopped {
		_, err = host.Do(ctx, p.Name, control.Start)
	}
	if err != nil {
		return false, err
	}
	from, err := admin.Open(d.Data)
	if err != nil {
		return false, err
	}
	defer from.Close()
	from.Topology.Processes = []topology.Process{p}
	calls := from.Calls()
	defer calls.Close()
	for {
		err := d.fetchFacts(ctx, from, calls, p.Name)
		if err == nil {
			break
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return false, err
		}
	}
	_, err = host.Do(ctx, p.Name, control.Stop)
	return err == nil, err
}

// fetchFacts seals a process against writes, and copies all its facts to the remaining leaders.
func (d *departure) fetchFacts(ctx context.Context, from *admin.World, calls member.Calls, name string) error {
	seal := member.Seal{For: sealMax}
	if _, err := seal.Ask(ctx, calls, name); err != nil {
		return err
	}
	has, err := from.Marks(ctx, name)
	if err != nil {
		return err
	}
	for origin, mark := range has.Origins {
		if err := d.fetchChain(ctx, calls, name, origin, mark.Seq); err != nil {
			return err
		}
	}
	if still, err := seal.Ask(ctx, calls, name); !still {
		return problem.Wrap(err, Risk, "it may have taken uploads again", "apply again")
	}
	return nil
}

// remains reports whether a process stays, or has taken over an unchecked replica's name on another machine.
func (d *departure) remains(name string) bool {
	now, listed := d.world.Topology.Find(name)
	succeeds := slices.ContainsFunc(d.former.Unchecked, func(p topology.Process) bool { return p.Name == name && p.Node != now.Node })
	successorStays := succeeds && !slices.Contains(d.removedNow(), name)
	return listed && (!slices.Contains(d.gone, name) || successorStays)
}

// fetchBytes is the approximate size of a batch of facts.
const fetchBytes = 1 << 20

// fetchChain copies an origin's facts, up to sequence number goal, from the named process to a remaining leader.
func (d *departure) fetchChain(ctx context.Context, calls member.Calls, name, origin string, goal uint64) error {
	o, err := fact.ParseOrigin(origin)
	if err != nil || goal == 0 {
		return err
	}
	to, at := d.furthestLeader(ctx, o, origin)
	if to == "" {
		return problem.New(problem.Unavailable, "no process that stays leads "+o.Subsystem, "start one")
	}
	for at < goal {
		blocks, err := member.Facts{Shard: int(o.Shard), Origin: origin, After: at, Bytes: fetchBytes}.Ask(ctx, calls, name)
		if err != nil || len(blocks) == 0 {
			return problem.Wrap(err, problem.Unavailable, "it does not hand out its facts", "apply again")
		}
		if err := member.Restore(ctx, d.calls, to, int(o.Shard), blocks); err != nil {
			return err
		}
		at = blocks[len(blocks)-1].Last()
	}
	return nil
}

// furthestLeader returns the remaining leader that has the most facts of an origin, and its sequence number.
// The name is empty if no such leader responds.
func (d *departure) furthestLeader(ctx context.Context, o fact.Origin, origin string) (string, uint64) {
	to, at := "", uint64(0)
	for _, carrier := range d.world.Topology.Carriers {
		if leader := d.world.Leader(ctx, carrier, o.Subsystem, int(o.Shard)); d.remains(leader) {
			if m, err := d.world.Marks(ctx, leader); err == nil && m.Origins[origin].Seq >= at {
				to, at = leader, m.Origins[origin].Seq
			}
		}
	}
	return to, at
}
