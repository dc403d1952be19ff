package store

import (
	"sync/atomic"
	"time"

	"qianma/middle-store/fold"
)

// Metrics explain what lookups cost. The counts are since the store was opened.
type Metrics struct {
	Sublevels      int           // of level 0; a seek visits each
	CompactionDebt uint64        // bytes
	Stalled        time.Duration // how long writes have waited for flushes and compactions

	BlockHits, BlockMisses int64
	Codes, Scans           ReadCounts
}

// ReadCounts is the work of one kind of read.
type ReadCounts struct {
	People, Seeks        int64
	TubeHits, TubeMisses int64
}

type readCounters struct{ people, seeks, tubeHits, tubeMisses atomic.Int64 }

// add counts the read that r has just finished.
func (c *readCounters) add(r *fold.Reader, it *rows) {
	people, hits, misses := r.Counts()
	c.people.Add(int64(people))
	c.seeks.Add(int64(it.seeks))
	c.tubeHits.Add(int64(hits))
	c.tubeMisses.Add(int64(misses))
}

func (c *readCounters) load() ReadCounts {
	return ReadCounts{c.people.Load(), c.seeks.Load(), c.tubeHits.Load(), c.tubeMisses.Load()}
}

// Metrics returns the store's metrics. Pebble's are zero once the store has failed or is closed.
func (s *Store) Metrics() Metrics {
	out := Metrics{Stalled: time.Duration(s.stalled.Load()), Codes: s.codeReads.load(), Scans: s.scanReads.load()}
	if leave, err := s.enter(); err == nil {
		defer leave()
		m := s.db.Metrics()
		out.Sublevels, out.CompactionDebt = int(m.Levels[0].Sublevels), m.Compact.EstimatedDebt
		out.BlockHits, out.BlockMisses = m.BlockCache.Hits, m.BlockCache.Misses
	}
	return out
}
