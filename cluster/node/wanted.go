package node

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
)

// showWanted exports a gauge for every shard, even if it is not held here, because a shard whose
// holders are all down appears in no other series.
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
