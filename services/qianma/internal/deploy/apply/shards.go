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

	"qianma/chaos/world"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/deploy/placement"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// shift takes the shards of one subsystem at one carrier from the holders that they have to
// those that they should have.
type shift struct {
	carrier, subsystem string
	from, to           [][]string
}

func (s *shift) String() string { return s.subsystem + " at " + s.carrier }

// moves are the shards that get other holders.
func (s *shift) moves() (shards []int) {
	for shard := range s.to {
		if len(s.from[shard]) != len(s.to[shard]) || len(without(s.to[shard], s.from[shard])) > 0 {
			shards = append(shards, shard)
		}
	}
	return shards
}

// shardsOf are the numbers of shards: the file's, else those that the province or its backup has.
func shardsOf(f *inventory.File, l province.Layout) (map[string]int, error) {
	plan, err := l.ReadPlan()
	if errors.Is(err, fs.ErrNotExist) {
		plan, err = province.Layout(l.Seed()).ReadPlan()
	}
	if errors.Is(err, fs.ErrNotExist) {
		plan.Shards, err = map[string]int{catalog.Nucleic: inventory.DefaultShards}, nil
	}
	shards := map[string]int{}
	maps.Copy(shards, plan.Shards)
	maps.Copy(shards, f.Shards)
	return shards, err
}

// adoptMaps takes from the hosts any map that is newer than the directory's, which may be a copy:
// processes refuse a version that they have passed.
func (d *draft) adoptMaps() {
	for _, a := range d.answers {
		var there topology.Topology
		if json.Unmarshal(a.manifest[province.Layout("").Topology()].Settings, &there) != nil {
			continue
		}
		for _, m := range there.Placements {
			i := slices.IndexFunc(d.old.Placements, func(o topology.Placement) bool { return o.Carrier == m.Carrier && o.Subsystem == m.Subsystem })
			if i < 0 {
				d.old.Placements = append(d.old.Placements, m)
			} else if m.Version > d.old.Placements[i].Version {
				d.old.Placements[i] = m
			}
		}
	}
}

// placeShards gives the site the maps that apply begins with, and notes where they are to go.
func (d *draft) placeShards(o options) {
	t := d.site.Topology
	t.Placements = d.old.Placements
	for _, carrier := range t.Carriers {
		for _, subsystem := range t.Replicated() {
			if s, placed := d.shiftOf(carrier, subsystem); placed {
				d.addRebalance(s, o)
			}
		}
	}
}

// addRebalance records a cluster's moves and departing processes. A cluster without data starts at its target placement.
func (d *draft) addRebalance(s shift, o options) {
	t := d.site.Topology
	gone := without(topology.Names(d.old.Select(s.carrier, s.subsystem)), topology.Names(t.Select(s.carrier, s.subsystem)))
	nothingToMove := len(s.from[0]) == 0 || (len(s.moves()) > 0 && d.empty(s, o))
	if nothingToMove {
		unheard := slices.DeleteFunc(gone, func(name string) bool { return d.seen().Find(name).Answers })
		if len(unheard) > 0 && !o.lost {
			d.notes = append(d.notes, s.String()+" was never seen to run, so no shard is moved. If it does run, "+d.leaveUnchecked(unheard))
		}
		s.from, gone = s.to, nil
	}
	if !o.moved {
		d.parting = append(d.parting, gone...)
	}
	t.Place(s.carrier, s.subsystem, s.from)
	d.shifts = append(d.shifts, s)
}

// shiftOf plans one cluster. It gets its first map when it has more hosts than a shard has
// replicas, or gains hosts while it has several leaders to spread. Until then all hold everything.
func (d *draft) shiftOf(carrier, subsystem string) (s shift, placed bool) {
	t, had := d.site.Topology, topology.Names(d.old.Select(carrier, subsystem))
	s = shift{carrier: carrier, subsystem: subsystem, from: slices.Repeat([][]string{had}, t.ShardsOf(subsystem))}
	m, placed := d.old.Placement(carrier, subsystem)
	if placed {
		s.from = m.Holders
	}
	var nodes []placement.Node
	for _, p := range t.Select(carrier, subsystem) {
		nodes = append(nodes, placement.Node{Name: p.Name, Rack: d.runs(p.Name).Rack})
	}
	replicas := d.file.ReplicasOn(len(nodes), len(s.from[0]))
	spreadsLeaders := len(s.from) != 1 && len(nodes) > max(1, len(had))
	needsPlacement := placed || len(nodes) > replicas || spreadsLeaders
	if !inventory.Placeable(subsystem) || !needsPlacement {
		return s, false
	}
	s.to = placement.Place(nodes, replicas, s.from)
	return s, true
}

// empty reports whether a cluster has nothing that could move: it has never formed, or is lost.
func (d *draft) empty(s shift, o options) bool {
	if _, placed := d.old.Placement(s.carrier, s.subsystem); !placed && !o.lost {
		return false // an earlier release did not note that it has run
	}
	if _, err := os.Stat(string(topology.HeldBeside(d.home.Layout.Topology()))); err == nil && !o.lost {
		return false
	}
	return !slices.ContainsFunc(d.seen().Processes, func(p status.Process) bool {
		untold := p.Marks == nil && d.seen().Supervisor != nil && p.State != string(control.Unreached) // its host is there, with its disk
		hasData := slices.ContainsFunc(p.Shards, func(s status.Shard) bool { return s.Applied > 0 })
		inCluster := p.Carrier == s.carrier && p.Subsystem == s.subsystem
		return inCluster && (untold || hasData)
	})
}

// runs is the host that runs a process, or ran it.
func (d *draft) runs(process string) province.Host {
	for _, h := range slices.Concat(d.site.Hosts, d.before) {
		if slices.Contains(h.Processes, process) {
			return h
		}
	}
	return province.Host{Name: process}
}

func (d *draft) hostsOf(processes []string) (names []string) {
	for _, name := range processes {
		names = append(names, d.runs(name).Name)
	}
	return names
}

// moveWords says what a move does, in hosts.
func (d *draft) moveWords(s shift, shard int) (what string, hosts []string) {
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

// compareShards lists the moves, those that are under way too.
func (d *draft) compareShards() {
	for _, s := range d.shifts {
		for _, shard := range s.moves() {
			what, hosts := d.moveWords(s, shard)
			d.changes = append(d.changes, change{Kind: kindShard, Sign: "~", Hosts: hosts, What: what, Confirm: len(s.to[shard]) < len(s.from[shard])})
		}
		for shard, names := range s.to {
			if names[0] != s.from[shard][0] && !slices.Contains(s.moves(), shard) {
				d.add(d.runs(names[0]).Name, change{Kind: kindShard, Sign: "~", What: "leads other shards of " + s.String()})
			}
		}
		d.notes = append(d.notes, d.weaknesses(s)...)
	}
	if len(d.old.Placements) == 0 || len(d.answers) == 0 {
		return
	}
	for _, g := range d.seen().Groups {
		if g.Moving() {
			d.changes = append(d.changes, change{Kind: kindFailing, Sign: "?", Hosts: d.hostsOf(append(g.Leaving(), g.Joining()...)), What: g.String() + " is on its way: apply waits for it"})
		}
	}
}

// weaknesses are what the best placement on more than three hosts leaves to be desired.
func (d *draft) weaknesses(s shift) (notes []string) {
	all := topology.Names(d.site.Topology.Select(s.carrier, s.subsystem))
	if len(all) <= topology.Copies {
		return nil // the file has said it
	}
	crowded := map[string][]int{}
	for shard, names := range s.to {
		in := map[string]int{}
		for _, name := range names {
			rack := d.runs(name).Rack
			in[rack]++
			if rack != "" && in[rack] == len(names)/2+1 {
				crowded[rack] = append(crowded[rack], shard)
			}
		}
	}
	for _, rack := range slices.Sorted(maps.Keys(crowded)) {
		notes = append(notes, fmt.Sprintf("rack %s has most replicas of %s of %s: without it, uploads go through the other carrier; three racks prevent that", rack, world.ShardWords(crowded[rack]), &s))
	}
	if idle := without(all, slices.Concat(s.to...)); idle != nil {
		notes = append(notes, fmt.Sprintf("%s has too few shards (%d) to give one to %s, where uploads are only passed on: see backup.md#another-number-of-shards of the manual", &s, len(s.to), list(d.hostsOf(idle))))
	}
	return notes
}

// refuseOlderBuilds refuses a first map, or a first display without a vote, while processes run
// that know neither, or could be gone back to.
func (d *draft) refuseOlderBuilds() error {
	nonvoter := func(p topology.Process) bool { return p.Nonvoter }
	t := d.site.Topology
	firstPlacement := len(t.Placements) != len(d.old.Placements)
	firstNonvoter := slices.ContainsFunc(t.Processes, nonvoter) && !slices.ContainsFunc(d.old.Processes, nonvoter)
	if !firstPlacement && !firstNonvoter {
		return nil
	}
	if r := d.seen(); r.Upgrading || slices.ContainsFunc(r.Processes, func(p status.Process) bool { return p.ReadsTopologyOnce() }) {
		return problem.New(problem.Conflict, "the file asks for placed shards or displays without a vote, and the province's upgrade to this release is not finished; nothing was changed",
			"run qianma upgrade with its package, then qianma upgrade --finish, then apply again")
	}
	return nil
}

// keepParting puts the processes that leave a placed subsystem back into the site, with their
// hosts: they stay until their shards have moved.
func (d *draft) keepParting() error {
	t := d.site.Topology
	for _, name := range d.parting {
		p, _ := d.old.Find(name)
		old := d.runs(name)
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

// parts reports whether a host is in the site for its parting processes alone. It may be dead.
func (d *draft) parts(h province.Host) bool {
	return len(d.parting) > 0 && without(h.Processes, d.parting) == nil
}

// sight returns a function that looks at the province once, when it is first needed.
func sight(ctx context.Context, data string) func() *status.Report {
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
