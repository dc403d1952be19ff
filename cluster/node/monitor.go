package node

import (
	"context"
	"math/rand/v2"
	"net/http"
	"time"

	"qianma/cluster/monitor"
	"qianma/cluster/problem"
	"qianma/cluster/web"
)

// openMonitor answers GET /v1/monitor: the process's last hour, and its alerts.
func (b *Base) openMonitor() {
	b.monitor = monitor.New(monitor.Config{
		Metrics: b.Web.Metrics(), Clock: b.Clock, Logger: b.Log, Rules: b.Config.Alerts, ReplicasNow: b.voters,
		Offset:  rand.N(monitor.Step / 2),
		Counts:  func(pattern string) bool { return b.Web.ClassOf(pattern) != web.Operations },
		Gauges:  []string{"qianma_disk_free_bytes", "qianma_disk_size_bytes"},
		Charted: b.Config.Charted,
	})
	b.Web.HandleClass(web.Operations, "GET /v1/monitor", func(w http.ResponseWriter, r *http.Request) (err error) {
		var after time.Time
		if text := r.URL.Query().Get("after"); text != "" {
			if after, err = time.Parse(time.RFC3339, text); err != nil {
				return problem.New(problem.Malformed, "after is not a time", "write it as RFC 3339, such as 2026-01-16T02:52:00Z")
			}
		}
		return web.WriteJSON(w, http.StatusOK, b.monitor.Report(after))
	})
}

// voters is how many votes a group of this process should have.
func (b *Base) voters() (n int) {
	for _, p := range b.Current().Holders(b.Config.Carrier, b.Config.Subsystem, 0) {
		if !p.Nonvoter {
			n++
		}
	}
	return n
}

// runMonitor samples until ctx ends. A sample reads the stores, so they are closed only
// once b.sampling is done.
func (b *Base) runMonitor(ctx context.Context) {
	if b.Config.Alerts != nil {
		b.sampling.Go(func() { b.monitor.Run(ctx) })
	}
}
