package admin

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/topology"
)

// Groups are all raft groups of a province.
func Groups(t *topology.Topology) (out []Group) {
	for _, carrier := range t.Carriers {
		for _, subsystem := range t.Replicated() {
			for shard := range t.ShardsOf(subsystem) {
				out = append(out, Group{carrier, subsystem, shard})
			}
		}
	}
	return out
}

// Voters are the processes that should have a vote in the group.
func (g Group) Voters(t *topology.Topology) []topology.Process {
	return slices.DeleteFunc(t.Holders(g.Carrier, g.Subsystem, g.Shard), func(p topology.Process) bool { return p.Nonvoter })
}

// Placed reports whether a placement map assigns the group to a subset of its subsystem's processes.
func (g Group) Placed(t *topology.Topology) bool {
	_, placed := t.Placement(g.Carrier, g.Subsystem)
	return placed
}

// Name returns the group's name for messages. Shards that are not placed share their voters, and so share a name.
func (g Group) Name(t *topology.Topology) string {
	if g.Placed(t) {
		return fmt.Sprintf("shard %d of %s at %s", g.Shard, g.Subsystem, g.Carrier)
	}
	return g.Subsystem + " at " + g.Carrier
}

// ShardWords is "shard 1", or "shards 1, 4".
func ShardWords(shards []int) string {
	var numbers []string
	for _, shard := range shards {
		numbers = append(numbers, strconv.Itoa(shard))
	}
	if len(shards) == 1 {
		return "shard " + numbers[0]
	}
	return "shards " + strings.Join(numbers, ", ")
}

// Unheard lists the shards of a subsystem for which no process at a carrier ("" for any) has reported watermarks. A replica
// that is being resynchronised, or was left behind by a move, does not count.
func (w *World) Unheard(carrier, subsystem string, told map[string]Marks) (shards []int) {
	for shard := range w.Topology.ShardsOf(subsystem) {
		speaks := func(p topology.Process) bool {
			m, answers := told[p.Name]
			return answers && !slices.Contains(m.Moving, shard) && (!Group{p.Carrier, subsystem, shard}.Placed(w.Topology) ||
				slices.ContainsFunc(m.Shards, func(s Shard) bool { return s.Shard == shard && s.Applied > 0 }))
		}
		if !slices.ContainsFunc(w.Topology.Select(carrier, subsystem), speaks) {
			shards = append(shards, shard)
		}
	}
	return shards
}

// Leaders returns the leader of each shard of a carrier's subsystem, as reported by the most members.
func (w *World) Leaders(ctx context.Context, carrier, subsystem string) map[int]string {
	type claim struct {
		shard  int
		leader string
	}
	votes, best := map[claim]int{}, map[int]string{}
	for _, p := range w.Topology.Select(carrier, subsystem) {
		m, _ := w.Marks(ctx, p.Name) // an unreachable process names no leader
		for _, s := range m.Shards {
			if c := (claim{s.Shard, s.Leader}); c.leader != "" {
				if votes[c]++; votes[c] > votes[claim{s.Shard, best[s.Shard]}] {
					best[s.Shard] = s.Leader
				}
			}
		}
	}
	return best
}
