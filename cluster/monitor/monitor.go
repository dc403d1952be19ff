// Package monitor lets a process watch itself where no Prometheus does: it samples the
// process's metrics, keeps an hour of its traffic, and evaluates alert rules.
//
// Invariants: requests pay nothing for it, since it reads only the metrics that there are; its
// memory is bounded; a report never waits for a sample; windows and waits go by elapsed time, so
// a clock that is set changes no rate and fires no alert. It keeps nothing over a restart, and
// knows nothing of other processes. A Monitor is safe for concurrent use.
package monitor

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock"
)

const (
	// Step is the time between samples. Their traffic is dated at its multiples, so that the
	// points of all processes line up.
	Step = 15 * time.Second
	// Retention is how long traffic is kept.
	Retention = time.Hour
	// StartGauge is in every report, even before the first sample.
	StartGauge = "process_start_time_seconds"
)

// Config selects the metrics and rules to watch.
type Config struct {
	Metrics prometheus.Gatherer
	Clock   clock.Clock
	Logger  *slog.Logger
	// Offset is how long after each multiple of Step a sample is taken. A sample takes several
	// milliseconds of CPU, so the processes of a host would stall requests by sampling together.
	Offset time.Duration
	// Counts reports whether the requests of a pattern are traffic. Monitoring requests are not.
	Counts func(pattern string) bool
	// Gauges name metrics without labels whose last values are reported.
	Gauges []string
	// Charted name the metrics whose course is kept, in Point.Metrics.
	Charted []string
	// Rules are evaluated at every sample.
	Rules []Rule
}

// Report is a process's record of its last hour.
type Report struct {
	StepSeconds float64            `json:"step_seconds"`
	SampledAt   time.Time          `json:"sampled_at,omitzero"` // zero before the first sample
	Bounds      []float64          `json:"latency_bounds"`      // in seconds: the upper ends of Point.Latency
	Traffic     []Point            `json:"traffic"`             // the oldest first
	Alerts      []Alert            `json:"alerts"`
	Gauges      map[string]float64 `json:"gauges"`
}

// Monitor samples one process.
type Monitor struct {
	cfg Config

	// Only the goroutine that samples uses these.
	view    View
	total   totals
	charted map[string]float64       // the totals of charted counters and histograms at the last sample
	pending map[string]time.Duration // by alert: the elapsed time at which its condition began to hold

	mu     sync.Mutex
	report Report // replaced as a whole, never written to
}

// New returns a monitor that has taken no sample. It is made when the process starts: the
// first sample counts all requests so far.
func New(cfg Config) *Monitor {
	gauges := map[string]float64{StartGauge: float64(cfg.Clock.Now().Unix())}
	return &Monitor{
		cfg:     cfg,
		charted: map[string]float64{},
		view:    View{started: cfg.Clock.Elapsed(), elapsed: cfg.Clock.Elapsed()},
		report:  Report{StepSeconds: Step.Seconds(), Bounds: []float64{}, Traffic: []Point{}, Alerts: []Alert{}, Gauges: gauges},
	}
}

// Run samples until ctx ends.
func (m *Monitor) Run(ctx context.Context) {
	for {
		now := m.cfg.Clock.Now().Add(-m.cfg.Offset)
		select {
		case <-ctx.Done():
			return
		case <-m.cfg.Clock.After(now.Round(Step).Add(Step).Sub(now)):
			m.Sample()
		}
	}
}

// Sample reads the metrics once. It must not be called beside Run or itself.
func (m *Monitor) Sample() {
	families, err := m.cfg.Metrics.Gather()
	if err != nil { // the other collectors' metrics are still there
		m.cfg.Logger.Debug("some metrics could not be sampled", "error", err)
	}
	v := &m.view
	v.advance(families, m.cfg.Clock.Now(), m.cfg.Clock.Elapsed())
	total := totalsOf(v, m.cfg.Counts)
	point := total.since(m.total, v.Now.Add(-m.cfg.Offset).Round(Step).UTC(), v.elapsed-v.previous)
	m.total, point.Metrics = total, m.chart()
	last := m.Report(time.Time{})
	report := Report{
		StepSeconds: Step.Seconds(), SampledAt: v.Now.UTC(), Bounds: total.bounds,
		Traffic: keep(last.Traffic, point), Alerts: m.evaluate(), Gauges: map[string]float64{StartGauge: last.Gauges[StartGauge]},
	}
	for _, name := range m.cfg.Gauges {
		for _, s := range v.Value(name) {
			report.Gauges[name] = s.Value
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.report = report
}

// Report is the last sample's, with the traffic after a moment. Callers must not write to it.
func (m *Monitor) Report(after time.Time) Report {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.report
	first := slices.IndexFunc(r.Traffic, func(p Point) bool { return p.At.After(after) })
	if first < 0 {
		first = len(r.Traffic)
	}
	r.Traffic = r.Traffic[first:]
	return r
}
