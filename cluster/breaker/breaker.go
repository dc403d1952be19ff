// Package breaker keeps calls away from a peer that has been failing, one
// breaker for each (peer, kind of call), so that a dead process costs its
// callers nothing while their fallback answers.
//
// Invariants: a call that a breaker blocks is not made, and fails at once as problem.Unavailable. A
// breaker opens on recent failures, stays open for about a second, and then lets one trial call
// through. A slow call fails only at its own deadline. Calls that were in flight together count as
// one failure. A call whose caller gave up does not count, and a refusal counts as an answer. Every
// kind of call names its fallback, and states and counts are exported.
//
// The package does not interpret calls, and never retries one. A Set is safe for concurrent use.
package breaker

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/sony/gobreaker/v2"

	"qianma/cluster/problem"
)

// Config tunes a set; the zero value is good.
type Config struct {
	// Open is how long a breaker stays open before it lets one call through.
	// 0: 1 s.
	Open time.Duration
	// Window is how far back failures count. 0: 10 s.
	Window time.Duration
	// Consecutive failures open a breaker, however few calls there were. 0: 3.
	Consecutive uint32
	// Calls is how many calls the window must hold before failures of half of them open a breaker. 0: 20.
	Calls uint32
	// Metrics receives the set's metrics. Nil: none.
	Metrics prometheus.Registerer
	// Logger hears when a breaker opens and closes. Nil: nobody does.
	Logger *slog.Logger
}

// buckets is how many parts the window rolls in.
const buckets = 10

// State is one breaker as status shows it.
type State struct {
	Peer     string    `json:"peer"`
	Kind     string    `json:"kind"`
	State    string    `json:"state"` // closed, half-open, open
	Since    time.Time `json:"since"`
	Calls    uint32    `json:"calls"`    // within the window
	Failures uint32    `json:"failures"` // of them
	Refused  uint64    `json:"refused"`  // kept away, since the start
	Fallback string    `json:"fallback,omitempty"`
}

// Set holds the breakers of a process.
type Set struct {
	cfg Config

	mu        sync.RWMutex
	breakers  map[key]*trackedBreaker
	fallbacks map[string]string

	refused *prometheus.CounterVec
	opened  *prometheus.CounterVec
	fell    *prometheus.CounterVec
}

type key struct{ peer, kind string }

// trackedBreaker is a breaker with its statistics.
type trackedBreaker struct {
	cb       *gobreaker.TwoStepCircuitBreaker[struct{}]
	since    atomic.Int64 // of its state, Unix nanoseconds
	lastUsed atomic.Int64 // when it was last used
	refused  atomic.Uint64
	failures atomic.Uint64 // that have counted
}

// NewSet returns a set without breakers: each is made at its first call.
func NewSet(cfg Config) *Set {
	cfg.Open = cmp.Or(cfg.Open, time.Second)
	cfg.Window = cmp.Or(cfg.Window, 10*time.Second)
	cfg.Consecutive = cmp.Or(cfg.Consecutive, 3)
	cfg.Calls = cmp.Or(cfg.Calls, 20)
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	s := &Set{
		cfg: cfg, breakers: map[key]*trackedBreaker{}, fallbacks: map[string]string{},
		refused: counter("qianma_breaker_refused_total", "Calls not made because the circuit breaker was open.", "peer", "kind"),
		opened:  counter("qianma_breaker_opened_total", "Times a circuit breaker opened.", "peer", "kind"),
		fell:    counter("qianma_breaker_fallbacks_total", "Answers by a fallback.", "kind", "fallback"),
	}
	if cfg.Metrics != nil {
		cfg.Metrics.MustRegister(s.refused, s.opened, s.fell, collector{s})
	}
	return s
}

// Do makes the call unless the peer has been failing at this kind of call. fn must have a deadline,
// either its own or from ctx. Its error is returned as it is.
func (s *Set) Do(ctx context.Context, peer, kind string, fn func(ctx context.Context) error) error {
	b := s.get(key{peer, kind})
	b.lastUsed.Store(time.Now().UnixNano())
	tell, err := b.cb.Allow()
	if err != nil {
		b.refused.Add(1)
		s.refused.WithLabelValues(peer, kind).Inc()
		return problem.Wrap(err, problem.Unavailable, "a part of the system that this request needs is failing", "wait a moment and repeat").After(s.cfg.Open)
	}
	failuresBefore := b.failures.Load()
	outcome := errFailed // of a call that panics
	defer func() {
		// One pause of a healthy peer fails every call in flight. Only the first of them counts.
		if verdictOf(outcome) == failure && !b.failures.CompareAndSwap(failuresBefore, failuresBefore+1) {
			outcome = &classifiedError{outcome, nobody}
		}
		tell(outcome)
	}()
	err = fn(ctx)
	outcome = classify(ctx, err)
	return err
}

// errFailed is the outcome of a call that never came back.
var errFailed = errors.New("breaker: the call did not come back")

// Fallback names the substitute for a kind of call that fails.
func (s *Set) Fallback(kind, name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fallbacks[kind] = name
}

// Fell counts that the fallback of a kind has answered.
func (s *Set) Fell(kind string) {
	s.mu.RLock()
	name := s.fallbacks[kind]
	s.mu.RUnlock()
	s.fell.WithLabelValues(kind, name).Inc()
}

// States lists the breakers in order of kind and peer. A breaker that is not closed and has been
// unused for a window is forgotten instead: nothing is known of its peer any more.
func (s *Set) States() []State {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make([]State, 0, len(s.breakers))
	stale := time.Now().Add(-s.cfg.Window).UnixNano()
	for k, b := range s.breakers {
		state, counts := b.cb.State(), b.cb.Counts()
		if state != gobreaker.StateClosed && b.lastUsed.Load() < stale {
			delete(s.breakers, k)
			continue
		}
		out = append(out, State{
			Peer: k.peer, Kind: k.kind, State: state.String(), Since: time.Unix(0, b.since.Load()).UTC(),
			Calls: counts.TotalSuccesses + counts.TotalFailures, Failures: counts.TotalFailures,
			Refused: b.refused.Load(), Fallback: s.fallbacks[k.kind],
		})
	}
	slices.SortFunc(out, func(a, b State) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Peer, b.Peer))
	})
	return out
}

func (s *Set) get(k key) *trackedBreaker {
	s.mu.RLock()
	b := s.breakers[k]
	s.mu.RUnlock()
	if b != nil {
		return b
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if b = s.breakers[k]; b == nil {
		b = s.make(k)
		s.breakers[k] = b
	}
	return b
}

func (s *Set) make(k key) *trackedBreaker {
	b := &trackedBreaker{}
	b.since.Store(time.Now().UnixNano())
	b.cb = gobreaker.NewTwoStepCircuitBreaker[struct{}](gobreaker.Settings{
		Name:         k.kind,
		MaxRequests:  1,
		Interval:     s.cfg.Window,
		BucketPeriod: s.cfg.Window / buckets,
		Timeout:      s.cfg.Open,
		ReadyToTrip:  s.trips,
		IsSuccessful: func(err error) bool { return verdictOf(err) != failure },
		IsExcluded:   func(err error) bool { return verdictOf(err) == nobody },
		OnStateChange: func(_ string, from, to gobreaker.State) {
			b.since.Store(time.Now().UnixNano())
			if to == gobreaker.StateOpen {
				s.opened.WithLabelValues(k.peer, k.kind).Inc()
			}
			s.cfg.Logger.Info("breaker", "peer", k.peer, "kind", k.kind, "from", from.String(), "to", to.String())
		},
	})
	return b
}

// trips: a few failures in a row are enough where calls are rare; where they
// are many, half of them.
func (s *Set) trips(c gobreaker.Counts) bool {
	calls := c.TotalSuccesses + c.TotalFailures
	return c.ConsecutiveFailures >= s.cfg.Consecutive || (calls >= s.cfg.Calls && 2*c.TotalFailures >= calls)
}

// verdict is the effect of a call's outcome on the peer's breaker.
type verdict uint8

const (
	success verdict = iota // it answered, be it with a no
	failure                // it did not answer, or said it cannot now
	nobody                 // the caller gave up: nothing is known
)

// classifiedError carries the verdict through gobreaker beside the caller's error.
type classifiedError struct {
	err     error
	verdict verdict
}

func (j *classifiedError) Error() string { return j.err.Error() }
func (j *classifiedError) Unwrap() error { return j.err }

func classify(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	// A deadline that passed counts against the peer: that is how a slow one
	// looks. A caller that hung up says nothing about anybody.
	if errors.Is(ctx.Err(), context.Canceled) {
		return &classifiedError{err, nobody}
	}
	var p *problem.Problem
	if !errors.As(err, &p) {
		return &classifiedError{err, failure}
	}
	switch p.Code {
	case problem.Unavailable, problem.Unknown, problem.Overloaded, problem.Internal:
		return &classifiedError{err, failure}
	}
	return &classifiedError{err, success}
}

func verdictOf(err error) verdict {
	switch v := err.(type) {
	case nil:
		return success
	case *classifiedError:
		return v.verdict
	}
	return failure
}

// collector shows each breaker's state: 0 closed, 1 half-open, 2 open.
type collector struct{ s *Set }

var stateDesc = prometheus.NewDesc("qianma_breaker_state", "0 closed, 1 half-open, 2 open.", []string{"peer", "kind"}, nil)

func (collector) Describe(ch chan<- *prometheus.Desc) { ch <- stateDesc }

func (c collector) Collect(ch chan<- prometheus.Metric) {
	value := map[string]float64{"closed": 0, "half-open": 1, "open": 2}
	for _, st := range c.s.States() {
		ch <- prometheus.MustNewConstMetric(stateDesc, prometheus.GaugeValue, value[st.State], st.Peer, st.Kind)
	}
}
