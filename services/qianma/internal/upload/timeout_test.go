package upload

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"qianma/internal/sheet"
	"qianma/services/client"
)

// busyNodes answer every request after a delay.
type busyNodes struct {
	delay     time.Duration
	abandoned int
}

func (n *busyNodes) RoundTrip(r *http.Request) (*http.Response, error) {
	select {
	case <-time.After(n.delay):
		return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
	case <-r.Context().Done():
		n.abandoned++
		return nil, r.Context().Err()
	}
}

// Nodes that need longer than requestLimit lose the first batch and no other. Once they are fast
// again, the short limit returns.
func TestABusyProvinceGetsTimeToAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		carrier := Carrier{Name: "unicom", URLs: []string{"http://a.invalid", "http://b.invalid"}}
		s := newSender(&Config{Kind: sheet.Restrictions, Carriers: []Carrier{carrier}}, sheet.Restrictions.Path)
		nodes := new(busyNodes)
		s.timeout.next = nodes
		for _, nodes.delay = range []time.Duration{2 * requestLimit, time.Second} {
			for batch := range 40 {
				if _, err := s.try(t.Context(), client.Request{Path: s.path}); err != nil && batch > 0 {
					t.Fatalf("batch %d with a delay of %s: %v", batch, nodes.delay, err)
				}
			}
		}
		if nodes.abandoned != len(carrier.URLs) || s.timeout.limit() != requestLimit {
			t.Errorf("%d requests were abandoned, and the limit is %s", nodes.abandoned, s.timeout.limit())
		}
	})
}

// An overloaded node may let a write wait 2.5 s, work on it for a second, and then wait for the other carrier.
func TestASignOfOverloadGetsTheNextBatchTimeToAnswer(t *testing.T) {
	for sign, serve := range map[string]inMemory{
		"a refusal": func(w http.ResponseWriter, _ *http.Request) { refuse(w, 0) },
		"X-Busy":    func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("X-Busy", "30") },
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newSender(&Config{Kind: sheet.Restrictions, Carriers: []Carrier{{Name: "unicom", URLs: []string{"http://a.invalid"}}}}, sheet.Restrictions.Path)
			s.timeout.next = serve
			_, _ = s.try(t.Context(), client.Request{Path: s.path})
			s.timeout.next = &busyNodes{delay: 3500*time.Millisecond + replicationWait}
			if _, err := s.try(t.Context(), client.Request{Path: s.path}); err != nil {
				t.Errorf("after %s: %v", sign, err)
			}
		})
	}
}
