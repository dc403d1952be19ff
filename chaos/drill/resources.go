package drill

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"qianma/chaos/check"
	"qianma/chaos/traffic"
)

// Growth beyond these margins counts as a leak. A process has about a hundred goroutines and less than 100 MiB, and a
// leak in each request is multiplied by thousands of requests.
const (
	moreGoroutines = 100
	moreMemory     = 128 << 20
)

// releaseMax is how long after the quiet period a process may take to release memory and goroutines.
const releaseMax = time.Minute

// resources compares memory and goroutines after the quiet period with their values before the drill.
func (r *run) resources(ctx context.Context) check.Finding {
	f := check.Finding{Name: check.Resources, Unsure: "nobody was asked in time"}
	pollUntilHealthy(ctx, releaseMax, func(ctx context.Context) []string {
		g := checkGrowth(r.before, traffic.Usages(ctx, r.w))
		if ctx.Err() == nil { // otherwise the processes had no time to answer
			f = g
		}
		return g.First
	})
	return f
}

// checkGrowth compares each process's resource usage with its earlier usage. A process that no longer answers counts as a
// violation, because its usage is unknown.
func checkGrowth(was, now map[string]traffic.Usage) check.Finding {
	f := check.Finding{Name: check.Resources}
	for _, name := range slices.Sorted(maps.Keys(was)) {
		a, b := was[name], now[name]
		f.Looked++
		_, answers := now[name]
		switch {
		case !answers:
			f.Broken++
			f.First = append(f.First, name+" does not say what it holds")
		case b.Goroutines > 2*a.Goroutines+moreGoroutines || b.RSS > 2*a.RSS+moreMemory:
			f.Broken++
			f.First = append(f.First, fmt.Sprintf("%s: goroutines %.0f, before %.0f; memory %.0f MiB, before %.0f", name, b.Goroutines, a.Goroutines, b.RSS/(1<<20), a.RSS/(1<<20)))
		}
	}
	return f
}
