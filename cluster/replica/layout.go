package replica

import (
	"cmp"
	"slices"
	"time"
)

// Layout lists the processes and the shards that each should hold. It may be replaced while a
// replica runs, but a Layout that was passed to a replica must not be modified.
type Layout struct {
	Peers     []string // as in Config
	Others    []string // as in Config
	Nonvoters []string // processes beside Peers that follow every shard without a vote

	// Version is the version of Holders, and never decreases. 0 means that every process holds
	// every shard.
	Version uint64
	// Holders are the Peers that are to hold each shard. The first leads while it can.
	Holders [][]string
	// MoveRate is the bytes a second at which a shard is sent to a new holder; 0: 64 MiB.
	MoveRate int64
}

func (l *Layout) placed() bool { return l.Version > 0 }

func (l *Layout) holders(shard int) []string {
	if l.placed() {
		return l.Holders[shard]
	}
	return l.Peers
}

func (l *Layout) covers(shards int) bool {
	return !l.placed() || len(l.Holders) == shards && !slices.ContainsFunc(l.Holders, func(names []string) bool { return len(names) == 0 })
}

// round returns the interval between two messages of a busy writer. Where processes hold only some
// shards, each forwards to each leader, so more processes batch for longer: up to twice as long.
func (l *Layout) round(gather time.Duration) time.Duration {
	if l == nil || !l.placed() || len(l.Peers) <= len(l.Holders[0]) {
		return gather
	}
	return gather * time.Duration(12+min(len(l.Peers), 12)) / 12
}

// compareLeaders orders two processes by their preference as leader of a shard. Without a
// placement, each shard begins at another process, so that the leaders are spread.
func (l *Layout) compareLeaders(shard int, a, b string) int {
	names, first := l.holders(shard), 0
	if !l.placed() {
		first = shard
	}
	place := func(name string) int {
		if i := slices.Index(names, name); i >= 0 {
			return (i + len(names) - first%len(names)) % len(names)
		}
		return len(names)
	}
	return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a, b))
}

// wants reports whether a process is to have a copy of a shard.
func (l *Layout) wants(shard int, name string) bool {
	return !l.placed() || slices.Contains(l.Holders[shard], name) || l.isNonvoter(name)
}

func (l *Layout) isNonvoter(name string) bool { return slices.Contains(l.Nonvoters, name) }

// union has each name once, in the order of the lists.
func union(lists ...[]string) (out []string) {
	for _, name := range slices.Concat(lists...) {
		if name != "" && !slices.Contains(out, name) {
			out = append(out, name)
		}
	}
	return out
}
