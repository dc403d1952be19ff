package province

import (
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
)

// Reloadable reports whether a subsystem's process that started with the topology was can switch to the topology now
// without a restart. They may differ only in shard placement, votes, and added or removed processes.
func Reloadable(subsystem string, was, now *topology.Topology) bool {
	if now.Follows(was) != nil || !slices.Equal(was.Select("", catalog.Backbone), now.Select("", catalog.Backbone)) {
		return false
	}
	for _, p := range now.Processes {
		old, known := was.Find(p.Name)
		old.Nonvoter = p.Nonvoter
		gained := !was.Runs(p.Subsystem) && noticesGain(subsystem, catalog.Of(p.Subsystem))
		if changed := known && old != p; changed || gained {
			return false
		}
	}
	return true
}

// noticesGain reports whether a subsystem must restart when another subsystem is added to the province. A new mirror
// affects only the subsystem that it follows, and the backbones, which admit it to NATS.
func noticesGain(subsystem string, gained catalog.Subsystem) bool {
	return !gained.Mirror || subsystem == gained.Store() || subsystem == catalog.Backbone
}

// startedWith returns the path of a copy of the topology with which a process was started.
func (t *Tenant) startedWith(name string) string { return t.Program(name) + ".topology" }

// Reloads reports whether a process can reload the topology, and has no other change that needs a restart.
func (t *Tenant) Reloads(p topology.Process) bool {
	was, err := topology.Load(t.startedWith(p.Name))
	return err == nil && Reloadable(p.Subsystem, was, t.Topology) && !t.staleWith(p, t.startedWith(p.Name))
}
