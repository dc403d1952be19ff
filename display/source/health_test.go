package source_test

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"qianma/display/source"
	pb "qianma/middle-store/middlestorepb"
)

func TestAColdStoreIsAskedLastUntilItIsWarm(t *testing.T) {
	var warm atomic.Bool
	restarted := func(ctx context.Context, req *pb.LookupRequest) (*pb.LookupResponse, error) {
		resp, err := holds(1)(ctx, req)
		resp.Cold = !warm.Load()
		return resp, err
	}
	for name, c := range map[string]struct {
		neighbour play
		want      []string
	}{
		"beside a warm store": {holds(1), []string{"own1", "own2", "own1", "own1"}},
		"beside a dead store": {dead, []string{"own1", "own2", "own1", "own1", "own1"}},
	} {
		clk := brisk{standing()}
		src, s := open(t, clk, nil, restarted, c.neighbour, holds(1))
		for _, isWarm := range []bool{false, true} {
			warm.Store(isWarm)
			src.Get(t.Context(), person(1), nil)
			src.Get(t.Context(), person(2), nil)
			clk.Advance(time.Minute)
		}
		if got, _ := s.called(); !slices.Equal(got, c.want) {
			t.Errorf("%s: asked %v, want %v", name, got, c.want)
		}
	}
}

// Goal: when all stores time out, phones with saved codes cause hardly more calls than when all answer.
func TestSlowStoresGetLittleMoreWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const phones = 1000
		clk := brisk{standing()}
		src, s := open(t, clk, nil, frozen, frozen, frozen)
		for range phones {
			if a := src.Get(t.Context(), person(1), pb.Marks{{Origin: origin, Seq: 5}}); a.Kind != source.None || !src.StoresAreSlow() {
				t.Fatalf("%+v; slow: %v", a, src.StoresAreSlow())
			}
		}
		if calls, _ := s.called(); len(calls) > phones*12/10 {
			t.Errorf("%d calls for %d phones", len(calls), phones)
		}
		if clk.Advance(time.Minute); src.StoresAreSlow() {
			t.Error("the stores count as slow for ever")
		}
	})
}

func TestSlowStoresDoNotUseUpTheRetriesAtAHealthyStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		src, _ := open(t, brisk{standing()}, nil, frozen, frozen, holds(1))
		for i := range 200 {
			if a := src.Get(t.Context(), person(1), nil); a.Kind != source.OtherCarrier || src.StoresAreSlow() {
				t.Fatalf("lookup %d: %+v", i, a)
			}
		}
	})
}

func TestSilentStoresDoNotFloodTheLog(t *testing.T) {
	const lookups = 100
	var log strings.Builder
	s := &stores{plays: map[string]play{"own": dead}}
	src, err := source.Open(source.Config{Caller: s, Own: []string{"own"}, Clock: brisk{standing()}, Logger: slog.New(slog.NewTextHandler(&log, nil))})
	if err != nil {
		t.Fatal(err)
	}
	for n := range byte(lookups) {
		src.Get(t.Context(), person(n), nil)
	}
	if err := src.Close(); err != nil {
		t.Fatal(err)
	}
	if lines := strings.Count(log.String(), "no middle store answers"); lines == 0 || lines > lookups/10 {
		t.Errorf("%d failed lookups wrote %d warnings", lookups, lines)
	}
}
