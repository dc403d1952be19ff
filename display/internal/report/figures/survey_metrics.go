package figures

import "github.com/prometheus/client_golang/prometheus"

var (
	restrictedPeople = prometheus.NewDesc("qianma_display_restricted_people", "People who are restricted, by county and highest risk level. Counts below 10 are left out; under enforce the others are rounded down to tens.", []string{"division", "level"}, nil)
	unequalGroups    = prometheus.NewDesc("qianma_display_unequal_groups", "Groups of people under different levels whom nothing recorded tells apart.", nil, nil)
)

var _ prometheus.Collector = (*survey)(nil)

// Describe implements prometheus.Collector.
func (s *survey) Describe(to chan<- *prometheus.Desc) {
	to <- restrictedPeople
	to <- unequalGroups
}

// Collect implements prometheus.Collector. It reports the last complete pass.
func (s *survey) Collect(to chan<- prometheus.Metric) {
	result := s.result.Load()
	if result == nil {
		return
	}
	for countyAndLevel, n := range result.people {
		if n >= minPublishedCount {
			to <- prometheus.MustNewConstMetric(restrictedPeople, prometheus.GaugeValue, s.gauge(n), countyAndLevel[0], countyAndLevel[1])
		}
	}
	to <- prometheus.MustNewConstMetric(unequalGroups, prometheus.GaugeValue, float64(len(result.unequal)))
}
