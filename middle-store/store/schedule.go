package store

import (
	"time"

	"qianma/internal/domain/moment"
)

const (
	// sweepDays is how often a large store sweeps. Every table has rows of every day, so a sweep rewrites
	// them all. With a day for the sweep itself, rows are deleted within a week of their facts' deletion.
	sweepDays = 5
	// After maxSweepDays a store sweeps at any hour. A store that is down every night would otherwise never sweep.
	maxSweepDays = 2 * sweepDays

	// Sweeps begin from 01:00 to 06:00 China time, between the midnight and morning demand for codes.
	nightBegins = time.Hour
	nightLength = 5 * time.Hour
)

// SweepTurn is a store's place among the middle stores of all carriers. Each store has one night in five, and
// stores that have the same night divide its hours. The zero value is a store that is alone.
type SweepTurn struct {
	Index  int // from 0
	Stores int
}

// allows reports whether a sweep may begin now. The store's last sweep began at sweptAt, and it last
// had nothing to sweep at idleAt. Times are Unix milliseconds.
func (t SweepTurn) allows(now, sweptAt, idleAt int64) bool {
	today, stores := moment.DayOf(now), max(1, t.Stores)
	if today-moment.DayOf(max(sweptAt, idleAt)) > maxSweepDays {
		return true
	}
	daysSinceTurn := (today - moment.Day(t.Index)) % sweepDays
	if daysSinceTurn == 0 {
		storesPerNight := (stores + sweepDays - 1) / sweepDays
		return isPartOfNight(now, t.Index/sweepDays, storesPerNight) && moment.DayOf(sweptAt) != today
	}
	// A store that was down during its turn cannot wait for the next turn, because erasures have a deadline.
	turnBegan := (today - daysSinceTurn).Start() + nightBegins.Milliseconds()
	hadWorkAtTurn := idleAt < turnBegan
	overdue := hadWorkAtTurn && today-moment.DayOf(sweptAt) > sweepDays
	return overdue && isPartOfNight(now, t.Index, stores)
}

// isPartOfNight reports whether a time is in the given one of a night's equal parts.
func isPartOfNight(at int64, part, parts int) bool {
	intoNight := time.Duration(at-moment.DayOf(at).Start())*time.Millisecond - nightBegins
	return intoNight >= 0 && int(intoNight*time.Duration(parts)/nightLength) == part
}
