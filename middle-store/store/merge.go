package store

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// A lookup opens a table and checks its filter in every level, and seeks in each level that has rows of
// its person or tube. Pebble by itself leaves about ten levels in a large store, counting those within
// level 0. A merge moves their rows into the last level.

const (
	// A span is merged when more than 1/mergeShare of it is above the last level. That bounds the write
	// amplification of merges.
	mergeShare = 4
	// spanBytes of the last level are merged in one step. That bounds the extra disk space, and
	// the work that a restart discards.
	spanBytes = 256 << 20
	rowBytes  = 128 // the most memtable bytes that one fact takes

	// Level 0 has more than usualSublevels only while facts come faster than they are compacted,
	// as in a replay. Merges then wait. From maxSublevels on, writes wait too.
	usualSublevels = 4
	maxSublevels   = 20
	stallCheck     = 50 * time.Millisecond

	// compactionRestFactor guarantees compactions a quarter of a processor.
	compactionRestFactor = 3
)

func (s *Store) sublevels() int { return int(s.db.Metrics().Levels[0].Sublevels) }

// merger is the state of mergeWhenNeeded.
type merger struct {
	wake chan struct{} // capacity 1; signals that a flush interval has passed
	// facts is Store.Facts at the start of the last whole merge. It is zero after a restart, which may
	// have interrupted a merge.
	facts atomic.Uint64
}

// isMergeDue reports whether about a memtable of facts has come since all spans were last examined.
func (s *Store) isMergeDue() bool {
	return s.Facts() > s.merger.facts.Load()+uint64(s.cfg.MemTableBytes/rowBytes)
}

func (s *Store) hasUnmergedLevels() bool { return s.isMergeDue() || s.sublevels() > usualSublevels }

// mergeWhenNeeded merges the spans that need it, also during uploads, until ctx ends.
func (s *Store) mergeWhenNeeded(ctx context.Context) {
	for {
		if s.isMergeDue() {
			if err := s.mergeSpans(ctx, spanBytes); err != nil && ctx.Err() == nil {
				s.cfg.Logger.Warn("merging the store's levels", "err", err)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-s.merger.wake:
		}
	}
}

// mergeSpans examines each span once. It stops early if level 0 has a backlog, and the merge then stays due.
func (s *Store) mergeSpans(ctx context.Context, size uint64) error {
	facts := s.Facts()
	spans, err := s.planMerge(size)
	if err != nil {
		return err
	}
	for _, keys := range spans {
		if ctx.Err() != nil || s.sublevels() > usualSublevels {
			return ctx.Err()
		}
		if err := s.merge(ctx, keys); err != nil {
			return err
		}
	}
	s.merger.facts.Store(facts)
	return nil
}

// span is the keys from first to last.
type span struct{ first, last []byte }

// planMerge divides all keys into spans with about size bytes in the last level.
func (s *Store) planMerge(size uint64) ([]span, error) {
	leave, err := s.enter()
	if err != nil {
		return nil, err
	}
	defer leave()
	levels, err := s.db.SSTables()
	if err != nil {
		return nil, err
	}
	var spans []span
	first, filled := []byte{0}, uint64(0)
	for _, table := range levels[len(levels)-1] {
		if filled += table.Size; filled >= size {
			last := table.Largest.UserKey
			spans = append(spans, span{first, last})
			first, filled = slices.Concat(last, []byte{0}), 0
		}
	}
	return append(spans, span{first, []byte{0xff}}), nil
}

// merge compacts a span into the last level, if enough of the span is above that level.
func (s *Store) merge(ctx context.Context, keys span) error {
	leave, err := s.enter()
	if err != nil {
		return err
	}
	defer leave()
	levels, err := s.db.SSTables(pebble.WithKeyRangeFilter(keys.first, keys.last), pebble.WithApproximateSpanBytes())
	if err != nil {
		return err
	}
	if above := bytesInSpan(levels[:len(levels)-1]); above*mergeShare <= bytesInSpan(levels) {
		return nil
	}
	return s.pace.Compact(ctx, s.db, keys.first, keys.last)
}

func bytesInSpan(levels [][]pebble.SSTableInfo) (sum uint64) {
	for _, table := range slices.Concat(levels...) {
		sum += table.ApproximateSpanBytes
	}
	return sum
}
