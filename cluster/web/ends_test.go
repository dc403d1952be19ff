package web

import (
	"errors"
	"strings"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
)

// TestEnds: what ends is said, with the time it is counted by, and makes nobody
// unready.
func TestEnds(t *testing.T) {
	at := clocktest.NewManual(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	s := newServer(t, Config{Clock: at})
	s.Ends("certificate", func() (time.Time, error) { return at.Now().Add(-time.Hour), nil })
	s.Ends("authority", func() (time.Time, error) { return at.Now().Add(50 * time.Hour), nil })
	s.Ends("lost", func() (time.Time, error) { return time.Time{}, errors.New("no such file") })
	w := do(s, "GET", "/readyz?verbose", "")
	if w.Code != 200 {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	for _, want := range []string{"[+] certificate is over since 2025-12-31T23:00:00Z", "[+] authority ends 2026-01-03T02:00:00Z, in 2 days\n"} {
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("no %q in %s", want, w.Body)
		}
	}
	if got := do(s, "GET", "/readyz", "").Header().Get(TimeHeader); got != "2026-01-01T00:00:00Z" {
		t.Errorf("it says that it is %q", got)
	}
	if got := s.EndsNow(); len(got) != 2 || got[0].What != "certificate" {
		t.Errorf("ends %v", got)
	}
	if m := do(s, "GET", "/metrics", "").Body.String(); !strings.Contains(m, `qianma_ends_timestamp_seconds{what="authority"} 1.7674`) {
		t.Error("no metric of it")
	}
}
