package monitor

import (
	"strings"
	"time"
)

// Point is the requests that were answered in the Seconds before At. That is one Step, unless
// the process had just started or could not keep time.
type Point struct {
	At       time.Time `json:"at"`
	Seconds  float64   `json:"seconds"`
	Requests uint64    `json:"requests,omitempty"`
	Failed   uint64    `json:"failed,omitempty"`  // of them, with 5xx
	Refused  uint64    `json:"refused,omitempty"` // of them, with 429: overload or a rate limit
	// Latency counts the requests in each of Report.Bounds, and last the requests above all of
	// them. Counts add up over processes, as percentiles do not.
	Latency []uint64 `json:"latency,omitempty"`
	// Metrics has the metrics of Config.Charted that the process has: the growth of a counter, the
	// greatest series of a gauge, and the growth of a histogram's NAME_sum and NAME_count.
	Metrics map[string]float64 `json:"metrics,omitempty"`
}

// totals are the counters of traffic since the process started.
type totals struct {
	requests, failed, refused uint64
	bounds                    []float64
	atMost                    []uint64 // for each bound, and last for any
}

func totalsOf(v *View, counts func(pattern string) bool) totals {
	t := totals{bounds: []float64{}}
	for _, s := range v.Value("qianma_http_requests_total") {
		if !counts(s.Labels["pattern"]) {
			continue
		}
		t.requests += uint64(s.Value)
		switch status := s.Labels["status"]; {
		case status == "429":
			t.refused += uint64(s.Value)
		case strings.HasPrefix(status, "5"):
			t.failed += uint64(s.Value)
		}
	}
	for _, m := range v.families["qianma_http_seconds"].GetMetric() {
		buckets := m.GetHistogram().GetBucket()
		if t.atMost == nil {
			t.atMost = make([]uint64, len(buckets)+1)
			for _, b := range buckets {
				t.bounds = append(t.bounds, b.GetUpperBound())
			}
		}
		if counts(labelsOf(m)["pattern"]) {
			for i, b := range buckets {
				t.atMost[i] += b.GetCumulativeCount()
			}
			t.atMost[len(buckets)] += m.GetHistogram().GetSampleCount()
		}
	}
	return t
}

func (t totals) since(before totals, at time.Time, took time.Duration) Point {
	p := Point{
		At: at, Seconds: took.Round(time.Millisecond).Seconds(),
		Requests: growth(before.requests, t.requests), Failed: growth(before.failed, t.failed), Refused: growth(before.refused, t.refused),
	}
	if p.Requests == 0 {
		return p
	}
	var below uint64
	for i, n := range t.atMost {
		if i < len(before.atMost) {
			n = growth(before.atMost[i], n)
		}
		p.Latency, below = append(p.Latency, growth(below, n)), n
	}
	return p
}

func growth(from, to uint64) uint64 { return to - min(from, to) }

// keep returns a new slice of the hour that ends with p. A point that seems later than p was
// sampled before the clock was set back, and is dropped.
func keep(points []Point, p Point) []Point {
	kept := make([]Point, 0, len(points)+1)
	for _, old := range points {
		if age := p.At.Sub(old.At); age > 0 && age < Retention {
			kept = append(kept, old)
		}
	}
	return append(kept, p)
}
