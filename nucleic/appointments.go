package nucleic

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/catalog"
	"qianma/cluster/machine"
	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
	"qianma/internal/contract/reminder"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/internal/appointments/sales"
)

// tendInterval is the interval between scans for provisional bookings while nothing is stalled.
const tendInterval = 3 * time.Second

// openSales starts this process's seat sales, and serves their RPCs to the other carrier and to display.
func openSales(n *node.Node, proposer machine.Proposer) *sales.Seller {
	s := &sales.Seller{
		Proposer: proposer, Replica: n.Replica, Clock: n.Clock, Calls: n.Calls, Carrier: n.Config.Carrier, Carriers: slices.Sorted(slices.Values(n.Topology.Carriers)),
		Holders: func(carrier string) []string {
			return topology.Names(n.Current().Holders(carrier, n.Config.Subsystem, booking.Shard))
		},
	}
	for method, handle := range s.Handlers() {
		n.RPC.Permit(map[string]rpc.Callers{method: {Kin: true}})
		n.RPC.Handle(method, handle)
	}
	n.RPC.Permit(map[string]rpc.Callers{reminder.Method: {Subsystems: []string{catalog.Display, catalog.CodeServer}}})
	n.RPC.Handle(reminder.Method, s.Reminders)
	runTender(n, &sales.Tender{Seller: s})
	return s
}

func runTender(n *node.Node, t *sales.Tender) {
	var stalled atomic.Bool
	var next time.Duration
	n.WhileLeading(booking.Shard, func(ctx context.Context) {
		if n.Clock.Elapsed() < next {
			return
		}
		used, err := t.Tend(ctx)
		if !used {
			return
		}
		if err == nil {
			next = n.Clock.Elapsed() + tendInterval
		}
		if err = errors.Join(err, n.ExpireBrief(ctx, booking.Shard)); !stalled.Swap(err != nil) && err != nil {
			n.Log.Info("appointments wait", "reason", err)
		}
	})
	n.Web.Metrics().MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "qianma_bookings_stalled", Help: "1 at the leader of the bookings while its carrier cannot sell or confirm seats, or begin to expire them.",
	}, func() float64 {
		if _, leads := n.Replica.Leader(booking.Shard); leads && stalled.Load() {
			return 1
		}
		return 0
	}))
}
