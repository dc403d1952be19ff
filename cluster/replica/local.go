package replica

import (
	"context"

	"qianma/cluster/fact"
)

// Source returns this process's own copy of a shard, with the same interface as Remote.
func (r *Replica) Source(shard int) Local { return Local{r, shard} }

// Local reads the blocks of one shard from this replica.
type Local struct {
	replica *Replica
	shard   int
}

// Catalog returns this replica's mark for each origin of the shard, and the time up to which it is
// known to be complete.
func (l Local) Catalog(ctx context.Context) (fact.Catalog, error) {
	g, err := l.replica.group(l.shard)
	if err != nil {
		return fact.Catalog{}, err
	}
	return g.reader.catalog(ctx), nil
}

// Pull returns the blocks of an origin after a sequence number.
func (l Local) Pull(_ context.Context, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	return l.replica.Blocks(l.shard, o, after, maxBytes)
}
