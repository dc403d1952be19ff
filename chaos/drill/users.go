package drill

import (
	"context"
	"sync"

	"qianma/cluster/catalog"
	"qianma/loadtest/guard"
)

// protectUsers calls abort when codes miss their objectives on a deployed province. The function
// that it returns ends the watch, and says why abort was called.
func (r *run) protectUsers(ctx context.Context, abort func()) (stop func() error) {
	if r.w.Hosts == nil || r.Limits.HarmUsers {
		return func() error { return nil }
	}
	users := guard.Users{PhonesRun: true}
	for _, p := range r.w.Topology.Processes {
		if catalog.Of(p.Subsystem).SignsTokens {
			metrics := func(ctx context.Context) ([]byte, error) { return r.w.Text(ctx, p.Name, "/metrics") }
			users.Sources = append(users.Sources, guard.CodeSource{Name: p.Name, Subsystem: p.Subsystem, Metrics: metrics})
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	var harm error
	var watching sync.WaitGroup
	watching.Go(func() {
		if harm = users.AwaitHarm(ctx); harm != nil {
			r.o.Say("%v", harm)
			abort()
		}
	})
	return func() error {
		cancel()
		watching.Wait()
		return harm
	}
}
