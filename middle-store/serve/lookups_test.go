package serve

import (
	"context"
	"testing"

	"qianma/cluster/problem"
)

func TestAFullStoreRefusesLookupsAndSkipsAbandonedOnes(t *testing.T) {
	slots := make(lookupSlots, 1)
	abandoned, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := slots.acquire(abandoned); err == nil {
		t.Fatal("a lookup whose caller has left got a slot")
	}
	for range 2 {
		release, err := slots.acquire(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := slots.acquire(t.Context()); !problem.Is(err, problem.Overloaded) {
			t.Fatalf("without a free slot: %v", err)
		}
		release()
	}
}
