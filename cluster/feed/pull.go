package feed

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"qianma/cluster/fact"
)

// source is a Peer with the follower's state for it.
type source struct {
	Peer
	reported map[fact.Origin]uint64 // its marks in its last catalog
	asking   bool                   // a catalog call is under way
	retryAt  time.Duration          // not asked before then, after a failure
	delay    time.Duration

	leaderless bool // its last catalog vouched for no recent moment
}

func (s *source) isHealthy() bool { return s.delay == 0 }

func (s *source) answered() { s.delay, s.retryAt = 0, 0 }

// canConfirm reports whether the source can confirm that no newer facts exist. Only the origin's own
// carrier can know, and only a replica that vouches.
func (s *source) canConfirm(o fact.Origin) bool { return s.Carrier == "" || s.Carrier == o.Carrier }

// failed records a source's failure, and backs off.
func (f *Follower) failed(s *source, now time.Duration, call string, err error) {
	f.count.Faults++
	if s.delay == 0 {
		f.cfg.Logger.Warn("a source did not answer; trying others", "feed", f.cfg.Name, "source", s.Name, "call", call, "err", err)
	}
	s.delay = min(max(2*s.delay, f.cfg.RetryMin), f.cfg.RetryMax)
	s.retryAt = now + s.delay
}

// polling says whether any topic depends on sources alone.
func (f *Follower) polling() bool {
	if f.cfg.Broker == nil {
		return true
	}
	for _, l := range f.subs {
		if !l.subscribed || l.stalled {
			return true
		}
	}
	return false
}

// watch asks one source of each carrier for its marks, when a round is due. It rotates through the
// sources, so that a lagging or wrong source is never the only witness.
func (f *Follower) watch(ctx context.Context, now time.Duration) {
	if now < f.watchAt {
		return
	}
	f.watchAt = now + f.roundInterval()
	f.renewSources()
	f.readSinkMarks()
	for _, t := range f.order {
		t.sweep()
		f.forgetLost(t, now)
		if t.needsPull() && !t.pulling && t.due == 0 {
			t.tried = nil
			t.scheduleCheck(now + f.cfg.StallDelay)
		}
	}
	f.rounds++
	f.askInTurn(ctx, false, f.rounds, now)
	if f.pollsAcrossLink(now) {
		f.farWatchAt = now + f.cfg.WatchInterval
		f.farRounds++
		f.askInTurn(ctx, true, f.farRounds, now)
	}
}

// askInTurn asks one source of each carrier, among the far or the near sources.
func (f *Follower) askInTurn(ctx context.Context, far bool, round int, now time.Duration) {
	asked := map[string]bool{}
	for i := range f.sources {
		s := f.sources[(round+i)%len(f.sources)]
		if s.Far == far && !asked[s.Carrier] && !s.asking && now >= s.retryAt {
			asked[s.Carrier] = true
			f.ask(ctx, s)
		}
	}
}

// renewSources reloads the sources, and keeps the state of each source that stays.
func (f *Follower) renewSources() {
	if f.cfg.SourcesNow == nil {
		return
	}
	var next []*source
	for _, p := range f.cfg.SourcesNow() {
		if i := slices.IndexFunc(f.sources, func(s *source) bool { return s.Name == p.Name }); i >= 0 {
			next = append(next, f.sources[i])
		} else {
			next = append(next, &source{Peer: p, reported: map[fact.Origin]uint64{}})
		}
	}
	f.sources = next
	for _, t := range f.order {
		maps.DeleteFunc(t.barred, func(s *source, _ time.Duration) bool { return s != nil && !slices.Contains(next, s) })
	}
}

// roundInterval is the time between two rounds. Polling slows down while it finds
// nothing.
func (f *Follower) roundInterval() time.Duration {
	if !f.polling() {
		return f.cfg.WatchInterval
	}
	f.quiet++
	return min(f.cfg.PollInterval+f.cfg.PollInterval*time.Duration(f.quiet)/8, max(f.cfg.WatchInterval/2, f.cfg.PollInterval))
}

// ask starts a catalog call.
func (f *Follower) ask(ctx context.Context, s *source) {
	s.asking = true
	askedAt := f.cfg.Clock.Now() // wall time, because the vouched time is shown to people
	f.call(ctx, f.cfg.CallTimeout, func(ctx context.Context) func(time.Duration) {
		catalog, err := s.Source.Catalog(ctx)
		return func(now time.Duration) {
			s.asking = false
			if err != nil {
				f.failed(s, now, "catalog", err)
				return
			}
			s.answered()
			f.compareCatalog(s, catalog, askedAt, now)
		}
	})
}

// call runs do in its own goroutine, and passes the function that do returns to the loop.
func (f *Follower) call(ctx context.Context, timeout time.Duration, do func(context.Context) func(now time.Duration)) {
	f.wg.Go(func() {
		bounded, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		apply := do(bounded)
		select {
		case f.results <- apply:
		case <-ctx.Done():
		}
	})
}

// compareCatalog checks a source's catalog against the sink's marks.
func (f *Follower) compareCatalog(s *source, catalog fact.Catalog, askedAt time.Time, now time.Duration) {
	vouched := catalog.Since(askedAt)
	s.leaderless = !catalog.Vouched || catalog.Age > leaderlessAfter
	clear(s.reported)
	for o, m := range catalog.Marks {
		if !f.cfg.Want(o) {
			continue
		}
		t := f.track(o)
		s.reported[o] = m.Seq
		if !s.Far {
			t.nearHolds(m.Seq)
		}
		t.known, t.want = max(t.known, m.Seq), max(t.want, m.Seq)
		switch {
		case m.Seq > t.tail.Seq:
			f.schedulePull(t, now)
		case m.Seq == t.sinkMark.Seq && m.Digest != t.sinkMark.Digest:
			f.reportDivergence(t, s, m, now)
			continue
		case m.Seq == t.sinkMark.Seq:
			delete(t.barred, s)
		}
		if s.canConfirm(o) && t.sinkMark.Seq >= t.known && vouched.After(t.confirmed) {
			t.confirmed = vouched
		}
	}
}

// schedulePull schedules a pull: at once for history and while the broker does not deliver, else only if
// the broker has not brought the blocks a little later.
func (f *Follower) schedulePull(t *track, now time.Duration) {
	if t.settled && t.liveExpected() {
		t.scheduleCheck(now + f.cfg.StallDelay)
		return
	}
	t.scheduleCheck(now)
}

// pull starts the pulls that are due and still needed.
func (f *Follower) pull(ctx context.Context, now time.Duration) {
	ready, _ := f.waiting()
	for _, t := range f.order {
		if t.pulling || t.due == 0 || now < t.due {
			continue
		}
		t.due = 0
		if !t.needsPull() {
			t.settled = true
			continue
		}
		if ready >= f.cfg.BufferBytes || f.pulls >= f.cfg.PullsMax {
			t.scheduleCheck(now + f.cfg.GapDelay)
			continue
		}
		if t.settled && len(t.ahead) == 0 && t.liveExpected() {
			t.sub.stalled = true // the broker had its time
			f.watchAt = now
		}
		f.pullFrom(ctx, t, f.chooseSource(t, now), now)
	}
}

// chooseSource picks the source to pull from: the first near source that is known to hold more, else the
// first such far source, else the first source that might.
func (f *Follower) chooseSource(t *track, now time.Duration) *source {
	var far, maybe *source
	nearOnly := f.awaitsLocalCopy(t, now)
	for _, s := range f.sources {
		backingOff := now < s.retryAt || now < t.barred[s]
		switch {
		case t.tried[s], backingOff, s.Far && nearOnly:
		case s.reported[t.origin] <= t.tail.Seq:
			maybe = cmp.Or(maybe, s)
		case s.Far:
			far = cmp.Or(far, s)
		default:
			return s
		}
	}
	return cmp.Or(far, maybe)
}

// pullFrom starts one pull. Without a source, the next round of watch tries again.
func (f *Follower) pullFrom(ctx context.Context, t *track, s *source, now time.Duration) {
	if s == nil {
		return
	}
	t.pulling = true
	f.pulls++
	f.count.Pulls++
	after := t.tail.Seq
	bytes, timeout := f.cfg.PullBytes, f.cfg.CallTimeout
	if s.Far {
		bytes, timeout = f.farPull.bytes, timeout*f.farPull.timeoutFactor
	}
	f.call(ctx, timeout, func(ctx context.Context) func(time.Duration) {
		blocks, err := s.Source.Pull(ctx, t.origin, after, bytes)
		took, timedOut := f.cfg.Clock.Elapsed()-now, ctx.Err() != nil
		return func(now time.Duration) {
			t.pulling = false
			f.pulls--
			t.scheduleCheck(now) // look again at once: there is more, or another to ask
			if err != nil {
				if s.Far {
					f.farPull.failed(timedOut)
				}
				f.failed(s, now, "pull", err)
				return
			}
			if s.Far {
				f.farPull.arrived(SizeOf(blocks), took)
			}
			s.answered()
			f.acceptPulled(t, s, blocks, now)
		}
	})
}

func (f *Follower) acceptPulled(t *track, s *source, blocks []fact.Block, now time.Duration) {
	before := t.tail.Seq
	for _, b := range blocks {
		if b.Origin != t.origin {
			break // a broken source: the rest of its answer is not believed
		}
		_, ahead := f.waiting()
		if t.offer(item{b, false}, f.cfg.BufferBytes-ahead) != refused {
			continue
		}
		if t.tail == t.sinkMark {
			f.reportDivergence(t, s, b.Mark(), now)
		}
		t.reset(t.sinkMark) // the waiting blocks may be wrong, so restart from the sink's mark
		return
	}
	t.sweep()
	if t.tail.Seq <= before {
		t.markTried(s)
		return
	}
	f.quiet = 0
	if !s.Far {
		t.bypassAt = 0
	}
	delete(t.barred, s)
	if SizeOf(blocks) >= f.cfg.PullBytes/2 {
		t.want = max(t.want, t.tail.Seq+1) // a full answer: there may be more
	}
}

// reportDivergence reports that a source (nil: the sink itself) contradicts the sink, once until they agree
// again, and leaves the source alone for a while.
func (f *Follower) reportDivergence(t *track, s *source, sourceMark fact.Mark, now time.Duration) {
	_, alreadyReported := t.barred[s]
	if t.barred == nil {
		t.barred = map[*source]time.Duration{}
	}
	t.barred[s] = now + f.cfg.BarDelay
	if alreadyReported {
		return
	}
	d := Divergence{Origin: t.origin, Held: t.sinkMark, Told: sourceMark, Source: "sink"}
	if s != nil {
		d.Source = s.Name
	}
	f.count.Divergences++
	f.cfg.Logger.Error("two stores that should be equal are not", "feed", f.cfg.Name, "divergence", d.String())
	f.cfg.OnDivergence(d)
}
