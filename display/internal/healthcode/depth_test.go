package healthcode_test

import (
	"maps"
	"net/http"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/code"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func TestOldTestsAreReadOnlyForWhomTheyMayMatter(t *testing.T) {
	h := NewDisplay(t, 1)
	free, restricted := Somebody(1), Somebody(2)
	h.Accept("/v1/restrictions", RestrictionJSON(restricted, ""))
	for trimmed, p := range []identity.Person{restricted, free} {
		h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, time.Hour), Tested(pb.OutcomeNegative, 1, 20*24*time.Hour)}})
		if h.Show(p, ""); h.Stores.Trimmed.Load() != int64(trimmed) {
			t.Fatalf("%d codes were made without the old test, want %d", h.Stores.Trimmed.Load(), trimmed)
		}
	}
	codes, now := h.API.Internals().Codes, Now.UnixMilli()
	codes.Evaluate(t.Context(), free, func(c *code.Evaluation) {
		if len(c.Input.Tests) != 2 {
			t.Errorf("an officer gets %+v", c.Input.Tests)
		}
	})
	for depth, want := range map[source.Depth]map[identity.Person]int{source.Recent: {free: 1, restricted: 2}, source.Full: {free: 2, restricted: 2}} {
		got := map[identity.Person]int{}
		_, _, err := codes.EvaluateAll(t.Context(), identity.Person{}, 10, codes.RuleSets.Active(now), depth, now, func(_ *rules.Entry, c *code.Evaluation) {
			got[c.Who] = len(c.Person.Tubes)
		})
		if err != nil || !maps.Equal(got, want) {
			t.Errorf("a count to depth %d reads %v tests, want %v: %v", depth, got, want, err)
		}
	}
}

// The display itself is idle here, unlike in TestOverloadTurnsNobodyYellow.
func TestSlowStoresTurnNobodyYellow(t *testing.T) {
	h := NewDisplay(t, 1)
	healthy, restricted := Somebody(1), Somebody(2)
	h.Stores.Know(healthy, negative())
	h.Accept("/v1/restrictions", RestrictionJSON(restricted, ""))
	h.Stores.Overloaded.Store(true)
	if r := h.Get("/v1/code?person=" + healthy.String()); r.Status != http.StatusTooManyRequests || r.Header.Get("Retry-After") == "" {
		t.Errorf("a healthy person: %d %s", r.Status, r.Raw)
	}
	h.Colours("red", restricted)
	h.Stores.Overloaded.Store(false)
	h.Colours("green", healthy)
}
