package serve

import (
	"context"
	"time"

	"qianma/cluster/pace"
	"qianma/cluster/rpc"
)

// scanSlots is a semaphore that limits scans of many people to a quarter of a store's processors, however many
// displays ask. Codes have their own slots. Each display has only a few scans in flight, which bounds the queue.
//
// After each scan a slot pauses as package pace decides, because the calling display may be on a less busy host.
type scanSlots chan struct{}

const (
	processorsPerSlot = 4
	// maxCodeBatch is the most people that a lookup for codes has. A larger lookup is a scan.
	maxCodeBatch = 256
)

var scanShare = pace.Share{Least: pace.Awaited.Least, MaxRest: 200 * time.Millisecond}

func newScanSlots(processors int) scanSlots {
	return make(scanSlots, max(1, processors/processorsPerSlot))
}

// acquire waits for a slot, until the caller gives up.
func (s scanSlots) acquire(ctx context.Context) (release func(), err error) {
	select {
	case s <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	began := time.Now()
	return func() {
		go func(took time.Duration) {
			_ = pace.Rest(context.Background(), scanShare, took)
			<-s
		}(time.Since(began))
	}, nil
}

// limit wraps a handler so that it holds a slot while it runs.
func (s scanSlots) limit(scan rpc.Handler) rpc.Handler {
	return func(ctx context.Context, request []byte) ([]byte, error) {
		release, err := s.acquire(ctx)
		if err != nil {
			return nil, err
		}
		defer release()
		return scan(ctx, request)
	}
}
