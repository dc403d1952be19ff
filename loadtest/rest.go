package loadtest

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"qianma/cluster/clock"
	"qianma/loadtest/cost"
)

// Between two tries of a search, the system gets time to finish background work (compaction,
// checkpoints, replication to the other carrier). Otherwise the previous try's overload
// would count against the next rate. Qianma and its peers get the same bounded wait.
const (
	restMost  = 30 * time.Second
	restLook  = time.Second
	idleShare = .2 // of the machine; an idle province of 25 processes uses up to .14 of two cores
)

// Rest waits until the system's processes have been nearly idle for one sampling interval. If they never
// are, it returns a note for the next try. It does not wait for a shared system, which is never idle.
func Rest(ctx context.Context, system System, shared bool) (note string, err error) {
	if system.Processes == nil || shared {
		return "", nil
	}
	meter, err := cost.Begin(system.Processes)
	if err != nil {
		return "", fmt.Errorf("cannot meter the processes: %w", err)
	}
	return untilIdle(ctx, int(restMost/restLook), func() (share float64, err error) {
		before := used(meter)
		start := time.Now()
		clock.Wait(ctx, clock.Real, restLook)
		if err := meter.Sample(); err != nil {
			return 0, err
		}
		return (used(meter) - before) / time.Since(start).Seconds() / float64(runtime.NumCPU()), nil
	})
}

func used(m *cost.Meter) (seconds float64) {
	for _, u := range m.Usage() {
		seconds += u.CPU
	}
	return seconds
}

// untilIdle samples the CPU share until it is below idleShare, at most looks times.
func untilIdle(ctx context.Context, looks int, look func() (share float64, err error)) (note string, err error) {
	var share float64
	for range looks {
		if share, err = look(); err != nil || share < idleShare || ctx.Err() != nil {
			return "", err
		}
	}
	return fmt.Sprintf("the try before had left the system with work for more than %v: it still used %.0f%% of the machine when this run began", restMost, 100*share), nil
}
