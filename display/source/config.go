package source

import (
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock"
	pb "qianma/middle-store/middlestorepb"
)

// Bounds.
const (
	Batch = 256 // persons in one call
	// Tubes is how many of a person's newest tubes are asked for, however old; and
	// beside them all that the rules in force may need (Reach).
	Tubes = 16

	// A request waits at most slotLimit for its batch to leave, and its batch
	// callLimit and a few hedges for the stores: then the last-known copy
	// answers. The bounds are kept by the few who carry batches, so that the
	// many who wait need no timer each.
	slotLimit = 400 * time.Millisecond
	callLimit = 400 * time.Millisecond // one call to one store
	hedge     = 40 * time.Millisecond  // before the next store is asked as well
	// peopleLimit is for one question about who there is, for which nobody's code waits.
	peopleLimit = 5 * time.Second
	// linger lies between two batches at least. It costs a request that comes
	// meanwhile half of it, and saves a call for each but the first.
	linger   = 10 * time.Millisecond
	inFlight = 4     // batches under way
	maxWait  = 16384 // requests waiting; over it the last-known copy answers at once
)

// Caller calls another process; *rpc.Pool is one.
type Caller interface {
	Call(ctx context.Context, peer, method string, req []byte) ([]byte, error)
}

// Guard runs a call unless its peer has been failing; *breaker.Set is one.
type Guard interface {
	Do(ctx context.Context, peer, kind string, fn func(ctx context.Context) error) error
}

// Config is what a Source is made of.
type Config struct {
	Caller Caller
	Guard  Guard       // nil: every call is tried
	Own    []string    // middle stores of this carrier, the preferred one first
	Others []string    // middle stores of the other carriers
	Copy   *Copy       // last-known copy; nil: none
	Busy   func() bool // the process is overloaded, so no call is hedged or repeated; nil: never
	Fell   func()      // told of every answer that is not from an own store; nil: nobody is
	// Floor is what a store must have folded for its answers about persons to count; nil: nothing.
	Floor func() pb.Marks
	// Retired are the keys of origins that no store will hold again: their shards are gone.
	Retired map[uint64]bool
	Clock   clock.Clock
	Logger  *slog.Logger
	Metrics prometheus.Registerer // nil: none
}

// busyLimit replaces slotLimit and callLimit in an overloaded process, where a store's answer lies
// unread behind the crowd's requests. Timing out then would waste each admitted request, and open
// the breakers of healthy stores.
const busyLimit = 1200 * time.Millisecond

func (c *Config) isBusy() bool { return c.Busy != nil && c.Busy() }

// limit returns how long to wait for stores.
func (c *Config) limit(usual time.Duration) time.Duration {
	if c.isBusy() {
		return busyLimit
	}
	return usual
}

type unguarded struct{}

func (unguarded) Do(ctx context.Context, _, _ string, fn func(context.Context) error) error {
	return fn(ctx)
}
