package node

import (
	"context"
	"os"
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
)

// topologyInterval is the interval between checks of the topology file.
const topologyInterval = time.Second

// liveTopology is the topology file as it was last loaded.
type liveTopology struct {
	now atomic.Pointer[topology.Topology] // nil: as at the start

	mu    sync.Mutex // held while the file is loaded
	hooks []func(*topology.Topology)
}

// Current returns the topology as last loaded from its file. It must not be changed, and is the
// same pointer until the file changes.
func (b *Base) Current() *topology.Topology {
	if t := b.live.now.Load(); t != nil {
		return t
	}
	return b.Topology
}

// OnTopology calls fn with the topology, now and after each change, one call at a time.
func (b *Base) OnTopology(fn func(*topology.Topology)) {
	b.live.mu.Lock()
	defer b.live.mu.Unlock()
	b.live.hooks = append(b.live.hooks, fn)
	fn(b.Current())
}

// reload loads the file, unless this process cannot switch to that topology.
func (b *Base) reload() error {
	b.live.mu.Lock()
	defer b.live.mu.Unlock()
	t, err := topology.Load(b.Config.Topology)
	if err == nil {
		err = t.Follows(b.Current())
	}
	if err != nil {
		return problem.New(problem.Conflict, b.Config.Name+" does not take its topology file: "+err.Error(), "have qianma apply write the file again")
	}
	if reflect.DeepEqual(t, b.Current()) {
		return nil
	}
	b.Registry.Reseed(t) // first, so that every new name resolves
	b.live.now.Store(t)
	for _, fn := range b.live.hooks {
		fn(t)
	}
	b.Log.Info("the topology has changed", "processes", len(t.Processes))
	return nil
}

// watchTopology reloads the file whenever it has changed, until ctx ends.
func (b *Base) watchTopology(ctx context.Context) {
	tick := time.NewTicker(topologyInterval)
	defer tick.Stop()
	var taken os.FileInfo
	for refusal := ""; ; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		now, err := os.Stat(b.Config.Topology)
		if err != nil || isUnchanged(taken, now) {
			continue
		}
		if err := b.reload(); err == nil {
			taken, refusal = now, ""
		} else if refusal != err.Error() {
			refusal = err.Error()
			b.Log.Warn("this process goes on by the topology that it had", "error", err)
		}
	}
}

func isUnchanged(before, now os.FileInfo) bool {
	return before != nil && os.SameFile(now, before) && now.ModTime().Equal(before.ModTime()) && now.Size() == before.Size()
}
