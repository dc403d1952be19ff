package node

import (
	"context"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/exercise"
	"qianma/cluster/monitor"
	"qianma/cluster/pace"
	"qianma/cluster/problem"
	"qianma/cluster/web"
)

const hostIdleMetric, hostTimeMetric = "qianma_host_cpu_idle_seconds_total", "qianma_host_cpu_seconds_total"

// openMonitor answers GET /v1/monitor with the process's last hour and its alerts, and POST /v1/diagnosis.
func (b *Base) openMonitor() {
	b.monitor = monitor.New(monitor.Config{
		Metrics: b.Web.Metrics(), Clock: b.Clock, Logger: b.Log, Rules: b.Config.Alerts,
		Offset:  rand.N(monitor.Step / 2),
		Counts:  func(pattern string) bool { return b.Web.ClassOf(pattern) != web.Operations },
		Gauges:  []string{"qianma_disk_free_bytes", "qianma_disk_size_bytes"},
		Charted: append([]string{hostIdleMetric, hostTimeMetric, "qianma_http_queue_seconds"}, b.Config.Charted...),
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
	b.Web.HandleClass(web.Operations, "POST /v1/diagnosis", func(w http.ResponseWriter, r *http.Request) error {
		var look monitor.Look
		if err := web.ReadJSON(r, &look); err != nil {
			return err
		}
		if b.Config.Diagnose == nil {
			return problem.New(problem.Unavailable, "this process knows no alerts", "ask another process")
		}
		look.DrainEnds = exercise.DrainEnds(b.Registry, b.Current())
		return web.WriteJSON(w, http.StatusOK, b.Config.Diagnose(b.Clock.Now(), b.Current(), look))
	})
}

// registerContextMetrics registers the metrics that explain other trouble: a host without idle CPU,
// and a drill.
func (b *Base) registerContextMetrics() {
	const ticksPerSecond = 100 // of /proc/stat
	b.Web.Metrics().MustRegister(
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: hostIdleMetric, Help: "Idle time of all processors of this process's host."}, func() float64 {
			idle, _ := pace.HostTicks()
			return float64(idle) / ticksPerSecond
		}),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: hostTimeMetric, Help: "Idle and busy time of all processors of this process's host."}, func() float64 {
			_, total := pace.HostTicks()
			return float64(total) / ticksPerSecond
		}),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "qianma_drill_under_way", Help: "1 while a drill is announced."}, func() float64 {
			if runs := exercise.UnderWay(b.Registry, b.Clock.Now()); len(runs) > 0 && runs[0].Kind == exercise.Drill {
				return 1
			}
			return 0
		}))
}

// runMonitor samples until ctx ends. A sample reads the stores, so they are closed only
// once b.sampling is done.
func (b *Base) runMonitor(ctx context.Context) {
	if b.Config.Alerts != nil {
		b.sampling.Go(func() { b.monitor.Run(ctx) })
	}
}
