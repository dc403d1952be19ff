package datapolicy

import (
	"sync"

	"qianma/cluster/retention"
)

// steadyClock gives the time by which a policy's notice is measured. It is the wall clock without the forward
// jumps since the approval, so setting the clock a day ahead does not shorten the notice. It lags the wall
// clock by at most retention.Margin, because a larger jump pauses the votes anyway.
type steadyClock struct {
	mu        sync.Mutex
	offset    int64 // the smallest value of wall clock minus monotonic clock so far
	confirmed int64 // the argument confirmed of the last call
	lastCall  int64 // the time of the last call, by the monotonic clock
	wasCalled bool
}

// maxCallGap is the most milliseconds between two calls of now while the process is the leader.
const maxCallGap = 60_000

// now returns the steady time, and updates c. wall and elapsed are the wall and monotonic clocks, and confirmed
// is the approval time of the newest policy. All are in milliseconds.
func (c *steadyClock) now(wall, elapsed, confirmed int64) int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	calledRecently := c.wasCalled && elapsed-c.lastCall < maxCallGap
	if confirmed != c.confirmed && calledRecently { // approved since the last call, whatever the approver's clock said
		c.offset = confirmed - c.lastCall
	}
	c.offset, c.confirmed, c.lastCall, c.wasCalled = min(c.offset, wall-elapsed), confirmed, elapsed, true
	return max(elapsed+c.offset, wall-retention.Margin)
}
