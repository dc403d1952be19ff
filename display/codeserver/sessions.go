package codeserver

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/display/internal/healthcode/signedin"
)

// fillWaitMax bounds how long /readyz waits for the table of sessions. A rolling restart gives a process 15 minutes.
const fillWaitMax = 10 * time.Minute

var errFilling = errors.New("codes cost more until the sessions are in memory: wait before you restart another code server")

// sessionBytes bounds the table of sessions. The 32 MiB leave room for the stores in a small process.
func sessionBytes(memoryMiB int) int64 {
	return int64(max(memoryMiB, budgetMinMiB))<<20*2/5 - 32<<20
}

// registerSessions adds the check and the metrics of the table of sessions.
func (s *Service) registerSessions(table *signedin.Table) {
	started, hasBeenFilled := s.Clock.Elapsed(), false // checks do not overlap
	s.Web.Check("sessions-are-read", func(context.Context) error {
		// An empty mirror's table is filled at once, and has to be filled again as the facts arrive.
		isFilled := table.Stats().IsFilled
		hasBeenFilled = hasBeenFilled || isFilled && s.handler.known()
		if isFilled || hasBeenFilled || s.Clock.Elapsed()-started > fillWaitMax {
			return nil
		}
		return errFilling
	})
	s.Web.Metrics().MustRegister(
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "qianma_codeserver_session_hits_total", Help: "Sessions that were found in memory.",
		}, func() float64 { return float64(table.Stats().Hits) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "qianma_codeserver_session_misses_total", Help: "Sessions that were not in memory, and were looked up in the mirror.",
		}, func() float64 { return float64(table.Stats().Misses) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "qianma_codeserver_sessions", Help: "Sessions in memory.",
		}, func() float64 { return float64(table.Stats().Sessions) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "qianma_codeserver_sessions_bytes", Help: "Memory that the sessions take.",
		}, func() float64 { return float64(table.Stats().Bytes) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "qianma_codeserver_sessions_full", Help: "1 if some sessions do not fit in memory; raise the code server's memory setting.",
		}, func() float64 {
			if table.Stats().IsFull {
				return 1
			}
			return 0
		}),
	)
}
