// Package metrictext reads a process's /metrics page, for drills and load tests. A missing or unreadable metric counts as
// zero.
package metrictext

import (
	"bytes"
	"slices"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// Metrics are the metric families of one scrape, by name.
type Metrics map[string]*dto.MetricFamily

// Parse reads Prometheus's text format, up to its first fault.
func Parse(text []byte) Metrics {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, _ := parser.TextToMetricFamilies(bytes.NewReader(text))
	return families
}

// Sum adds up the series of a counter or gauge that have all the given labels, each written as name=value.
func (m Metrics) Sum(name string, labels ...string) (sum float64) {
	for _, series := range m.matching(name, labels) {
		sum += series.GetCounter().GetValue() + series.GetGauge().GetValue() + series.GetUntyped().GetValue()
	}
	return sum
}

// Above counts a histogram's observations that exceed the bound of one of its buckets. Labels are as for Sum.
func (m Metrics) Above(name string, bound float64, labels ...string) (count float64) {
	for _, series := range m.matching(name, labels) {
		histogram := series.GetHistogram()
		for _, bucket := range histogram.GetBucket() {
			if bucket.GetUpperBound() == bound {
				count += float64(histogram.GetSampleCount()) - float64(bucket.GetCumulativeCount())
			}
		}
	}
	return count
}

func (m Metrics) matching(name string, labels []string) (found []*dto.Metric) {
	for _, series := range m[name].GetMetric() {
		missing := func(label string) bool {
			return !slices.ContainsFunc(series.GetLabel(), func(l *dto.LabelPair) bool { return l.GetName()+"="+l.GetValue() == label })
		}
		if !slices.ContainsFunc(labels, missing) {
			found = append(found, series)
		}
	}
	return found
}
