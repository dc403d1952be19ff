package drill

import (
	"fmt"

	"qianma/chaos/fault"
	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/internal/admin"
)

// Check reports every step that a run would refuse on a province of this topology. It contacts no process.
// A nil topology stands for the topology of `qianma up`, with all optional subsystems.
func (d *Drill) Check(t *topology.Topology) error {
	canDraw := true
	if d.Mix != nil {
		d.Mix.validate(func(string, ...any) { canDraw = false })
	}
	if !canDraw {
		return nil // Validate says why
	}
	if t == nil {
		t = d.usualTopology()
	}
	_, err := d.Drawn(1, t.Carriers).plan(&admin.World{Topology: t}, 1, func(id string, s fault.Spec, seed uint64) (fault.Plan, error) {
		return fault.Sketch(t, id, s, seed)
	})
	return err
}

func (d *Drill) usualTopology() *topology.Topology {
	t := &topology.Topology{Carriers: []string{"unicom", "mobile"}, Shards: map[string]int{catalog.Nucleic: min(max(d.Shards, 0), shardsMax)}}
	for _, carrier := range t.Carriers {
		for _, s := range catalog.All {
			for i := range max(1, s.Replicas) {
				name := fmt.Sprintf("%s-%s-%d", carrier, s.Name, i+1)
				t.Processes = append(t.Processes, topology.Process{Name: name, Carrier: carrier, Subsystem: s.Name, Ordinal: i + 1})
			}
		}
	}
	return t
}
