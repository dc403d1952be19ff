package schedule

import (
	"cmp"
	"math"
	"slices"
)

// attempt is the evaluation of a person's doses against one disease under one series.
type attempt struct {
	*evaluation
	disease string
	series  *Series

	target   int    // index of the next dose that the series needs
	valid    []Day  // the days of the valid doses
	last     *given // the last dose that was valid or too early; intervals count from it
	judged   []judged
	progress Progress
}

type judged struct {
	at int // index in Question.Doses
	ForDisease
}

func (a *attempt) accepts(p *Product) bool {
	return p.covers(a.disease) && (len(a.series.Products) == 0 || p.is(a.series.Products))
}

func (a *attempt) reached(day Day, age Span) bool {
	return !age.IsZero() && day >= a.file.after(a.Born, age)
}

// skips reports whether a dose of the series is not needed on a day.
func (a *attempt) skips(t *Target, day Day) bool {
	return a.reached(day, t.SkipFromAge) || len(a.valid) > 0 && a.reached(a.valid[len(a.valid)-1], t.SkipIfLastFromAge)
}

// nextTarget returns the next dose that the series needs on a day, or nil if it needs none.
func (a *attempt) nextTarget(day Day) *Target {
	for ; a.target < len(a.series.Doses); a.target++ {
		if t := &a.series.Doses[a.target]; !a.skips(t, day) {
			return t
		}
	}
	return nil
}

// take evaluates the next given dose, and records the verdict.
func (a *attempt) take(dose int) ForDisease {
	g, v := &a.given[dose], ForDisease{Disease: a.disease}
	switch v.Status, v.Reason = a.judge(dose); v.Status {
	case Valid:
		a.target, a.valid, a.last = a.target+1, append(a.valid, g.day), g
		v.Dose = len(a.valid)
	case TooEarly:
		a.last = g
	}
	a.judged = append(a.judged, judged{g.at, v})
	return v
}

func (a *attempt) judge(dose int) (Status, string) {
	g := &a.given[dose]
	t := a.nextTarget(g.day)
	switch {
	case t == nil:
		return Extra, ReasonComplete
	case !a.accepts(g.product):
		return Extra, ReasonOtherSeries
	case a.reached(g.day, t.MaxAge):
		return Extra, ReasonTooOld
	case g.day < a.validFrom(a.Born, t.MinAge, t.ValidAge):
		return TooEarly, ReasonAge
	case len(a.valid) > 0 && g.day < a.validFrom(a.last.day, t.MinInterval, t.ValidInterval):
		return TooEarly, ReasonInterval
	case len(a.valid) > 0 && g.day < a.validFrom(a.valid[0], t.MinIntervalFromFirst, Span{}):
		return TooEarly, ReasonInterval
	}
	for i := range a.given[:dose] {
		if _, valid := a.liveUntil(&a.given[i], g.product); a.given[i].day < g.day && g.day < valid {
			return TooEarly, ReasonLive
		}
	}
	return Valid, ""
}

// validFrom returns the first day on which a dose is valid under one minimum age or interval.
func (a *attempt) validFrom(from Day, least, valid Span) Day {
	if !valid.IsZero() {
		return a.file.after(from, valid)
	}
	return a.file.after(from, least) - Day(a.file.Grace.days)
}

// forecast sets the series' status and next dose, after all given doses are evaluated.
func (a *attempt) forecast() {
	p := &a.progress
	*p = Progress{Disease: a.disease, Series: a.series.ID, Status: Complete, Valid: len(a.valid)}
	t := a.nextTarget(a.AsOf)
	if t == nil {
		if p.Valid == 0 { // every dose was skipped
			p.Status = AgedOut
		}
		return
	}
	n := &Next{Dose: p.Valid + 1, Earliest: max(a.file.after(a.Born, t.MinAge), a.firstDayAfterLive()), Recommended: a.file.after(a.Born, t.Age)}
	if p.Valid > 0 {
		n.Earliest = max(n.Earliest, a.file.after(a.last.day, t.MinInterval), a.file.after(a.valid[0], t.MinIntervalFromFirst))
	}
	if earlier := a.dosesBeforeCatchUp(); len(earlier) > 0 {
		n.Earliest = max(n.Earliest, a.file.after(slices.Max(earlier), a.series.CatchUp.MinInterval))
	}
	if day := max(a.AsOf, n.Earliest); a.reached(day, t.MaxAge) || a.reached(day, a.series.UntilAge) {
		p.Status = AgedOut
		return
	}
	if !t.OverdueAge.IsZero() {
		n.Latest = new(a.file.after(a.Born, t.OverdueAge) - 1)
	}
	n.late = a.reached(a.AsOf, t.OverdueAge)
	n.notBeforeEarliest()
	p.Status, p.Next = n.statusOn(a.AsOf), n
	for i := a.target; i < len(a.series.Doses); i++ {
		if !a.skips(&a.series.Doses[i], a.AsOf) {
			p.Missing++
		}
	}
}

// liveUntil returns the first day on which a product may be given after a dose, and the first day on which it
// would be valid. A product that is not live waits only if that dose covers the same disease.
func (a *attempt) liveUntil(first *given, then *Product) (earliest, valid Day) {
	for _, l := range a.file.LiveIntervals {
		if first.product.is(l.First) && then.is(l.Then) && (then.Live != "" || first.product.covers(a.disease)) {
			if earliest = a.file.after(first.day, l.MinInterval); first.early {
				return earliest, earliest
			}
			return earliest, a.file.after(first.day, l.ValidInterval.or(l.MinInterval))
		}
	}
	return first.day, first.day
}

// firstDayAfterLive returns the first day from which some product of the series conflicts with no live vaccine.
func (a *attempt) firstDayAfterLive() Day {
	first := Day(math.MaxInt32)
	for _, p := range a.catalogue.all {
		if !a.accepts(p) {
			continue
		}
		from := a.Born
		for i := range a.given {
			if earliest, _ := a.liveUntil(&a.given[i], p); earliest > a.given[i].day {
				from = max(from, earliest)
			}
		}
		first = min(first, from)
	}
	if first == math.MaxInt32 {
		return a.Born
	}
	return first
}

// compareAttempts ranks a complete series first, and then the series with more valid doses. In a tie, the
// first series in the file wins.
func compareAttempts(a, b *attempt) int {
	rank := func(x *attempt) int {
		if x.progress.Status == Complete {
			return 0
		}
		return 1
	}
	return cmp.Or(rank(a)-rank(b), b.progress.Valid-a.progress.Valid)
}
