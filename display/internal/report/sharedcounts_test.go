package report_test

import (
	"context"
	"maps"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	pb "qianma/middle-store/middlestorepb"
)

// Goal: a process copies the count of another one, and counts when that one cannot.
// Method: the one that copies knows nobody, so its own count is empty.
func TestOneProcessCountsForItsCarrier(t *testing.T) {
	leader, other := NewDisplay(t, 1), NewDisplay(t, 1)
	population(leader)
	other.API.Internals().Figures.AskCounts = func(ctx context.Context) ([]byte, bool) {
		answer, err := leader.API.TellCounts(ctx, nil)
		return answer, err == nil
	}
	renewed := func(h *Display) SharedCounts {
		t.Helper()
		h.MustPass("count")
		return h.Counts()
	}
	if got := renewed(other); got.Of != nil {
		t.Errorf("before the leader's first count: %+v", got)
	}
	want := renewed(leader)
	if got := renewed(other); len(want.Of) == 0 || got.AsOf != want.AsOf || !maps.Equal(got.Of, want.Of) {
		t.Errorf("%+v, want %+v", got, want)
	}
	ended, end := context.WithCancel(t.Context())
	end()
	if leader.API.Internals().JobsNamed("count")[0].Begin().Finish(ended) == nil {
		t.Fatal("the leader's count did not fail")
	}
	other.Clock.Advance(time.Hour)
	own := renewed(other)
	if own.AsOf <= want.AsOf || len(own.Of) != 0 {
		t.Errorf("beside a leader that cannot count: %+v", own)
	}
	renewed(leader)
	if got := renewed(other); got.AsOf != own.AsOf {
		t.Errorf("an older count took the place of a newer one: %+v", got)
	}
}

// Goal: the count is hourly only while the history has readers, at whichever display.
func TestReadersHurryTheCount(t *testing.T) {
	leader, other := NewDisplay(t, 1), NewDisplay(t, 1)
	other.API.Internals().Figures.AskCounts = func(ctx context.Context) ([]byte, bool) {
		answer, err := leader.API.TellCounts(ctx, nil)
		return answer, err == nil
	}
	other.API.Internals().Figures.HurryLeader = func(ctx context.Context) { _, _ = leader.API.HurryCount(ctx, nil) }
	expect := func(when string, want time.Duration) {
		t.Helper()
		other.MustPass("count")
		if got := leader.API.Internals().JobsNamed("count")[0].WithinNow(); got != want {
			t.Errorf("%s: within %v, want %v", when, got, want)
		}
	}
	expect("after a start", 24*time.Hour)
	for _, h := range []*Display{leader, other} {
		h.Get("/v1/figures/history")
		expect("after a read", time.Hour)
		leader.Clock.Advance(time.Hour)
		expect("an hour later", 24*time.Hour)
	}
}

func TestACountGoesOnWhereTheLeaderStopped(t *testing.T) {
	const people = 4500
	leader, other, alive := NewDisplay(t, 1), NewDisplay(t, 1), true
	for i := 1; i <= people; i++ {
		p := Somebody(i)
		p[14] = byte(i >> 8)
		for _, h := range []*Display{leader, other} {
			h.Stores.Know(p, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 1}})
		}
	}
	other.API.Internals().Figures.AskCounts = func(ctx context.Context) ([]byte, bool) {
		answer, err := leader.API.TellCounts(ctx, nil)
		return answer, err == nil && alive
	}
	began := leader.Clock.Now().UnixMilli()
	if done, err := leader.API.Internals().JobsNamed("count")[0].Begin()(t.Context()); done || err != nil {
		t.Fatalf("the leader's first step: done %v, %v", done, err)
	}
	other.MustPass("count")
	alive = false
	other.Clock.Advance(time.Minute)
	other.MustPass("count")
	if got := other.Counts(); got.AsOf != began || got.Of["|dosed|"] != people {
		t.Errorf("%+v, want %d dosed people as of %d", got, people, began)
	}
}

func TestOnlyARecentSwabCountsAsSampled(t *testing.T) {
	const each = 20
	h := NewDisplay(t, 1)
	for i := range 2 * each {
		sampled := h.Clock.Now().Add(-time.Hour).AddDate(0, 0, -60*(i%2))
		h.Stores.Know(Somebody(i+1), pb.Person{Tubes: []pb.Tube{{Tube: "TUBE1", Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: sampled.UnixMilli()}}})
	}
	h.MustPass("count")
	if got := h.Counts(); got.Of["|sampled|"] != each {
		t.Errorf("%+v, want %d sampled", got, each)
	}
}
