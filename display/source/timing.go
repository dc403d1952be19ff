package source

import "time"

// timing is when a lane calls its store.
type timing struct {
	linger time.Duration // between two batches
	enough int           // so many people leave at once
	rounds bool
}

// roundsOf is the timing where people are spread. Calls then grow with displays times stores, and most
// of a call's cost is that it wakes both. So rounds lengthen with the stores, and all lanes of all
// displays call when one begins by their clocks. A wrong clock costs a round at most.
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
