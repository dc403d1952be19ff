package code

import (
	"runtime"
	"sync/atomic"

	"qianma/cluster/trace"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/keyring"
	pb "qianma/middle-store/middlestorepb"
)

// Handler answers for codes. It is safe for concurrent use.
type Handler struct {
	*core.Core
	// Erasures says that somebody is erased. Only then does an answer ask whether its person is.
	Erasures  atomic.Bool
	Keys      *keyring.Keyring
	PerLookup int // people in one lookup of EvaluateAll
	// Counties narrows a Selection. A code server has no such index.
	Counties CountyIndex
	// Shown counts the codes that phones were answered. Whoever records them subtracts those.
	Shown atomic.Int64

	contributors []Contributor
	cache        *Cache
	traces       *trace.Tracer // nil: no tube is followed
	slots        chan struct{} // for concluding codes
	qr           chan struct{} // for drawing pictures, which is costly
}

// slotsPerProcessor is how many codes are concluded at a time for each processor. Five
// hundred that became ready together would else hold up for a tenth of a second
// whatever the process has to do beside them: the next question to the middle
// store, which has a limit of time, and its replica's word to the others.
const slotsPerProcessor = 4

// perLookup is for how many people at a time a store is asked. Judging them takes 2 ms, and
// finding them out some 5 ms. Meanwhile a process with one processor does not hear its network,
// and phones wait; then it waits for the other one, and phones go first.
const perLookup = pb.MaxPersons

// New returns the handler. The tracer may be nil. Contributors run in the order given.
func New(c *core.Core, keys *keyring.Keyring, cache *Cache, traces *trace.Tracer, contributors ...Contributor) *Handler {
	return &Handler{
		Core: c, Keys: keys, PerLookup: perLookup, cache: cache, traces: traces, contributors: contributors,
		slots: make(chan struct{}, slotsPerProcessor*runtime.GOMAXPROCS(0)), qr: make(chan struct{}, 2),
	}
}
