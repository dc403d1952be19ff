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

// lookup is the kind of call that breakers know middle stores by.
const lookup = "lookup"

// Tests is where a process gets tests and doses: the middle stores, and its last-known copy.
type Tests struct {
	Source *source.Source
	kept   *source.Copy
}

// OpenTests follows the middle stores of the topology. It ignores a store that is below the floor.
func OpenTests(n *node.Base, floor func() pb.Marks) (*Tests, error) {
	n.Breakers.Fallback("people", "the next middle store")
	n.Breakers.Fallback(lookup, "the carrier's other middle store, the other carrier's, then the last-known copy")
	memory := int64(n.Config.MemoryMiB) << 20
	kept, err := source.OpenCopy(source.CopyConfig{
		Dir: filepath.Join(n.Config.Dir, "last-known"), FS: n.FS, MaxBytes: int64(n.Config.LastKnownMiB) << 20,
		CacheBytes: memory / 10, Clock: n.Clock, Logger: n.Log,
	})
	if err != nil {
		return nil, err
	}
	own, others := stores(n, n.Current())
	s, err := source.Open(source.Config{
		Caller: n.Calls, Guard: n.Breakers, Own: own, Others: others, Copy: kept, Floor: floor,
		StandingBytes: memory / 5, Busy: n.Web.Overloaded,
		Fell:  func() { n.Breakers.Fell(lookup) },
		Clock: n.Clock, Logger: n.Log, Metrics: n.Web.Metrics(),
	})
	if err != nil {
		return nil, errors.Join(err, kept.Close())
	}
	n.OnTopology(func(t *topology.Topology) { s.SetStores(stores(n, t)) })
	return &Tests{s, kept}, nil
}

// Close is called when no request is left. It may be called twice.
func (t *Tests) Close() error { return errors.Join(t.Source.Close(), t.kept.Close()) }

// stores lists the middle stores: those of this carrier first. Each
// process begins with another one, so that together they ask all of them.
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
	return turned(own, self.Ordinal), turned(others, self.Ordinal)
}

func turned(names []string, by int) []string {
	if len(names) == 0 {
		return nil
	}
	by %= len(names)
	return slices.Concat(names[by:], names[:by])
}

// CacheBytes sizes the caches of answers and of tokens. With those of the source and the stores,
// a large process fills about two thirds of its setting; the garbage collector needs the rest.
// An answer is reused for only a third of a second, so answers need little room.
func CacheBytes(memoryMiB int) (answers, tokens int64) {
	memory := int64(memoryMiB) << 20
	return memory / 64, max(memory/5, 64<<20)
}
