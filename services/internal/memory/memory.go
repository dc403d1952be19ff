// Package memory derives a process's limits from its subsystem's memory setting. All sizes are MiB.
package memory

import (
	"qianma/cluster/catalog"
	"qianma/cluster/web"
)

// MinSetting is the lowest setting.
const MinSetting = 64

// SoftLimit returns the size within which the garbage collector tries to keep a process.
func SoftLimit(subsystem string, setting int) int {
	if subsystem == catalog.Backbone {
		return setting
	}
	return max(setting, 256) + web.CrowdMiB
}

// HardLimit returns the size above which a process is killed. A process that has outgrown its setting would do so again
// after a restart, so it is killed only when it endangers the host. Sizing keeps the soft limits within half of a
// host's RAM.
func HardLimit(subsystem string, setting, hostRAM int) int {
	return max(2*SoftLimit(subsystem, setting), hostRAM/2, 2048)
}
