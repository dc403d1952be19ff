package replica

import (
	"context"
	"sync"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/replica/state"
)

// proxy stands in for a shard that this process does not serve. It batches and forwards writes as a
// follower does, and passes views and waits to the leader.
type proxy struct {
	*locator
	writer  *writer
	polling chan struct{} // semaphore: one poll of the leader's replicated marks at a time

	mu         sync.Mutex
	replicated map[fact.Origin]uint64
	silentAt   time.Time // of the leader's last answer, if that called the other carrier silent
}

// openProxy starts a proxy. While isLocal reports true, it does not search for the leader
// unprompted.
func openProxy(of *process, shard int, isLocal func() bool) *proxy {
	s := newShared(of, shard)
	p := &proxy{locator: &locator{shared: s, refreshes: make(chan struct{}, 1)}, polling: make(chan struct{}, 1), replicated: map[fact.Origin]uint64{}}
	to := newRouter(s, p.locator)
	to.suspectLeader = p.requestRefresh
	p.writer = newWriter(s, nil, to) // it never leads, and has no log
	p.fork(p.writer.dispatch)
	p.fork(func() { p.trackLeader(isLocal) })
	return p
}

func (p *proxy) close() {
	p.writer.close()
	p.end()
}

// trackLeader searches for the leader, and fails writes that have waited too long for one.
func (p *proxy) trackLeader(isLocal func() bool) {
	for needed := !isLocal(); p.ctx.Err() == nil; {
		wait := locateCalm
		if needed && !p.refresh() {
			p.writer.queue.expire(time.Now().Add(-p.cfg.Tuning.Leaderless))
			if wait = locateIdle; p.writer.isBusy() {
				p.requestRefresh()
			}
		}
		pause(p.ctx, locateEager)
		select {
		case <-p.refreshes:
			needed = true
		case <-time.After(wait):
			needed = !isLocal() || p.writer.isBusy()
		case <-p.ctx.Done():
		}
	}
}

func (p *proxy) propose(ctx context.Context, proposal machine.Proposal) (machine.Receipt, error) {
	if name, _ := p.leader(); name == "" {
		p.requestRefresh()
	}
	return p.writer.propose(ctx, proposal)
}

// inForce returns the group's versions. Until a leader has reported them, it returns this build's:
// only a group whose upgrade is finished is placed, and its leader refuses commands that its own
// rules do not know.
func (p *proxy) inForce() state.Level {
	if l := p.level.Load(); l != nil {
		return *l
	}
	return p.maxLevel()
}

// await is otherCarrier.await. Waiters take turns to ask, and each answer serves them all.
func (p *proxy) await(ctx context.Context, o fact.Origin, r machine.Receipt, want machine.Level) machine.Level {
	if r.Level >= machine.Replicated || want <= machine.Committed {
		return max(r.Level, machine.Committed)
	}
	unlessSilent := want == machine.ReplicatedUnlessSilent
	givesUp := func() bool { return unlessSilent && p.isSilent() }
	there := r.Last > 0 && p.isReplicated(o, r.Last) // also for a caller that does not wait
	if r.Last == 0 {
		there = !givesUp() && p.askReplicated(ctx, o, 0, unlessSilent)
	}
	for r.Last > 0 && !there && ctx.Err() == nil && p.ctx.Err() == nil {
		change := p.changed.wait()
		if there = p.isReplicated(o, r.Last); there || givesUp() {
			break
		}
		select {
		case p.polling <- struct{}{}:
			turn, cancel := context.WithTimeout(ctx, p.cfg.Tuning.RPCTimeout)
			there = p.isReplicated(o, r.Last) || p.askReplicated(turn, o, r.Last, unlessSilent)
			cancel()
			<-p.polling
		case <-change:
		case <-ctx.Done():
		}
	}
	if there {
		return machine.Replicated
	}
	return machine.Committed
}

// isSilent reports whether the leader has just called the other carrier silent. Its answer holds for
// as long as another waiter's turn can take.
func (p *proxy) isSilent() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Since(p.silentAt) < marksPoll
}

func (p *proxy) isReplicated(o fact.Origin, seq uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.replicated[o] >= seq
}

// askReplicated has the leader wait for a fact; for all that it holds if seq is 0.
func (p *proxy) askReplicated(ctx context.Context, o fact.Origin, seq uint64, unlessSilent bool) bool {
	e := p.request()
	e.str(o.String())
	e.num(seq)
	e.flag(unlessSilent)
	raw, _, err := p.callUntilAnswered(ctx, methodAwait, e.b)
	d := newDec(raw)
	reached := d.num()
	if err != nil || d.bad {
		return false
	}
	gaveUp := d.flag() // a leader of release 0.6 never does
	p.mu.Lock()
	p.replicated[o], p.silentAt = max(p.replicated[o], reached), time.Time{}
	if gaveUp {
		p.silentAt = time.Now()
	}
	p.mu.Unlock()
	p.changed.notify()
	return reached >= seq && !gaveUp
}

// view opens a view at the leader. A non-linearizable view may be opened at any holder.
func (p *proxy) view(ctx context.Context, linearizable bool) (machine.View, error) {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, 2*p.cfg.Tuning.RPCTimeout)
		defer cancel()
	}
	e := p.request()
	e.flag(linearizable)
	ask := p.callAny
	if linearizable {
		ask = p.callUntilAnswered
	}
	raw, at, err := ask(ctx, methodView, e.b)
	if err != nil {
		return nil, unreached(err)
	}
	return newRemoteView(p.shared, at, raw)
}

func (p *proxy) peek(key []byte) (value []byte, found bool, err error) {
	v, err := p.view(p.ctx, false)
	if err != nil {
		return nil, false, err
	}
	value, found = v.Get(key)
	return value, found, v.Close()
}

// callAny tries the leader, then each holder.
func (p *proxy) callAny(ctx context.Context, method string, req []byte) (raw []byte, to string, err error) {
	raw, to, err = p.callLeader(ctx, method, req)
	tried := to
	for _, name := range p.layout.Load().holders(p.shard) {
		if err != nil && name != tried {
			to = name
			raw, err = p.cfg.Calls.Call(ctx, to, method, req)
		}
	}
	return raw, to, err
}

// relay forwards a request for a caller that has a different map. The request is not forwarded
// again.
func (p *proxy) relay(ctx context.Context, method string, req []byte) ([]byte, error) {
	e := p.request()
	e.str(method)
	e.bytes(req)
	raw, _, err := p.callAny(ctx, methodRelay, e.b)
	return raw, err
}

// forwardMarks sends the other carrier's marks to the leader. A lost report is repeated later.
func (p *proxy) forwardMarks(marks map[fact.Origin]fact.Mark) {
	ctx, cancel := context.WithTimeout(p.ctx, p.cfg.Tuning.Heartbeat)
	defer cancel()
	e := p.request()
	e.marks(marks)
	_, _, _ = p.callLeader(ctx, methodTell, e.b)
}
