package replica

import (
	"context"

	"qianma/cluster/fact"
)

// Source returns this process's own copy of a shard, in the same shape.
func (r *Replica) Source(shard int) Local { return Local{r, shard} }

// Local reads the blocks of one shard from this replica.
type Local struct {
	replica *Replica
	shard   int
}

// Catalog says how far this replica holds each origin of the shard, and for
// which moment it vouches.
func (l Local) Catalog(ctx context.Context) (fact.Catalog, error) {
	g, err := l.replica.group(l.shard)
	if err != nil {
		return fact.Catalog{}, err
	}
	return g.reader.catalog(ctx), nil
}

// Pull returns the blocks of an origin behind a sequence number.
func (l Local) Pull(_ context.Context, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	return l.replica.Blocks(l.shard, o, after, maxBytes)
}
