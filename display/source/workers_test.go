package source

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// Goal: no task waits for another, a few goroutines are used again, and none is left.
func TestWorkersRunEveryTaskAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		w, finish := newWorkers(ctx), make(chan struct{})
		var begun atomic.Int32
		task := func() { begun.Add(1); <-finish }
		expect := func(tasks, idle int32) {
			t.Helper()
			if synctest.Wait(); begun.Load() != tasks || w.idle.Load() != idle {
				t.Errorf("%d tasks have begun and %d goroutines are idle, want %d and %d", begun.Load(), w.idle.Load(), tasks, idle)
			}
		}
		for range 10 {
			w.start(task)
		}
		expect(10, 0)
		for range 10 {
			finish <- struct{}{}
		}
		expect(10, idleWorkers)
		w.start(task)
		expect(11, idleWorkers-1)
		cancel()
		close(finish)
		w.start(task)
		w.wait()
		expect(12, 0)
	})
}
