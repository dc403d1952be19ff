// Package memory derives a process's limits from its subsystem's memory setting. All sizes are MiB.
package memory

import (
	"qianma/cluster/catalog"
	"qianma/cluster/web"
)

// MinSetting is the lowest setting.
const MinSetting = 64

// SoftLimit is the size that the garbage collector keeps a process within, if it can.
func SoftLimit(subsystem string, setting int) int {
	if subsystem == catalog.Backbone {
		return setting
	}
	return max(setting, 256) + web.CrowdMiB
}

// HardLimit is the size above which a process is killed. A process that has outgrown its setting
// would outgrow it again after a restart, so it is killed only when it endangers the host: sizing
// keeps half of a host's RAM free of soft limits.
func HardLimit(subsystem string, setting, hostRAM int) int {
	return max(2*SoftLimit(subsystem, setting), hostRAM/2, 2048)
}
