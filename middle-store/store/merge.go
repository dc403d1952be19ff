package store

import (
	"context"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/retention"
)

// A lookup opens a table and checks its filter in every level, and seeks in each level that has rows of
// its person or tube. Pebble by itself leaves about ten levels in a large store, counting those within
// level 0. A merge moves their rows into the last level.

const (
	// A span is merged when more than 1/mergeShare of it is above the last level. That bounds
	// what a merge rewrites by a multiple of what was folded.
	mergeShare = 8
	// spanBytes of the last level are merged in one step. That bounds the extra disk space, and
	// the work that a restart discards.
	spanBytes = 256 << 20
)

// span is the keys from first to last.
type span struct{ first, last []byte }

// planMerge flushes the store, and divides all keys into spans with about size bytes in the last level.
func (s *Store) planMerge(size uint64) ([]span, error) {
	leave, err := s.enter()
	if err != nil {
		return nil, err
	}
	defer leave()
	if err := s.flushNow(); err != nil {
		return nil, err
	}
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
	share := uint64(mergeShare)
	if s.orders.agree(s.cfg.Shards).Horizons[retention.Tests] > 0 {
		share /= 2 // what ordinary days bring is left to the next sweep, which merges too
	}
	if above := bytesInSpan(levels[:len(levels)-1]); above*share <= bytesInSpan(levels) {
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
