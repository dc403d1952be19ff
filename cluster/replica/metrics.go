package replica

import (
	"github.com/prometheus/client_golang/prometheus"
)

// metrics holds the metrics of all groups of a process. They identify no fact and no person.
type metrics struct {
	facts    prometheus.Counter
	commands prometheus.Counter
	gathered prometheus.Histogram // proposals in an entry
	commit   prometheus.Histogram // seconds from entry proposed to applied
	refused  *prometheus.CounterVec
	yields   prometheus.Counter
	differs  prometheus.Counter
	restarts *prometheus.CounterVec // restarts of a raft instance, by guard
}

func newMetrics(reg prometheus.Registerer) *metrics {
	m := &metrics{
		facts:    prometheus.NewCounter(prometheus.CounterOpts{Name: "qianma_replica_facts_total", Help: "Facts applied to the state, from both carriers."}),
		commands: prometheus.NewCounter(prometheus.CounterOpts{Name: "qianma_replica_commands_total", Help: "Commands proposed by this leader."}),
		gathered: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "qianma_replica_gathered_proposals", Help: "Proposals in one raft entry.",
			Buckets: prometheus.ExponentialBuckets(1, 2, 13)}),
		commit: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "qianma_replica_commit_seconds", Help: "Seconds from proposing an entry until this leader has applied it.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 14)}),
		refused:  prometheus.NewCounterVec(prometheus.CounterOpts{Name: "qianma_replica_refused_total", Help: "Proposals refused, by code."}, []string{"code"}),
		yields:   prometheus.NewCounter(prometheus.CounterOpts{Name: "qianma_replica_made_way_total", Help: "Pauses in catching up with another carrier, made so that writes need not wait."}),
		differs:  prometheus.NewCounter(prometheus.CounterOpts{Name: "qianma_replica_judged_otherwise_total", Help: "Entries that this follower validated differently from a leader of the same build."}),
		restarts: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "qianma_replica_raft_restarts_total", Help: "Restarts of the raft library's instance, by the guard that asked for it."}, []string{"guard"}),
	}
	if reg != nil {
		for _, c := range []prometheus.Collector{m.facts, m.commands, m.gathered, m.commit, m.refused, m.yields, m.differs, m.restarts} {
			// A second replica in one process (tests) fails to register, and its metrics are not
			// exported.
			_ = reg.Register(c)
		}
	}
	return m
}
