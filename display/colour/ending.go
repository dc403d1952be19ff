package colour

// Ending says which negative tests end a restriction early. With the zero Ending, only time or a release ends it.
type Ending struct {
	Negatives int   // how many negatives are needed
	After     int64 // a swab counts only if it was taken after this time
	Apart     int64 // the minimum milliseconds between two swabs that count
	Pools     bool  // a negative pool counts too
	By        int64 // a swab counts only if it was taken by this time; 0: no limit
	Term      int64 // the restriction's end; a negative that lapses sooner does not count, or the restriction would return
	// Or is another condition that ends the restriction too; nil: there is none.
	Or *Ending
}

// Reached reports whether the tests, sorted newest first, end the restriction. A positive, conflicting or inconclusive
// result restarts the count. The result is never stored, so voiding a negative brings the restriction back.
func (e *Ending) Reached(tests []Test, now int64) bool {
	return e.reachedUntil(tests, now, e.Term)
}

// reachedUntil is like Reached, but counts only the negatives that do not lapse before until.
func (e *Ending) reachedUntil(tests []Test, now, until int64) bool {
	return e.met(tests, now, until) || e.Or != nil && e.Or.reachedUntil(tests, now, until)
}

func (e *Ending) met(tests []Test, now, until int64) bool {
	if e.Negatives == 0 {
		return false
	}
	count, _ := e.count(tests, now, until)
	return count >= e.Negatives
}

// count returns how many negatives count, and when the last of them was sampled.
func (e *Ending) count(tests []Test, now, until int64) (count int, last int64) {
	if e.By != 0 {
		now = min(now, e.By)
	}
	for i := len(tests) - 1; i >= 0 && count < e.Negatives; i-- {
		t := &tests[i]
		if t.Sampled <= e.After || t.Sampled > now || t.Discharged {
			continue
		}
		switch t.Outcome {
		case OutcomeNegative:
			tubeCounts := t.Single || e.Pools
			tooSoon := count > 0 && t.Sampled-last < e.Apart
			if tubeCounts && !tooSoon && t.lasts(until) {
				count, last = count+1, t.Sampled
			}
		case OutcomePositive, OutcomeConflict, OutcomeInconclusive:
			count = 0
		}
	}
	return count, last
}

// Progress is how far a person is with the tests that end a restriction.
type Progress struct {
	Done, Needed int
	NextFrom     int64 // the earliest time at which the next swab counts
	Pools        bool  // a negative pool counts too
}

// Progress returns the progress under the condition that needs the fewest further tests.
// It reports false if the restriction has ended, or if no further test counts.
func (e *Ending) Progress(tests []Test, now int64) (best Progress, possible bool) {
	if e.Reached(tests, now) {
		return best, false
	}
	for condition := e; condition != nil; condition = condition.Or {
		done, last := condition.count(tests, now, e.Term)
		p := Progress{Done: done, Needed: condition.Negatives, NextFrom: condition.After + 1, Pools: condition.Pools}
		if done > 0 {
			p.NextFrom = last + condition.Apart
		}
		tooLate := condition.By != 0 && condition.By < max(now, p.NextFrom)
		if p.Needed == 0 || tooLate {
			continue
		}
		if !possible || p.Needed-p.Done < best.Needed-best.Done {
			best, possible = p, true
		}
	}
	return best, possible
}
