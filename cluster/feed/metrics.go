package feed

import (
	"fmt"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/fact"
)

// registerCollector registers a collector under a feed's name, and returns a function that
// unregisters it. reg may be nil.
func registerCollector(reg prometheus.Registerer, name string, c prometheus.Collector) (func(), error) {
	if reg == nil {
		return func() {}, nil
	}
	reg = prometheus.WrapRegistererWith(prometheus.Labels{"feed": name}, reg)
	if err := reg.Register(c); err != nil {
		return nil, fmt.Errorf("feed %q: metrics: %w", name, err)
	}
	return func() { reg.Unregister(c) }, nil
}

func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("qianma_feed_"+name, help, labels, nil)
}

var (
	publishedDesc = desc("published_facts_total", "Facts handed to the broker.")
	skippedDesc   = desc("skipped_facts_total", "Facts not published because the broker or the other carrier was too far behind; followers pull them.")
	publishErrors = desc("publish_errors_total", "Attempts to publish that failed.")
	publishCursor = desc("publish_cursor", "Sequence number of the newest own fact that was published or skipped.")

	heldDesc      = desc("held_seq", "Sequence number of the newest fact that is held here, by origin.", "origin")
	knownDesc     = desc("known_seq", "Sequence number of the newest fact that any source has named, by origin.", "origin")
	ageDesc       = desc("age_seconds", "Age of the data: seconds since everything was known to be held here.", "origin")
	farAgeDesc    = desc("other_carrier_age_seconds", "Age of the other carrier's data, or seconds since the feed started if that carrier has not answered yet.", "origin")
	divergedDesc  = desc("diverged", "1 while a source holds other facts than this process at the same address.", "origin")
	divergedTotal = desc("divergence_total", "Times that a source held other facts at the same address.")
	foldedDesc    = desc("folded_facts_total", "Facts applied, by how they arrived.", "way")
	foldsDesc     = desc("folds_total", "Batches of facts applied.")
	repeatsDesc   = desc("repeats_total", "Blocks that arrived again.")
	overflowDesc  = desc("overflow_total", "Blocks dropped because the buffer was full; they are pulled later.")
	pullsDesc     = desc("pulls_total", "Ranges of blocks requested from sources.")
	faultsDesc    = desc("faults_total", "Failed calls to sources, and failures to apply facts.")
	pollingDesc   = desc("polling", "1 while the broker is not delivering and sources are polled.")
)

type publisherCollector struct{ p *Publisher }

func (c *publisherCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{publishedDesc, skippedDesc, publishErrors, publishCursor} {
		ch <- d
	}
}

func (c *publisherCollector) Collect(ch chan<- prometheus.Metric) {
	s := c.p.Status()
	counter(ch, publishedDesc, s.Facts)
	counter(ch, skippedDesc, s.Skipped)
	counter(ch, publishErrors, s.Errors)
	gauge(ch, publishCursor, float64(s.Cursor))
}

type followerCollector struct{ f *Follower }

func (c *followerCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{heldDesc, knownDesc, ageDesc, farAgeDesc, divergedDesc, divergedTotal, foldedDesc,
		foldsDesc, repeatsDesc, overflowDesc, pullsDesc, faultsDesc, pollingDesc} {
		ch <- d
	}
}

func (c *followerCollector) Collect(ch chan<- prometheus.Metric) {
	s := c.f.Status()
	now := c.f.cfg.Clock.Now()
	for _, l := range s.Origins {
		o := l.Origin.String()
		gauge(ch, heldDesc, float64(l.Held), o)
		gauge(ch, knownDesc, float64(l.Known), o)
		gauge(ch, divergedDesc, boolToFloat(l.Diverged), o)
		retired := s.isRetired(l.Origin) || c.f.isFormerSelf(l.Origin)
		if retired && l.Held == l.Known {
			continue // it is complete, and does not age
		}
		age := c.f.cfg.Clock.Elapsed() - c.f.opened
		if as := l.AsOf(); !as.IsZero() {
			age = now.Sub(as)
			gauge(ch, ageDesc, age.Seconds(), o)
		}
		if c.f.isFar(l.Origin.Carrier) && !retired {
			gauge(ch, farAgeDesc, age.Seconds(), o)
		}
	}
	counter(ch, divergedTotal, s.Divergences)
	counter(ch, foldedDesc, s.FactsLive, "live")
	counter(ch, foldedDesc, s.FactsPulled, "pulled")
	counter(ch, foldsDesc, s.Folds)
	counter(ch, repeatsDesc, s.Repeats)
	counter(ch, overflowDesc, s.Overflow)
	counter(ch, pullsDesc, s.Pulls)
	counter(ch, faultsDesc, s.Faults)
	gauge(ch, pollingDesc, boolToFloat(s.Polling))
}

// isRetired reports whether a later incarnation has replaced an origin. Its last facts may have been
// lost with its disks, and then its age grows although the link works.
func (s Status) isRetired(o fact.Origin) bool {
	return slices.ContainsFunc(s.Origins, func(l Lag) bool { return replaces(l.Origin, o) })
}

func counter(ch chan<- prometheus.Metric, d *prometheus.Desc, v uint64, labels ...string) {
	ch <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(v), labels...)
}

func gauge(ch chan<- prometheus.Metric, d *prometheus.Desc, v float64, labels ...string) {
	ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
