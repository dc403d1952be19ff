package province

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/internal/memory"
)

// MemoryLimit returns a process's hard memory limit in bytes, according to its configuration file. It returns 0 if the
// file cannot be read.
func (l Layout) MemoryLimit(p topology.Process, hostMiB int) int64 {
	var c config
	raw, err := os.ReadFile(l.Config(p))
	if err != nil || json.Unmarshal(raw, &c) != nil {
		return 0
	}
	return int64(memory.HardLimit(p.Subsystem, c.MemoryMiB, hostMiB)) << 20
}

func validateMemory(settings map[string]int) error {
	for subsystem, mib := range settings {
		if !slices.Contains(catalog.Names(), subsystem) {
			return problem.New(problem.Invalid, subsystem+" is no subsystem", "--memory takes "+And(catalog.Names()))
		}
		if mib < memory.MinSetting {
			return problem.New(problem.Invalid, fmt.Sprintf("%d MiB are too little for %s", mib, subsystem), fmt.Sprintf("give %d or more", memory.MinSetting))
		}
	}
	return nil
}
