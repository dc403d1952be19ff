package placement

import (
	"math"
	"slices"
)

// network finds a minimum-cost flow by successive shortest paths. Every edge carries one unit.
type network struct {
	vertices int
	edges    []edge // the edges i and i^1 are each other's reverse
}

type edge struct {
	from, to int
	cost     int64
	free     bool
}

func (g *network) vertex() int {
	g.vertices++
	return g.vertices - 1
}

func (g *network) edge(from, to int, cost int64) int {
	g.edges = append(g.edges, edge{from, to, cost, true}, edge{to, from, -cost, false})
	return len(g.edges) - 2
}

// addRisingEdges adds n parallel edges with the costs 0, step, 2*step and so on.
func (g *network) addRisingEdges(from, to, n int, step int64) {
	for i := range int64(n) {
		g.edge(from, to, i*step)
	}
}

// augment sends one more unit along the cheapest path (Bellman-Ford), if there is one.
func (g *network) augment(source, sink int) bool {
	const unreached = math.MaxInt64
	cost, viaEdge := slices.Repeat([]int64{unreached}, g.vertices), make([]int, g.vertices)
	cost[source] = 0
	for cheaper := true; cheaper; {
		cheaper = false
		for i, e := range g.edges {
			if e.free && cost[e.from] != unreached && cost[e.from]+e.cost < cost[e.to] {
				cost[e.to], viaEdge[e.to], cheaper = cost[e.from]+e.cost, i, true
			}
		}
	}
	if cost[sink] == unreached {
		return false
	}
	for v := sink; v != source; v = g.edges[viaEdge[v]].from {
		g.edges[viaEdge[v]].free, g.edges[viaEdge[v]^1].free = false, true
	}
	return true
}
