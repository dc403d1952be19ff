package replica

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/raftlog"
)

// dropTimeout is how long a copy that is to be deleted waits for its last reader.
const dropTimeout = time.Hour

// slot holds this process's group for one shard, its proxy, or both.
type slot struct {
	*process
	shard   int
	group   atomic.Pointer[raftGroup] // nil: there is no copy here
	proxy   *proxy                    // set before the first placed layout is
	onDisk  atomic.Bool               // true until the last file is deleted
	changed notifier                  // notified when the layout or group changes

	unreserve func() // returns the space for this shard's memtables to the cache; nil: not reserved
}

// start opens the shard if it is on disk or the layout assigns it here. A copy that the map no
// longer names is opened too: it may still have a vote.
func (s *slot) start(l *Layout) error {
	names, err := s.cfg.FS.List(s.cfg.Dir)
	if err == nil && slices.Contains(names, s.name(droppedPrefix)) {
		err = s.erase(context.Background())
	}
	if err != nil {
		return err
	}
	if l.wants(s.shard, s.cfg.Name) || slices.Contains(names, s.name(shardPrefix)) {
		return s.open()
	}
	s.reserve()
	return nil
}

func (s *slot) name(prefix string) string { return prefix + strconv.Itoa(s.shard) }
func (s *slot) path(prefix string) string { return s.cfg.FS.PathJoin(s.cfg.Dir, s.name(prefix)) }

// reserve keeps blocks out of the room that the cache has for this shard's memtables.
func (s *slot) reserve() { s.unreserve = s.cache.Reserve(2 * s.cfg.Tuning.StateMemTable << 20) }

func (s *slot) free() {
	if s.unreserve != nil {
		s.unreserve()
		s.unreserve = nil
	}
}

func (s *slot) open() error {
	life, _, err := s.disk.Get(s.name(lifePrefix))
	if err != nil {
		return err
	}
	s.free()
	g, err := openGroup(s.process, s.shard, cmp.Or(string(life), s.life))
	if err != nil {
		return err
	}
	s.onDisk.Store(true)
	s.group.Store(g)
	s.changed.notify()
	return nil
}

func (s *slot) close() error {
	if s.proxy != nil {
		s.proxy.close()
	}
	s.free()
	if g := s.group.Load(); g != nil {
		return g.close(closeTimeout)
	}
	return nil
}

// local returns the group if it serves this process's callers, and nil if the proxy does. A copy
// that is being resynchronised or removed serves no callers.
func (s *slot) local() *raftGroup {
	g, l := s.group.Load(), s.layout.Load()
	if isSynced := g != nil && g.synced.Load(); !l.placed() || isSynced && l.wants(s.shard, s.cfg.Name) {
		return g
	}
	return nil
}

// wait is Replica.Changed.
func (s *slot) wait() <-chan struct{} {
	for {
		g, of := s.group.Load(), &s.changed
		if g != nil {
			of = &g.changed
		}
		if change := of.wait(); g == s.group.Load() {
			return change
		}
	}
}

// follow opens and deletes the copy as the layout changes, until ctx ends.
func (s *slot) follow(ctx context.Context) {
	for warned := false; ctx.Err() == nil; {
		change, l, g := s.changed.wait(), s.layout.Load(), s.group.Load()
		var again <-chan time.Time
		var err error
		switch wanted := l.wants(s.shard, s.cfg.Name); {
		case wanted && g == nil:
			err = s.open()
		case !wanted && g != nil:
			again = time.After(s.cfg.Tuning.Heartbeat / 2)
			why := s.askRelease(ctx, g)
			if g.mover.releaseErr.Store(&why); why == nil {
				err = s.drop(ctx, g, l)
			} else if problem.Is(why, problem.Conflict) && !warned {
				warned = true
				g.log.Warn("this copy of a shard that has moved is kept", "error", why)
			}
		}
		if err != nil && ctx.Err() == nil {
			s.fatal(fmt.Errorf("shard %d: %w", s.shard, err))
			return
		}
		select {
		case <-change:
		case <-again:
		case <-ctx.Done():
		}
	}
}

func (s *slot) askRelease(ctx context.Context, g *raftGroup) error {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Tuning.RPCTimeout)
	defer cancel()
	e := g.request()
	e.str(s.cfg.Name)
	e.marks(g.fsm.Marks())
	_, _, err := s.proxy.callLeader(ctx, methodRelease, e.b)
	return err
}

// drop deletes a copy that was released under a layout, unless another has come since. Renaming the
// directory commits the deletion: the next start erases any renamed directory.
func (s *slot) drop(ctx context.Context, g *raftGroup, under *Layout) error {
	s.layoutMu.Lock()
	stands := s.layout.Load() == under && s.group.CompareAndSwap(g, nil)
	s.layoutMu.Unlock()
	if !stands {
		return nil
	}
	g.changed.notify()
	if err := g.close(dropTimeout); err != nil {
		return err
	}
	s.reserve()
	if err := s.cfg.FS.Rename(s.path(shardPrefix), s.path(droppedPrefix)); err != nil {
		return err
	}
	g.log.Info("the shard has moved; this copy is deleted", "placement", under.Version)
	return s.erase(ctx)
}

// erase removes a dropped copy. A later copy gets another life, since it has forgotten its votes.
func (s *slot) erase(ctx context.Context) error {
	select {
	case s.purging <- struct{}{}:
		defer func() { <-s.purging }()
	case <-ctx.Done():
		return ctx.Err()
	}
	syncDir := func() error { return raftlog.SyncDir(s.cfg.FS, s.cfg.Dir) }
	for _, step := range []func() error{
		syncDir,
		func() error { return s.disk.Set(s.name(lifePrefix), newLife()) },
		func() error { return s.disk.Drop(ctx, uint16(s.shard)) },
		func() error { return s.cfg.FS.RemoveAll(s.path(droppedPrefix)) },
		syncDir,
	} {
		if err := step(); err != nil {
			return err
		}
	}
	s.onDisk.Store(false)
	return nil
}
