package replica

import (
	"qianma/cluster/checksum"
	"qianma/cluster/machine"
)

// Pin takes a snapshot of a shard, to be compared with other replicas.
func (r *Replica) Pin(shard int) (checksum.Snapshot, error) {
	g, err := r.group(shard)
	if err != nil {
		return nil, err
	}
	m := r.cfg.Machine(shard)
	if o, ok := m.(machine.Observed); ok {
		m = o.Unobserved()
	}
	machine.UsePacked(m, true)
	return g.fsm.Pin(m)
}
