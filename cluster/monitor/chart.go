package monitor

import (
	"math"

	dto "github.com/prometheus/client_model/go"
)

// chart returns Point.Metrics for the current sample, or nil.
func (m *Monitor) chart() map[string]float64 {
	values, totals := map[string]float64{}, map[string]float64{}
	for _, name := range m.cfg.Charted {
		family := m.view.families[name]
		for _, series := range family.GetMetric() {
			switch family.GetType() {
			case dto.MetricType_COUNTER:
				totals[name] += series.GetCounter().GetValue()
			case dto.MetricType_HISTOGRAM:
				totals[name+"_sum"] += series.GetHistogram().GetSampleSum()
				totals[name+"_count"] += float64(series.GetHistogram().GetSampleCount())
			default:
				if v := series.GetGauge().GetValue(); !math.IsNaN(v) && !math.IsInf(v, 0) { // JSON has neither
					values[name] = max(values[name], v)
				}
			}
		}
	}
	for name, total := range totals {
		values[name], m.charted[name] = max(0, total-m.charted[name]), total
	}
	for name, v := range values {
		values[name] = math.Round(v*1000) / 1000 // an hour of points is sent to every viewer
	}
	if len(values) == 0 {
		return nil
	}
	return values
}
