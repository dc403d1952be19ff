package figures

import (
	"context"
	"sync/atomic"
	"time"
)

// Colours change with time alone, so a count cannot be limited to people with new facts. In a large province
// an hourly count keeps the middle stores busy, so the count is hourly only while somebody reads it.
const (
	countWithinRead   = time.Hour
	countWithinUnread = 24 * time.Hour
)

// demand records that the history has readers. Scrapes of the metrics are ignored, because they never stop.
type demand struct {
	until      atomic.Int64 // by Clock.Elapsed: when the hourly pace ends
	unreported atomic.Bool  // a read at this display is not yet reported to the counting display
}

// HurryCount makes the count run at its hourly pace for the next hour.
func (h *Handler) HurryCount() {
	h.counts.demand.until.Store(int64(h.Clock.Elapsed() + countWithinRead))
}

// recordRead hurries the count, whichever display of the carrier is counting.
func (h *Handler) recordRead() {
	h.HurryCount()
	h.counts.demand.unreported.Store(true)
}

// reportDemand tells the counting display about reads since the last report.
func (s *counts) reportDemand(ctx context.Context) {
	if s.HurryLeader != nil && s.demand.unreported.Swap(false) {
		s.HurryLeader(ctx)
	}
}

// within returns the current target duration of a count.
func (s *counts) within() time.Duration {
	if s.Clock.Elapsed() < time.Duration(s.demand.until.Load()) {
		return countWithinRead
	}
	return countWithinUnread
}
