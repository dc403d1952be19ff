package backup

import (
	"context"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"qianma/cluster/catalog"
	"qianma/cluster/fact"
)

// maxParallelShards covers a default deployment. Each shard holds one chunk in memory.
const maxParallelShards = 16

// shardID identifies a shard, regardless of its carrier.
type shardID struct {
	subsystem string
	number    uint16
}

func shardOf(o fact.Origin) shardID { return shardID{o.Subsystem, o.Shard} }

// governingShard has the retention policy. Loading its first chunk pauses expiry.
var governingShard = shardID{catalog.Governor, 0}

// walkShards is like walk, but uses one goroutine for each shard. The other shards start only after fn has returned for
// the first chunk of governingShard. The first error stops all shards.
func walkShards(ctx context.Context, f folder, b *Backup, keys keyring, pick func(fact.Origin) bool, fn func(context.Context, fact.Origin, []fact.Block) error) error {
	shards := []shardID{governingShard}
	for _, name := range b.sortedOrigins() {
		o, err := fact.ParseOrigin(name)
		if err != nil {
			return err
		}
		if !slices.Contains(shards, shardOf(o)) {
			shards = append(shards, shardOf(o))
		}
	}
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(maxParallelShards)
	paused := make(chan struct{})
	markPaused := sync.OnceFunc(func() { close(paused) })
	step := func(err error) error {
		if err == nil {
			markPaused()
		}
		return err
	}
	for _, shard := range shards {
		inShard := func(o fact.Origin) bool { return pick(o) && shardOf(o) == shard }
		workers.Go(func() error {
			return step(walk(f, b, keys, inShard, func(o fact.Origin, blocks []fact.Block) error {
				if err := ctx.Err(); err != nil {
					return err
				}
				return step(fn(ctx, o, blocks))
			}))
		})
		select {
		case <-paused:
		case <-ctx.Done():
		}
	}
	return workers.Wait()
}
