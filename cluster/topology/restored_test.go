package topology_test

import (
	"maps"
	"testing"

	"qianma/cluster/topology"
)

func TestTheRestoredFileOfRelease03IsRead(t *testing.T) {
	got, err := topology.ReadRestored("testdata")
	want := map[string]uint64{"mobile/display/1/18c2f0a1b2c3d4e5": 7, "unicom/nucleic/0/1f": 300}
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
}
