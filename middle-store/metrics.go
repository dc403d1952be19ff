package middlestore

import (
	"github.com/prometheus/client_golang/prometheus"

	"qianma/middle-store/store"
)

// collector exports the store's size and state as Prometheus metrics.
type collector struct{ s *Service }

var (
	factsDesc  = desc("facts", "Facts held, of all origins.")
	foldedDesc = desc("folded_facts_total", "Facts applied since the start.")
	asideDesc  = desc("aside_facts", "Facts that this build does not understand; they are kept and tried again.")
	diskDesc   = desc("disk_bytes", "Size of the store on disk.")
	copiesDesc = desc("copies", "Checkpoints kept for peers that copy this store.")
	readyDesc  = desc("answers", "1 while this store answers lookups.")
)

func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("qianma_middlestore_"+name, help, labels, nil)
}

// Describe implements prometheus.Collector.
func (c collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{factsDesc, foldedDesc, asideDesc, diskDesc, copiesDesc, readyDesc} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (c collector) Collect(ch chan<- prometheus.Metric) {
	st := c.s.status()
	ready := 0.0
	if st.Answers {
		ready = 1
	}
	ch <- prometheus.MustNewConstMetric(foldedDesc, prometheus.CounterValue, float64(st.Store.Folded))
	for d, v := range map[*prometheus.Desc]float64{
		factsDesc: float64(st.Store.Facts), asideDesc: float64(st.Store.Aside), diskDesc: float64(st.Store.Disk),
		copiesDesc: float64(st.Store.Copies), readyDesc: ready,
	} {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v)
	}
}

// costCollector exports the metrics that explain the cost of lookups.
type costCollector struct{ s *Service }

var (
	sublevelsDesc   = desc("sublevels", "Sublevels of level 0. Every seek visits each; more than 4 mean that compactions are behind.")
	debtDesc        = desc("compaction_debt_bytes", "Estimated bytes that compactions have yet to write.")
	stalledDesc     = desc("stalled_seconds_total", "Time for which new facts have waited for flushes and compactions, summed over the feeds.")
	blockHitsDesc   = desc("block_cache_hits_total", "Disk blocks that were found in the block cache.")
	blockMissesDesc = desc("block_cache_misses_total", "Disk blocks that were read from files.")
	peopleDesc      = desc("read_people_total", "People who were read, by purpose: code or scan.", "purpose")
	seeksDesc       = desc("seeks_total", "Seeks for those people and their tubes.", "purpose")
	tubeHitsDesc    = desc("tube_cache_hits_total", "Tubes that were found in the tube cache.", "purpose")
	tubeMissesDesc  = desc("tube_cache_misses_total", "Tubes that needed a seek.", "purpose")
)

// Describe implements prometheus.Collector.
func (c costCollector) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(c, ch) }

// Collect implements prometheus.Collector.
func (c costCollector) Collect(ch chan<- prometheus.Metric) {
	var m store.Metrics
	if st := c.s.openStore(); st != nil {
		m = st.Metrics()
	}
	count := func(d *prometheus.Desc, n int64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(n), labels...)
	}
	ch <- prometheus.MustNewConstMetric(sublevelsDesc, prometheus.GaugeValue, float64(m.Sublevels))
	ch <- prometheus.MustNewConstMetric(debtDesc, prometheus.GaugeValue, float64(m.CompactionDebt))
	ch <- prometheus.MustNewConstMetric(stalledDesc, prometheus.CounterValue, m.Stalled.Seconds())
	count(blockHitsDesc, m.BlockHits)
	count(blockMissesDesc, m.BlockMisses)
	for purpose, reads := range map[string]store.ReadCounts{"code": m.Codes, "scan": m.Scans} {
		count(peopleDesc, reads.People, purpose)
		count(seeksDesc, reads.Seeks, purpose)
		count(tubeHitsDesc, reads.TubeHits, purpose)
		count(tubeMissesDesc, reads.TubeMisses, purpose)
	}
}
