package footprint

import (
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
)

// fullCache always holds as many whole MiB as its bound allows.
type fullCache struct{ blocks [][]byte }

func (c *fullCache) Bytes() int64 { return int64(len(c.blocks)) << 20 }

func (c *fullCache) Resize(bound int64) {
	for c.Bytes() < bound {
		c.blocks = append(c.blocks, make([]byte, 1<<20))
	}
	c.blocks = slices.Delete(c.blocks, int(bound>>20), len(c.blocks))
}

func TestCachesGetWhatTheRestOfTheHeapLeaves(t *testing.T) {
	t.Parallel() // runs after the test of huge pages, which needs a heap that has not grown yet
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(200 << 20))
	var rest fullCache
	budget := NewBudget(100, new(fullCache), new(fullCache))
	isNear := func(got, want int64) bool { return max(got-want, want-got) <= 4 }
	for _, want := range []struct{ restMiB, liveMiB, limitMiB int64 }{
		{0, 55, 100},
		{40, 55, 100},
		{80, 86, 130},   // the caches are at their minimum
		{150, 156, 200}, // and the process is at its soft limit
		{0, 55, 100},
	} {
		rest.Resize(want.restMiB << 20)
		for range 2 {
			runtime.GC()
			budget.Adjust()
		}
		live, limit := int64(readMetric(liveMetric)>>20), debug.SetMemoryLimit(-1)>>20
		if !isNear(live, want.liveMiB) || !isNear(limit, want.limitMiB) {
			t.Errorf("%d MiB are live under a limit of %d, want %+v", live, limit, want)
		}
	}
	runtime.KeepAlive(&rest)
}
