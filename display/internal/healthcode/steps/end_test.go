package steps

import (
	"testing"

	"qianma/display/colour"
)

// The contact's own restriction ends in 240 hours. The end that the steps name must be the first moment at which
// the rules give green.
func TestTheNamedEndIsWhenTheCodeTurnsGreen(t *testing.T) {
	single := func(outcome colour.Outcome, ago int64) colour.Test {
		return colour.Test{Single: true, Pool: 1, Outcome: outcome, Sampled: now - ago}
	}
	sealed := func(from, until int64) colour.Restriction {
		return colour.Restriction{Cause: colour.SealedZone, Level: colour.Red, From: now + from*hour, Until: now + until*hour}
	}
	for name, c := range map[string]struct {
		tests     []colour.Test
		announced []colour.Restriction
		hours     int64
	}{
		"no finding":             {hours: 240},
		"positive":               {tests: []colour.Test{single(colour.OutcomePositive, 3*hour)}, hours: 333},
		"positive long ago":      {tests: []colour.Test{single(colour.OutcomePositive, 300*hour)}, hours: 240},
		"positive pool":          {tests: []colour.Test{swab(colour.OutcomePositive, 3*hour)}, hours: 333},
		"conflict":               {tests: []colour.Test{swab(colour.OutcomeConflict, 6*hour)}, hours: 330},
		"pool, then a retest":    {tests: []colour.Test{single(colour.OutcomeNegative, hour), swab(colour.OutcomePositive, 9*hour)}, hours: 240},
		"lockdowns that overlap": {announced: []colour.Restriction{sealed(300, 400), sealed(2, 300)}, hours: 400},
		"a lockdown after a gap": {announced: []colour.Restriction{sealed(300, 400)}, hours: 240},
	} {
		in, v := contact(colour.Yellow, c.tests...)
		in.Restrictions = append(in.Restrictions, c.announced...)
		steps := Next(colour.Builtin(), in, v, colour.EN)
		end := steps[len(steps)-1].Until.UnixMilli()
		if end != now+c.hours*hour {
			t.Errorf("%s: ends in %d hours, want %d", name, (end-now)/hour, c.hours)
		}
		for at, wantGreen := range map[int64]bool{end - 1: false, end: true} {
			in.Now, in.RestrictionsAsOf, in.Carriers[0].AsOf = at, at, at
			if colour.Builtin().Evaluate(in, v); (v.Level == colour.Green) != wantGreen {
				t.Errorf("%s: %s at %d ms from the named end", name, v.Level, at-end)
			}
		}
	}
}

func TestAnUnknownEndIsNotNamed(t *testing.T) {
	for name, change := range map[string]func(*colour.Input){
		"tests are missing": func(in *colour.Input) { in.Known = false },
		"another disease": func(in *colour.Input) {
			in.Outbreaks.Reasons = []colour.Reason{{Level: colour.Red, Until: now + 500*hour, Other: &colour.OtherDisease{Disease: "mpox"}}}
		},
	} {
		in, v := contact(colour.Yellow)
		change(in)
		colour.Builtin().Evaluate(in, v)
		for _, step := range Next(colour.Builtin(), in, v, colour.EN) {
			if step.Code == "wait" {
				t.Errorf("%s: %s", name, step.Text)
			}
		}
	}
}
