package footprint

import (
	"runtime"
	"runtime/debug"
)

// Cache is memory that a process can give up at any time.
type Cache interface {
	// Bytes estimates how much the cache holds.
	Bytes() int64
	// Resize sets the cache's bound, and evicts entries beyond it.
	Resize(bound int64)
}

const (
	// livePercent of a budget is for live objects. The rest is the collector's room to work in.
	livePercent = 55
	// cachePercentMin of a budget stays with the caches, however large the rest of the heap grows.
	cachePercentMin = 6
	// goroutineBytes is added to a budget for each goroutine. Nearly all of them serve a connection,
	// and a crowd's connections must not evict the caches that the crowd needs.
	goroutineBytes = 32 << 10
)

// Budget keeps a process within a size, by shrinking its caches as other live objects grow.
// If those objects alone outgrow the budget, the process grows towards the soft limit of Settle instead
// of collecting garbage continuously. A process has at most one Budget, used by one goroutine.
type Budget struct {
	bytes, softLimit int64
	caches           []Cache
	collections      uint64 // at the last adjustment
}

// NewBudget returns a budget whose caches get equal shares. Call it after Settle.
func NewBudget(mib int, caches ...Cache) *Budget {
	return &Budget{bytes: int64(mib) << 20, softLimit: debug.SetMemoryLimit(-1), caches: caches}
}

// Adjust resizes the caches and sets the collector's limit, if a collection has measured the heap
// since the last call. Call it about once a second.
func (b *Budget) Adjust() {
	collections := readMetric("/gc/cycles/total:gc-cycles")
	if collections == b.collections {
		return
	}
	b.collections = collections
	size, live := b.bytes+goroutineBytes*int64(runtime.NumGoroutine()), int64(readMetric(liveMetric))

	room := size*livePercent/100 - live
	for _, c := range b.caches {
		room += c.Bytes()
	}
	room = max(room, size*cachePercentMin/100)
	for _, c := range b.caches {
		c.Resize(room / int64(len(b.caches)))
	}

	needed := live*3/2 + int64(readMetric("/memory/classes/heap/stacks:bytes"))
	debug.SetMemoryLimit(min(max(size, needed), b.softLimit))
}
