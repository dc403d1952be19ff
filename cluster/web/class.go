package web

import (
	"runtime"
	"time"
)

// Class is a request's priority under overload.
type Class uint8

// The classes.
const (
	// Normal is every request that is in no other class.
	Normal Class = iota
	// Vital is shed last: binding a swab to a person, showing a code. A route with Triage
	// can mark a vital request as deferrable, which is then shed before normal requests.
	Vital
	// Optional is shed first.
	Optional
	// Operations is for the province's operators, who send few requests and need the answers most
	// under load. These requests have their own slots, so other classes never delay or displace them.
	Operations
	numClasses
)

// String is the class as metrics show it.
func (c Class) String() string { return [...]string{"normal", "vital", "optional", "operations"}[c] }

// Limit bounds one class.
type Limit struct {
	Concurrent int           // the maximum number of slots; a request usually takes one, see weightOf
	Queue      int           // how many requests may wait for a slot
	Wait       time.Duration // how long a request waits before it is shed
	Target     time.Duration // the number of slots adapts, so that admitted requests take this long; 0: fixed at Concurrent
}

// Together, an upload's wait and target stay well below five seconds, our clients' shortest timeout for uploads.
const (
	uploadWait   = 2500 * time.Millisecond
	uploadTarget = time.Second
)

// limits are the default limits. Concurrent is per processor that the process may use.
var limits = [numClasses]Limit{
	Normal:     {Concurrent: 512, Queue: 4096, Wait: uploadWait, Target: uploadTarget},
	Vital:      {Concurrent: 512, Queue: 16384, Wait: uploadWait, Target: uploadTarget},
	Optional:   {Concurrent: 64, Queue: 64, Wait: 5 * time.Millisecond},
	Operations: {Concurrent: 32, Queue: 256, Wait: 5 * time.Second},
}

// Bound sets a class's maximum slots per processor, for a subsystem that needs a different limit.
// Call it before Serve.
func (s *Server) Bound(c Class, perProcessor int) {
	l := s.limiters[c].Limit
	l.Concurrent = perProcessor * runtime.GOMAXPROCS(0)
	s.limiters[c].reset(l)
}

// BoundTimes sets the Wait and the Target of a class. Call it before Serve.
func (s *Server) BoundTimes(c Class, wait, target time.Duration) {
	l := s.limiters[c].Limit
	l.Wait, l.Target = wait, target
	s.limiters[c].reset(l)
}

func (c *Config) limit(class Class) Limit {
	if l, ok := c.Limits[class]; ok {
		return l
	}
	l := limits[class]
	l.Concurrent *= runtime.GOMAXPROCS(0)
	return l
}

// A vital request takes a further slot for each slotBytes of its body, up to weightMax.
const (
	slotBytes = 512
	weightMax = 64
)

// weightOf is how many slots a request takes. A tube of ten is several times the work of a single swab.
func weightOf(class Class, bodyBytes int64) int {
	if class != Vital {
		return 1
	}
	return int(min(1+max(bodyBytes, 0)/slotBytes, weightMax))
}
