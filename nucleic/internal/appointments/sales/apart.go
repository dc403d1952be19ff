package sales

import (
	"context"
	"slices"
	"time"
)

const apartLife = 5 * time.Second

// Apart reports whether another carrier is unreachable, and so may have bookings that this carrier lacks. The
// answer is cached for apartLife.
func (s *Seller) Apart(ctx context.Context) bool {
	if s == nil { // an API without appointments
		return false
	}
	if now, at := s.Clock.Elapsed(), s.askAt.Load(); int64(now) >= at && s.askAt.CompareAndSwap(at, int64(now+apartLife)) {
		s.apart.Store(s.ApartNow(context.WithoutCancel(ctx)))
	}
	return s.apart.Load()
}

// ApartNow is Apart without the cache. Writes use it.
func (s *Seller) ApartNow(ctx context.Context) bool {
	return slices.ContainsFunc(s.others(), func(carrier string) bool {
		_, err := s.witness(ctx, carrier, nil)
		return err != nil
	})
}
