package loadtest

import (
	"errors"

	"qianma/loadtest/report"
)

// Search says how to look for the highest rate.
type Search struct {
	Start     float64
	Ceiling   float64 // 0: none
	Floor     float64 // lowest meaningful rate; no rate below a 64th of Start is tried either
	Tolerance float64 // how close to come, as a share
	Confirm   int     // runs that must hold in a row
}

// Found is the result of a search.
type Found struct {
	Rate      float64          `json:"rate"`   // 0: no rate met the objectives
	Code      int              `json:"code"`   // the search's exit code: see Outcome
	Lowest    float64          `json:"lowest"` // the lowest rate tried
	Tried     []Tried          `json:"tried"`
	Confirmed []*report.Result `json:"confirmed"`
	// AtCeiling reports that Rate is the search's ceiling, so the system may sustain more.
	AtCeiling   bool    `json:"at_ceiling"`
	Interrupted bool    `json:"interrupted"`
	Floor       float64 `json:"floor"` // the lowest rate that the search was allowed to try
}

// Tried is one run of the search.
type Tried struct {
	Rate float64 `json:"rate"`
	Held bool    `json:"held"`
	Code int     `json:"code"` // the run's exit code
	Why  string  `json:"why"`
}

// maxTries is the maximum number of tries in a search.
const maxTries = 40

// FindMax doubles the rate until a run misses its objectives, bisects until the gap is within the tolerance,
// and then confirms the rate. A rate that fails confirmation is lowered, but not below the floor.
//
// While searching, it repeats once a run that was invalid or missed narrowly: one hiccup of the machine can decide a short
// run's p99, and a miss bounds the rest of the search. Two invalid runs count as a miss, because the system was not seen
// to sustain the rate. Confirmation runs are not repeated. A run that breaks the ledger ends the search without a rate.
func FindMax(s Search, try func(rate float64) (*report.Result, error)) (Found, error) {
	f, err := findMax(s, try)
	if errors.Is(err, errBroken) {
		f.Rate, f.Confirmed, err = 0, []*report.Result{}, nil
	}
	f.AtCeiling = f.Rate > 0 && f.Rate == s.Ceiling
	f.Code = f.outcome()
	return f, err
}

// interrupt marks the search as interrupted and discards its unconfirmed rate.
func (f *Found) interrupt() {
	f.Rate, f.Confirmed, f.AtCeiling = 0, []*report.Result{}, false
	f.Interrupted, f.Code = true, report.InvalidRun
}

// maxReduction is the largest factor by which a search goes below its start. If a system misses its
// objectives at a 64th of the expected rate, the rate is not the cause.
const maxReduction = 64

// errBroken ends a search from within.
var errBroken = errors.New("the ledger is broken")

// outcome returns the search's exit code: Held if a rate was confirmed, LedgerBroke if any try broke the ledger. If
// no rate held, the try at the lowest rate decides whether the system missed or the generator could not keep up.
func (f *Found) outcome() int {
	code, lowest := report.Missed, 0.
	for _, t := range f.Tried {
		if t.Code == report.LedgerBroke {
			return report.LedgerBroke
		}
		if lowest == 0 || t.Rate <= lowest {
			code, lowest = t.Code, t.Rate
		}
	}
	switch {
	case f.Rate > 0:
		return report.Held
	case code == report.InvalidRun:
		return report.InvalidRun
	}
	return report.Missed
}

func findMax(s Search, try func(rate float64) (*report.Result, error)) (Found, error) {
	f := Found{Tried: []Tried{}, Confirmed: []*report.Result{}, Floor: max(s.Floor, s.Start/maxReduction)}
	attempt := func(rate float64) (*report.Result, bool, error) {
		res, err := try(rate)
		if err != nil {
			return nil, false, err
		}
		held := res.Code() == report.Held
		f.Tried = append(f.Tried, Tried{rate, held, res.Code(), res.Why()})
		if f.Lowest == 0 || rate < f.Lowest {
			f.Lowest = rate
		}
		if res.Code() == report.LedgerBroke {
			return res, false, errBroken
		}
		return res, held, nil
	}
	twice := func(rate float64) (held, doubt bool, err error) {
		res, held, err := attempt(rate)
		if err == nil && !held && doubtful(res) {
			res, held, err = attempt(rate)
		}
		return held, err == nil && !held && doubtful(res), err
	}
	low, high, err := bracket(s, &f, twice)
	if err != nil || low == 0 {
		return f, err
	}
	for high > low*(1+s.Tolerance) && len(f.Tried) < maxTries {
		mid := (low + high) / 2
		held, _, err := twice(mid)
		if err != nil {
			return f, err
		}
		if held {
			low = mid
		} else {
			high = mid
		}
	}
	err = confirm(s, low, &f, attempt)
	return f, err
}

// keptUp is the share of the offered rate that a system must achieve to count as not overloaded, whatever its latency.
const keptUp = .95

// doubtful reports whether a run that did not hold says little about its rate.
func doubtful(r *report.Result) bool {
	return r.Code() == report.InvalidRun || r.AchievedPerS >= keptUp*r.OfferedPerS
}

// bracket finds a passing and a failing rate, a factor of two apart. The first runs on a new
// system are its worst (stores create files, the disk flushes data from the setup). So a
// rate whose failures were doubtful is tried again after a lower rate has passed.
func bracket(s Search, f *Found, try func(float64) (held, doubt bool, err error)) (low, high float64, err error) {
	doubted := false // the failure at high was doubtful
	rate := s.Start
	if s.Ceiling > 0 {
		rate = min(rate, s.Ceiling)
	}
	for len(f.Tried) < maxTries {
		held, doubt, err := try(rate)
		switch {
		case err != nil:
			return 0, 0, err
		case held && s.Ceiling > 0 && rate >= s.Ceiling:
			return rate, rate, nil
		case held && high > 0 && !doubted:
			return rate, high, nil
		case held && high > 0:
			low, rate, high = rate, high, 0
		case held:
			low, rate = rate, rate*2
			if s.Ceiling > 0 {
				rate = min(rate, s.Ceiling)
			}
		case low > 0:
			return low, rate, nil
		case rate/2 < f.Floor:
			return 0, 0, nil
		default:
			high, rate, doubted = rate, rate/2, doubt
		}
	}
	return low, high, nil
}

func confirm(s Search, rate float64, f *Found, attempt func(float64) (*report.Result, bool, error)) error {
	for len(f.Tried) < maxTries {
		var runs []*report.Result
		for len(runs) < max(1, s.Confirm) {
			res, held, err := attempt(rate)
			if err != nil {
				return err
			}
			if !held {
				break
			}
			runs = append(runs, res)
		}
		if len(runs) == max(1, s.Confirm) {
			f.Rate, f.Confirmed = rate, runs
			return nil
		}
		if rate /= 1 + max(s.Tolerance, .01); rate < f.Floor {
			break // a lower rate would be meaningless
		}
	}
	return nil
}
