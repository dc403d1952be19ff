package web

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// End is the expiry of something that must be renewed in time, such as a certificate, a CA or a
// key.
type End struct {
	What string    `json:"what"`
	At   time.Time `json:"at"`
}

// expiries holds the functions that report each expiry, by name.
type expiries struct {
	mu   sync.Mutex
	list map[string]func() (time.Time, error)
}

// Ends registers an expiry, for /readyz?verbose, /metrics and EndsNow. An expiry never makes the
// process unready: open connections keep working, and a whole carrier would otherwise appear dead
// on the same day. at returns an error if the time is unknown.
func (s *Server) Ends(what string, at func() (time.Time, error)) {
	s.expiries.mu.Lock()
	defer s.expiries.mu.Unlock()
	if s.expiries.list == nil {
		s.expiries.list = map[string]func() (time.Time, error){}
		s.cfg.Metrics.MustRegister(expiryCollector{s})
	}
	s.expiries.list[what] = at
}

// EndsNow returns the expiries whose time is known, soonest first.
func (s *Server) EndsNow() []End {
	s.expiries.mu.Lock()
	defer s.expiries.mu.Unlock()
	out := make([]End, 0, len(s.expiries.list))
	for what, at := range s.expiries.list {
		if t, err := at(); err == nil {
			out = append(out, End{what, t.UTC()})
		}
	}
	slices.SortFunc(out, func(a, b End) int { return cmp.Or(a.At.Compare(b.At), strings.Compare(a.What, b.What)) })
	return out
}

// line formats an expiry for /readyz?verbose.
func (e End) line(now time.Time) string {
	days := int(e.At.Sub(now).Hours() / 24)
	if !e.At.After(now) {
		return fmt.Sprintf("[+] %s is over since %s: renew it\n", e.What, e.At.Format(time.RFC3339))
	}
	return fmt.Sprintf("[+] %s ends %s, in %d days\n", e.What, e.At.Format(time.RFC3339), days)
}

type expiryCollector struct{ s *Server }

var expiryDesc = prometheus.NewDesc("qianma_ends_timestamp_seconds", "When what has to be renewed before ends, in Unix time.", []string{"what"}, nil)

func (expiryCollector) Describe(ch chan<- *prometheus.Desc) { ch <- expiryDesc }

func (c expiryCollector) Collect(ch chan<- prometheus.Metric) {
	for _, e := range c.s.EndsNow() {
		ch <- prometheus.MustNewConstMetric(expiryDesc, prometheus.GaugeValue, float64(e.At.Unix()), e.What)
	}
}
