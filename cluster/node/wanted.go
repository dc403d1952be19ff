package node

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
)

// showWanted has a gauge for every shard, held here or not: one whose holders are all down
// shows in no other series.
func (n *Node) showWanted() {
	for shard := range n.Replica.Shards() {
		n.Web.Metrics().MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "qianma_replica_voters_wanted", Help: "Votes that the group should have, by the topology.",
			ConstLabels: prometheus.Labels{"shard": strconv.Itoa(shard)},
		}, func() (votes float64) {
			for _, p := range n.Current().Holders(n.Config.Carrier, n.Config.Subsystem, shard) {
				if !p.Nonvoter {
					votes++
				}
			}
			return votes
		}))
	}
}
