package api

import (
	"cmp"
	"log/slog"
	"net/http"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock"
	"qianma/cluster/machine"
	"qianma/cluster/web"
)

// rejectedBatchMin is the smallest batch whose complete rejection indicates a failing sender.
const rejectedBatchMin = 10

// rowCounter reveals senders whose requests succeed while their rows are rejected. The sender is named in the log
// and by GET /v1/senders, because a metric label per sender would create thousands of series.
type rowCounter struct {
	rows, rejectedBatches *prometheus.CounterVec
	rejections            *rejectionLog
	clock                 clock.Clock
	log                   *slog.Logger // may be nil
}

func newRowCounter(log *slog.Logger, now clock.Clock) rowCounter {
	c := rowCounter{
		log:             log,
		clock:           now,
		rejections:      &rejectionLog{entries: map[rejectionKey]rejections{}},
		rows:            prometheus.NewCounterVec(prometheus.CounterOpts{Name: "qianma_rows_total", Help: "Uploaded rows, by the kind in their path and their outcome."}, []string{"kind", "outcome"}),
		rejectedBatches: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "qianma_batches_rejected_total", Help: "Batches of ten or more rows in which every row was rejected."}, []string{"kind"}),
	}
	for _, kind := range []string{"registrations", "results"} {
		c.rejectedBatches.WithLabelValues(kind) // so that the first one shows as an increase
	}
	return c
}

func (c rowCounter) count(r *http.Request, outcomes []web.Outcome) {
	kind, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/v1/"), "/")
	var byStatus [machine.Rejected + 1]int
	for i := range outcomes {
		byStatus[cmp.Or(outcomes[i].Status, machine.Rejected)]++ // a row that became no command has no status
	}
	for status, n := range byStatus {
		if n > 0 {
			c.rows.WithLabelValues(kind, machine.Status(status).String()).Add(float64(n))
		}
	}
	if byStatus[machine.Rejected] == 0 {
		return
	}
	var unit, grant string
	if caller := web.Visit(r).Caller; caller != nil {
		unit, grant = caller.Unit, caller.Grant
	}
	rowsByCode := map[string]int{}
	for _, o := range outcomes {
		if cmp.Or(o.Status, machine.Rejected) == machine.Rejected {
			rowsByCode[codeOfOutcome(o)]++
		}
	}
	c.rejections.add(cmp.Or(unit, grant, "no grant"), kind, rowsByCode, c.clock.Now())
	if len(outcomes) < rejectedBatchMin || byStatus[machine.Rejected] < len(outcomes) {
		return
	}
	c.rejectedBatches.WithLabelValues(kind).Inc()
	if c.log != nil {
		c.log.Warn("every row of a batch was rejected", "kind", kind, "rows", len(outcomes), "code", codeOfOutcome(outcomes[0]), "unit", unit, "grant", grant)
	}
}

func codeOfOutcome(o web.Outcome) string {
	if o.Problem != nil {
		return string(o.Problem.Code)
	}
	return o.Code
}
