package main

import (
	"cmp"
	"errors"
	"flag"
	"time"

	"qianma/loadtest/internal/december"
)

// settings adjust single steps. The make targets bench-goals, bench-growth and bench-peers pass their variables here.
type settings struct {
	history december.History
	custom  scale // its fields that are not zero replace the scale's

	confirm, peerWorkers int

	openingRate        float64
	fillRate, warmRate float64
	settleMax          time.Duration

	running        string // data directory
	profileRates   map[string]*float64
	profilePeople  int
	profileSamples int
}

func (s *settings) declare(flags *flag.FlagSet) {
	flags.IntVar(&s.history.Days, "days", 37, "days of tests in the aged province")
	flags.IntVar(&s.history.EveryDays, "every", 2, "days between two tests of a person there")
	flags.IntVar(&s.history.SinglesPercent, "singles", 0, "percentage of those tests that are in single tubes")
	flags.Float64Var(&s.openingRate, "openings", 0, "openings a second in the aged province, up to the scale's; 0: a twenty-fifth of the plain server")
	flags.DurationVar(&s.custom.length, "duration", 0, "length of a run at a fixed rate; 0: the scale's")
	flags.DurationVar(&s.custom.probe, "probe", 0, "length of one try of a search; 0: the scale's")
	flags.IntVar(&s.confirm, "confirm", 1, "runs that must hold at the rate that a search has found")
	flags.IntVar(&s.peerWorkers, "peer-workers", 0, "operations in flight at PostgreSQL; 0: the generator's default")
	flags.Float64Var(&s.fillRate, "fill", 0, "tests a second while a city or province is loaded; 0: as many as it takes")
	flags.Float64Var(&s.warmRate, "warm", 0, "codes a second before the step costs measures; 0: the measured rate")
	flags.DurationVar(&s.settleMax, "settle", 6*time.Minute, "longest wait for a loaded city or province to be idle")
	flags.StringVar(&s.running, "data", "", "a running province, for the steps scan, batch, display, day and midnight")
	flags.IntVar(&s.profileSamples, "read-back", 5000, "people who are read back after each of those steps; 0: all")
	s.profileRates = map[string]*float64{}
	for profile, rate := range map[string]float64{"scan": 2000, "batch": 10_000, "display": 3000, "day": 1000} {
		s.profileRates[profile] = flags.Float64(profile+"-rate", rate, "rate of the step "+profile)
	}
}

// applyTo validates the settings, and adjusts a scale.
func (s *settings) applyTo(to *scale) error {
	h := s.history
	if h.EveryDays < 1 || h.Days < h.EveryDays || h.SinglesPercent < 0 || h.SinglesPercent > 100 {
		return errors.New("-every must be from 1 to -days, and -singles from 0 to 100")
	}
	if s.openingRate != 0 && !(s.openingRate >= 1) {
		return errors.New("-openings must be 1 or more")
	}
	to.length, to.probe = cmp.Or(s.custom.length, to.length), cmp.Or(s.custom.probe, to.probe)
	if min(to.length, to.probe) < time.Second {
		return errors.New("-duration and -probe must be a second or more")
	}
	return nil
}
