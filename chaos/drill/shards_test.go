package drill

import (
	"fmt"
	"strings"
	"testing"

	"qianma/chaos/fault"
	"qianma/cluster/topology"
	"qianma/internal/admin"
)

// Goal: targets and quorums go by shard. Six processes hold two shards, and share none.
func TestQuorumsOfPlacedShards(t *testing.T) {
	w := &admin.World{Topology: &topology.Topology{Carriers: []string{"unicom"}, Shards: map[string]int{"nucleic": 2}}}
	for i, name := range strings.Split("abcdef", "") {
		w.Topology.Processes = append(w.Topology.Processes, topology.Process{Name: name, Carrier: "unicom", Subsystem: "nucleic", Ordinal: i})
	}
	w.Topology.Place("unicom", "nucleic", [][]string{{"a", "b", "c"}, {"d", "e", "f"}})
	for target, want := range map[string]string{"all(nucleic/1@unicom)": "3 [shard 1 of nucleic at unicom]", "minority(nucleic@unicom)": "1 []"} {
		found, err := fault.Find(t.Context(), w, target, 1)
		if _, lost := RemainingVoters(w, found.Names()); err != nil || fmt.Sprint(len(found.Processes), lost) != want {
			t.Errorf("%s is %v, and costs %v: %v", target, found.Names(), lost, err)
		}
	}
	if _, err := fault.Find(t.Context(), w, "all(nucleic/2@unicom)", 1); err == nil {
		t.Error("a third shard was found")
	}
}

// Goal: drills of a whole cluster run when it has grown, and take no second one.
func TestDrillsOfClustersThatHaveGrown(t *testing.T) {
	w := &admin.World{Topology: &topology.Topology{Carriers: []string{"unicom", "mobile"}}}
	for i := range 14 {
		w.Topology.Processes = append(w.Topology.Processes, topology.Process{Name: fmt.Sprint(i), Carrier: w.Topology.Carriers[i/7], Subsystem: "nucleic"})
	}
	d, err := Load("rolling-restart")
	if err != nil {
		t.Fatal(err)
	}
	names := topology.Names(w.Topology.Processes)
	for _, n := range []int{7, 8} {
		if err := d.admit(w, fault.Plan{Targets: names[:n], Down: names[:1]}, nil); (err == nil) != (n == 7) {
			t.Errorf("%d processes: %v", n, err)
		}
	}
}
