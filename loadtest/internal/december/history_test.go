package december

import (
	"testing"
	"time"
)

func TestAHistoryTestsEverybodyOnTheirOwnDates(t *testing.T) {
	const people = 3000
	h := History{Days: 36, EveryDays: 2, SinglesPercent: 20, Until: time.Unix(1_670_000_000, 0)}
	barcodes, all, recent := map[string]bool{}, make([]int, people), make([]int, people)
	for day := range h.Days {
		for _, tube := range h.tubesOf(people, day) {
			barcodes[string(tube.barcode())] = true
			age := h.Until.Sub(tube.sampledAt)
			if age < resultDelay {
				t.Fatalf("a result of day %d lies in the future", day)
			}
			for _, person := range tube.people {
				if all[person]++; age < 14*24*time.Hour {
					recent[person]++
				}
			}
		}
	}
	if want := h.Days * (300 + 120); len(barcodes) != want {
		t.Errorf("%d barcodes, want %d", len(barcodes), want)
	}
	for person := range people {
		if all[person] != 18 || recent[person] != 7 {
			t.Fatalf("person %d has %d tests, %d of them in 14 days", person, all[person], recent[person])
		}
	}
}
