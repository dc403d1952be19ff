package node

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/topology"
)

// A province was made from one backup, loses its facts, and gets an older backup. It must wait only for the older
// backup's facts, also after a restart. Other subsystems keep their numbers.
func TestAnOlderBackupLowersWhatIsExpected(t *testing.T) {
	cfg := Config{Dir: t.TempDir(), Topology: filepath.Join(t.TempDir(), "topology.json")}
	words, other := fact.Origin{Carrier: "unicom", Subsystem: "words"}.String(), fact.Origin{Carrier: "unicom", Subsystem: "other"}.String()
	first, errFirst := json.Marshal(map[string]uint64{words: 9, other: 9})
	older, errOlder := json.Marshal(member.Expect{Subsystem: "words", Facts: map[string]uint64{words: 5, other: 5}})
	var running, restarted expected
	if err := errors.Join(errFirst, errOlder, os.WriteFile(filepath.Join(cfg.Dir, topology.RestoredFile), first, 0o600), running.open(cfg)); err != nil {
		t.Fatal(err)
	}
	_, err := running.serve(t.Context(), older)
	if err = errors.Join(err, restarted.open(cfg)); err != nil {
		t.Fatal(err)
	}
	for _, e := range []*expected{&running, &restarted} {
		if got := e.byName(); !maps.Equal(got, map[string]uint64{words: 5, other: 9}) {
			t.Errorf("expects %v", got)
		}
	}
}
