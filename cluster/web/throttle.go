package web

import "time"

const (
	// throttlePeriod is the time in which a process should finish the requests that hold slots.
	throttlePeriod = time.Second
	// minOpenDivisor divides the limit into the number of slots that are never withheld.
	minOpenDivisor = 8
)

// throttle withholds slots while a process is too slow for all of them.
//
// A fixed number of slots suits one speed. On a starved host they hold seconds of work, which delays every raft
// message. Leaders then lose their leases, and admitted requests time out. With fewer slots, requests wait at the
// gate instead, where the threshold sees their delay and refuses them cheaply.
//
// The gate's mutex guards it.
type throttle struct {
	withheld int

	// Of the current period.
	began        time.Duration // as elapsed
	takenAtStart int
	freed        int
}

// update counts the slots that a request has freed. Of the gate's limit, taken are still in use.
func (t *throttle) update(now time.Duration, freed, taken, limit int) {
	t.freed += freed
	if now-t.began < throttlePeriod {
		return
	}
	least, open := max(1, limit/minOpenDivisor), limit-t.withheld
	if isBehind := t.takenAtStart > max(t.freed, least); isBehind {
		open = max(least, t.freed*3/4) // a little less than the process finishes in a period
	} else {
		open = max(open+max(1, open/8), t.freed/2) // grow by an eighth, or at once if the process is fast again
	}
	*t = throttle{withheld: max(0, limit-open), began: now, takenAtStart: taken}
}
