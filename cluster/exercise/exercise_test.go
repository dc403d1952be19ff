package exercise

import (
	"context"
	"slices"
	"testing"
	"time"

	"qianma/cluster/registry"
	"qianma/cluster/topology"
)

func TestAnAnnouncementEndsWithItsRunOrExpires(t *testing.T) {
	r, err := registry.Open(registry.Config{Carrier: "unicom", Name: "test", Topology: &topology.Topology{Province: "p", Carriers: []string{"unicom"}}})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	announce := func(run Run) (end func()) {
		ctx, cancel := context.WithCancel(t.Context())
		changed, done := r.Changed(), make(chan struct{})
		go func() {
			defer close(done)
			renew(ctx, r, run)
		}()
		<-changed
		return func() { cancel(); <-done }
	}
	expect := func(when string, at time.Time, want ...Run) {
		t.Helper()
		if got := UnderWay(r, at); !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", when, got, want)
		}
	}
	booths, phones, drill := Run{Kind: Load, Name: "booth"}, Run{Kind: Load, Name: "phone"}, Run{Kind: Drill, Name: "carrier-lost"}

	expect("before any run", time.Now())
	endBooths, endPhones, endDrill := announce(booths), announce(phones), announce(drill)
	expect("during the runs", time.Now(), drill, phones)
	expect("without renewals", time.Now().Add(validFor))
	endBooths()
	endDrill()
	expect("while one load run lasts", time.Now(), phones)
	endPhones()
	expect("afterwards", time.Now())

	stored := `{"kind":"drill","name":"tour","since":"2022-09-05T08:00:00Z"}`
	if _, err := r.Put(t.Context(), "exercise.drill", []byte(stored), registry.Newest); err != nil {
		t.Fatal(err)
	}
	expect("as it is stored", time.Now(), Run{Drill, "tour", time.Date(2022, 9, 5, 8, 0, 0, 0, time.UTC)})
}
