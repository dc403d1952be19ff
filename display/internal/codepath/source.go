package codepath

import (
	"errors"
	"path/filepath"
	"slices"

	"qianma/cluster/node"
	"qianma/cluster/topology"
	"qianma/display/source"
	pb "qianma/middle-store/middlestorepb"
)

// lookupBreaker is the name under which the circuit breakers track lookups in middle stores.
const lookupBreaker = "lookup"

// Tests is where a process gets tests and doses: the middle stores, and its last-known copy.
type Tests struct {
	Source    *source.Source
	lastKnown *source.Copy
}

// OpenTests opens the last-known copy and connects to the middle stores, following changes of the topology.
// It ignores a store whose watermarks are below floor, because that store has lost data.
func OpenTests(n *node.Base, floor func() pb.Marks) (*Tests, error) {
	n.Breakers.Fallback("people", "the next middle store")
	n.Breakers.Fallback(lookupBreaker, "the carrier's other middle store, the other carrier's, then the last-known copy")
	memory := int64(n.Config.MemoryMiB) << 20
	lastKnown, err := source.OpenCopy(source.CopyConfig{
		Dir: filepath.Join(n.Config.Dir, "last-known"), FS: n.FS, MaxBytes: int64(n.Config.LastKnownMiB) << 20,
		CacheBytes: memory / 10, Clock: n.Clock, Logger: n.Log,
	})
	if err != nil {
		return nil, err
	}
	own, others := stores(n, n.Current())
	s, err := source.Open(source.Config{
		Caller: n.Calls, Guard: n.Breakers, Own: own, Others: others, Copy: lastKnown, Floor: floor,
		Busy:  n.Web.Overloaded,
		Fell:  func() { n.Breakers.Fell(lookupBreaker) },
		Clock: n.Clock, Logger: n.Log, Metrics: n.Web.Metrics(),
	})
	if err != nil {
		return nil, errors.Join(err, lastKnown.Close())
	}
	n.OnTopology(func(t *topology.Topology) { s.SetStores(stores(n, t)) })
	return &Tests{s, lastKnown}, nil
}

// Close closes the source and the last-known copy. Call it after the last request has ended. It may be
// called twice.
func (t *Tests) Close() error { return errors.Join(t.Source.Close(), t.lastKnown.Close()) }

// stores returns the middle stores of this carrier and of the other carriers. Each list is rotated by the
// process's ordinal, so that the processes spread their load over all stores.
func stores(n *node.Base, t *topology.Topology) (own, others []string) {
	self, _ := t.Find(n.Config.Name)
	for _, p := range t.Select(n.Config.Carrier, "middlestore") {
		own = append(own, p.Name)
	}
	for _, carrier := range t.Others(n.Config.Carrier) {
		for _, p := range t.Select(carrier, "middlestore") {
			others = append(others, p.Name)
		}
	}
	return rotated(own, self.Ordinal), rotated(others, self.Ordinal)
}

func rotated(names []string, by int) []string {
	if len(names) == 0 {
		return nil
	}
	by %= len(names)
	return slices.Concat(names[by:], names[:by])
}

// CacheBytes sizes the caches of answers and of tokens. Together with the caches of the source and the stores, they fill
// about two thirds of a large process's memory; the garbage collector needs the rest. An answer is reused for only a
// third of a second, so answers need little room.
func CacheBytes(memoryMiB int) (answers, tokens int64) {
	memory := int64(memoryMiB) << 20
	return memory / 64, max(memory/5, 64<<20)
}
