package source

import "time"

// timing is when a lane calls its store.
type timing struct {
	linger time.Duration // between two batches
	pace   time.Duration // between two questions about changes
	enough int           // so many people leave at once
	rounds bool
}

// roundsOf is the timing where people are spread. Calls then grow with displays times stores, and most
// of a call's cost is that it wakes both. So rounds lengthen with the stores, and all lanes of all
// displays call when one begins by their clocks. A wrong clock costs a round at most.
func roundsOf(stores int) timing {
	round := min(time.Duration(stores)*15*time.Millisecond, 100*time.Millisecond)
	return timing{linger: round, pace: 3 * round, enough: 32, rounds: true}
}

// align returns wait, or in rounds the time until the next period begins.
func (t timing) align(now time.Time, wait, period time.Duration) time.Duration {
	if !t.rounds {
		return wait
	}
	return now.Truncate(period).Add(period).Sub(now)
}
