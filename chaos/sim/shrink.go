package main

import "slices"

// shrink looks for the fewest faults with which a schedule still fails. It removes ever smaller groups of faults, and
// then shortens the run.
func shrink(s *Schedule, fails func(*Schedule) bool) *Schedule {
	best := *s
	try := func(next Schedule) bool {
		if !fails(&next) {
			return false
		}
		best = next
		return true
	}
	for size := (len(best.Faults) + 1) / 2; size > 0 && len(best.Faults) > 0; size /= 2 {
		for at := 0; at < len(best.Faults); {
			next := best
			next.Faults = slices.Concat(best.Faults[:at], best.Faults[min(at+size, len(best.Faults)):])
			if !try(next) {
				at += size
			}
		}
	}
	next := best
	next.For = 0
	try(next)
	return &best
}
