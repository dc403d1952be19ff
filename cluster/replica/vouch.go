package replica

import (
	"context"
	"time"

	"qianma/cluster/fact"
)

// freshAsOf returns when this process last knew that it had all committed entries.
func (r *reader) freshAsOf() time.Time {
	contact := r.raft.contact()
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.fresh.freshAsOf(time.Now(), contact)
}

func (r *reader) catchingUp() bool {
	contact := r.raft.contact()
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.fresh.catchingUp(time.Now(), contact)
}

// stayFresh starts a catch-up if this replica was out of contact. It runs in the background, and
// takes as long as the quorum needs.
func (r *reader) stayFresh() {
	asked, contact := time.Now(), r.raft.contact()
	r.mu.Lock()
	behind := r.fresh.check(asked, contact)
	r.mu.Unlock()
	if !behind {
		return
	}
	r.spawnOnce(&r.catching, func() {
		ctx, cancel := context.WithTimeout(r.ctx, r.cfg.Tuning.RPCTimeout)
		defer cancel()
		if r.catchUp(ctx) == nil {
			r.mu.Lock()
			r.fresh.caughtUp(asked)
			r.mu.Unlock()
		}
	})
}

// One read-index request serves all catalog calls within vouchInterval, and no call waits longer
// than vouchWait for it.
const (
	vouchInterval = 250 * time.Millisecond
	vouchWait     = 250 * time.Millisecond
)

// catalog returns this replica's mark for each origin, and vouches that the marks were complete at
// a given time. A leader learns that time by asking its followers. A follower asks its leader, and
// applies the leader's entries. A replica that lags or is partitioned returns its marks with an
// older time, or none. The time is refreshed only on demand, so a group without consumers costs
// nothing.
func (r *reader) catalog(ctx context.Context) fact.Catalog {
	r.vouch(ctx)
	r.mu.Lock()
	at := r.completeAt // read before the marks, which only grow
	r.mu.Unlock()
	marks := r.fsm.Marks()
	if at.IsZero() {
		return fact.Catalog{Marks: marks}
	}
	return fact.Catalog{Marks: marks, Vouched: true, Age: time.Since(at)}
}

// vouch refreshes completeAt, unless it is recent. It waits briefly for a round (one catchUp that concurrent
// callers share). A round that takes longer serves the next call.
func (r *reader) vouch(ctx context.Context) {
	done := r.vouchRound()
	if done == nil {
		return
	}
	t := time.NewTimer(vouchWait)
	defer t.Stop()
	select {
	case <-done:
	case <-t.C:
	case <-ctx.Done():
	case <-r.ctx.Done():
	}
}

// vouchRound returns a channel that is closed when the round ends, or nil if no round is needed.
func (r *reader) vouchRound() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.vouchDone != nil {
		return r.vouchDone
	}
	asked := time.Now()
	if asked.Sub(r.completeAt) < vouchInterval {
		return nil
	}
	done := make(chan struct{})
	if !r.spawn(func() { r.runVouchRound(asked, done) }) {
		return nil
	}
	r.vouchDone = done
	return done
}

// runVouchRound catches up, and then records that the state was complete at asked.
func (r *reader) runVouchRound(asked time.Time, done chan struct{}) {
	ctx, cancel := context.WithTimeout(r.ctx, r.cfg.Tuning.RPCTimeout)
	defer cancel()
	err := r.catchUp(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		r.completeAt = asked
	}
	r.vouchDone = nil
	close(done)
}
