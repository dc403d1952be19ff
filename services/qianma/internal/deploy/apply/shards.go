package apply

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/deploy/placement"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// rebalance is the change of placement of one subsystem at one carrier. from and to list each shard's holders, with
// the preferred leader first.
type rebalance struct {
	carrier, subsystem string
	from, to           [][]string
}

func (s *rebalance) String() string { return s.subsystem + " at " + s.carrier }

// moves returns the shards whose set of holders changes.
func (s *rebalance) moves() (shards []int) {
	for shard := range s.to {
		if len(s.from[shard]) != len(s.to[shard]) || len(without(s.to[shard], s.from[shard])) > 0 {
			shards = append(shards, shard)
		}
	}
	return shards
}

// shardsOf returns the shard counts. The file overrides the counts of the existing province or its backup.
func shardsOf(f *inventory.File, l province.Layout) (map[string]int, error) {
	plan, err := l.ReadPlan()
	if errors.Is(err, fs.ErrNotExist) {
		plan, err = province.Layout(l.Seed()).ReadPlan()
	}
	if errors.Is(err, fs.ErrNotExist) {
		plan.Shards, err = map[string]int{catalog.Nucleic: f.DefaultShards()}, nil
	}
	shards := map[string]int{}
	maps.Copy(shards, plan.Shards)
	maps.Copy(shards, f.Shards)
	return shards, err
}

// noteShardLimits explains the limits of a new province's number of shards, while that number can still be changed.
func (d *draft) noteShardLimits() {
	if len(d.before) > 0 {
		return
	}
	shards := d.site.Topology.ShardsOf(catalog.Nucleic)
	hosts := shards * cmp.Or(d.file.Replicas, topology.Copies)
	d.notes = append(d.notes, fmt.Sprintf("nucleic's shards (%d) can fill %d hosts at each carrier, and only a restore changes their number; "+
		"more shards take no more tests on the same hosts, and each further shard costs about 4%% of a core at a peak, and CPU at any load: see deploy.md#shards of the manual", shards, hosts))
}

// adoptPlacements takes newer placements from the hosts. The data directory may be an old copy, and processes reject
// old placement versions.
func (d *draft) adoptPlacements() {
	for _, a := range d.answers {
		var hostTopology topology.Topology
		if json.Unmarshal(a.manifest[province.Layout("").Topology()].Settings, &hostTopology) != nil {
			continue
		}
		for _, m := range hostTopology.Placements {
			i := slices.IndexFunc(d.old.Placements, func(o topology.Placement) bool { return o.Carrier == m.Carrier && o.Subsystem == m.Subsystem })
			if i < 0 {
				d.old.Placements = append(d.old.Placements, m)
			} else if m.Version > d.old.Placements[i].Version {
				d.old.Placements[i] = m
			}
		}
	}
}

// placeShards sets the site's initial placements, and plans the moves to the target placements.
func (d *draft) placeShards(o options) {
	t := d.site.Topology
	t.Placements = d.old.Placements
	for _, carrier := range t.Carriers {
		for _, subsystem := range t.Replicated() {
			if s, placed := d.planRebalance(carrier, subsystem); placed {
				d.addRebalance(s, o)
			}
		}
	}
}

// addRebalance records a cluster's moves and departing processes. A cluster without data starts at its target placement.
func (d *draft) addRebalance(s rebalance, o options) {
	t := d.site.Topology
	gone := without(topology.Names(d.old.Select(s.carrier, s.subsystem)), topology.Names(t.Select(s.carrier, s.subsystem)))
	nothingToMove := len(s.from[0]) == 0 || (len(s.moves()) > 0 && d.hasNoData(s, o))
	if nothingToMove {
		unreachable := slices.DeleteFunc(gone, func(name string) bool { return d.initialStatus().Find(name).Answers })
		if len(unreachable) > 0 && !o.lost {
			d.notes = append(d.notes, s.String()+" was never seen to run, so no shard is moved. If it does run, "+d.markUnchecked(unreachable))
		}
		s.from, gone = s.to, nil
	}
	if !o.moved {
		d.draining = append(d.draining, gone...)
	}
	t.Place(s.carrier, s.subsystem, s.from)
	d.rebalances = append(d.rebalances, s)
}

// planRebalance plans one cluster. A cluster gets its first placement when it has more hosts than replicas, or when
// it has several shards and gains hosts. Until then every process holds every shard, and placed is false.
func (d *draft) planRebalance(carrier, subsystem string) (s rebalance, placed bool) {
	t, oldProcesses := d.site.Topology, topology.Names(d.old.Select(carrier, subsystem))
	s = rebalance{carrier: carrier, subsystem: subsystem, from: slices.Repeat([][]string{oldProcesses}, t.ShardsOf(subsystem))}
	m, placed := d.old.Placement(carrier, subsystem)
	if placed {
		s.from = m.Holders
	}
	var nodes []placement.Node
	for _, p := range t.Select(carrier, subsystem) {
		nodes = append(nodes, placement.Node{Name: p.Name, Rack: d.hostRunning(p.Name).Rack})
	}
	replicas := d.file.ReplicasOn(len(nodes), len(s.from[0]))
	spreadsLeaders := len(s.from) != 1 && len(nodes) > max(1, len(oldProcesses))
	needsPlacement := placed || len(nodes) > replicas || spreadsLeaders
	if !inventory.Placeable(subsystem) || !needsPlacement {
		return s, false
	}
	s.to = placement.Place(nodes, replicas, s.from)
	return s, true
}

// hasNoData reports whether a cluster has never formed, or has lost all its data.
func (d *draft) hasNoData(s rebalance, o options) bool {
	if _, placed := d.old.Placement(s.carrier, s.subsystem); !placed && !o.lost {
		return false // earlier releases did not record that the province has run
	}
	if _, err := os.Stat(string(topology.HeldBeside(d.home.Layout.Topology()))); err == nil && !o.lost {
		return false
	}
	return !slices.ContainsFunc(d.initialStatus().Processes, func(p status.Process) bool {
		mayHaveData := p.Marks == nil && d.initialStatus().Supervisor != nil && p.State != string(control.Unreached) // the host is up and has its disk
		hasData := slices.ContainsFunc(p.Shards, func(s status.Shard) bool { return s.Applied > 0 })
		inCluster := p.Carrier == s.carrier && p.Subsystem == s.subsystem
		return inCluster && (mayHaveData || hasData)
	})
}

// hostRunning returns the host that runs a process, or ran it before this change.
func (d *draft) hostRunning(process string) province.Host {
	for _, h := range slices.Concat(d.site.Hosts, d.before) {
		if slices.Contains(h.Processes, process) {
			return h
		}
	}
	return province.Host{Name: process}
}

func (d *draft) hostsOf(processes []string) (names []string) {
	for _, name := range processes {
		names = append(names, d.hostRunning(name).Name)
	}
	return names
}

// describeMove returns a description of a shard's move, and the hosts involved.
func (d *draft) describeMove(s rebalance, shard int) (what string, hosts []string) {
	from, to := d.hostsOf(without(s.from[shard], s.to[shard])), d.hostsOf(without(s.to[shard], s.from[shard]))
	switch what = fmt.Sprintf("shard %d of %s ", shard, &s); {
	case from == nil:
		what += "is copied to " + list(to)
	case to == nil:
		what += "leaves " + list(from)
	default:
		what += "moves from " + list(from) + " to " + list(to)
	}
	return what, append(from, to...)
}

// compareShards lists the planned moves, and the moves in progress.
func (d *draft) compareShards() {
	for _, s := range d.rebalances {
		for _, shard := range s.moves() {
			what, hosts := d.describeMove(s, shard)
			d.changes = append(d.changes, change{Kind: kindShard, Sign: "~", Hosts: hosts, What: what, Confirm: len(s.to[shard]) < len(s.from[shard])})
		}
		for shard, names := range s.to {
			if names[0] != s.from[shard][0] && !slices.Contains(s.moves(), shard) {
				d.add(d.hostRunning(names[0]).Name, change{Kind: kindShard, Sign: "~", What: "leads other shards of " + s.String()})
			}
		}
		d.notes = append(d.notes, d.placementWarnings(s)...)
	}
	if len(d.old.Placements) == 0 || len(d.answers) == 0 {
		return
	}
	for _, g := range d.initialStatus().Groups {
		if g.Moving() {
			d.changes = append(d.changes, change{Kind: kindFailing, Sign: "?", Hosts: d.hostsOf(append(g.Leaving(), g.Joining()...)), What: g.String() + " is on its way: apply waits for it"})
		}
	}
}

// placementWarnings warns about racks that hold a shard's majority, and about hosts without shards.
func (d *draft) placementWarnings(s rebalance) (notes []string) {
	all := topology.Names(d.site.Topology.Select(s.carrier, s.subsystem))
	if len(all) <= topology.Copies {
		return nil // inventory.File.Notes covers small clusters
	}
	crowded := map[string][]int{}
	for shard, names := range s.to {
		perRack := map[string]int{}
		for _, name := range names {
			rack := d.hostRunning(name).Rack
			perRack[rack]++
			if rack != "" && perRack[rack] == len(names)/2+1 {
				crowded[rack] = append(crowded[rack], shard)
			}
		}
	}
	for _, rack := range slices.Sorted(maps.Keys(crowded)) {
		notes = append(notes, fmt.Sprintf("rack %s has most replicas of %s of %s: without it, uploads go through the other carrier; three racks prevent that", rack, admin.ShardWords(crowded[rack]), &s))
	}
	if idle := without(all, slices.Concat(s.to...)); idle != nil {
		notes = append(notes, fmt.Sprintf("%s has too few shards (%d) to give one to %s, where uploads are only passed on: see backup.md#another-number-of-shards of the manual", &s, len(s.to), list(d.hostsOf(idle))))
	}
	return notes
}

// refuseOlderBuilds rejects the first placement or non-voting display while a build that supports neither is
// running, or could be rolled back to.
func (d *draft) refuseOlderBuilds() error {
	nonvoter := func(p topology.Process) bool { return p.Nonvoter }
	t := d.site.Topology
	firstPlacement := len(t.Placements) != len(d.old.Placements)
	firstNonvoter := slices.ContainsFunc(t.Processes, nonvoter) && !slices.ContainsFunc(d.old.Processes, nonvoter)
	if !firstPlacement && !firstNonvoter {
		return nil
	}
	if r := d.initialStatus(); r.Upgrading || refuseTooOld(*r) != nil {
		return problem.New(problem.Conflict, "the file asks for placed shards or displays without a vote, and the province's upgrade to this release is not finished; nothing was changed",
			"run qianma upgrade with its package, then qianma upgrade --finish, then apply again")
	}
	return nil
}

// keepDraining adds the draining processes and their hosts back to the site, until their shards have moved.
func (d *draft) keepDraining() error {
	t := d.site.Topology
	for _, name := range d.draining {
		p, _ := d.old.Find(name)
		old := d.hostRunning(name)
		i := slices.IndexFunc(d.site.Hosts, func(h province.Host) bool { return h.Name == old.Name || h.Address == old.Address })
		if i < 0 {
			old.Processes, old.Serves = nil, nil
			i = len(d.site.Hosts)
			d.site.Hosts = append(d.site.Hosts, old)
		}
		h := &d.site.Hosts[i]
		if machineOf(*h) != machineOf(old) || h.Carrier != old.Carrier {
			return problem.New(problem.Conflict, "the shards of "+name+" have to move off "+old.Name+" before its name or address is used otherwise; nothing was changed",
				"apply in two steps: first take "+p.Subsystem+" away from "+old.Name+", then make the other change")
		}
		h.Processes, t.Processes = append(h.Processes, name), append(t.Processes, p)
	}
	if err := t.Validate(); err != nil {
		return problem.Wrap(err, problem.Conflict, "shards lie on processes that neither this data directory nor the file has: "+err.Error(), "name the current directory and file, or write their hosts into the file")
	}
	d.home.SetHosts(d.site.Hosts)
	return nil
}

// isDraining reports whether a host has only draining processes. Such a host may be dead.
func (d *draft) isDraining(h province.Host) bool {
	return len(d.draining) > 0 && without(h.Processes, d.draining) == nil
}

// lazyStatus returns a function that gathers the province's status on first use, and caches it.
func lazyStatus(ctx context.Context, data string) func() *status.Report {
	var r *status.Report
	return func() *status.Report {
		if r != nil {
			return r
		}
		if p, err := province.Find(data); err == nil {
			r = new(status.Insist(ctx, p))
		}
		return cmp.Or(r, &status.Report{})
	}
}
