package source

import (
	"context"
	"sync"
	"sync/atomic"
)

// idleWorkers is how many goroutines of a pool wait for the next task.
const idleWorkers = 2

// workers runs each task at once, reusing an idle goroutine if there is one. A new goroutine has to grow its
// stack several times during an RPC, which costs as much as the RPC's own code.
type workers struct {
	ctx   context.Context // idle goroutines end with it
	tasks chan func()
	idle  atomic.Int32
	wg    sync.WaitGroup
}

func newWorkers(ctx context.Context) *workers { return &workers{ctx: ctx, tasks: make(chan func())} }

// start runs a task, also after the context has ended, and does not wait for it.
func (w *workers) start(task func()) {
	select {
	case w.tasks <- task:
	default:
		w.wg.Go(func() {
			for run := task; run != nil; run = w.next() {
				run()
			}
		})
	}
}

// next waits for a task. It returns nil if the goroutine should exit.
func (w *workers) next() func() {
	defer w.idle.Add(-1)
	if w.idle.Add(1) > idleWorkers {
		return nil
	}
	select {
	case task := <-w.tasks:
		return task
	case <-w.ctx.Done():
		return nil
	}
}

// wait returns when the context and all tasks have ended.
func (w *workers) wait() { w.wg.Wait() }
