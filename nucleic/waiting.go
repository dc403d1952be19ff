package nucleic

import (
	"context"

	"qianma/cluster/node"
	"qianma/nucleic/api"
)

// placeWaiting has each shard's leader take the results that wait to the swabs that have arrived.
func placeWaiting(n *node.Node, a *api.API) {
	for shard := range n.Replica.Shards() {
		var after []byte
		stalled := false
		n.WhileLeading(shard, func(ctx context.Context) {
			var err error
			if after, err = a.PlaceWaiting(ctx, shard, after); err != nil && !stalled {
				n.Log.Info("results that came before their swabs go on waiting", "shard", shard, "reason", err)
			}
			stalled = err != nil
		})
	}
}
