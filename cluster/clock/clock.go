// Package clock abstracts time, so that a test can control it.
//
// State machines never read a clock: the proposer stamps the time. Code around them takes a Clock
// and asks it, never the time package.
//
// A Clock has two readings. Now is the wall time, for stamps and ages that people or other
// processes see. It may be set forwards or back. Elapsed is monotonic, for durations and deadlines.
package clock

import (
	"context"
	"time"
)

// Clock tells the time and waits. Implementations are safe for concurrent use.
type Clock interface {
	Now() time.Time
	// Elapsed is the monotonic time since the process started. A deadline or an age based on Now
	// would last for hours after the clock is set back. It is above zero, so that zero can mean
	// never.
	Elapsed() time.Duration
	// After behaves as time.After.
	After(d time.Duration) <-chan time.Time
}

// Real is the machine's clock.
var Real Clock = real{}

type real struct{}

var began = time.Now()

func (real) Now() time.Time                         { return time.Now() }
func (real) Elapsed() time.Duration                 { return time.Since(began) + 1 }
func (real) After(d time.Duration) <-chan time.Time { return time.After(d) }

// Wait waits for d on a clock. It reports false as soon as ctx has ended.
func Wait(ctx context.Context, c Clock, d time.Duration) bool {
	if d > 0 {
		select {
		case <-c.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
