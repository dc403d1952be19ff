package backup

import (
	"strings"
	"testing"

	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

func TestASilentHostIsNotAskedForEachProcess(t *testing.T) {
	process := topology.Process{Name: "mobile-nucleic-1", Node: "127.0.0.1:1"}
	backup := &backupRun{
		w:     &admin.World{Topology: &topology.Topology{Processes: []topology.Process{process}}},
		hosts: []fleet.Holding{{Host: province.Host{Processes: []string{process.Name}}}},
	}
	asked, _, err := backup.readRecords(t.Context(), stateReader{layout: province.Layout(t.TempDir())}, map[string][]byte{})
	if err != nil || len(asked) > 0 || !strings.Contains(strings.Join(backup.notes, ""), process.Name) {
		t.Errorf("asked %v, noted %q: %v", asked, backup.notes, err)
	}
}
