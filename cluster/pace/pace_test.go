package pace

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A simulated host has two processors, a process that serves, and a dozen processes with background work.
// Each case measures how many processors that work takes in all, over a minute of the test's clock.
func TestTheShareOfBackgroundWork(t *testing.T) {
	const processes, processors, step, span = 12, 2, 10 * time.Millisecond, time.Minute
	for name, c := range map[string]struct {
		rate       int     // requests a second
		load       float64 // processors that the requests take
		overloaded bool    // the processes with background work refuse requests
		workers    int     // in each process
		share      Share
		from, to   float64
	}{
		"a quiet host":            {workers: 1, from: 12, to: 12},
		"a probe is no pressure":  {rate: 2, workers: 1, from: 12, to: 12},
		"a limit on a quiet host": {workers: 1, share: Share{Most: 0.1}, from: 1.2, to: 1.21},
		"a full host":             {rate: 100, load: 1.8, workers: 1, from: 0.23, to: 0.26},
		"shards share a pacer":    {rate: 100, load: 1.8, workers: 12, from: 0.23, to: 0.28},
		"a host with room":        {rate: 100, load: 0.4, workers: 4, from: 0.6, to: 1},
		"a guaranteed share":      {rate: 100, load: 1.8, workers: 1, share: Awaited, from: 3, to: 3.01},
		"a bounded rest":          {rate: 100, load: 1.8, workers: 1, share: Share{MaxRest: 9 * step}, from: 1.2, to: 1.21},
		"urgent work":             {rate: 100, load: 1.8, workers: 1, share: Share{Least: 0.1, Most: 0.5, Urgent: true}, from: 6, to: 6.01},
		"urgent, overloaded":      {rate: 100, overloaded: true, workers: 1, share: Share{Least: 0.1, Most: 0.5, Urgent: true}, from: 1.2, to: 1.21},
	} {
		synctest.Test(t, func(t *testing.T) {
			var worked atomic.Int64
			marker, began := filepath.Join(t.TempDir(), "serving"), time.Now()
			if err := os.WriteFile(marker, nil, 0o600); err != nil { // a new file has the real time
				t.Fatal(err)
			}
			all := make([]*pacer, 1+processes)
			for i := range all {
				all[i] = &pacer{marker: marker, processors: 1, started: began, ticks: func() (idle, total int64) {
					passed := float64(time.Since(began))
					return int64((processors-c.load)*passed) - worked.Load(), int64(processors * passed)
				}}
			}
			const lead = 3 * time.Second // the requests begin first
			ctx, cancel := context.WithTimeout(t.Context(), lead+span)
			defer cancel()
			var running sync.WaitGroup
			for i, p := range all {
				if c.rate > 0 && (i == 0 || c.overloaded) {
					running.Go(func() {
						for sleep(ctx, time.Second/time.Duration(c.rate)) == nil {
							p.serving(c.overloaded)
						}
					})
				}
			}
			time.Sleep(lead)
			for _, p := range all[1:] {
				for range c.workers {
					running.Go(func() {
						for sleep(ctx, step) == nil {
							worked.Add(int64(step))
							_ = p.rest(ctx, c.share, step)
						}
					})
				}
			}
			running.Wait()
			if got := float64(worked.Load()) / float64(span); got < c.from-0.01 || got > c.to {
				t.Errorf("%s: %.3f processors, want %v to %v", name, got, c.from, c.to)
			}
		})
	}
}

func TestARestEndsWithThePressureAndIgnoresGuaranteedWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &pacer{processors: 1, started: time.Now(), ticks: func() (_, _ int64) { return }}
		p.servedAt.Store(p.elapsed())
		p.charge(maxCharge, time.Millisecond)
		if wait := p.until(p.charge(time.Millisecond, time.Hour)); wait > 50*time.Millisecond {
			t.Errorf("a step of 1 ms waits %v behind guaranteed work", wait)
		}
		if _ = p.rest(t.Context(), Share{}, time.Hour); time.Since(p.started) != pressureLasts {
			t.Errorf("the rest took %v on the test's clock", time.Since(p.started))
		}
	})
}

func TestTheHostsTicksAreRead(t *testing.T) {
	if idle, total := HostTicks(); runtime.GOOS == "linux" && (idle <= 0 || total <= idle) {
		t.Errorf("%d of %d ticks are idle", idle, total)
	}
}
