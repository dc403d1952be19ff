package clock

import (
	"slices"
	"sync/atomic"
	"time"
)

// Common is the time that a process and its peers agree on: this machine's
// clock while most of the others' confirm it, theirs when they do not. A clock
// that was set wrong makes honest swabs come from the future and a restriction
// begin tomorrow, and no process can tell from its own clock.
//
// The monotonic clock runs evenly, and is never set. Wall readings that depart from it between two
// comparisons are not believed until the peers confirm them, so a jump does no harm even before it
// is noticed.
//
// Fewer than PeersMin of them cannot tell who is wrong, and change nothing. Waits
// are this machine's. It is safe for concurrent use.
type Common struct {
	machine Clock
	run     func() time.Duration // the machine's Elapsed; tests use it to simulate a pause
	agreed  atomic.Pointer[agreement]
}

// agreement is the time at which a majority last agreed.
type agreement struct {
	wall time.Time     // without a monotonic reading, so that it compares as wall time
	run  time.Duration // the monotonic reading at that time
	off  time.Duration // of the machine's clock from the majority's; 0: close enough
}

// apart is how far two synchronised clocks may differ, including the error that a busy machine adds
// to the comparison. step is how far a clock may depart from the monotonic clock between two
// comparisons.
const (
	apart = 250 * time.Millisecond
	step  = 50 * time.Millisecond
)

// PeersMin is how many others it takes to say who is wrong.
const PeersMin = 2

// NewCommon returns a clock that is the machine's until peers were heard.
func NewCommon(machine Clock) *Common {
	return &Common{machine: machine, run: machine.Elapsed}
}

// Now is the common time.
func (c *Common) Now() time.Time {
	now := c.machine.Now()
	even, ok := c.even(c.run())
	if !ok {
		return now
	}
	if d := now.Sub(even); d > step || d < -step {
		return even
	}
	return now
}

// even extrapolates the last agreement by the monotonic clock. It returns false before the first
// agreement.
func (c *Common) even(run time.Duration) (time.Time, bool) {
	a := c.agreed.Load()
	if a == nil {
		return time.Time{}, false
	}
	return a.wall.Add(run - a.run), true
}

// Elapsed returns the machine's elapsed time, which the peers' clocks do not affect.
func (c *Common) Elapsed() time.Duration { return c.run() }

// After is the machine's.
func (c *Common) After(d time.Duration) <-chan time.Time { return c.machine.After(d) }

// Machine returns the machine's own time. Peers are told this reading, so that the vote is among
// clocks and not among agreed times.
func (c *Common) Machine() time.Time { return c.machine.Now() }

// Hear records how far the clocks of peers are ahead of this machine's, as compared now. It returns
// how far this one is off, 0 when it is not.
func (c *Common) Hear(ahead []time.Duration) (off time.Duration) {
	if len(ahead) < PeersMin {
		return c.Off()
	}
	run := c.run()
	wall, m := c.machine.Now().Round(0), middle(ahead)
	if c.run()-run > step {
		return c.Off() // stopped in between: the two readings are not of one moment
	}
	common := wall.Add(m)
	if m.Abs() > apart {
		wall, off = common, -m
	} else if even, ok := c.even(run); ok && even.Sub(common).Abs() < m.Abs() {
		wall = even // a drifting clock is not followed, even while it is still near
	}
	c.agreed.Store(&agreement{wall, run, off})
	return off
}

// Off is how far this machine's clock was off at the last comparison.
func (c *Common) Off() time.Duration {
	if a := c.agreed.Load(); a != nil {
		return a.off
	}
	return 0
}

// middle returns the median of all clocks, including our own. For an even number, it returns the
// middle clock that is nearer to ours.
func middle(ahead []time.Duration) time.Duration {
	all := slices.Sorted(slices.Values(append([]time.Duration{0}, ahead...)))
	low, high := all[(len(all)-1)/2], all[len(all)/2]
	if low.Abs() < high.Abs() {
		return low
	}
	return high
}
