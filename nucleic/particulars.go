package nucleic

import (
	"context"
	"math"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/catalog"
	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/internal/contract/particulars"
	"qianma/nucleic/api"
	"qianma/nucleic/rules"
)

// serveParticulars serves swabs' encrypted personal details to displays, expires them, and warns if none are kept.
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

// expireParticulars starts this carrier's votes to expire Brief facts once a shard's first particulars are due.
// Before that, the daily sweeps of all stores would find nothing.
func expireParticulars(n *node.Node, shard int) {
	due, stalled := int64(math.MaxInt64), false
	n.WhileLeading(shard, func(ctx context.Context) {
		if n.Clock.Now().UnixMilli() < due {
			if view, err := n.Replica.View(ctx, shard, false); err == nil {
				due = min(due, rules.ParticularsDue(view))
				_ = view.Close() // an unreadable store reports the failure itself
			}
			return
		}
		err := n.ExpireBrief(ctx, shard)
		if err != nil && !stalled {
			n.Log.Info("swabs' documents do not expire until display is reachable", "shard", shard, "reason", err)
		}
		stalled = err != nil
	})
}
