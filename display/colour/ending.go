package colour

// Ending is which negative tests end a restriction. The zero Ending is none: time or
// a release does.
type Ending struct {
	Negatives int   // so many
	After     int64 // sampled after this moment
	Apart     int64 // each so long after the one before that counts, milliseconds
	Pools     bool  // a negative pool counts too
	By        int64 // sampled no later than this moment; 0: at any
	Term      int64 // the end of the restriction. A negative that lapses sooner does not count: it would come back
	// Or is another condition that ends the restriction too; nil: there is none.
	Or *Ending
}

// Reached reports whether the tests, newest sampled first, hold what is asked for.
// Whatever is found between them begins the count anew. Nothing of it is written
// down, so a negative that is voided brings the restriction back.
func (e *Ending) Reached(tests []Test, now int64) bool {
	return e.reachedUntil(tests, now, e.Term)
}

// reachedUntil counts the negatives that are held until some time.
func (e *Ending) reachedUntil(tests []Test, now, until int64) bool {
	return e.met(tests, now, until) || e.Or != nil && e.Or.reachedUntil(tests, now, until)
}

func (e *Ending) met(tests []Test, now, until int64) bool {
	if e.Negatives == 0 {
		return false
	}
	if e.By != 0 {
		now = min(now, e.By)
	}
	count, last := 0, int64(0)
	for i := len(tests) - 1; i >= 0 && count < e.Negatives; i-- {
		t := &tests[i]
		if t.Sampled <= e.After || t.Sampled > now || t.Discharged {
			continue
		}
		switch t.Outcome {
		case OutcomeNegative:
			if (t.Single || e.Pools) && t.lasts(until) && (count == 0 || t.Sampled-last >= e.Apart) {
				count, last = count+1, t.Sampled
			}
		case OutcomePositive, OutcomeConflict, OutcomeInconclusive:
			count = 0
		}
	}
	return count >= e.Negatives
}
