package replica

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
)

// tasks are the goroutines of one group: they end when it closes, and it waits for them.
type tasks struct {
	spawning sync.Mutex // serialises spawn and end
	ctx      context.Context
	stop     context.CancelFunc
	wait     sync.WaitGroup
}

func newTasks() *tasks {
	t := &tasks{}
	t.ctx, t.stop = context.WithCancel(context.Background())
	return t
}

// spawn starts a goroutine from any caller. It returns false once the group is closing.
func (t *tasks) spawn(fn func()) bool {
	t.spawning.Lock()
	defer t.spawning.Unlock()
	if t.ctx.Err() != nil {
		return false
	}
	t.wait.Go(fn)
	return true
}

// fork starts a goroutine from one of the group's own, also while the group closes.
func (t *tasks) fork(fn func()) { t.wait.Go(fn) }

// spawnOnce starts a goroutine unless the last one of its kind still runs.
func (t *tasks) spawnOnce(running *atomic.Bool, fn func()) {
	if !running.CompareAndSwap(false, true) {
		return
	}
	if !t.spawn(func() { defer running.Store(false); fn() }) {
		running.Store(false)
	}
}

// end cancels ctx and waits until every goroutine has returned.
func (t *tasks) end() {
	t.spawning.Lock()
	t.stop()
	t.spawning.Unlock()
	t.wait.Wait()
}

// pause waits a little, unless ctx ends.
func pause(ctx context.Context, d time.Duration) { clock.Wait(ctx, clock.Real, d) }
