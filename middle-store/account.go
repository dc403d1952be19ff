package middlestore

import (
	"slices"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/feed"
	"qianma/middle-store/middlestorepb"
)

// account is a snapshot of the store's replication progress.
type account struct {
	now    time.Time
	lags   []feed.Lag
	newest map[fact.Origin]time.Time // the commit time of each origin's newest applied block; survives restarts
}

// group is one subsystem at one carrier.
type group struct{ carrier, subsystem string }

// wanted is a group in the topology, with its number of shards.
type wanted struct {
	group
	shards int
}

// groupProgress is the combined progress of a group's origins.
type groupProgress struct {
	shards map[uint16]shardProgress // the newest incarnation of each shard
	behind uint64                   // the number of facts that are known to be missing
	newest time.Time
	// late is the oldest as-of time among the origins that are known to lack facts. The group never claims to
	// be fresher than this.
	late time.Time
}

// shardProgress is the progress of one incarnation of a shard.
type shardProgress struct {
	incarnation uint64
	asOf        time.Time
	confirmed   bool
}

// progressByGroup groups the origins' progress by carrier and subsystem.
func (a account) progressByGroup() map[group]*groupProgress {
	out := map[group]*groupProgress{}
	for i := range a.lags {
		l := &a.lags[i]
		g := group{l.Origin.Carrier, l.Origin.Subsystem}
		s := out[g]
		if s == nil {
			s = &groupProgress{shards: map[uint16]shardProgress{}}
			out[g] = s
		}
		s.add(a.asOf(l), a.dropIfFuture(a.newest[l.Origin]), l)
	}
	return out
}

// maxClockSkew is how far another machine's clock may run ahead of ours before its timestamps are ignored.
const maxClockSkew = 5 * time.Second

// dropIfFuture returns another machine's timestamp, or the zero time if it lies in the future. One of the clocks is
// then wrong, and the data would look fresh for as long as they differ.
func (a account) dropIfFuture(t time.Time) time.Time {
	if t.After(a.now.Add(maxClockSkew)) {
		return time.Time{}
	}
	return t
}

// asOf is like feed.Lag.AsOf, but ignores timestamps in the future.
func (a account) asOf(l *feed.Lag) time.Time {
	stamped, confirmed := a.dropIfFuture(l.Stamp), a.dropIfFuture(l.Confirmed)
	if confirmed.After(stamped) {
		return confirmed
	}
	return stamped
}

// add merges one origin's progress into s. The age of a shard is that of its newest
// incarnation, unless an older one is known to be incomplete here.
func (s *groupProgress) add(asOf, newest time.Time, l *feed.Lag) {
	if newest.After(asOf) {
		asOf = newest
	}
	if newest.After(s.newest) {
		s.newest = newest
	}
	if l.Known > l.Held {
		if s.behind == 0 || asOf.Before(s.late) {
			s.late = asOf
		}
		s.behind += l.Known - l.Held
	}
	if known, ok := s.shards[l.Origin.Shard]; !ok || l.Origin.Incarnation >= known.incarnation {
		s.shards[l.Origin.Shard] = shardProgress{l.Origin.Incarnation, asOf, !l.Confirmed.IsZero()}
	}
}

// asOf returns the time before which all of the group's facts are applied, which is the minimum over its
// shards. It returns the zero time if that is unknown for any shard.
func (s *groupProgress) asOf(shards int) time.Time {
	var oldest time.Time
	if len(s.shards) < shards {
		return oldest
	}
	first := true
	for _, l := range s.shards {
		if first || l.asOf.Before(oldest) {
			oldest, first = l.asOf, false
		}
	}
	if s.behind > 0 && s.late.Before(oldest) {
		return s.late
	}
	return oldest
}

// freshness reports how fresh each group's data is in this store. Unknown times stay zero, so that they do not look recent.
func (a account) freshness(want []wanted) []middlestorepb.Freshness {
	known := a.progressByGroup()
	out := make([]middlestorepb.Freshness, 0, len(want))
	for _, w := range want {
		f := middlestorepb.Freshness{Carrier: w.carrier, Subsystem: w.subsystem}
		if s := known[w.group]; s != nil {
			f.AsOf, f.Newest, f.Behind = millis(s.asOf(w.shards)), millis(s.newest), s.behind
		}
		out = append(out, f)
	}
	return out
}

func millis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

// complete reports whether the store has caught up: each group's own carrier has confirmed that no facts are
// missing. If waitIsOver is set, the wait for unreachable carriers is over. It is then enough that one carrier has
// confirmed each subsystem, and that no facts are known to be missing.
func (a account) complete(want []wanted, waitIsOver bool) bool {
	known := a.progressByGroup()
	confirmed, unconfirmed := map[string]bool{}, map[string]bool{}
	for _, w := range want {
		switch s := known[w.group]; {
		case s != nil && s.behind > 0:
			return false
		case s != nil && s.confirmed(w.shards):
			confirmed[w.subsystem] = true
		default:
			unconfirmed[w.subsystem] = true
		}
	}
	for sub := range unconfirmed {
		if !waitIsOver || !confirmed[sub] {
			return false
		}
	}
	return true
}

// behind reports whether facts are known to be missing.
func (a account) behind() bool {
	return slices.ContainsFunc(a.lags, func(l feed.Lag) bool { return l.Known > l.Held })
}

func (s *groupProgress) confirmed(shards int) bool {
	for _, l := range s.shards {
		if !l.confirmed {
			return false
		}
	}
	return len(s.shards) >= shards
}
