package store

import (
	"testing"
	"time"

	"qianma/internal/domain/moment"
)

// Goal: stores that always have something to delete begin at night, apart, and five days after their last sweep.
// They start as release 0.4 leaves them: all have swept at 08:00 of the same day.
func TestStoresSweepAtNightInTurn(t *testing.T) {
	start := time.Date(2022, 9, 1, 8, 0, 0, 0, moment.Zone)
	for stores, apart := range map[int]time.Duration{1: 24 * time.Hour, 4: 24 * time.Hour, 10: 150 * time.Minute, 22: time.Hour} {
		swept, last := make([]time.Time, stores), time.Time{}
		for i := range swept {
			swept[i] = start
		}
		for now := start; now.Before(start.AddDate(0, 0, 30)); now = now.Add(10 * time.Minute) {
			for i := range swept {
				if now.Sub(swept[i]) > sweepDays*24*time.Hour {
					t.Fatalf("store %d of %d has not swept from %v to %v", i, stores, swept[i], now)
				}
				if !(SweepTurn{i, stores}).allows(now.UnixMilli(), swept[i].UnixMilli(), 0) {
					continue
				}
				if now.Hour() >= 6 || now.Sub(last) < apart {
					t.Fatalf("store %d of %d begins at %v, and another store began at %v", i, stores, now, last)
				}
				swept[i], last = now, now
			}
		}
	}
}

func TestOnlyAMissedTurnIsMadeUp(t *testing.T) {
	const turn = moment.Day(19_000)
	at := func(day moment.Day, hour int64) int64 { return day.Start() + hour*time.Hour.Milliseconds() }
	for name, c := range map[string]struct {
		now, sweptAt, idleAt int64
		want                 bool
	}{
		"back by day":                  {at(turn, 9), at(turn-5, 1), 0, false},
		"down every night":             {at(turn+6, 9), at(turn-5, 1), 0, true},
		"the next night":               {at(turn+1, 1), at(turn-5, 1), 0, true},
		"the first erasure for months": {at(turn+1, 1), at(turn-100, 1), at(turn, 15), false},
		"the clock was ahead":          {at(turn, 1), at(turn+999, 1), 0, true},
	} {
		if got := (SweepTurn{0, 4}).allows(c.now, c.sweptAt, c.idleAt); got != c.want {
			t.Errorf("%s: begins %v, want %v", name, got, c.want)
		}
	}
}
