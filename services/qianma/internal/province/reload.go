package province

import (
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
)

// Reloadable reports whether a subsystem's process that was started with one topology can go on with another:
// they differ in where shards lie, in who votes, and in processes that have come or gone.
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

// noticesGain reports whether a subsystem has to restart when the province gains another. A mirror
// concerns only the subsystem that it follows, and the backbones, which admit it to NATS.
func noticesGain(subsystem string, gained catalog.Subsystem) bool {
	return !gained.Mirror || subsystem == gained.Store() || subsystem == catalog.Backbone
}

// startedWith is a copy of the topology that a process was started with.
func (t *Tenant) startedWith(name string) string { return t.Program(name) + ".topology" }

// Reloads reports whether a process is stale for a Reloadable topology alone.
func (t *Tenant) Reloads(p topology.Process) bool {
	was, err := topology.Load(t.startedWith(p.Name))
	return err == nil && Reloadable(p.Subsystem, was, t.Topology) && !t.staleWith(p, t.startedWith(p.Name))
}
