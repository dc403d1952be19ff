package backbone

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"qianma/cluster/clock"
	"qianma/cluster/mux"
	"qianma/cluster/pki"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
)

// keepTime has certificates held to the time that the carrier's other processes
// agree on: a backbone whose machine's clock was set wrong would turn them all away.
func (b *Backbone) keepTime(ctx context.Context) error {
	tls, err := pki.ClientIgnoringExpiry(b.cfg.files())
	if err != nil {
		return err
	}
	calls := rpc.NewPool(&mux.Dialer{TLS: tls, Resolve: b.resolve}, rpc.PoolConfig{})
	b.wg.Go(func() {
		defer calls.Close()
		b.cfg.common.Compare(ctx, calls, b.clockPeers(), b.log)
	})
	return nil
}

// clockPeers are processes of this carrier, of each subsystem in turn.
func (b *Backbone) clockPeers() (names []string) {
	byNumber := func(p, q topology.Process) int { return cmp.Compare(p.Ordinal, q.Ordinal) }
	for _, p := range slices.SortedStableFunc(slices.Values(b.cfg.Province.Processes), byNumber) {
		if p.Carrier == b.cfg.Carrier && p.Node != "" && len(names) < clock.PeersMax {
			names = append(names, p.Name)
		}
	}
	return names
}

// resolve says where a process listens, as seen from here.
func (b *Backbone) resolve(name string) (string, error) {
	if via := b.cfg.Via[name]; via != "" {
		return via, nil
	}
	p, ok := b.cfg.Province.Find(name)
	if !ok || p.Node == "" {
		return "", fmt.Errorf("backbone: the topology has no address of %s", name)
	}
	return topology.Inside(p.Listen, p.Node), nil
}
