package topology

import (
	"errors"
	"fmt"
	"slices"

	"qianma/cluster/catalog"
)

// Copies is how many processes of a carrier hold a placed shard.
const Copies = 3

// Placement says which processes of one carrier are to hold each shard of a subsystem. The
// groups move there by themselves (docs/internals/replication.md); raft's membership says where they are.
type Placement struct {
	Carrier   string `json:"carrier"`
	Subsystem string `json:"subsystem"`
	// Version begins at 1 and rises with every change.
	Version uint64 `json:"version"`
	// Holders has the names of processes for each shard. The first leads while it can.
	Holders [][]string `json:"holders"`
}

// Placement returns the map of a subsystem at a carrier, which must not be changed. Without
// one, every process holds every shard.
func (t *Topology) Placement(carrier, subsystem string) (Placement, bool) {
	for _, p := range t.Placements {
		if p.Carrier == carrier && p.Subsystem == subsystem {
			return p, true
		}
	}
	return Placement{}, false
}

// Place sets a map, under the next version if it differs. Copies of t keep theirs.
func (t *Topology) Place(carrier, subsystem string, holders [][]string) {
	old, placed := t.Placement(carrier, subsystem)
	if placed && slices.EqualFunc(old.Holders, holders, slices.Equal) {
		return
	}
	next := Placement{Carrier: carrier, Subsystem: subsystem, Version: old.Version + 1}
	for _, names := range holders {
		next.Holders = append(next.Holders, slices.Clone(names))
	}
	t.Placements = slices.Clone(t.Placements)
	for i, p := range t.Placements {
		if p.Carrier == carrier && p.Subsystem == subsystem {
			t.Placements[i] = next
			return
		}
	}
	t.Placements = append(t.Placements, next)
}

// Holders returns the processes of a carrier that are to hold a shard.
func (t *Topology) Holders(carrier, subsystem string, shard int) (out []Process) {
	m, placed := t.Placement(carrier, subsystem)
	if !placed {
		return t.Select(carrier, subsystem)
	}
	if shard < 0 || shard >= len(m.Holders) {
		return nil
	}
	for _, name := range m.Holders[shard] {
		if p, ok := t.Find(name); ok {
			out = append(out, p)
		}
	}
	return out
}

// ShardsAt lists the shards that a process is to hold of its own subsystem.
func (t *Topology) ShardsAt(p Process) (out []int) {
	m, placed := t.Placement(p.Carrier, p.Subsystem)
	for shard := range t.ShardsOf(p.Subsystem) {
		if !placed || shard < len(m.Holders) && slices.Contains(m.Holders[shard], p.Name) {
			out = append(out, shard)
		}
	}
	return out
}

// Names returns the names of processes.
func Names(processes []Process) (out []string) {
	for i := range processes {
		out = append(out, processes[i].Name)
	}
	return out
}

// Spread deals shards and their leaders out evenly, each shard to neighbours in the list.
func Spread(names []string, shards int) [][]string {
	holders := make([][]string, shards)
	for shard := range holders {
		for i := range min(Copies, len(names)) {
			holders[shard] = append(holders[shard], names[(shard*len(names)/shards+i)%len(names)])
		}
	}
	return holders
}

func (t *Topology) validatePlacements() error {
	var faults []error
	seen := map[[2]string]bool{}
	for _, m := range t.Placements {
		need := func(ok bool, format string, args ...any) {
			if !ok {
				faults = append(faults, fmt.Errorf("placement of %s at %s: %s", m.Subsystem, m.Carrier, fmt.Sprintf(format, args...)))
			}
		}
		key, kind := [2]string{m.Carrier, m.Subsystem}, catalog.Of(m.Subsystem).Kind
		need(!seen[key], "it stands twice")
		seen[key] = true
		need(m.Subsystem != catalog.Governor && kind != catalog.ReadModel && kind != catalog.Transport, "each of these processes holds everything")
		need(m.Version > 0, "versions begin at 1")
		need(len(m.Holders) == t.ShardsOf(m.Subsystem), "it has %d shards of %d", len(m.Holders), t.ShardsOf(m.Subsystem))
		for shard, names := range m.Holders {
			need(len(names) > 0, "nobody holds shard %d", shard)
			for i, name := range names {
				p, _ := t.Find(name)
				need(p.Carrier == m.Carrier && p.Subsystem == m.Subsystem && !p.Nonvoter, "shard %d: %q is not one of its voting processes", shard, name)
				need(!slices.Contains(names[:i], name), "shard %d: %q stands twice", shard, name)
			}
		}
	}
	return errors.Join(faults...)
}

// Follows says why a process that runs by old cannot go on by t; nil if it can.
func (t *Topology) Follows(old *Topology) error {
	if t.Province != old.Province || !slices.Equal(t.Carriers, old.Carriers) {
		return errors.New("it names another province or other carriers")
	}
	for _, p := range old.Processes {
		if t.ShardsOf(p.Subsystem) != old.ShardsOf(p.Subsystem) {
			return fmt.Errorf("it cuts %s into another number of shards", p.Subsystem)
		}
	}
	for _, was := range old.Placements {
		now, _ := t.Placement(was.Carrier, was.Subsystem)
		if now.Version < was.Version || now.Version == was.Version && !slices.EqualFunc(now.Holders, was.Holders, slices.Equal) {
			return fmt.Errorf("its placement of %s at %s needs a version above %d", was.Subsystem, was.Carrier, was.Version)
		}
	}
	return nil
}
