// Package pace makes a process's background work yield to the requests of its whole host. The work runs in
// short steps, and calls Rest between them. docs/reference/admission.md states the shares.
//
// A process has one pacer, which goes by the machine's time. Until Start is called, there is never pressure.
package pace

import (
	"cmp"
	"context"
	"math"
	"time"
)

// Share bounds the part of one processor's time that a kind of work takes. Work with the zero Share runs
// freely on a quiet host, and within the process's allowance under pressure.
type Share struct {
	Least   float64       // guaranteed, also beyond the allowance
	Most    float64       // 0: no limit
	MaxRest time.Duration // 0: no limit
	Urgent  bool          // only an overload of this process slows the work below Most
}

// Awaited is the share of work that a person, a request or a restart waits for.
var Awaited = Share{Least: 0.25}

// RestAt returns the rest after a step, which keeps the work to a share of one processor.
func RestAt(share float64, took time.Duration) time.Duration {
	return time.Duration(math.Round(float64(took) * (1/share - 1)))
}

// Rests returns the bounds of the rest after a step.
func (s Share) Rests(took time.Duration) (shortest, longest time.Duration) {
	longest = cmp.Or(s.MaxRest, math.MaxInt64)
	if s.Least > 0 {
		longest = min(longest, RestAt(s.Least, took))
	}
	return min(RestAt(cmp.Or(s.Most, 1), took), longest), longest
}

// Rest waits until the next step may begin. It fails when ctx has ended.
func Rest(ctx context.Context, s Share, took time.Duration) error {
	return process.Load().rest(ctx, s, took)
}

func (p *pacer) rest(ctx context.Context, s Share, took time.Duration) error {
	shortest, longest := s.Rests(took)
	if p == nil || shortest == longest || s.Urgent && !p.isRecent(&p.overloadedAt) {
		return sleep(ctx, shortest)
	}
	began, turn := time.Now(), p.charge(took, longest)
	for ctx.Err() == nil {
		rested := time.Since(began)
		left := max(shortest-rested, min(p.until(turn), sampleInterval, longest-rested))
		if left <= 0 {
			break
		}
		_ = sleep(ctx, left)
	}
	return ctx.Err()
}

func sleep(ctx context.Context, d time.Duration) error {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// Loop paces work that has no steps of its own, such as a walk over rows. It is for one goroutine.
type Loop struct {
	Share Share
	began time.Time
}

const loopStep = 10 * time.Millisecond

// Next rests if the work has run for a step's time. It fails when ctx has ended.
func (l *Loop) Next(ctx context.Context) error {
	if l.began.IsZero() {
		l.began = time.Now()
	}
	if took := time.Since(l.began); took >= loopStep {
		_ = Rest(ctx, l.Share, took)
		l.began = time.Now()
	}
	return ctx.Err()
}
