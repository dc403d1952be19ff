package nucleic

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/catalog"
	"qianma/cluster/node"
	"qianma/cluster/particulars"
	"qianma/cluster/rpc"
	"qianma/nucleic/api"
	"qianma/nucleic/rules"
)

// serveParticulars lets displays read swabs' particulars, has them expire, and reports if none are kept.
func serveParticulars(n *node.Node, a *api.API, sealer *particulars.Sealer) {
	n.RPC.Permit(map[string]rpc.Callers{particulars.Method: {Subsystems: []string{catalog.Display}}})
	n.RPC.Handle(particulars.Method, a.Particulars)
	for shard := range n.Replica.Shards() {
		expireParticulars(n, shard)
	}
	if err := sealer.Err(n.Clock.Now()); err != nil {
		n.Log.Warn("swabs are stored without document, name and telephone until this host has the key: run qianma apply", "error", err)
	}
	n.Web.Metrics().MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "qianma_swabs_unidentifiable",
		Help: "1 while this process stores swabs without their document: the upgrade is not finished, or contact.key is missing.",
	}, func() float64 {
		if keepsParticulars(n, sealer) {
			return 0
		}
		return 1
	}))
}

func keepsParticulars(n *node.Node, sealer *particulars.Sealer) bool {
	for shard := range n.Replica.Shards() {
		if n.Replica.Rules(shard) < rules.VersionParticulars {
			return false
		}
	}
	return sealer.Err(n.Clock.Now()) == nil
}

// expireParticulars has this carrier vote on brief facts, once a shard has held particulars.
func expireParticulars(n *node.Node, shard int) {
	var held, stalled atomic.Bool
	n.WhileLeading(shard, func(ctx context.Context) {
		var err error
		if !held.Load() {
			view, unopened := n.Replica.View(ctx, shard, false)
			if unopened != nil {
				return // the replica reports that itself
			}
			held.Store(rules.HoldsParticulars(view))
			err = view.Close()
		}
		if held.Load() {
			err = errors.Join(err, n.ExpireBrief(ctx, shard))
		}
		if !stalled.Swap(err != nil) && err != nil {
			n.Log.Info("swabs' documents do not expire until display is reachable", "shard", shard, "reason", err)
		}
	})
}
