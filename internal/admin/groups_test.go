package admin

import (
	"encoding/json"
	"testing"

	"qianma/cluster/topology"
)

func TestACopyThatIsBeingFilledDoesNotSpeakForItsShard(t *testing.T) {
	w := &World{Topology: &topology.Topology{Processes: []topology.Process{{Name: "new", Carrier: "unicom", Subsystem: "nucleic"}}}}
	w.Topology.Place("unicom", "nucleic", [][]string{{"new"}})
	for said, unheard := range map[string]int{`{"shards":[{"applied":9}]}`: 0, `{"shards":[{"applied":9}],"moving":[0]}`: 1} {
		var m Marks
		err := json.Unmarshal([]byte(said), &m)
		if got := w.Unheard("", "nucleic", map[string]Marks{"new": m}); err != nil || len(got) != unheard {
			t.Errorf("%s: %v, %v", said, got, err)
		}
	}
}
