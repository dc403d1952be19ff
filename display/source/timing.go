package source

import "time"

// timing says when a lane sends its batches.
type timing struct {
	linger time.Duration // between two batches
	enough int           // a batch of this size is sent at once
	rounds bool          // batches are sent at wall-clock multiples of linger
}

// roundsOf returns the timing for people partitioned among stores. Calls then grow with displays times
// stores, and most of a call's cost is waking both processes. So rounds get longer with more stores, and all
// lanes of all displays send when a round begins by their wall clocks. A wrong clock costs at most one round.
func roundsOf(stores int) timing {
	round := min(time.Duration(stores)*15*time.Millisecond, 100*time.Millisecond)
	return timing{linger: round, enough: 32, rounds: true}
}

// align returns wait, or in rounds the time until the next round begins.
func (t timing) align(now time.Time, wait time.Duration) time.Duration {
	if !t.rounds {
		return wait
	}
	return now.Truncate(t.linger).Add(t.linger).Sub(now)
}
