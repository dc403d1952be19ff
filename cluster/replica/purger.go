package replica

import (
	"context"
	"encoding/binary"
	"errors"
	"io/fs"
	"sync/atomic"
	"time"

	"qianma/cluster/replica/state"
	"qianma/cluster/retention"
)

const (
	// purgeLimit is the timeout after which a stuck purge is reported, and yields to the other
	// groups.
	purgeLimit = 24 * time.Hour
	// logGrace is how long the log keeps the entries before a sweep, for a follower that is
	// unreachable.
	logGrace = 12 * time.Hour
	// damagedAge is how long damaged data is kept after the first sweep that meets it.
	damagedAge = 3 * retention.Day
)

// purgedLog is the part of the raft log that the purger uses.
type purgedLog interface {
	// purgeBefore reports whether the entries before index are gone. If not, it is called again
	// later.
	purgeBefore(ctx context.Context, index uint64) (bool, error)
}

// purger removes, on every replica, the remaining copies of swept facts: old files of the state,
// entries of the log, and data that was set aside as damaged.
type purger struct {
	*shared
	raft    purgedLog
	running atomic.Bool
	cut     atomic.Pointer[state.Swept] // the last sweep that has no entry before it
	purged  atomic.Int64                // the stamp of the last sweep that the state is purged of

	// Owned by the goroutine that set running.
	aged    uint64      // the sweep after which damaged data was last looked at
	next    state.Swept // the sweep before which the log is truncated next; later sweeps do not postpone it
	noticed time.Time   // when next was set, by the monotonic clock
}

// upkeep lets the groups of a process purge one at a time.
func (p *purger) upkeep() {
	if p.fsm.Swept() == 0 {
		return
	}
	p.spawnOnce(&p.running, func() {
		select {
		case p.purging <- struct{}{}:
			defer func() { <-p.purging }()
		case <-p.ctx.Done():
			return
		}
		ctx, cancel := context.WithTimeout(p.ctx, purgeLimit)
		defer cancel()
		if err := errors.Join(p.ageDamaged(), p.purgeLog(ctx), p.purgeState(ctx)); err != nil && p.ctx.Err() == nil {
			p.log.Warn("deleted facts are still in files; the purge will be repeated", "error", err)
			pause(p.ctx, sweepRetry)
		}
	})
}

// through returns the time of the last sweep that both the log and the state are purged of.
func (p *purger) through() time.Time {
	if cut, purged := p.cut.Load(), p.purged.Load(); cut != nil && purged != 0 {
		return time.Unix(0, min(cut.Stamp, purged))
	}
	return time.Time{}
}

// since returns the absolute distance from t: a clock that was set back must not keep copies for
// ever.
func (p *purger) since(t time.Time) time.Duration { return p.cfg.Clock.Now().Sub(t).Abs() }

func (p *purger) purgeState(ctx context.Context) error {
	swept, done := p.fsm.Meta().Swept, p.fsm.Purged()
	if done == 0 {
		p.purged.Store(0) // a snapshot may have replaced the files
	}
	if done < swept.Index {
		if p.since(time.Unix(0, p.purged.Load())) < purgeInterval(p.fsm.DiskBytes()) {
			return nil
		}
		if err := p.fsm.Purge(ctx); err != nil {
			return err
		}
	}
	p.purged.Store(swept.Stamp)
	return nil
}

// purgeInterval grows with the state, since a purge may rewrite all of it. Each erasure causes a
// sweep, and its copies have a week to go.
func purgeInterval(bytes uint64) time.Duration {
	return min(6*time.Hour*time.Duration(1+bytes/(16<<20)), 4*24*time.Hour)
}

// purgeLog waits for a heartbeat besides logGrace, so that followers have the entries also when
// the clock jumps.
func (p *purger) purgeLog(ctx context.Context) error {
	if p.next.Index > 0 {
		if p.since(time.Unix(0, p.next.Stamp)) < logGrace || time.Since(p.noticed) < p.cfg.Tuning.Heartbeat {
			return nil
		}
		if gone, err := p.raft.purgeBefore(ctx, p.next.Index); !gone || err != nil {
			return err
		}
		p.cut.Store(new(p.next))
		p.next = state.Swept{}
	}
	if last, cut := p.fsm.Meta().Swept, p.cut.Load(); cut == nil || last.Index > cut.Index {
		p.next, p.noticed = last, time.Now()
	}
	return nil
}

// ageDamaged goes by the carriers' votes, so that this machine's clock cannot hasten it. The date
// is kept in the log store, which is new whenever data has been set aside.
func (p *purger) ageDamaged() error {
	swept := p.fsm.Swept()
	if swept == p.aged {
		return nil
	}
	p.aged = swept
	dir := p.cfg.FS.PathJoin(p.cfg.Dir, damagedDir)
	if _, err := p.cfg.FS.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	v, err := p.fsm.View()
	if err != nil {
		return err
	}
	now := retention.Agree(retention.Votes(v), nil).At
	raw, _, err := p.disk.Get(damagedDir)
	if err = errors.Join(err, v.Close()); err != nil || now == 0 {
		return err
	}
	switch met, n := binary.Varint(raw); {
	case n <= 0 || now < met-damagedAge:
		return p.disk.Set(damagedDir, binary.AppendVarint(nil, now))
	case now < met+damagedAge:
		return nil
	}
	p.log.Info("the data that was set aside as damaged is deleted: it may hold facts that have expired or were erased")
	return p.cfg.FS.RemoveAll(dir)
}

// purgeBefore implements purgedLog. It leaves alone the entries retained for a member that receives
// a snapshot.
func (n *raftNode) purgeBefore(ctx context.Context, index uint64) (bool, error) {
	if err := n.truncateBefore(index); err != nil {
		return false, err
	}
	if first, _ := n.logs.FirstIndex(); first != 0 && first < index {
		return false, nil
	}
	return true, n.logs.Purge(ctx)
}

func (n *raftNode) truncateBefore(index uint64) error {
	in, done, err := n.acquire()
	if err != nil {
		return nil // between two instances
	}
	defer done()
	if last, _ := n.logs.LastIndex(); last <= index { // a cut up to the last entry is one of the tail
		if n.leads() {
			return n.barrier()
		}
		return nil
	}
	saved := func() bool { meta := n.fsm.LastSnapshot(); return meta != nil && meta.Index >= index }
	if !saved() {
		if err := n.snapshot(in.raft.ReloadableConfig().TrailingLogs); err != nil || !saved() {
			return err
		}
	}
	return in.trans.logs.truncateHead(index)
}
