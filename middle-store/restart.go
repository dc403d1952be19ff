package middlestore

import (
	"context"
	"time"

	"qianma/middle-store/fold"
)

// stalledAfter is how long a restarted store waits without progress for tests that it knows to be missing.
const stalledAfter = 2 * localWait

// catchUp waits until a restarted store has the tests from before its start. A crash loses the last minutes, and
// more tests arrive during the downtime, so an earlier answer could call a positive person healthy.
//
// The store does not depend on nucleic, so catchUp also returns when no more tests can be fetched.
func (s *Service) catchUp(ctx context.Context) error {
	var last backlog
	progressAt := s.began
	for {
		now := s.Clock.Elapsed()
		left := s.account().backlog(s.wanted(), now-s.began)
		if left != last {
			last, progressAt = left, now
		}
		if left.carriers == 0 || now-progressAt > stalledAfter {
			return nil
		}
		select {
		case <-s.Clock.After(catchUpPoll):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// backlog describes the carriers whose tests a restarted store still waits for.
type backlog struct {
	carriers int
	progress int64 // changes when the store folds newer tests of those carriers
}

// backlog returns the current backlog. It ignores tests from after the start, or uploads could keep a store waiting.
func (a account) backlog(want []wanted, uptime time.Duration) (b backlog) {
	startedAt := a.now.Add(-uptime).UnixMilli()
	for _, f := range a.freshness(want) {
		caughtUp := f.AsOf >= startedAt
		unreachable := f.Behind == 0 && uptime > unreachableWait
		if f.Subsystem != fold.Nucleic || caughtUp || unreachable {
			continue
		}
		b.carriers++
		b.progress += f.AsOf + f.Newest
	}
	return b
}
