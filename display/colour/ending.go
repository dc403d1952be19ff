package colour

// Ending is which negative tests end a restriction. The zero Ending is none: time or
// a release does.
type Ending struct {
	Negatives int   // so many
	After     int64 // sampled after this moment
	Apart     int64 // each so long after the one before that counts, milliseconds
	Pools     bool  // a negative pool counts too
	// Earlier ends it too: the condition that it had before this one.
	Earlier EarlierEnding
}

// EarlierEnding is a condition that only tests sampled up to a moment can meet.
type EarlierEnding struct {
	negatives        int
	after, apart, by int64
	pools            bool
}

// Until is the condition for tests that were sampled up to a moment.
func (e *Ending) Until(by int64) EarlierEnding {
	return EarlierEnding{e.Negatives, e.After, e.Apart, by, e.Pools}
}

// Reached reports whether the tests, newest sampled first, meet it.
func (e EarlierEnding) Reached(tests []Test, now int64) bool {
	_, met := (&Ending{Negatives: e.negatives, After: e.after, Apart: e.apart, Pools: e.pools}).MetAt(tests, min(now, e.by))
	return met
}

// Reached reports whether the tests, newest sampled first, hold what is asked for.
// Whatever is found between them begins the count anew. Nothing of it is written
// down, so a negative that is voided brings the restriction back.
func (e *Ending) Reached(tests []Test, now int64) bool {
	_, met := e.MetAt(tests, now)
	return met || e.Earlier.Reached(tests, now)
}

// MetAt is when the swab was taken that met the condition itself; met: one has.
func (e *Ending) MetAt(tests []Test, now int64) (last int64, met bool) {
	if e.Negatives == 0 {
		return 0, false
	}
	count := 0
	for i := len(tests) - 1; i >= 0 && count < e.Negatives; i-- {
		t := &tests[i]
		if t.Sampled <= e.After || t.Sampled > now || t.Discharged {
			continue
		}
		switch t.Outcome {
		case OutcomeNegative:
			if (t.Single || e.Pools) && (count == 0 || t.Sampled-last >= e.Apart) {
				count, last = count+1, t.Sampled
			}
		case OutcomePositive, OutcomeConflict, OutcomeInconclusive:
			count = 0
		}
	}
	return last, count >= e.Negatives
}
