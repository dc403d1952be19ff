package node

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/cluster/mux"
	"qianma/cluster/pki"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
)

// useCommonClock makes the process use the time that it and its peers agree on.
func (b *Base) useCommonClock(machine clock.Clock) {
	b.common = clock.NewCommon(machine)
	b.Clock = b.common
}

// serveTime lets peers compare their clocks with this one, and exports the offset as a metric.
func (b *Base) serveTime() {
	b.RPC.Handle(clock.Method, func(context.Context, []byte) ([]byte, error) { return b.common.Answer(), nil })
	b.Web.Metrics().MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "qianma_clock_off_seconds",
		Help: "Seconds between this machine's clock and its peers' clocks; 0 while it is close enough. If not 0, the peers' time is used.",
	}, func() float64 { return b.common.Off().Seconds() }))
}

// clockCalls asks peers for their time. If this machine's clock says that a certificate has
// expired, the usual connections fail, so it falls back to connections that ignore expiry.
type clockCalls struct{ usual, expired *rpc.Pool }

// Call implements clock.Caller.
func (c clockCalls) Call(ctx context.Context, peer, method string, req []byte) ([]byte, error) {
	raw, err := c.usual.Call(ctx, peer, method, req)
	if err != nil && c.expired != nil && ctx.Err() == nil {
		raw, err = c.expired.Call(ctx, peer, method, req)
	}
	return raw, err
}

func (b *Base) openClockCalls(files pki.Files) error {
	b.clockCalls = clockCalls{usual: b.Calls}
	if b.Config.Insecure {
		return nil
	}
	config, err := pki.ClientIgnoringExpiry(files)
	if err != nil {
		return err
	}
	b.clockCalls.expired = rpc.NewPool(&mux.Dialer{TLS: config, Resolve: b.resolve, From: b.Config.DialFrom}, rpc.PoolConfig{})
	return nil
}

// compareClocks runs until ctx ends, and restarts with each topology.
func (b *Base) compareClocks(ctx context.Context) {
	var restart atomic.Pointer[context.CancelFunc]
	b.OnTopology(func(*topology.Topology) {
		if cancel := restart.Load(); cancel != nil {
			(*cancel)()
		}
	})
	for ctx.Err() == nil {
		round, cancel := context.WithCancel(ctx)
		restart.Store(&cancel)
		b.common.Compare(round, b.clockCalls, b.clockPeers(), b.Log)
		<-round.Done()
	}
}

// clockPeers are the processes of the same subsystem at every carrier. A mirror uses the replicas
// that it follows, which are enough to outvote a wrong clock.
func (b *Base) clockPeers() (out []string) {
	subsystem := cmp.Or(catalog.Of(b.Config.Subsystem).Store(), b.Config.Subsystem)
	for _, carrier := range append([]string{b.Config.Carrier}, b.Topology.Others(b.Config.Carrier)...) {
		for _, p := range b.Current().Select(carrier, subsystem) {
			if p.Name != b.Config.Name && len(out) < clock.PeersMax {
				out = append(out, p.Name)
			}
		}
	}
	return out
}

// Heard returns replica.Heard, converted to the common clock.
func (n *Node) Heard(shard int) time.Time {
	return onClock(n.Clock, n.Replica.Heard(shard))
}

// onClock converts a time that was read from the machine's clock to clock c, keeping the elapsed
// time.
func onClock(c clock.Clock, at time.Time) time.Time {
	if at.IsZero() {
		return at
	}
	return c.Now().Add(-time.Since(at))
}
