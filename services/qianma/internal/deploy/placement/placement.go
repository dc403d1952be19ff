// Package placement decides which of a carrier's processes hold each shard.
//
// The placement is optimal for three goals, in order of priority: a shard's replicas are in different racks; all
// processes hold equally many replicas; as few replicas as possible move. A placement that is already optimal therefore
// stays unchanged. Place is a pure, deterministic function.
package placement

import "slices"

// Node is a process that can hold shards.
type Node struct {
	Name string
	Rack string // "" means that the node shares its rack with no other node
}

// Place returns the holders of each shard: up to replicas nodes, with the preferred leader first. current has each
// shard's present holders in the same form, and is empty for a new shard.
func Place(nodes []Node, replicas int, current [][]string) [][]string {
	holders := assign(nodes, min(replicas, len(nodes)), current, func(int, string) bool { return true })
	leading := make([][]string, len(current))
	for shard, names := range current {
		leading[shard] = names[:min(1, len(names))]
	}
	leaders := assign(nodes, min(1, len(nodes)), leading, func(shard int, name string) bool { return slices.Contains(holders[shard], name) })
	for shard, names := range holders {
		order := slices.Concat(leaders[shard], current[shard], names)
		slices.SortFunc(names, func(a, b string) int { return slices.Index(order, a) - slices.Index(order, b) })
	}
	return holders
}

// assign gives each shard n of its allowed nodes. It solves a minimum-cost flow from shards through racks to nodes, in
// which each further replica in a rack, or on a node, costs more than the previous one.
func assign(nodes []Node, n int, current [][]string, allowed func(shard int, name string) bool) [][]string {
	total := int64(n * len(current))
	perLoad := total + 1                   // costs more than moving every replica
	perRack := perLoad * (total*total + 1) // costs more than putting every replica on one node
	var g network
	source, sink := g.vertex(), g.vertex()
	nodeVertex := make([]int, len(nodes))
	for i := range nodes {
		nodeVertex[i] = g.vertex()
		g.addRisingEdges(nodeVertex[i], sink, len(current), perLoad)
	}
	type choice struct{ shard, node, edge int }
	var choices []choice
	for shard, held := range current {
		from, racks := g.vertex(), map[string]int{}
		g.addRisingEdges(source, from, n, 0)
		racks[""] = from
		for i, node := range nodes {
			if !allowed(shard, node.Name) {
				continue
			}
			if _, known := racks[node.Rack]; !known {
				racks[node.Rack] = g.vertex()
				g.addRisingEdges(from, racks[node.Rack], n, perRack)
			}
			moves := int64(1)
			if slices.Contains(held, node.Name) {
				moves = 0
			}
			choices = append(choices, choice{shard, i, g.edge(racks[node.Rack], nodeVertex[i], moves)})
		}
	}
	for g.augment(source, sink) {
	}
	out := make([][]string, len(current))
	for _, c := range choices {
		if !g.edges[c.edge].free {
			out[c.shard] = append(out[c.shard], nodes[c.node].Name)
		}
	}
	return out
}
