package code

import (
	"runtime"
	"sync/atomic"

	"qianma/cluster/trace"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/keyring"
	"qianma/internal/contract/reminder"
	pb "qianma/middle-store/middlestorepb"
)

// Handler evaluates and serves codes. It is safe for concurrent use.
type Handler struct {
	*core.Core
	// Erasures is true if anybody has been erased. Only then does a response look up its person's erasure.
	Erasures  atomic.Bool
	Keys      *keyring.Keyring
	PerLookup int // people in one lookup of EvaluateAll
	// Counties narrows a Selection. A code server has no such index.
	Counties CountyIndex
	// Shown counts the codes that were served to phones. The job that records the count subtracts what it
	// has recorded.
	Shown atomic.Int64
	// HasPrivacyNotice makes /plain link to the province's notice.
	HasPrivacyNotice bool
	// Bookings and Notices are copies of what nucleic and places hold. Jobs refresh them.
	Bookings, Notices reminder.Copy

	contributors []Contributor
	cache        *Cache
	traces       *trace.Tracer // nil if tracing is off
	slots        chan struct{} // semaphore for evaluateAndSign
	qr           chan struct{} // semaphore for drawing QR pictures, which is costly
}

// slotsPerProcessor limits the concurrent calls of evaluateAndSign, for each processor. Without the limit, 500
// codes that become ready together would delay all other goroutines by 100 ms. Those include the next
// lookup in the middle store, which has a deadline, and the replica's messages to its peers.
const slotsPerProcessor = 4

// perLookup is how many people a scan fetches from a middle store at once. Evaluating them takes 2 ms, and
// loading them about 5 ms. During that time a process with one processor does not poll its network, so
// phones wait. They are served while the process waits for the other side of the next lookup.
const perLookup = pb.MaxPersons

// New returns the handler. The tracer may be nil. Contributors run in the order given.
func New(c *core.Core, keys *keyring.Keyring, cache *Cache, traces *trace.Tracer, contributors ...Contributor) *Handler {
	return &Handler{
		Core: c, Keys: keys, PerLookup: perLookup, cache: cache, traces: traces, contributors: contributors,
		slots: make(chan struct{}, slotsPerProcessor*runtime.GOMAXPROCS(0)), qr: make(chan struct{}, 2),
	}
}
