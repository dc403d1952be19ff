package report

import (
	"fmt"
	"strings"

	"qianma/loadtest/hist"
)

// quantile is a percentile as reports show it.
type quantile struct {
	Name     string
	read     func(hist.Summary) float64
	minCount int64 // fewest samples for which it is shown
}

// The percentiles of a report. p99 is shown for any number of responses, because objectives use it; a note warns if
// they are few. The other percentiles need at least one sample above them, or they would just equal the maximum.
var (
	p50     = quantile{"p50", func(s hist.Summary) float64 { return s.P50 }, 2}
	p90     = quantile{"p90", func(s hist.Summary) float64 { return s.P90 }, 10}
	p99     = quantile{"p99", func(s hist.Summary) float64 { return s.P99 }, 1}
	p999    = quantile{"p99.9", func(s hist.Summary) float64 { return s.P999 }, 1000}
	p9999   = quantile{"p99.99", func(s hist.Summary) float64 { return s.P9999 }, 10_000}
	longest = quantile{"max", func(s hist.Summary) float64 { return s.Max }, 1}

	quantiles = []quantile{p50, p90, p99, p999, p9999, longest}
)

// of returns the percentile, or -1 if there are too few samples.
func (q quantile) of(s hist.Summary) float64 {
	if s.Count < q.minCount {
		return -1
	}
	return q.read(s)
}

// percentiles returns every percentile of s, in the order of quantiles.
func percentiles(s hist.Summary) []float64 {
	var out []float64
	for _, q := range quantiles {
		out = append(out, q.of(s))
	}
	return out
}

// writePercentiles writes all percentiles and the number of samples.
func writePercentiles(b *strings.Builder, what string, s hist.Summary) {
	fmt.Fprintf(b, "  %-10s", what)
	for _, q := range quantiles {
		fmt.Fprintf(b, " %s %s ", q.Name, number(q.of(s)))
	}
	fmt.Fprintf(b, "ms, of %s\n", count(s.Count))
}
