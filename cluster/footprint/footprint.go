// Package footprint settles a process on its machine: how many processors it
// may use at once, how large its heap may grow, in which pages it lies, and how
// late its timers may be.
//
// Settle is called once, before the process serves. Unhurried is called by the process's parent.
// Both change only speed, never results. A setting that the machine does not support is skipped
// silently: a process without huge pages is slower, not wrong.
//
// Why. A province on one machine is two dozen processes on few cores. Each of
// them waking a second thread to look for work costs more than the work, and a
// heap in pages of 4 KiB faults once for each of them: either is worth a third
// more tests a second. A timer that is exact wakes a processor for itself alone.
package footprint

import (
	"runtime"
	"runtime/debug"
)

// Config bounds a process's share of its machine.
type Config struct {
	// Procs is how many processors run Go code at the same time. 0: as many as
	// there are.
	Procs int
	// HeapMiB is the soft limit of the heap in MiB. It must not be 0.
	HeapMiB int
}

// gcPercent lets the heap grow by three quarters between two collections. Stores keep their
// memtables and blocks in it (there is no C), so it turns over quickly, and to touch memory for the
// first time costs more than to collect garbage.
const gcPercent = 75

// files is how many descriptors a busy server has.
const files = 8192

// Settle applies the configuration.
func Settle(c Config) {
	if c.Procs > 0 {
		runtime.GOMAXPROCS(c.Procs)
	}
	debug.SetMemoryLimit(int64(c.HeapMiB) << 20)
	debug.SetGCPercent(gcPercent)
	hugePages(c.HeapMiB << 20)
	RoomForFiles(files)
}
