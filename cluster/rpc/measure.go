package rpc

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/problem"
)

// measures count calls by method (server) or peer (client) and outcome. A nil
// *measures measures nothing.
type measures struct {
	calls   *prometheus.CounterVec
	seconds *prometheus.HistogramVec
	byLabel sync.Map // of *series for calls that succeed: finding one in a vector costs more than counting
}

// series are where calls of one label and outcome are counted.
type series struct {
	calls   prometheus.Counter
	seconds prometheus.Observer
}

func newMeasures(reg prometheus.Registerer, side, label string) *measures {
	if reg == nil {
		return nil
	}
	m := &measures{
		calls: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "qianma_rpc_" + side + "_calls_total",
			Help: "Calls between processes, by outcome.",
		}, []string{label, "code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "qianma_rpc_" + side + "_seconds",
			Help:    "How long calls between processes took.",
			Buckets: []float64{.0001, .0003, .001, .003, .01, .03, .1, .3, 1, 3, 10},
		}, []string{label}),
	}
	reg.MustRegister(m.calls, m.seconds)
	return m
}

func (m *measures) done(label string, start time.Time, err error) {
	if m == nil {
		return
	}
	s := m.seriesOf(label, err)
	s.calls.Inc()
	s.seconds.Observe(time.Since(start).Seconds())
}

func (m *measures) seriesOf(label string, err error) *series {
	if err != nil {
		return &series{m.calls.WithLabelValues(label, string(problem.From(err).Code)), m.seconds.WithLabelValues(label)}
	}
	if s, ok := m.byLabel.Load(label); ok {
		return s.(*series)
	}
	s := &series{m.calls.WithLabelValues(label, "ok"), m.seconds.WithLabelValues(label)}
	m.byLabel.Store(label, s)
	return s
}
