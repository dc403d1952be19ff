package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"qianma/loadtest/internal/crowd"
)

// tenfold is ten seconds with 1,000 people each, of whom the first 100 are served, and then seven calm seconds.
func tenfold(change func(second, person int, v *crowd.Visit)) surgeRun {
	run := surgeRun{overload: crowd.Phase{Length: 10 * time.Second, Rate: 1000}, capacity: 100}
	for second := range 17 {
		for person := range 1000 {
			v := crowd.Visit{At: time.Duration(second) * time.Second, Urgent: person < 35, Outcome: crowd.Refused}
			if person < 100 || second >= 10 {
				v.Outcome = crowd.Served
			}
			change(second, person, &v)
			run.visits = append(run.visits, v)
		}
	}
	return run
}

func TestASurgeIsJudgedByItsPeople(t *testing.T) {
	outcomeIf := func(outcome crowd.Outcome, applies func(second, person int) bool) surgeRun {
		return tenfold(func(second, person int, v *crowd.Visit) {
			if applies(second, person) {
				v.Outcome = outcome
			}
		})
	}
	healthy := tenfold(func(int, int, *crowd.Visit) {})
	expect(t, "a saved code is not served", healthy.judgeServed(), held, "1.00: 100 of 1,000")
	expect(t, "urgent", healthy.judgeUrgent(), held, "245 of 245")
	expect(t, "recovered", healthy.judgeRecovery(7*time.Second), held, "after 0 s")

	collapsed := outcomeIf(crowd.Unanswered, func(second, _ int) bool { return second >= 3 && second < 16 })
	expect(t, "collapsed", collapsed.judgeShare(), missed, "0.00")
	expect(t, "recovered late", collapsed.judgeRecovery(7*time.Second), missed, "after 6 s")
	expect(t, "one 5xx", outcomeIf(crowd.Failed, func(second, person int) bool { return second+person == 0 }).judgeServed(), missed, "1 failed")
	expect(t, "yellow codes", outcomeIf(crowd.Useless, func(_, person int) bool { return person == 0 }).judgeUrgent(), missed, "238 of 245")
	slow := tenfold(func(_, person int, v *crowd.Visit) {
		if person < 2 {
			v.Wait = 2 * time.Second
		}
	})
	expect(t, "refusals do not hide slow answers", slow.judgeServed(), missed, "p99 2,000 ms")
	expect(t, "late generator", tenfold(func(_, _ int, v *crowd.Visit) { v.Lag = time.Second }).judgeShare(), invalid, "late")
}

func TestOnlyUrgentPeopleLeaveASilentAddress(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/reserved/v1/opening" {
			<-r.Context().Done()
		}
		fmt.Fprint(w, `{"colour":"green","token":"QM1:","nucleic":{"status":"negative"}}`)
	}))
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	c := crowd.New(make([]crowd.Phone, 10), server.Client().Transport.(*http.Transport).TLSClientConfig)
	c.NewConnections = true
	c.Route(crowd.Proxy{Shared: server.URL, Reserved: server.URL + "/reserved"})
	got := c.Run(t.Context(), crowd.Phase{Length: time.Second, Rate: 10, Urgent: 4}).Between(0, time.Second)
	if got.Urgent != 4 || got.UrgentServed == 0 || got.Outcomes[crowd.Served] != got.UrgentServed {
		t.Errorf("%+v", got)
	}
}

func TestAGateMustStopWhoeverTurnedRed(t *testing.T) {
	for name, c := range map[string]struct {
		healthy string
		red     []string // the instructions, 40 s apart; "": the gate asks for a document
		want    verdict
	}{
		"stopped":              {"pass", []string{"pass", "", "stop", ""}, held},
		"stopped too late":     {"pass", []string{"pass", "pass", "pass", "stop"}, missed},
		"passes again":         {"pass", []string{"stop", "pass"}, missed},
		"never heard of":       {"pass", []string{"pass", ""}, missed},
		"nobody passes at all": {"", []string{"stop"}, missed},
	} {
		start := time.Now()
		healthy, red := new(holder), &holder{turnsRed: true, redSince: start}
		healthy.count(c.healthy, start)
		for i, instruction := range c.red {
			red.count(instruction, start.Add(time.Duration(i)*40*time.Second))
		}
		g := gate{holders: []*holder{healthy, red}}
		expect(t, name, g.judge(), c.want, "of 1 were stopped")
	}
}

// A hedged request is served twice and counted once, so the capacity of a slow tier would seem lower than it is.
func TestCapacityIsMeasuredWithoutHedging(t *testing.T) {
	var first, hedged atomic.Int64
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1/opening":
			first.Add(1)
		case "/reserved/v1/opening":
			hedged.Add(1)
		}
		<-r.Context().Done()
	}))
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	c := crowd.New(make([]crowd.Phone, 10), server.Client().Transport.(*http.Transport).TLSClientConfig)
	c.NewConnections = true
	c.Route(crowd.Proxy{Shared: server.URL, Reserved: server.URL + "/reserved"})
	for try := 0; first.Load() == 0 && try < 20; try++ { // a starved host may send nothing in one try
		c.Capacity(t.Context(), 2, 0, crowd.Patience/2)
	}
	if first.Load() == 0 || hedged.Load() > 0 {
		t.Errorf("%d of %d requests were hedged", hedged.Load(), first.Load())
	}
}
