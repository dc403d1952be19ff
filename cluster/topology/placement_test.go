package topology

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func placedProvince(processes, shards int) *Topology {
	t := &Topology{Carriers: []string{"unicom"}, Shards: map[string]int{"nucleic": shards}}
	for i := range processes {
		t.Processes = append(t.Processes, Process{Name: fmt.Sprint("n", i), Carrier: "unicom", Subsystem: "nucleic", Ordinal: i + 1})
	}
	t.Place("unicom", "nucleic", Spread(Names(t.Processes), shards))
	return t
}

func TestSpreadIsEven(t *testing.T) {
	for _, n := range []int{1, 3, 4, 6, 12} {
		top, leads := placedProvince(n, 12), map[string]int{}
		for shard := range 12 {
			leads[top.Holders("unicom", "nucleic", shard)[0].Name]++
		}
		for _, p := range top.Processes {
			if held := top.ShardsAt(p); len(held) != 12*min(Copies, n)/n || leads[p.Name] != 12/n || top.Validate() != nil {
				t.Errorf("%s of %d holds %v and leads %d: %v", p.Name, n, held, leads[p.Name], top.Validate())
			}
		}
	}
}

func TestAStoredMapIsRead(t *testing.T) {
	top := placedProvince(3, 2)
	err := json.Unmarshal([]byte(`{"placements":[{"carrier":"unicom","subsystem":"nucleic","version":7,"holders":[["n0"],["n2","n1"]]}]}`), top)
	if got := Names(top.Holders("unicom", "nucleic", 1)); err != nil || top.Placements[0].Version != 7 || !slices.Equal(got, []string{"n2", "n1"}) {
		t.Errorf("%v, %v", got, err)
	}
}

func TestWrongMapsAreRefused(t *testing.T) {
	place := func(holders ...[]string) func(*Topology) {
		return func(t *Topology) { t.Place("unicom", "nucleic", holders) }
	}
	for _, c := range []struct {
		change func(*Topology)
		want   string
	}{
		{place([]string{"n3"}), "<nil>"},
		{place(), "0 shards of 1"},
		{place([]string{}), "nobody holds"},
		{place([]string{"n1", "n1"}), "stands twice"},
		{place([]string{"n9"}), "not one of its voting"},
		{func(t *Topology) { t.Processes[0].Nonvoter = true }, "not one of its voting"},
		{func(t *Topology) { t.Place("unicom", "display", [][]string{{"n1"}}) }, "holds everything"},
		{func(t *Topology) { t.Placements = nil }, "a version above 1"},
		{func(t *Topology) { t.Placements[0].Holders[0][0] = "n3" }, "a version above 1"},
		{func(t *Topology) { *t = *placedProvince(4, 2) }, "another number of shards"},
	} {
		next := placedProvince(4, 1)
		c.change(next)
		if got := fmt.Sprint(errors.Join(next.Validate(), next.Follows(placedProvince(4, 1)))); !strings.Contains(got, c.want) {
			t.Errorf("%s, want %q", got, c.want)
		}
	}
}
