package province

import (
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
)

// Reloadable reports whether a process that was started with one topology can go on with another:
// they differ in where shards lie, in who votes, and in processes that have come or gone.
func Reloadable(was, now *topology.Topology) bool {
	if now.Follows(was) != nil || !slices.Equal(was.Select("", catalog.Backbone), now.Select("", catalog.Backbone)) {
		return false
	}
	for _, p := range now.Processes {
		old, known := was.Find(p.Name)
		if old.Nonvoter = p.Nonvoter; known && old != p || !was.Runs(p.Subsystem) {
			return false
		}
	}
	return true
}

// startedWith is a copy of the topology that a process was started with.
func (t *Tenant) startedWith(name string) string { return t.Program(name) + ".topology" }

// Reloads reports whether a process is stale for a Reloadable topology alone.
func (t *Tenant) Reloads(p topology.Process) bool {
	was, err := topology.Load(t.startedWith(p.Name))
	return err == nil && Reloadable(was, t.Topology) && !t.staleWith(p, t.startedWith(p.Name))
}
