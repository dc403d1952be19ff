package footprint

import (
	"runtime"
	"testing"
	"time"
)

func TestOnlyABusyProcessGetsHeadroom(t *testing.T) {
	Settle(Config{HeapMiB: 256}) // which allocates as much as a crowd does
	runtime.GC()
	freeMiB := func() uint64 { return (readMetric("/gc/heap/goal:bytes") - readMetric(liveMetric)) >> 20 }
	h := headroom{bytes: 32 << 20, collectedAt: time.Now()}
	if h.collected(); freeMiB() < 20 {
		t.Errorf("a busy process collects again after %d MiB", freeMiB())
	}
	h.collectedAt = time.Now().Add(-time.Minute)
	if h.collected(); freeMiB() > 8 {
		t.Errorf("an idle process collects again after %d MiB", freeMiB())
	}
}
