package lists

import (
	"context"
	"maps"
	"slices"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/rules"
)

// conflictScan is the result of reading all rows of a long list.
type conflictScan struct {
	found   []approvals.Conflict
	changes int64         // sum of core.Changes before the scan
	at      time.Duration // by Clock.Elapsed
	// settled says that the previous scan saw the same changes. A fact is counted a moment before views
	// show it, so only the second scan is sure to have read it.
	settled bool
}

const (
	longListRows = 1000
	// conflictScanLasts bounds the reuse of a scan, because time and tests also end conflicts.
	conflictScanLasts = 10 * time.Minute
)

// recentConflictsOf is conflictsOf, except that it does not read a long list again while no fact arrives.
func (h *conflictFinder) recentConflictsOf(ctx context.Context, l *rules.List, parentWithdrawal *displaypb.ListWithdrawn, others []rules.List) ([]approvals.Conflict, error) {
	if l.Approved == nil || l.Approved.Rows < longListRows {
		return h.conflictsOf(ctx, l, parentWithdrawal, others)
	}
	now, changes := h.Clock.Elapsed(), h.Changes.People.Load()+h.Changes.Shared.Load()
	maps.DeleteFunc(h.scans, func(_ displaypb.ID, s conflictScan) bool { return s.changes != changes || now-s.at > conflictScanLasts })
	last, unchanged := h.scans[l.ID]
	if last.settled {
		return last.found, nil
	}
	found, err := h.conflictsOf(ctx, l, parentWithdrawal, others)
	if err == nil {
		h.scans[l.ID] = conflictScan{found: slices.Clip(found), changes: changes, at: now, settled: unchanged}
	}
	return found, err
}
