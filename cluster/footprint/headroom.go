package footprint

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// busyRate is the bytes that a process allocates in a second while it serves a crowd.
	busyRate = 2 << 20
	// startTime is how long a process allocates that fast only because it is starting.
	startTime = 10 * time.Second
)

// Headroom lets the heap grow by at least so many MiB between two collections while the process is
// busy. A small heap would be collected many times a second, just when no processor is free. An
// idle process keeps its small heap. Headroom is called once, after Settle.
func Headroom(mib int) {
	h := &headroom{bytes: uint64(mib) << 20}
	time.AfterFunc(startTime, func() {
		h.collectedAt, h.allocated = time.Now(), readMetric(allocatedMetric)
		h.awaitCollection()
	})
}

const allocatedMetric, liveMetric = "/gc/heap/allocs:bytes", "/gc/heap/live:bytes"

// headroom sets the collector's percentage after each collection.
type headroom struct {
	bytes       uint64
	collectedAt time.Time
	allocated   uint64 // until then
}

// awaitCollection leaves an unreachable object, whose cleanup runs after the next collection.
func (h *headroom) awaitCollection() {
	runtime.AddCleanup(new(*byte), func(h *headroom) {
		h.collected()
		h.awaitCollection()
	}, h)
}

func (h *headroom) collected() {
	allocated := readMetric(allocatedMetric)
	rate := float64(allocated-h.allocated) / time.Since(h.collectedAt).Seconds()
	h.collectedAt, h.allocated = time.Now(), allocated
	percent := gcPercent
	if rate >= busyRate {
		percent = max(percent, int(100*h.bytes/max(readMetric(liveMetric), 4<<20)))
	}
	debug.SetGCPercent(percent)
}

func readMetric(name string) uint64 {
	sample := []metrics.Sample{{Name: name}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
