package reshard

import (
	"maps"
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/nucleic/nucleicpb"
	"qianma/vaccine/vaccinepb"
)

// These values stand in for a shard number.
const (
	everywhere = nucleicpb.EveryShard
	nowhere    = everywhere - 1
)

// homes has, for each subsystem, a function that returns a fact's shard for a given number of shards. Display has no
// entry: each of its processes holds all shards, so more shards add no capacity.
var homes = map[string]func(fact []byte, shards int) (shard int, ok bool){
	catalog.Nucleic: func(raw []byte, shards int) (int, bool) {
		var f nucleicpb.Fact
		_, _ = f.Decode(raw) // an undecodable fact has no kind, so Home reports false
		return f.Home(func(name []byte) int { return machine.ShardOfName(name, shards) })
	},
	catalog.Vaccine: func(raw []byte, shards int) (int, bool) {
		f, err := vaccinepb.Decode(raw)
		person, ok := f.Home()
		return machine.ShardOfKey(person[:], shards), ok && err == nil
	},
}

// Subsystems returns the subsystems whose number of shards can change.
func Subsystems() []string { return slices.Sorted(maps.Keys(homes)) }

func homeOf(subsystem string, fact []byte, shards int) (shard int, ok bool) {
	if !retention.Is(fact) {
		return homes[subsystem](fact, shards)
	}
	// Drop votes. A vote here is a copy of display's vote with the watermarks of the old shard, so it would allow a
	// sweep before the new shard is complete. Each shard copies the vote again after the restore.
	if _, ok := retention.DecodeVote(fact); ok {
		return nowhere, true
	}
	_, ok = retention.DecodeErasure(fact)
	return everywhere, ok
}
