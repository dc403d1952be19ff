package sales

import (
	"context"
	"slices"
	"time"
)

const partitionCacheFor = 5 * time.Second

// Partitioned reports whether another carrier is unreachable, and so may have bookings that this carrier lacks. The
// answer is cached for partitionCacheFor.
func (s *Seller) Partitioned(ctx context.Context) bool {
	if s == nil { // an API without appointments
		return false
	}
	if now, at := s.Clock.Elapsed(), s.partitionExpiry.Load(); int64(now) >= at && s.partitionExpiry.CompareAndSwap(at, int64(now+partitionCacheFor)) {
		s.partitioned.Store(s.PartitionedNow(context.WithoutCancel(ctx)))
	}
	return s.partitioned.Load()
}

// PartitionedNow is Partitioned without the cache. Writes use it.
func (s *Seller) PartitionedNow(ctx context.Context) bool {
	return slices.ContainsFunc(s.others(), func(carrier string) bool {
		_, err := s.witness(ctx, carrier, nil)
		return err != nil
	})
}
