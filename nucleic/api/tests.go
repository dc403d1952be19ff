package api

import (
	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
)

func newTestsCounter() prometheus.Counter {
	return prometheus.NewCounter(prometheus.CounterOpts{
		Name: "qianma_tests_total", Help: "Swabs that this process has acknowledged as new, one for each person.",
	})
}

// countTests counts the new swabs among a request's rows. It must not be called for a replayed receipt.
func (a *API) countTests(rows []row, outcomes []web.Outcome) {
	swabs := 0
	for i := range outcomes {
		if outcomes[i].Status != machine.Accepted {
			continue
		}
		bare, _ := nucleicpb.CutParticulars(rows[i].Command)
		if kind, _, _ := nucleicpb.Split(nucleicpb.Unwrap(bare)); kind == nucleicpb.KindRegistered || kind == nucleicpb.KindSampled {
			swabs++
		}
	}
	a.tests.Add(float64(swabs))
}
