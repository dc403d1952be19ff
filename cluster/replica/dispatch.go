package replica

import "time"

// dispatch is the group-commit batcher. The calls that queued up while entries were in flight, or
// during the current round, become the next entry. After an idle period a call is sent at once.
// Calls stay queued while no leader is known.
func (w *writer) dispatch() {
	var sent time.Time
	for {
		select {
		case <-w.queue.waiting():
		case <-w.ctx.Done():
			return
		}
		if !w.router.await() {
			return
		}
		if wait := w.retryAt.Load() - time.Now().UnixNano(); wait > 0 {
			pause(w.ctx, min(retryBackoff, time.Duration(wait)))
		}
		select {
		case w.slots <- struct{}{}:
		case <-w.ctx.Done():
			return
		}
		w.gather(sent)
		sent = time.Now()
		w.send()
	}
}

// gather lets calls collect until a busy writer's next turn, or until
// enough for a large entry is waiting: an entry costs three replicas the same
// whether it carries one fact or a hundred.
func (w *writer) gather(sent time.Time) {
	round := w.round()
	if time.Since(sent) >= round || w.queue.holds(w.cfg.Tuning.EntryBytes/4) {
		return
	}
	t := time.NewTimer(untilTurn(time.Now(), round, w.router.raft.leads()))
	defer t.Stop()
	select {
	case <-t.C:
	case <-w.queue.full:
	case <-w.ctx.Done():
	}
}

// ManyShards is the number of shards from which their entries cost more than the facts in them.
const ManyShards = 4

// round returns the interval between two messages of a busy writer. Each shard pays for its own
// entries, so the interval is longer with many shards.
func (w *writer) round() time.Duration {
	round := w.layout.Load().round(w.cfg.Tuning.Gather)
	if w.cfg.Shards >= ManyShards {
		return max(round, w.cfg.Tuning.Gather*3/2)
	}
	return round
}

// untilTurn returns the time until a busy writer sends. All processes forward when a round begins
// by their clocks, and leaders commit a little later: each process wakes once for all its shards,
// and a forwarded call waits once. A wrong clock costs a round at most.
func untilTurn(now time.Time, round time.Duration, leads bool) time.Duration {
	if leads {
		now = now.Add(-round / 4)
	}
	return now.Truncate(round).Add(round).Sub(now)
}

// entryCommands bounds the commands of one entry.
const entryCommands = 4096

// send commits or forwards the queued calls. It holds one in-flight slot meanwhile.
func (w *writer) send() {
	release := func() { <-w.slots }
	to, here := w.router.route()
	if here {
		if !w.takeTurn(w.ctx) {
			release()
			return
		}
		if to, here = w.router.route(); here {
			release = func() { w.endTurn(); <-w.slots }
		} else {
			w.endTurn()
		}
	}
	calls := w.queue.take(w.cfg.Tuning.EntryBytes, entryCommands)
	switch {
	case len(calls) == 0:
		release()
	case here:
		w.fork(func() { defer release(); w.commit(calls) })
	case to == "":
		release()
		w.queue.requeue(calls)
	default:
		if calls = refuseForwarded(calls); len(calls) == 0 {
			release()
			return
		}
		w.fork(func() { defer release(); w.forward(to, calls) })
	}
}

// refuseForwarded answers calls that another replica sent here believing that this one leads;
// forwarding them again could loop for ever.
func refuseForwarded(calls []*call) []*call {
	kept := calls[:0]
	for _, c := range calls {
		if c.forwarded {
			c.result <- c.forCaller(callResult{err: errNotLeader})
		} else {
			kept = append(kept, c)
		}
	}
	return kept
}
