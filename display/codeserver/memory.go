package codeserver

import (
	"context"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/footprint"
)

const (
	// budgetMinMiB leaves room for caches beside the two stores, with a million people on lists.
	budgetMinMiB   = 256
	budgetInterval = time.Second
)

// boundMemory keeps the process within its memory setting until the context ends. A wave of infections
// fills the mirror's block cache, the lists' row ids and the remembered positives. The cache of
// tokens shrinks to make room for those, and for the table of sessions.
func (s *Service) boundMemory(ctx context.Context, cache *Cache) {
	budget := footprint.NewBudget(max(s.Config.MemoryMiB, budgetMinMiB), cache.codes.Tokens())
	for clock.Wait(ctx, s.Clock, budgetInterval) {
		budget.Adjust()
	}
}
