package backbone

import (
	"slices"
	"testing"

	"qianma/cluster/topology"
)

// Goal: hosts that have left leave gaps in the numbers, and those that stay are asked for the time.
func TestClockPeersOfAnyNumber(t *testing.T) {
	var b Backbone
	b.cfg.Carrier = "unicom"
	b.cfg.Province = &topology.Topology{Processes: []topology.Process{
		{Name: "unicom-nucleic-2", Carrier: "unicom", Ordinal: 2, Node: "a"},
		{Name: "unicom-nucleic-4", Carrier: "unicom", Ordinal: 4, Node: "b"},
		{Name: "unicom-display-2", Carrier: "unicom", Ordinal: 2, Node: "c"},
		{Name: "unicom-backbone-2", Carrier: "unicom", Ordinal: 2},
		{Name: "mobile-nucleic-1", Carrier: "mobile", Ordinal: 1, Node: "d"},
	}}
	if got := b.clockPeers(); !slices.Equal(got, []string{"unicom-nucleic-2", "unicom-display-2", "unicom-nucleic-4"}) {
		t.Error(got)
	}
}
