package api

import (
	"context"
	"maps"
	"testing"
	"time"

	pb "qianma/middle-store/middlestorepb"
)

// Goal: a process copies the count of another one, and counts when that one cannot.
// Method: the one that copies knows nobody, so its own count is empty.
func TestOneProcessCountsForItsCarrier(t *testing.T) {
	leader, other := newHouse(t, 1), newHouse(t, 1)
	leader.population()
	other.api.figures.AskCounts = func(ctx context.Context) ([]byte, bool) {
		answer, err := leader.api.TellCounts(ctx, nil)
		return answer, err == nil
	}
	renewed := func(h *house) sharedCounts {
		t.Helper()
		h.mustPass("count")
		return h.counts()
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
	if leader.api.jobsNamed("count")[0].Begin().Finish(ended) == nil {
		t.Fatal("the leader's count did not fail")
	}
	other.clock.Advance(time.Hour)
	own := renewed(other)
	if own.AsOf <= want.AsOf || len(own.Of) != 0 {
		t.Errorf("beside a leader that cannot count: %+v", own)
	}
	renewed(leader)
	if got := renewed(other); got.AsOf != own.AsOf {
		t.Errorf("an older count took the place of a newer one: %+v", got)
	}
}

func TestACountGoesOnWhereTheLeaderStopped(t *testing.T) {
	const people = 4500
	leader, other, alive := newHouse(t, 1), newHouse(t, 1), true
	for i := 1; i <= people; i++ {
		p := somebody(i)
		p[14] = byte(i >> 8)
		for _, h := range []*house{leader, other} {
			h.stores.know(p, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 1}})
		}
	}
	other.api.figures.AskCounts = func(ctx context.Context) ([]byte, bool) {
		answer, err := leader.api.TellCounts(ctx, nil)
		return answer, err == nil && alive
	}
	began := leader.clock.Now().UnixMilli()
	if done, err := leader.api.jobsNamed("count")[0].Begin()(t.Context()); done || err != nil {
		t.Fatalf("the leader's first step: done %v, %v", done, err)
	}
	other.mustPass("count")
	alive = false
	other.clock.Advance(time.Minute)
	other.mustPass("count")
	if got := other.counts(); got.AsOf != began || got.Of["|dosed|"] != people {
		t.Errorf("%+v, want %d dosed people as of %d", got, people, began)
	}
}

func TestOnlyARecentSwabCountsAsSampled(t *testing.T) {
	const each = 20
	h := newHouse(t, 1)
	for i := range 2 * each {
		sampled := h.clock.Now().Add(-time.Hour).AddDate(0, 0, -60*(i%2))
		h.stores.know(somebody(i+1), pb.Person{Tubes: []pb.Tube{{Tube: "TUBE1", Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: sampled.UnixMilli()}}})
	}
	h.mustPass("count")
	if got := h.counts(); got.Of["|sampled|"] != each {
		t.Errorf("%+v, want %d sampled", got, each)
	}
}
