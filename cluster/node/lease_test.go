package node

import (
	"testing"

	"qianma/cluster/replica"
	"qianma/cluster/topology"
	"qianma/cluster/web"
)

// Goal: nobody gives up leading before its followers give it up, but where its
// word is taken for how old a code may be. Method: what replica is opened with.
func TestWhoWritesLeadsForAsLongAsItsFollowersWait(t *testing.T) {
	tuning := func(subsystem string) replica.Tuning {
		n := Node{Base: &Base{Config: Config{Subsystem: subsystem}, Topology: &topology.Topology{}, Web: &web.Server{}}}
		return n.replicaConfig(nil).Tuning
	}
	for _, subsystem := range []string{"nucleic", "vaccine"} {
		if got := tuning(subsystem); got.Lease != got.Election || got.Election <= replica.Heartbeat {
			t.Errorf("%s: a leader steps down after %s, its followers stand after %s", subsystem, got.Lease, got.Election)
		}
	}
	if got := tuning("display"); got.Lease != 0 || got.Election != 0 {
		t.Errorf("display: a leader that is cut off counts as in touch for %s, and its followers wait for %s", got.Lease, got.Election)
	}
}
