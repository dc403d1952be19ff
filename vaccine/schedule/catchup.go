package schedule

import (
	"cmp"
	"slices"
)

// dosesBeforeCatchUp returns the days of the doses that decide whether a catch-up series applies.
func (a *attempt) dosesBeforeCatchUp() (days []Day) {
	rule := a.series.CatchUp
	if rule == nil {
		return nil
	}
	for _, g := range a.given {
		if g.product.covers(cmp.Or(rule.Disease, a.disease)) && !a.reached(g.day, rule.Age) {
			days = append(days, g.day)
		}
	}
	return slices.Compact(days)
}

func (a *attempt) isCatchingUp() bool {
	return a.reached(a.AsOf, a.series.CatchUp.Age) && len(a.dosesBeforeCatchUp()) <= a.series.CatchUp.AtMost
}

func (a *attempt) asksClinic() bool {
	switch a.series.AskClinic {
	case askIfComplete:
		return a.progress.Status == Complete
	case askIfBehind:
		return a.progress.isBehind()
	case askIfInterval:
		return a.progress.isBehind() && slices.ContainsFunc(a.judged, func(j judged) bool { return j.Reason == ReasonInterval })
	}
	return false
}

// NeedsClinic reports whether a clinic must decide if a dose is missing. It is false if a dose is certainly missing.
func (s *Standing) NeedsClinic() bool {
	undecided := slices.ContainsFunc(s.Diseases, func(p Progress) bool { return p.AskClinic })
	certainlyBehind := slices.ContainsFunc(s.Diseases, func(p Progress) bool { return p.isBehind() && !p.AskClinic })
	return undecided && !certainlyBehind
}
