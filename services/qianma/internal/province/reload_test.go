package province

import (
	"os"
	"path/filepath"
	"testing"

	"qianma/cluster/topology"
)

// startedWithSample is programs/PROCESS.topology as release 0.3 writes it.
const startedWithSample = `{"province":"guizhou","carriers":["unicom","mobile"],"shards":{"nucleic":1},"processes":[
{"name":"unicom-nucleic-1","carrier":"unicom","subsystem":"nucleic","ordinal":1,"http":"127.0.0.1:7110","node":"127.0.0.1:7111"}],
"placements":[{"carrier":"unicom","subsystem":"nucleic","version":2,"holders":[["unicom-nucleic-1"]]}],"move_mib_per_s":8}`

// A supervisor finds the file of an earlier one. A newer map needs no restart, unless the file is gone.
func TestTheTopologyOfAStartIsReadAgain(t *testing.T) {
	h := &Tenant{Layout: Layout(t.TempDir())}
	p := topology.Process{Name: "unicom-nucleic-1", Carrier: "unicom", Subsystem: "nucleic"}
	file := h.join("programs", "unicom-nucleic-1.topology")
	for path, text := range map[string]string{file: startedWithSample, h.Program(p.Name): "", h.Config(p): "{}"} {
		must(t, os.MkdirAll(filepath.Dir(path), 0o700))
		must(t, os.WriteFile(path, []byte(text), 0o600))
	}
	basis, err := h.startupDigest(p, file)
	must(t, err)
	must(t, os.WriteFile(h.started(p.Name), []byte(basis), 0o600))
	h.Topology, err = topology.Load(file)
	must(t, err)
	for _, version := range []uint64{1, 3} {
		if h.Topology.Placements[0].Version = version; h.Reloads(p) != (version == 3) || h.Topology.MoveMiB != 8 {
			t.Errorf("to %+v: reloads %v", h.Topology, h.Reloads(p))
		}
	}
	if must(t, os.Remove(file)); h.Reloads(p) {
		t.Error("it reloads, and nobody knows with what it started")
	}
}
