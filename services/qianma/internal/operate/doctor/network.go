package doctor

import (
	"context"
	"sync"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/host/netcheck"
	"qianma/services/qianma/internal/province"
)

// addNetwork adds findings on whether every host, and this machine, can connect to the running processes that it needs.
func addNetwork(ctx context.Context, l province.Layout, f *fleet.Fleet, found map[string][]control.Finding) {
	t, loadErr := topology.Load(l.Topology())
	report, err := f.Processes(ctx, control.Selector{})
	if loadErr != nil || err != nil {
		return // other checks report both errors
	}
	results := make([][]control.Finding, len(f.Hosts))
	var fromHere []netcheck.Target
	var wg sync.WaitGroup
	for i, from := range f.Hosts {
		fromHere = append(fromHere, netcheck.FromControl(t, from)...)
		var targets []netcheck.Target
		for _, to := range f.Hosts {
			targets = append(targets, netcheck.Between(t, from, to)...)
		}
		wg.Go(func() {
			var err error
			results[i], err = f.Host(from.Name).Reach(ctx, netcheck.OnlyReady(targets, report.Processes))
			if err != nil && !problem.Is(err, control.NotRunning) {
				results[i] = []control.Finding{finding("network", control.Note, "not tested from this host", "install the package of this build there")}
			}
		})
	}
	found[""] = append(found[""], netcheck.Reach(ctx, netcheck.OnlyReady(fromHere, report.Processes))...)
	wg.Wait()
	for i, h := range f.Hosts {
		found[h.Name] = append(found[h.Name], results[i]...)
	}
}
