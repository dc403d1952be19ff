package monitor

import (
	"context"
	"encoding/json"
	"log/slog"
	"math"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock/clocktest"
)

var began = time.Date(2026, 1, 16, 2, 0, 0, 0, time.UTC)

// process has the meters of a web server, and a clock that the test moves.
type process struct {
	*Monitor
	clock    *clocktest.Manual
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
}

func start(rules ...Rule) *process {
	p := &process{
		clock:    clocktest.NewManual(began),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "qianma_http_requests_total"}, []string{"pattern", "status"}),
		seconds:  prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "qianma_http_seconds", Buckets: []float64{.01, 1}}, []string{"pattern"}),
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(p.requests, p.seconds)
	p.Monitor = New(Config{
		Metrics: registry, Clock: p.clock, Logger: slog.New(slog.DiscardHandler), Rules: rules,
		Counts: func(pattern string) bool { return pattern != "status" },
	})
	return p
}

func (p *process) answer(pattern, status string, seconds float64) {
	p.requests.WithLabelValues(pattern, status).Inc()
	p.seconds.WithLabelValues(pattern).Observe(seconds)
}

func (p *process) after(d time.Duration) Report {
	p.clock.Advance(d)
	p.Sample()
	return p.Report(time.Time{})
}

func TestTrafficIsWhatWasAnsweredBetweenSamples(t *testing.T) {
	p := start()
	p.answer("a", "200", .001)
	p.answer("b", "404", .5)
	p.answer("status", "500", 9)
	p.after(Step)
	p.answer("a", "503", 5)
	p.answer("a", "429", .001)
	p.answer("b", "200", .002)
	p.after(3 * Step) // it was starved
	r := p.after(Step)
	want := []Point{
		{At: began.Add(Step), Seconds: 15, Requests: 2, Latency: []uint64{1, 1, 0}},
		{At: began.Add(4 * Step), Seconds: 45, Requests: 3, Failed: 1, Refused: 1, Latency: []uint64{2, 0, 1}},
		{At: began.Add(5 * Step), Seconds: 15},
	}
	if !reflect.DeepEqual(r.Traffic, want) || !reflect.DeepEqual(r.Bounds, []float64{.01, 1}) {
		t.Errorf("the traffic is %+v within %v, want %+v", r.Traffic, r.Bounds, want)
	}
	for i, point := range want {
		if got := p.Report(point.At).Traffic; !reflect.DeepEqual(got, want[i+1:]) {
			t.Errorf("after %v it is %+v", point.At, got)
		}
	}
}

func TestAnHourIsKeptWhateverTheClockDoes(t *testing.T) {
	var points []Point
	for i := range 500 {
		points = keep(points, Point{At: began.Add(time.Duration(i) * Step)})
	}
	last := points[len(points)-1].At
	for jump, want := range map[time.Duration]int{Step: 240, 0: 240, -10 * time.Minute: 200, -2 * time.Hour: 1, 2 * time.Hour: 1} {
		if got := keep(points, Point{At: last.Add(jump)}); len(got) != want || !got[want-1].At.Equal(last.Add(jump)) {
			t.Errorf("%v later %d points are kept, want %d", jump, len(got), want)
		}
	}
}

func TestAnAlertIsPendingThenFiresThenEnds(t *testing.T) {
	p := start(Rule{Name: "Fails", Severity: "warning", For: 2 * Step, When: func(v *View) (out []Series) {
		for _, s := range v.Rate(Selector{Name: "qianma_http_requests_total"}, Step) {
			if s.Value > 0 {
				out = append(out, s)
			}
		}
		return out
	}})
	p.after(Step)
	for i, firing := range []bool{false, false, true, true} {
		p.answer("a", "500", 1) // its counter appears with the first
		a := p.after(Step).Alerts
		if len(a) != 1 || a[0].Firing != firing || !a[0].Since.Equal(began.Add(2*Step)) || a[0].Value != 1.0/15 || a[0].Labels["status"] != "500" {
			t.Fatalf("sample %d: %+v", i, a)
		}
	}
	if a := p.after(Step).Alerts; len(a) != 0 {
		t.Fatalf("without a cause: %+v", a)
	}
	p.answer("a", "500", 1)
	if a := p.after(Step).Alerts; len(a) != 1 || a[0].Firing {
		t.Fatalf("a new cause waits anew: %+v", a)
	}
}

func TestAHistogramIsReadAsItsBuckets(t *testing.T) {
	got := map[string]float64{}
	p := start(Rule{When: func(v *View) []Series {
		for _, s := range v.Value("qianma_http_seconds_bucket") {
			got[s.Labels["le"]] = s.Value
		}
		return []Series{{Value: math.NaN()}, {Value: math.Inf(1)}}
	}})
	p.answer("a", "200", .5)
	p.answer("a", "200", 2)
	if _, err := json.Marshal(p.after(Step)); err != nil {
		t.Errorf("a rule's values spoil the report: %v", err)
	}
	if want := map[string]float64{"0.01": 0, "1": 1, "+Inf": 2}; !reflect.DeepEqual(got, want) {
		t.Errorf("the buckets are %v, want %v", got, want)
	}
}

func TestRunSamplesAtItsOffsetAndDatesAtMultiplesOfTheStep(t *testing.T) {
	for _, offset := range []time.Duration{0, 8 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			p := start()
			p.cfg.Offset = offset
			p.clock.Advance(4 * time.Second)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go p.Run(ctx)
			for range 40 {
				synctest.Wait()
				p.clock.Advance(time.Second)
			}
			synctest.Wait()
			r, second := p.Report(time.Time{}), began.Add(2*Step)
			if len(r.Traffic) != 2 || !r.Traffic[1].At.Equal(second) || !r.SampledAt.Equal(second.Add(offset)) {
				t.Errorf("offset %v: the last sample was at %v, and the points are %v", offset, r.SampledAt, r.Traffic)
			}
		})
	}
}

func TestChartedMetricsAreKeptWithTheTraffic(t *testing.T) {
	rows := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "rows"}, []string{"kind"})
	age := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "age"}, []string{"origin"})
	delay := prometheus.NewHistogram(prometheus.HistogramOpts{Name: "delay"})
	registry := prometheus.NewRegistry()
	registry.MustRegister(rows, age, delay)
	p := &process{clock: clocktest.NewManual(began)}
	p.Monitor = New(Config{Metrics: registry, Clock: p.clock, Charted: []string{"rows", "age", "delay", "absent"}})

	rows.WithLabelValues("a").Add(3)
	rows.WithLabelValues("b").Add(4)
	age.WithLabelValues("a").Set(2.5)
	age.WithLabelValues("b").Set(1)
	delay.Observe(1)
	p.after(Step)
	rows.WithLabelValues("a").Add(2)
	age.Reset()
	delay.Observe(.25)
	delay.Observe(.5)
	traffic := p.after(Step).Traffic
	for i, want := range []map[string]float64{
		{"rows": 7, "age": 2.5, "delay_sum": 1, "delay_count": 1},
		{"rows": 2, "delay_sum": .75, "delay_count": 2},
	} {
		if got := traffic[i].Metrics; !reflect.DeepEqual(got, want) {
			t.Errorf("sample %d has %v, want %v", i, got, want)
		}
	}
}
