package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"time"
)

// Schedule is the only input of a run, apart from the programs. The same schedule gives exactly the same run.
type Schedule struct {
	Name    string          `json:"-"`                 // of its file; empty: made from a seed
	Why     string          `json:"why,omitempty"`     // the bug that it found or guards against
	Rules   string          `json:"rules"`             // the subsystem that the processes run
	Both    bool            `json:"both,omitempty"`    // two carriers that replicate to each other, instead of one
	Forgets bool            `json:"forgets,omitempty"` // retention votes and sweeps run; needs nucleic's rules and For
	Seed    uint64          `json:"seed"`              // for all random choices
	For     Span            `json:"for,omitempty"`     // simulated time; if unset, until recovery from the last fault
	Faults  []Fault         `json:"faults"`            // in the order of their times
	Plant   string          `json:"plant,omitempty"`   // a planted bug that the run has to find
	With    string          `json:"with,omitempty"`    // a plant that is not a bug, and is always enabled
	Gap     Span            `json:"gap,omitempty"`     // the longest time that may pass without an acknowledged write
	Writers int             `json:"writers,omitempty"` // writing clients of each carrier; 0: the default
	Readers int             `json:"readers,omitempty"`
	Tuning  json.RawMessage `json:"tuning,omitempty"` // fields of replica.Tuning that override the simulation's
	Debug   bool            `json:"debug,omitempty"`  // processes log everything, which changes the course of the run
}

// calmAt is when no fault is left.
func (s *Schedule) calmAt() time.Duration {
	at := max(s.For.D()-recoveryMax, warmUp)
	for _, f := range s.Faults {
		if !f.isPermanent() {
			at = max(at, (f.At + f.For).D())
		}
	}
	return at
}

// isPermanent reports whether a fault is permanent. The checks must then pass while the fault is active.
func (f *Fault) isPermanent() bool { return f.For < 0 }

// Span is a duration that is written 1.5s.
type Span time.Duration

// D is the duration.
func (s Span) D() time.Duration { return time.Duration(s) }

// MarshalText writes 1.5s.
func (s Span) MarshalText() ([]byte, error) { return []byte(s.D().String()), nil }

// UnmarshalText reads 1.5s.
func (s *Span) UnmarshalText(text []byte) error {
	d, err := time.ParseDuration(string(text))
	*s = Span(d)
	return err
}

// Fault is one thing that goes wrong for a while.
type Fault struct {
	Do    string   `json:"do"`
	At    Span     `json:"at"`
	For   Span     `json:"for,omitempty"`   // negative: permanent, also during the final checks
	Who   []string `json:"who,omitempty"`   // hosts; for a link: from, to
	By    Span     `json:"by,omitempty"`    // size of a delay or a clock change
	Nth   uint64   `json:"nth,omitempty"`   // a count, such as the disk operation at which it happens
	Point string   `json:"point,omitempty"` // a failpoint of cluster/mishap
}

func (f Fault) String() string {
	s := fmt.Sprintf("%s %s", f.Do, strings.Join(f.Who, ","))
	if f.For > 0 {
		s += fmt.Sprintf(" for %v", f.For.D())
	}
	if f.By != 0 {
		s += fmt.Sprintf(" by %v", f.By.D())
	}
	if f.Point != "" {
		s += " at " + f.Point
	}
	if f.Nth != 0 {
		s += fmt.Sprintf(" at its step %d from now", f.Nth)
	}
	return s
}

func readSchedule(file string) (*Schedule, error) {
	raw, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	s := Schedule{Name: file, Rules: "nucleic"}
	if err := json.Unmarshal(raw, &s); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	for _, f := range s.Faults {
		if faults[f.Do].begin == nil {
			return nil, fmt.Errorf("%s: there is no fault %q", file, f.Do)
		}
	}
	for _, name := range []string{s.Plant, s.With} {
		if _, ok := plants[name]; name != "" && !ok {
			return nil, fmt.Errorf("%s: there is no plant %q", file, name)
		}
	}
	return &s, nil
}

// For random schedules: the mean time between two faults, and the earliest time of the first fault.
const (
	faultEvery = 4 * time.Second
	warmUp     = 2 * time.Second
)

// losses are the faults that destroy synced data. A run has at most one, because two could destroy a majority's data.
var losses = []string{"new-disk", "table-lost", "burn"}

// randomSchedule makes the schedule of a seed.
func randomSchedule(rules string, seed uint64, length time.Duration) *Schedule {
	rng := rand.New(rand.NewPCG(seed, 1))
	s := &Schedule{Rules: rules, Seed: seed, For: Span(length), Both: seed%3 == 0, Forgets: rules == "nucleic" && seed%2 == 0}
	// Each run uses a random subset of the kinds, so that faults of the same kind overlap more often.
	var kinds []string
	for _, k := range faultNames() {
		if rng.IntN(3) > 0 && (s.Both || !faults[k].needsTwoCarriers) && faults[k].draw != nil {
			kinds = append(kinds, k)
		}
	}
	last := length - recoveryMax
	for at := warmUp; len(kinds) > 0; {
		at += time.Duration(rng.ExpFloat64() * float64(faultEvery))
		if at >= last {
			break
		}
		kind := kinds[rng.IntN(len(kinds))]
		f := faults[kind].draw(rng)
		if slices.Contains(losses, kind) {
			kinds = slices.DeleteFunc(kinds, func(k string) bool { return slices.Contains(losses, k) })
		}
		if s.Both && rng.IntN(2) == 0 { // at the other carrier
			for i, name := range f.Who {
				f.Who[i] = secondHosts[slices.Index(firstHosts, name)]
			}
		}
		f.Do, f.At = kind, Span(at.Truncate(time.Microsecond))
		f.For = min(f.For, Span(last)-f.At)
		s.Faults = append(s.Faults, f)
	}
	return s
}

func randomSpan(rng *rand.Rand, most time.Duration) Span {
	return Span(time.Duration(rng.Int64N(int64(most))).Truncate(time.Microsecond))
}

func randomHosts(rng *rand.Rand, n int) []string {
	names := slices.Clone(firstHosts)
	rng.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	names = names[:n]
	slices.Sort(names)
	return names
}
