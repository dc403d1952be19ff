package tasks

import (
	"testing"
	"time"
)

// An office's page is open all day, so the walk's rest has to bound its cost then too.
func TestTheWalkRestsInProportionToItsWork(t *testing.T) {
	const walkedAt = 1_700_000_000_000
	for _, c := range []struct {
		name   string
		rested time.Duration
		debt   int
		wave   bool
		want   int
	}{
		{name: "too early", rested: time.Second},
		{name: "rested", rested: 5 * time.Second, want: watchedBatch},
		{name: "missed changes", rested: time.Second, debt: 1, want: watchedBatch * debtFactor},
		{name: "missed changes in a wave, too early", rested: time.Second, debt: 1, wave: true},
		{name: "missed changes in a wave, rested", rested: 5 * time.Second, debt: 1, wave: true, want: watchedBatch},
	} {
		w := walker{debt: c.debt, walkedAt: walkedAt, took: 100 * time.Millisecond}
		w.askedAt.Store(walkedAt)
		if got := w.due(walkedAt+c.rested.Milliseconds(), c.wave); got != c.want {
			t.Errorf("%s: %d tubes are due, want %d", c.name, got, c.want)
		}
	}
}
