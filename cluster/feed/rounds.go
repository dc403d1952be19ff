package feed

import "time"

// Most of a message's cost does not depend on its size: it wakes two processes, and a publication also costs
// several fsyncs. The feeds of a subsystem with many shards therefore act together, when a round begins by their
// clocks. They then share wake-ups, packets and the fsyncs of the raft log. A wrong clock costs one round at most.

const (
	manyShards = 4
	// round is three times that of raft's writers.
	round = 240 * time.Millisecond
)

// RoundFor returns the Round of the publishers and followers of a subsystem with so many shards.
func RoundFor(shards int) time.Duration {
	if shards < manyShards {
		return 0
	}
	return round
}

// untilNext is the time until the next multiple of a period.
func untilNext(now time.Time, period time.Duration) time.Duration {
	return now.Truncate(period).Add(period).Sub(now)
}

// watchDelay is the time until the follower next asks its sources how far they are.
func (f *Follower) watchDelay() time.Duration {
	pace := f.pace()
	if f.cfg.Round == 0 {
		return pace
	}
	return untilNext(f.cfg.Clock.Now(), max(f.cfg.Round, pace.Truncate(f.cfg.Round)))
}
