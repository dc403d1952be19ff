package replica

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

func gaugeDesc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("qianma_replica_"+name, help, labels, nil)
}

var (
	hasLeaderDesc   = gaugeDesc("has_leader", "1 while this replica knows who leads the group.", "shard")
	leadsDesc       = gaugeDesc("leads", "1 while this replica leads the group.", "shard")
	termDesc        = gaugeDesc("term", "Raft term; it grows with each election.", "shard")
	votersDesc      = gaugeDesc("voters", "Members of the group that have a vote.", "shard")
	queueDesc       = gaugeDesc("queue", "Callers that wait for a write.", "shard")
	quarantinedDesc = gaugeDesc("aside_facts", "Facts that this build does not understand; they are kept and tried again.", "shard")
	lostDesc        = gaugeDesc("lost_majority", "1 while most members are back without their disks: qianma recover.", "shard")
	syncDesc        = gaugeDesc("sync_seconds", "Seconds that syncs of the log to the disk took.")
)

// gauges collects the groups' status when metrics are scraped.
type gauges struct {
	groups func() []Status
	syncs  func() prometheus.Histogram
}

// Describe implements prometheus.Collector.
func (gauges) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{hasLeaderDesc, leadsDesc, termDesc, votersDesc, queueDesc, quarantinedDesc, lostDesc, syncDesc} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (c gauges) Collect(ch chan<- prometheus.Metric) {
	for _, s := range c.groups() {
		shard := strconv.Itoa(s.Shard)
		emit := func(d *prometheus.Desc, v float64) {
			ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, shard)
		}
		voters := 0
		for _, m := range s.Members {
			if m.Voter {
				voters++
			}
		}
		emit(hasLeaderDesc, boolToFloat(s.Leader != ""))
		emit(leadsDesc, boolToFloat(s.Role == "leader"))
		emit(termDesc, float64(s.Term))
		emit(votersDesc, float64(voters))
		emit(queueDesc, float64(s.Queue))
		emit(quarantinedDesc, float64(s.Quarantined))
		emit(lostDesc, boolToFloat(len(s.Lost) > 0))
	}
	if h := c.syncs(); h != nil {
		ch <- seconds(h)
	}
}

// seconds exports the store's histogram, which counts nanoseconds, as a named metric in seconds.
func seconds(h prometheus.Histogram) prometheus.Metric {
	var m dto.Metric
	if err := h.Write(&m); err != nil {
		return prometheus.NewInvalidMetric(syncDesc, err)
	}
	buckets := map[float64]uint64{}
	for _, b := range m.GetHistogram().GetBucket() {
		buckets[b.GetUpperBound()/1e9] = b.GetCumulativeCount()
	}
	return prometheus.MustNewConstHistogram(syncDesc, m.GetHistogram().GetSampleCount(), m.GetHistogram().GetSampleSum()/1e9, buckets)
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
