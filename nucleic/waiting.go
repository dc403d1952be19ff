package nucleic

import (
	"context"

	"qianma/cluster/node"
	"qianma/nucleic/api"
)

// placeWaiting has each shard's leader bring together the results and swabs that wait under different codes.
func placeWaiting(n *node.Node, a *api.API) {
	for shard := range n.Replica.Shards() {
		walk(n, shard, a.PlaceWaiting, "results that came before their swabs go on waiting")
		walk(n, shard, a.GatherPools, "pools that lie under two codes are not gathered")
	}
}

// walk calls step with its last cursor while the node leads a shard, and logs the first of a series of failures.
func walk(n *node.Node, shard int, step func(context.Context, int, []byte) ([]byte, error), failure string) {
	var after []byte
	stalled := false
	n.WhileLeading(shard, func(ctx context.Context) {
		var err error
		if after, err = step(ctx, shard, after); err != nil && !stalled {
			n.Log.Info(failure, "shard", shard, "reason", err)
		}
		stalled = err != nil
	})
}
