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
	// Tubes is how many of a person's newest tubes are requested, however old. They come in addition to all
	// tubes that the rules in force may need (see Reach).
	Tubes = 16

	// A request waits at most slotTimeout for its batch to be sent, and the batch waits callTimeout plus a few
	// hedges for the stores. Then the last-known copy answers. The few goroutines that send batches enforce
	// these limits, so the many waiting requests need no timers.
	slotTimeout = 400 * time.Millisecond
	callTimeout = 400 * time.Millisecond // one call to one store
	hedge       = 40 * time.Millisecond  // before the next store is asked as well
	// backgroundTimeout is the timeout of a background call, such as a page of people. No code waits for such a call.
	backgroundTimeout = 5 * time.Second
	// linger is the minimum interval between two batches. It delays a request by half of linger on average,
	// and saves a call for each request but the first.
	linger     = 10 * time.Millisecond
	inFlight   = 4     // batches under way
	maxWaiting = 16384 // requests waiting; over it the last-known copy answers at once
)

// Caller calls another process. *rpc.Pool implements it.
type Caller interface {
	Call(ctx context.Context, peer, method string, req []byte) ([]byte, error)
}

// Guard runs a call unless its peer has been failing. *breaker.Set implements it.
type Guard interface {
	Do(ctx context.Context, peer, kind string, fn func(ctx context.Context) error) error
}

// Config configures a Source.
type Config struct {
	Caller Caller
	Guard  Guard       // nil: every call is tried
	Own    []string    // middle stores of this carrier, the preferred one first
	Others []string    // middle stores of the other carriers
	Copy   *Copy       // last-known copy; nil: none
	Busy   func() bool // the process is overloaded, so no call is hedged or repeated; nil: never
	Fell   func()      // called for every answer that is not from this carrier's stores; may be nil
	// Floor returns the watermarks that a store must have reached for its answers about persons to count. It may be nil.
	Floor func() pb.Marks
	// Retired are the keys of origins that no store will hold again: their shards are gone.
	Retired map[uint64]bool
	Clock   clock.Clock
	Logger  *slog.Logger
	Metrics prometheus.Registerer // nil: none
}

// busyTimeout replaces slotTimeout and callTimeout in an overloaded process, which is slow to read a store's
// answer. Timing out then would waste each admitted request, and open the circuit breakers of healthy stores.
const busyTimeout = 1200 * time.Millisecond

func (c *Config) isBusy() bool { return c.Busy != nil && c.Busy() }

// limit returns how long to wait for stores.
func (c *Config) limit(usual time.Duration) time.Duration {
	if c.isBusy() {
		return busyTimeout
	}
	return usual
}

type unguarded struct{}

func (unguarded) Do(ctx context.Context, _, _ string, fn func(context.Context) error) error {
	return fn(ctx)
}
