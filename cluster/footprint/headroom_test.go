package footprint

import (
	"runtime"
	"runtime/debug"
	"testing"
)

func TestHeadroomPutsOffTheNextCollection(t *testing.T) {
	Settle(Config{HeapMiB: 256})
	Headroom(32)
	t.Cleanup(func() { ballast = nil })
	runtime.GC()
	var heap runtime.MemStats
	runtime.ReadMemStats(&heap)
	if free := (heap.NextGC - heap.HeapAlloc) >> 20; free < 20 {
		t.Errorf("the next collection comes after %d MiB", free)
	}
	if limit := debug.SetMemoryLimit(-1) >> 20; limit != 256+32 {
		t.Errorf("the limit is %d MiB: the ballast must not count against it", limit)
	}
}
