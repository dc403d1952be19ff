package registry

import (
	"maps"
	"slices"

	"qianma/cluster/topology"
)

// Topology is the seed with everything that registered laid over it. The copy
// is the caller's.
func (r *Registry) Topology() *topology.Topology {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := *r.cfg.Topology
	t.Carriers, t.Shards, t.Processes = slices.Clone(t.Carriers), maps.Clone(t.Shards), slices.Clone(t.Processes)
	for _, name := range slices.Sorted(maps.Keys(r.entries)) {
		p := r.entries[name].Process
		if i := slices.IndexFunc(t.Processes, func(q topology.Process) bool { return q.Name == name }); i >= 0 {
			t.Processes[i] = p
		} else {
			t.Processes = append(t.Processes, p)
		}
	}
	return &t
}
