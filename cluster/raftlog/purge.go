package raftlog

import "context"

// Purge returns when the entries that were truncated from this log are in no file. The store must
// not be closed meanwhile.
func (g *Group) Purge(ctx context.Context) error {
	return g.store.pace.PurgeRange(ctx, g.store.db, groupKey(g.id, spaceLog, 0), groupKey(g.id, spaceLog+1, 0))
}
