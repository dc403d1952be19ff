// Package steps says what a person should do next to get or keep a plain green code.
//
// The steps follow from a verdict, its input and its rule set. They never name a disease, because clients
// show them beside the QR code.
package steps

import (
	"fmt"
	"slices"
	"time"

	"qianma/display/colour"
	"qianma/internal/domain/moment"
)

// Step is an entry of next_steps in the answer of a code.
type Step struct {
	Code string `json:"code"`
	Text string `json:"text"`
	// Bookable reports whether a test at a public site fulfils the step.
	Bookable    bool      `json:"bookable,omitempty"`
	TestsDone   int       `json:"tests_done,omitempty"`
	TestsNeeded int       `json:"tests_needed,omitempty"`
	From        time.Time `json:"from,omitzero"`
	Until       time.Time `json:"until,omitzero"`
	// Booked reports whether the person has booked a test that fulfils the step.
	Booked bool `json:"booked,omitempty"`
	// Notice marks news that the colour does not convey. Clients show it above the code.
	Notice bool `json:"notice,omitempty"`
	// A saved answer shows the step from AppearsAt until ExpiresAt. Either may be zero.
	AppearsAt time.Time `json:"appears_at,omitzero"`
	ExpiresAt time.Time `json:"expires_at,omitzero"`
}

// Next returns the steps of a restricted person, in the order in which to take them. A free person has none, and costs no allocation.
func Next(rules *colour.RuleSet, in *colour.Input, v *colour.Verdict, lang colour.Lang) []Step {
	if v.Level <= colour.Green {
		return nil
	}
	p := plan{in: in, lang: lang, level: v.Level, mayGoOut: v.Level < colour.Red}
	for i := range v.Reasons {
		if r := &v.Reasons[i]; r.Level > colour.Green {
			p.addReason(r)
		}
	}
	if end, known := latestEnd(rules, in, v); known {
		p.add(Step{Code: "wait", Text: p.format(endsAt, localTime(end)), Until: utc(end)})
	}
	return p.steps
}

// plan collects the steps of one person.
type plan struct {
	in       *colour.Input
	lang     colour.Lang
	level    colour.Level
	mayGoOut bool
	steps    []Step
}

func (p *plan) add(s Step) {
	if !slices.Contains(p.steps, s) {
		p.steps = append(p.steps, s)
	}
}

func (p *plan) format(text colour.Text, args ...any) string {
	return fmt.Sprintf(text.In(p.lang), args...)
}

func (p *plan) addReason(r *colour.Reason) {
	if isOtherDisease(r) {
		p.add(Step{Code: "see_reasons", Text: p.format(seeReasons)})
		return
	}
	switch r.Code {
	case colour.DataMissing, colour.DataTooOld, colour.TestsCut, colour.RestrictionsStale:
		p.add(Step{Code: "show_document", Text: p.format(showDocument)})
	case colour.Positive:
		p.add(Step{Code: "isolate", Text: p.format(isolate)})
	case colour.PoolPositive, colour.ResultsConflict, colour.Inconclusive:
		p.addRetest(r.Since + 1)
	case colour.NegativeExpired, colour.NeverTested, colour.NoResult, colour.InvalidSample, colour.ResultPending:
		p.addTest(Step{Code: "test", Text: p.format(takeTest), Bookable: p.mayGoOut}, r.Since)
	default:
		p.addRestriction(r)
	}
}

// pendingSwab returns the newest swab if it was taken at or after since and has no result yet.
func (p *plan) pendingSwab(since int64) (swab colour.Test, ok bool) {
	if len(p.in.Tests) == 0 {
		return colour.Test{}, false
	}
	swab = p.in.Tests[0]
	return swab, swab.Outcome == colour.OutcomeNone && swab.Sampled >= since
}

// addRetest asks for a single test, unless the person has taken it and should now stay at home.
func (p *plan) addRetest(since int64) {
	if swab, ok := p.pendingSwab(since); ok && swab.Single {
		p.add(Step{Code: "await_result", Text: p.format(awaitRetest)})
		return
	}
	p.add(Step{Code: "retest", Text: p.format(retest)})
}

// addTest adds a step that asks for a swab. If a swab that would count is at the lab, it says so first.
func (p *plan) addTest(s Step, since int64) {
	if _, ok := p.pendingSwab(since); ok {
		p.add(Step{Code: "await_result", Text: p.format(awaitResult)})
	}
	p.add(s)
}

// addRestriction puts the tests first if the person may go out to take them, and otherwise the instruction.
func (p *plan) addRestriction(r *colour.Reason) {
	if p.mayGoOut {
		p.addTestsOf(r)
		p.addInstruction(r)
	} else {
		p.addInstruction(r)
		p.addTestsOf(r)
	}
}

func (p *plan) addInstruction(r *colour.Reason) {
	switch {
	case r.Measure != nil:
		p.add(Step{Code: "follow_order", Text: p.format(followOrder, r.Measure.Order.In(p.lang))})
	case r.Level >= colour.Red:
		p.add(Step{Code: "isolate", Text: p.format(isolate)})
	case p.level > colour.Yellow: // a graver reason's instruction may be to stay at home
	case r.Code == colour.DeclaredSymptoms:
		p.add(Step{Code: "follow_order", Text: p.format(seeDoctor)})
	case r.Code == colour.DeclaredContact:
		p.add(Step{Code: "follow_order", Text: p.format(reportContact)})
	}
}

func (p *plan) addTestsOf(r *colour.Reason) {
	if r.TestBy != 0 {
		p.add(Step{Code: "test", Text: p.format(testBy, localTime(r.TestBy)), Bookable: p.mayGoOut, Until: utc(r.TestBy)})
	}
	if !p.in.Known {
		return
	}
	for i := range p.in.Restrictions {
		if restriction := &p.in.Restrictions[i]; givesReason(restriction, r) {
			p.addReleaseTests(restriction)
		}
	}
}

func givesReason(restriction *colour.Restriction, r *colour.Reason) bool {
	return restriction.Cause == r.Code && restriction.From == r.Since && restriction.Source == r.Source && restriction.Scope == r.Scope
}

// addReleaseTests adds the negative tests that can still end a restriction early.
func (p *plan) addReleaseTests(restriction *colour.Restriction) {
	progress, possible := restriction.Ends.Progress(p.in.Tests, p.in.Now)
	if !possible || max(progress.NextFrom, p.in.Now) >= restriction.Until {
		return
	}
	s := Step{Code: "release_tests", Bookable: p.mayGoOut, TestsDone: progress.Done, TestsNeeded: progress.Needed}
	s.Text = p.format(releaseTests, progress.Done, progress.Needed)
	if !progress.Pools {
		s.Text += p.format(singleOnly)
	}
	if progress.NextFrom > p.in.Now {
		// Rounded up: a swab at the minute that is shown must count.
		s.From = utc(progress.NextFrom).Add(time.Minute - time.Millisecond).Truncate(time.Minute)
		s.Text += p.format(nextFrom, localTime(s.From.UnixMilli()))
	}
	p.addTest(s, progress.NextFrom)
}

func utc(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

// localTime names the day, not "tomorrow", because a phone shows a saved answer on later days too.
func localTime(ms int64) string { return time.UnixMilli(ms).In(moment.Zone).Format("01-02 15:04") }
