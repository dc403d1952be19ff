package display

import (
	"sync/atomic"
	"time"

	"qianma/cluster/fact"
	pb "qianma/middle-store/middlestorepb"
)

// floor is how many facts of each origin the province is known to have had, according to the backup that it was restored
// from and to topology.Held. No colour may rest on a replica or middle store that has fewer, so a restore ends only when
// its facts have arrived.
type floor map[fact.Origin]uint64

// retire removes the origins of shards that no longer exist after a restore into fewer shards, and returns their keys.
func (f floor) retire(shardsOf func(subsystem string) int) map[uint64]bool {
	keys := map[uint64]bool{}
	for o, seq := range f {
		if seq == 0 && int(o.Shard) >= shardsOf(o.Subsystem) {
			keys[pb.OriginKey(o.String())] = true
			delete(f, o)
		}
	}
	return keys
}

// tests returns nucleic's part of the floor, for middle stores. Vaccine is left out, because doses decide no colour.
func (f floor) tests() (marks pb.Marks) {
	for o, seq := range f {
		if o.Subsystem == "nucleic" {
			marks = append(marks, pb.Mark{Origin: pb.OriginKey(o.String()), Seq: seq})
		}
	}
	return marks
}

// awaited is the current floor, prepared so that checking it costs each code little.
type awaited struct {
	floor   floor
	retired map[uint64]bool // from floor.retire
	tests   pb.Marks
	reached []atomic.Bool // by shard: the replica has the floor's facts
}

func (s *Service) await(facts map[fact.Origin]uint64) {
	retired := floor(facts).retire(s.Topology.ShardsOf)
	s.awaited.Store(&awaited{facts, retired, floor(facts).tests(), make([]atomic.Bool, s.Replica.Shards())})
}

// heard returns the node's Heard, or the zero time while the replica lacks facts of the floor.
func (s *Service) heard(shard int) time.Time {
	a := s.awaited.Load()
	if a.reached[shard].Load() {
		return s.Heard(shard)
	}
	for o, seq := range a.floor {
		if o.Subsystem == "display" && int(o.Shard) == shard && s.Replica.Marks(shard)[o].Seq < seq {
			return time.Time{}
		}
	}
	a.reached[shard].Store(true)
	return s.Heard(shard)
}
