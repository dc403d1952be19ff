package serve

import (
	"context"
	"time"

	"qianma/cluster/problem"
)

const (
	// lookupsPerProcessor may run at once. More than one, because a lookup also waits for the disk.
	lookupsPerProcessor = 8
	// maxLookupWait is half of a caller's timeout. A refusal then leaves the caller time to ask another store.
	maxLookupWait = 200 * time.Millisecond
)

var errTooManyLookups = problem.New(problem.Overloaded, "this middle store has more lookups than it can answer in time", "ask another replica").After(maxLookupWait)

// lookupSlots keeps a slow store from piling up lookups whose callers have timed out.
type lookupSlots chan struct{}

// acquire waits briefly for a slot.
func (s lookupSlots) acquire(ctx context.Context) (release func(), err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	select {
	case s <- struct{}{}:
		return func() { <-s }, nil
	case <-time.After(maxLookupWait):
		return nil, errTooManyLookups
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
