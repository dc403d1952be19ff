package steps

import (
	"strings"
	"testing"
	"time"

	"qianma/display/colour"
)

const hour = int64(3600_000)

// now is 01-05 08:00:30 in China.
var now = time.Date(2022, 1, 5, 0, 0, 30, 0, time.UTC).UnixMilli()

func swab(outcome colour.Outcome, ago int64) colour.Test {
	return colour.Test{Pool: 10, Outcome: outcome, Sampled: now - ago}
}

// contact is somebody whom two negative tests a day apart release.
func contact(level colour.Level, tests ...colour.Test) (*colour.Input, *colour.Verdict) {
	in := &colour.Input{
		Now: now, Known: true, RestrictionsAsOf: now, Carriers: []colour.Carrier{{Name: "unicom", AsOf: now}}, Tests: tests,
		Restrictions: []colour.Restriction{{
			Cause: colour.Spacetime, Level: level, From: now - 48*hour, Until: now + 240*hour, Source: "520103",
			Ends: colour.Ending{Negatives: 2, After: now - 48*hour, Apart: 24 * hour, Pools: true},
		}},
	}
	var v colour.Verdict
	colour.Builtin().Evaluate(in, &v)
	return in, &v
}

func TestStepsOfAContact(t *testing.T) {
	const negative, pending, positive = colour.OutcomeNegative, colour.OutcomeNone, colour.OutcomePositive
	for name, c := range map[string]struct {
		tests       []colour.Test
		codes, says string
	}{
		"tested before the contact": {[]colour.Test{swab(negative, 50*hour)}, "release_tests wait", "0 of 2 negative tests"},
		"swabbed":                   {[]colour.Test{swab(pending, hour)}, "await_result release_tests wait", "0 of 2"},
		"two swabs seconds apart":   {[]colour.Test{swab(negative, hour-5000), swab(negative, hour)}, "release_tests wait", "1 of 2 negative tests done. The next counts from 01-06 07:01."},
		"a positive pool":           {[]colour.Test{swab(positive, hour), swab(negative, 30*hour)}, "retest release_tests wait", "0 of 2"},
		"free":                      {[]colour.Test{swab(negative, hour), swab(negative, 30*hour)}, "", ""},
	} {
		in, v := contact(colour.Yellow, c.tests...)
		var codes, texts []string
		for _, step := range Next(colour.Builtin(), in, v, colour.EN) {
			codes, texts = append(codes, step.Code), append(texts, step.Text)
		}
		if strings.Join(codes, " ") != c.codes || !strings.Contains(strings.Join(texts, " "), c.says) {
			t.Errorf("%s: got %v %q, want %s with %q", name, codes, texts, c.codes, c.says)
		}
	}
}

func TestADeclarationHasAnInstruction(t *testing.T) {
	for code, want := range map[colour.Code]colour.Text{colour.DeclaredSymptoms: seeDoctor, colour.DeclaredContact: reportContact} {
		v := colour.Verdict{Level: colour.Yellow, Reasons: []colour.Reason{{Code: code, Level: colour.Yellow, Since: now, Until: now + hour}}}
		if steps := Next(colour.Builtin(), &colour.Input{Now: now}, &v, colour.EN); steps[0].Text != want.EN {
			t.Errorf("%s: got %+v, want %q first", code, steps, want.EN)
		}
	}
}

func TestADeclarationSendsNobodyOutWhoMustStayAtHome(t *testing.T) {
	for code, level := range map[colour.Code]colour.Level{colour.Positive: colour.Red, colour.PoolPositive: colour.Orange} {
		v := colour.Verdict{Level: level, Reasons: []colour.Reason{{Code: code, Level: level}, {Code: colour.DeclaredSymptoms, Level: colour.Yellow}}}
		if steps := Next(colour.Builtin(), &colour.Input{Now: now}, &v, colour.EN); len(steps) != 1 {
			t.Errorf("%s: got %+v, want only its own step", code, steps)
		}
	}
}

func TestARetestIsNotAskedForTwice(t *testing.T) {
	alone := swab(colour.OutcomeNone, hour)
	alone.Pool, alone.Single = 1, true
	for want, newest := range map[string]colour.Test{"await_result": alone, "retest": swab(colour.OutcomeNone, hour)} {
		in := colour.Input{Now: now, Tests: []colour.Test{newest}}
		v := colour.Verdict{Level: colour.Orange, Reasons: []colour.Reason{{Code: colour.PoolPositive, Level: colour.Orange, Since: now - 9*hour}}}
		if steps := Next(colour.Builtin(), &in, &v, colour.EN); len(steps) != 1 || steps[0].Code != want {
			t.Errorf("after a swab in a tube for %d: got %+v, want only %s", newest.Pool, steps, want)
		}
	}
}

func TestTestsComeFirstForThoseWhoMayGoOut(t *testing.T) {
	for level, want := range map[colour.Level]string{colour.Yellow: "release_tests", colour.Red: "follow_order"} {
		in, v := contact(level)
		v.Reasons[0].Measure = &colour.Measure{Order: colour.Text{EN: "monitor your health"}}
		if steps := Next(colour.Builtin(), in, v, colour.EN); len(steps) != 3 || steps[0].Code != want {
			t.Errorf("%s: got %+v, want %s first", level, steps, want)
		}
	}
}

func TestARedCodeIsNotSentToAPublicSite(t *testing.T) {
	for level, want := range map[colour.Level]bool{colour.Yellow: true, colour.Red: false} {
		in, v := contact(level)
		steps := Next(colour.Builtin(), in, v, colour.ZH)
		if tests := steps[len(steps)-2]; tests.Bookable != want || !strings.Contains(tests.Text, "阴性 2 次") {
			t.Errorf("%s: %+v", level, steps)
		}
	}
}

func TestTestsAreNotPromisedAfterTheirDeadline(t *testing.T) {
	in, v := contact(colour.Yellow)
	in.Restrictions[0].Ends.By = now - hour
	if steps := Next(colour.Builtin(), in, v, colour.EN); len(steps) != 1 || steps[0].Code != "wait" {
		t.Errorf("got %+v", steps)
	}
}

func TestAnotherDiseaseIsNotDisclosed(t *testing.T) {
	v := colour.Verdict{Level: colour.Red, Reasons: []colour.Reason{{Level: colour.Red, Until: now + hour, Other: &colour.OtherDisease{Disease: "mpox"}}}}
	if steps := Next(colour.Builtin(), &colour.Input{Now: now}, &v, colour.EN); len(steps) != 1 || steps[0].Text != seeReasons.EN {
		t.Errorf("got %+v", steps)
	}
}
