// Package alerts holds the alerts of services/package/watch/alerts.yaml that a process can
// work out from its own metrics, with their names, severities, thresholds and waits; a test
// holds the two together. What takes several processes to know, /ops puts together.
package alerts

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/monitor"
)

type (
	view   = monitor.View
	series = monitor.Series
)

const warning, critical = "warning", "critical"

// recent is the window of rates. Prometheus takes five minutes, because it may miss a scrape;
// with one, an alert ends a minute after its cause.
const recent = time.Minute

// Rules are the same for all processes: a rule about a metric that one lacks never holds.
func Rules() []monitor.Rule {
	rule := func(name, severity string, wait time.Duration, when func(*view) []series) monitor.Rule {
		return monitor.Rule{Name: name, Severity: severity, For: wait, When: when}
	}
	return []monitor.Rule{
		rule("QianmaNoLeader", critical, time.Minute, zero("qianma_replica_has_leader")),
		rule("QianmaLostMajority", critical, time.Minute, above(0, "qianma_replica_lost_majority")),
		rule("QianmaVoteMissing", warning, 15*time.Minute, voteMissing),
		rule("QianmaElections", warning, 5*time.Minute, elections),
		rule("QianmaSyncSlow", warning, 10*time.Minute, syncSlow),
		rule("QianmaDiskLow", critical, 5*time.Minute, diskLow),
		rule("QianmaDiskFills", warning, time.Hour, diskFills),
		rule("QianmaEndsSoon", warning, time.Hour, endsSoon),
		rule("QianmaDiverged", critical, time.Minute, above(0, "qianma_feed_diverged")),
		rule("QianmaFactsAside", warning, 15*time.Minute, above(0, "qianma_replica_aside_facts", "qianma_middlestore_aside_facts")),
		rule("QianmaBehind", warning, 5*time.Minute, above(300, "qianma_feed_age_seconds")),
		rule("QianmaPartition", critical, time.Minute, partition),
		rule("QianmaClockOff", warning, 10*time.Minute, clockOff),
		rule("QianmaRetentionStalled", warning, 6*time.Hour, above(172800, "qianma_retention_lag_seconds")),
		rule("QianmaBookingsStalled", warning, 15*time.Minute, above(0, "qianma_bookings_stalled")),
		rule("QianmaDiseasesStalled", warning, 15*time.Minute, above(0, "qianma_diseases_stalled")),
		rule("QianmaShedding", warning, 5*time.Minute, shedding),
		rule("QianmaOldCodes", critical, 5*time.Minute, oldCodes),
		rule("QianmaEtcdFull", warning, 5*time.Minute, above(0, "qianma_backbone_etcd_alarm", "qianma_registry_etcd_alarm")),
		rule("QianmaUnequalLevels", warning, 15*time.Minute, above(0, "qianma_display_unequal_groups")),
		rule("QianmaBulkReading", warning, time.Minute, above(0, "qianma_access_unusual_readers")),
		rule("QianmaPositiveOverdue", warning, 5*time.Minute, above(0, "qianma_display_positive_tubes_overdue")),
		rule("QianmaSupplierSilent", warning, time.Minute, above(0, "qianma_display_supplier_silent")),
		rule("QianmaAreaEditionOld", warning, time.Minute, above(0, "qianma_display_area_edition_old")),
		rule("QianmaDayKeyOverdue", warning, 15*time.Minute, above(0, "qianma_places_keys_overdue")),
		rule("QianmaTripSourceSilent", warning, 15*time.Minute, above(0, "qianma_places_sources_silent")),
		rule("QianmaPeerSilent", warning, time.Minute, above(0, "qianma_display_peer_silent")),
		rule("QianmaJobFails", warning, 15*time.Minute, jobFails),
		rule("QianmaGatewayFails", warning, 5*time.Minute, above(0, "qianma_display_webhook_failing")),
		rule("QianmaExchangeFails", warning, 10*time.Minute, above(0, "qianma_exchange_failing")),
		rule("QianmaExchangeRefused", warning, time.Minute, exchangeRefused),
		rule("QianmaServerErrors", warning, 5*time.Minute, serverErrors),
		rule("QianmaPassesRefused", warning, 15*time.Minute, passesRefused),
		rule("QianmaBreakerOpen", warning, 10*time.Minute, breakerOpen),
		rule("QianmaNATSAway", warning, 5*time.Minute, natsAway),
		rule("QianmaEtcdAway", warning, 5*time.Minute, zero("qianma_registry_up")),
	}
}

func above(limit float64, names ...string) func(*view) []series {
	return func(v *view) []series { return over(limit, v.Value(names...)) }
}

func zero(name string) func(*view) []series {
	return func(v *view) []series { return where(v.Value(name), func(s series) bool { return s.Value == 0 }) }
}

func voteMissing(v *view) []series {
	return where(v.Value("qianma_replica_voters"), func(s series) bool { return s.Value < float64(v.Replicas) })
}

func elections(v *view) (out []series) {
	for _, r := range v.Range("qianma_replica_term", 15*time.Minute) {
		terms := slices.CompactFunc(slices.Clone(r.Samples), func(a, b monitor.Sample) bool { return a.Value == b.Value })
		out = append(out, series{Labels: r.Labels, Value: float64(len(terms) - 1)})
	}
	return over(4, out)
}

// syncSlow is the share of syncs that took more than half a second.
func syncSlow(v *view) []series {
	var quick, all float64
	for _, s := range v.Rate("qianma_replica_sync_seconds_bucket", 5*time.Minute) {
		all = max(all, s.Value)
		if le, err := strconv.ParseFloat(s.Labels["le"], 64); err == nil && le <= 0.5 {
			quick = max(quick, s.Value)
		}
	}
	return over(0.01, one(1-quick/all))
}

func diskLow(v *view) []series {
	free := sum(v.Value("qianma_disk_free_bytes")) / sum(v.Value("qianma_disk_size_bytes"))
	return where(one(free), func(s series) bool { return s.Value < 0.1 })
}

// diskFills is the days until the disk is full, by the line of least squares through six hours.
func diskFills(v *view) (out []series) {
	for _, r := range v.Range("qianma_disk_free_bytes", 6*time.Hour) {
		var x, y, xx, xy float64
		n, last := float64(len(r.Samples)), r.Samples[len(r.Samples)-1]
		for _, s := range r.Samples {
			days, bytes := (s.At-last.At).Hours()/24, s.Value-last.Value
			x, y, xx, xy = x+days, y+bytes, xx+days*days, xy+days*bytes
		}
		if slope := (n*xy - x*y) / (n*xx - x*x); slope < 0 && last.Value < -4*slope {
			out = append(out, series{Value: last.Value / -slope})
		}
	}
	return out
}

// endsSoon is the days that a certificate or a key has left. A certificate for browsers may last
// no longer than others have left when they are renewed.
func endsSoon(v *view) (out []series) {
	for _, s := range v.Value("qianma_ends_timestamp_seconds") {
		if s.Value = (s.Value - float64(v.Now.Unix())) / 86400; s.Value < 14 || s.Value < 60 && s.Labels["what"] != "https.pem" {
			out = append(out, s)
		}
	}
	return out
}

// partition is the age of the other carrier's results and restrictions, which decide colours.
func partition(v *view) []series {
	return where(over(60, v.Value("qianma_feed_other_carrier_age_seconds")), func(s series) bool {
		origin := s.Labels["origin"]
		return strings.Contains(origin, "/nucleic/") || strings.Contains(origin, "/display/")
	})
}

func clockOff(v *view) []series {
	return where(v.Value("qianma_clock_off_seconds"), func(s series) bool { return math.Abs(s.Value) > 0 })
}

func shedding(v *view) []series {
	return over(0, one(sum(v.Rate("qianma_http_shed_total", recent))))
}

func oldCodes(v *view) []series {
	return over(0, one(sum(labelled(v.Rate("qianma_display_answers_total", recent), "source", "last_known", "none"))))
}

func jobFails(v *view) []series {
	panics := labelled(v.Rate("qianma_display_job_failures_total", 20*time.Minute), "cause", "panic")
	return over(0, sumBy("name", slices.Concat(v.Value("qianma_display_job_stuck", "qianma_display_job_failing"), panics)))
}

func exchangeRefused(v *view) []series {
	const window = 15 * time.Minute
	return over(0, one(sum(slices.Concat(v.Rate("qianma_exchange_refused_total", window), v.Rate("qianma_exchange_ignored_total", window)))))
}

func serverErrors(v *view) []series {
	all := v.Rate("qianma_http_requests_total", recent)
	failed := where(all, func(s series) bool { return strings.HasPrefix(s.Labels["status"], "5") })
	return over(0.05, one(sum(failed)/sum(all)))
}

func passesRefused(v *view) []series {
	return over(1, sumBy("code", labelled(v.Rate("qianma_access_refused_total", recent), "mode", "enforce")))
}

func breakerOpen(v *view) []series {
	return over(0, sumBy("peer", v.Value("qianma_breaker_state")))
}

func natsAway(v *view) []series {
	away := len(zero("qianma_broker_connected")(v)) + len(above(0, "qianma_broker_streams_refused")(v))
	return over(0, one(float64(away)))
}
