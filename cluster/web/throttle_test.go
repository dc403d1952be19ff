package web

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/clock"
)

// crowdedGate is a gate at which a request is always waiting.
type crowdedGate struct {
	*gate
	time   *clock.Manual
	server *Server
}

func newCrowdedGate(t *testing.T, class Class, slots int) crowdedGate {
	c := clock.NewManual(time.Unix(1e9, 0))
	s := newServer(t, Config{Clock: c, Limits: map[Class]Limit{class: {Concurrent: slots}}})
	return crowdedGate{s.gates[class], c, s}
}

// serve finishes requests at a rate for some seconds, and returns how many are at work afterwards.
func (g crowdedGate) serve(perSecond, seconds int) (atWork int) {
	for range perSecond * seconds {
		for g.tryEnter() {
		}
		g.time.Advance(time.Second / time.Duration(perSecond))
		g.leave(1)
	}
	for g.tryEnter() {
	}
	atWork, _ = g.full()
	return atWork
}

func TestASlowProcessHoldsAboutASecondOfWork(t *testing.T) {
	g := newCrowdedGate(t, Vital, 512)
	if got := g.serve(2000, 5); got != 512 {
		t.Errorf("a fast process has %d requests at work, want all 512", got)
	}
	g.serve(100, 6)
	for range 20 {
		if got := g.serve(100, 1); got < 64 || got > 130 {
			t.Fatalf("at 100 requests a second, %d are at work", got)
		}
	}
	if got := g.serve(10, 20); got < 64 || got > 81 {
		t.Errorf("a very slow process has %d requests at work, want about the least of 64", got)
	}
	if got := g.serve(2000, 2); got != 512 {
		t.Errorf("two seconds after it is fast again, %d requests are at work, want all 512", got)
	}
}

func TestMetricsShowWithheldSlots(t *testing.T) {
	g := newCrowdedGate(t, Vital, 512)
	for _, c := range []struct {
		perSecond int
		want      string
	}{{2000, "0"}, {1, "0.875"}, {2000, "0"}} {
		g.serve(c.perSecond, 2)
		if metrics := do(g.server, "GET", "/metrics", "").Body.String(); !strings.Contains(metrics, "\nqianma_http_withheld_slots_ratio "+c.want+"\n") {
			t.Errorf("at %d requests a second the share is %v, and /metrics should show %s", c.perSecond, g.withheldShare(), c.want)
		}
	}
}

func TestABurstAfterAQuietHourGetsAllSlots(t *testing.T) {
	g := newCrowdedGate(t, Vital, 512)
	for range 3 {
		g.tryEnter()
		g.time.Advance(20 * time.Minute)
		g.leave(1)
	}
	g.time.Advance(time.Minute)
	if got := g.serve(1000, 1); got != 512 {
		t.Errorf("%d requests are at work, want 512", got)
	}
}

func TestSlowRequestsOfOperatorsKeepTheirSlots(t *testing.T) {
	if got := newCrowdedGate(t, Operations, 32).serve(2, 20); got != 32 {
		t.Errorf("%d requests are at work, want all 32", got)
	}
}
