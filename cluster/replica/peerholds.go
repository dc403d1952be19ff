package replica

import "qianma/cluster/fact"

// PeerHolds returns the sequence number that the other carrier has reported for an origin, or 0
// before its first report. It is for pacing. A receipt needs more: the digests have to match too.
func (r *Replica) PeerHolds(shard int, o fact.Origin) uint64 {
	g, err := r.group(shard)
	if err != nil {
		return 0
	}
	g.carrier.mu.Lock()
	defer g.carrier.mu.Unlock()
	return g.carrier.reported[o].Seq
}
