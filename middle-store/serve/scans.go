package serve

import (
	"context"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/rpc"
)

// scanSlots keeps work about many people to a quarter of a store's processors, however many
// displays ask. Codes have their own slots. Each display has only a few scans in flight, which bounds the queue.
//
// With fewer than four processors even one slot is too much, so the slot rests after each scan
// while codes are being looked up.
type scanSlots struct {
	clock      clock.Clock
	taken      chan struct{}
	restFactor float64     // times the duration of a scan
	servedCode atomic.Bool // since the last scan ended
}

const (
	processorsPerSlot = 4
	maxScanRest       = 200 * time.Millisecond
	// maxCodeBatch is the most people that a lookup for codes has. A larger lookup is a scan.
	maxCodeBatch = 256
)

func newScanSlots(c clock.Clock, processors int) *scanSlots {
	return &scanSlots{
		clock: c, taken: make(chan struct{}, max(1, processors/processorsPerSlot)),
		restFactor: max(0, processorsPerSlot/float64(processors)-1),
	}
}

// acquire waits for a slot, until the caller gives up.
func (s *scanSlots) acquire(ctx context.Context) (release func(), err error) {
	select {
	case s.taken <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	began := s.clock.Elapsed()
	return func() {
		rest := time.Duration(s.restFactor * float64(s.clock.Elapsed()-began))
		if s.servedCode.Swap(false) && rest > 0 {
			time.AfterFunc(min(rest, maxScanRest), func() { <-s.taken })
			return
		}
		<-s.taken
	}, nil
}

// limit makes a handler hold a slot.
func (s *scanSlots) limit(scan rpc.Handler) rpc.Handler {
	return func(ctx context.Context, request []byte) ([]byte, error) {
		release, err := s.acquire(ctx)
		if err != nil {
			return nil, err
		}
		defer release()
		return scan(ctx, request)
	}
}
