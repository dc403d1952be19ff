// Package crowd sends people to a province's proxies, and counts the people who can show a code in time.
//
// People arrive on a schedule, regardless of earlier outcomes. Each behaves as the phone's page does in its first
// three seconds. No person is served twice until everybody has been served, so no answer comes from a cache.
package crowd

import (
	"context"
	"crypto/tls"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// Patience is how long a person waits. A later answer has not served them.
const Patience = 3 * time.Second

// keptConnections is how many HTTP/2 connections a crowd without NewConnections has to each address.
const keptConnections = 64

// Phone is a signed-in phone.
type Phone struct{ Person, Credential string }

// Proxy has the origins of a carrier's proxy.
type Proxy struct{ Shared, Reserved string }

// Crowd is a population. It makes one run at a time.
type Crowd struct {
	// NewConnections gives each person a connection of their own, with a full handshake.
	NewConnections bool

	measuring bool // Capacity is running. Nobody hedges, because a hedged request is served twice and counted once.
	phones    []Phone
	trust     *tls.Config
	kept      [keptConnections]*http.Transport
	proxies   atomic.Pointer[[]Proxy]

	mu     sync.Mutex
	served []bool
	cursor int
	laps   int
}

// New returns a crowd, which needs a Route before its first run.
func New(phones []Phone, trust *tls.Config) *Crowd {
	c := &Crowd{phones: phones, trust: trust.Clone(), served: make([]bool, len(phones))}
	c.trust.CurvePreferences = []tls.CurveID{tls.X25519} // a post-quantum key share would cost only the generator
	for i := range c.kept {
		c.kept[i] = &http.Transport{TLSClientConfig: c.trust.Clone(), ForceAttemptHTTP2: true, MaxConnsPerHost: 2}
	}
	return c
}

// Close closes the kept connections.
func (c *Crowd) Close() {
	for _, t := range c.kept {
		t.CloseIdleConnections()
	}
}

// Route spreads the people who arrive from now on over proxies, as DNS does. It may be called during a run.
func (c *Crowd) Route(proxies ...Proxy) { c.proxies.Store(&proxies) }

// Repeated reports whether the population was too small, so that people were served twice.
func (c *Crowd) Repeated() bool { return c.laps > 0 }

// next returns the next person who has not been served.
func (c *Crowd) next() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	for range c.phones {
		c.cursor = (c.cursor + 1) % len(c.phones)
		if !c.served[c.cursor] {
			return c.cursor
		}
	}
	clear(c.served)
	c.laps++
	return c.cursor
}

// arrive follows a person who was due at a moment until they have an answer or give up.
func (c *Crowd) arrive(ctx context.Context, due time.Time, urgent bool) Outcome {
	ctx, cancel := context.WithDeadline(ctx, due.Add(Patience))
	defer cancel()
	person := c.next()
	outcome := c.open(ctx, person, urgent)
	if time.Since(due) > Patience {
		return Unanswered
	}
	if outcome == Served {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.served[person] = true
	}
	return outcome
}

// Capacity returns how many people are served in a second while inFlight of them ask at all times.
// It does not count the warm-up, in which a slowed process opens its connections and fills its caches.
func (c *Crowd) Capacity(ctx context.Context, inFlight int, warmUp, length time.Duration) float64 {
	c.measuring = true
	defer func() { c.measuring = false }()
	from := time.Now().Add(warmUp)
	ctx, cancel := context.WithDeadline(ctx, from.Add(length))
	defer cancel()
	var served atomic.Int64
	var people sync.WaitGroup
	for range inFlight {
		people.Go(func() {
			for ctx.Err() == nil {
				if c.arrive(ctx, time.Now(), true) == Served && time.Now().After(from) {
					served.Add(1)
				}
			}
		})
	}
	people.Wait()
	return float64(served.Load()) / length.Seconds()
}

// Phase is a period with steady arrivals.
type Phase struct {
	Length time.Duration
	Rate   float64 // people a second
	Urgent float64 // of those, the people a second without a usable saved code
}

// Run sends the phases' people, and returns each person's outcome, in the order of arrival.
func (c *Crowd) Run(ctx context.Context, phases ...Phase) Visits {
	visits := schedule(phases)
	start := time.Now()
	var people sync.WaitGroup
	for i := 0; i < len(visits) && ctx.Err() == nil; i++ {
		v := &visits[i]
		due := start.Add(v.At)
		if wait := time.Until(due); wait > 0 {
			select {
			case <-time.After(wait):
			case <-ctx.Done():
			}
		}
		people.Go(func() {
			v.Lag = time.Since(due)
			v.Outcome = c.arrive(ctx, due, v.Urgent)
			v.Wait = time.Since(due)
		})
	}
	people.Wait()
	return visits
}

// tick groups arrivals, which saves the generator most of its wakeups.
const tick = 2 * time.Millisecond

func schedule(phases []Phase) (visits Visits) {
	var from time.Duration
	for _, p := range phases {
		urgentBefore := func(person int) int { return int(float64(person) * p.Urgent / p.Rate) }
		for i := range int(p.Rate * p.Length.Seconds()) {
			at := time.Duration(float64(i) / p.Rate * float64(time.Second))
			visits = append(visits, Visit{At: from + at.Truncate(tick), Urgent: urgentBefore(i+1) > urgentBefore(i)})
		}
		from += p.Length
	}
	return visits
}
