package serve

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestScansUseAQuarterOfTheProcessors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var started atomic.Int32
		finish := make(chan struct{})
		defer close(finish)
		scan := newScanSlots(8).limit(func(context.Context, []byte) ([]byte, error) {
			started.Add(1)
			<-finish
			return nil, nil
		})
		want := func(when string, scans int32) {
			if synctest.Wait(); started.Load() != scans {
				t.Errorf("%s: %d scans have started, want %d", when, started.Load(), scans)
			}
		}
		ctx, giveUp := context.WithCancel(t.Context())
		for range 10 {
			go func() { _, _ = scan(ctx, nil) }()
		}
		want("at first", 2)
		finish <- struct{}{}
		want("after one has finished", 3)
		giveUp()
		synctest.Wait()
		finish <- struct{}{}
		want("after the callers gave up", 3)
	})
}
