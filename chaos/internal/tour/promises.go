package tour

import (
	"fmt"
	"slices"

	"qianma/chaos/check"
	"qianma/chaos/report"
	"qianma/loadtest/console"
)

// The limits of the promises. They leave a margin on two cores that carry both carriers and the load.
const (
	inTimeShare   = .99
	outageShare   = .9 // of a fault's requests are in time, although those of its first seconds may be late
	failoverMaxMS = 3000
	restartMaxMS  = 3000
	catchUpMaxMS  = 60_000
	agedMaxMS     = 3000
	codeP50MaxMS  = 100
	codeP99MaxMS  = 1000
)

// Promise is one line of the tour's verdict.
type Promise struct {
	ID       string `json:"id"`
	Says     string `json:"says"`
	Measured string `json:"measured"`
	Limit    string `json:"limit"`
	Passed   bool   `json:"passed"`

	aboutData bool // the promise is about data, so its failure gives the verdict Broken
}

// Result is a finished tour.
type Result struct {
	Verdict  report.Verdict `json:"verdict"` // as of a drill
	Rate     float64        `json:"rate"`
	Baseline float64        `json:"baseline,omitempty"` // of the machine; 0: the rate was given
	Shards   int            `json:"shards"`
	Plant    Plant          `json:"plant,omitempty"`
	Promises []Promise      `json:"promises"`
	Drill    *report.Report `json:"drill"`
}

// Judge checks the promises against the report of a tour that ran to its end.
func (s Script) Judge(r *report.Report) *Result {
	lost, testing, stores := faultAt(r, killedCarrier), faultAt(r, testServers), faultAt(r, middleStores)
	res := &Result{Verdict: report.Held, Rate: s.Rate, Plant: s.Plant, Drill: r, Promises: []Promise{
		s.rate(r.Steady), failover(lost), survivorGoesOn(r, lost), carrierReturns(lost), codesGoOn(testing), codesStateAge(stores),
		neverStale(r), delivered(r), readBack(r), replicasEqual(r),
	}}
	for _, p := range res.Failed() {
		verdict := report.Missed
		if p.aboutData {
			verdict = report.Broken
		}
		res.Verdict = report.Worse(res.Verdict, verdict)
	}
	return res
}

// Failed returns the promises that were not kept.
func (r *Result) Failed() []Promise {
	return slices.DeleteFunc(slices.Clone(r.Promises), func(p Promise) bool { return p.Passed })
}

// Rows is the table of promises.
func (r *Result) Rows() (rows []console.Objective) {
	for _, p := range r.Promises {
		rows = append(rows, console.Objective{Verdict: console.PassedIf(p.Passed), What: p.Says, Value: p.Measured, Limit: p.Limit})
	}
	return rows
}

// Headline says how many promises were kept.
func (r *Result) Headline() string {
	if failed := len(r.Failed()); failed > 0 {
		return fmt.Sprintf("%d of %d promises failed", failed, len(r.Promises))
	}
	return fmt.Sprintf("all %d promises passed", len(r.Promises))
}

func faultAt(r *report.Report, target string) report.Fault {
	for _, f := range r.Faults {
		if f.Spec.Target == target {
			return f
		}
	}
	return report.Fault{}
}

func finding(r *report.Report, name string) check.Finding {
	for _, f := range r.Findings {
		if f.Name == name {
			return f
		}
	}
	return check.Finding{}
}

// nearlyAll reports whether part is at least inTimeShare of whole. It returns false if whole is 0.
func nearlyAll(part, whole int) bool { return whole > 0 && float64(part) >= inTimeShare*float64(whole) }

func withinLimit(ms, limit float64) bool { return ms >= 0 && ms <= limit }

func outOf[N int | int64](part, whole N) string {
	return console.Count(part) + " of " + console.Count(whole)
}

func percent(part, whole int) string {
	return console.Percent(100 * float64(part) / float64(max(1, whole)))
}

func (s Script) rate(p report.Period) Promise {
	perSecond := float64(p.Tests.InTime) / max(p.Seconds, 1)
	return Promise{ID: "rate", Says: console.Count(s.Rate) + " tests a second",
		Measured: fmt.Sprintf("%s/s, p99 %s", console.Count(perSecond), console.Millis(p.Tests.P99MS)), Limit: "99% in " + console.Millis(float64(report.InTime.Milliseconds())),
		Passed: nearlyAll(p.Tests.InTime, p.Tests.Asked) && perSecond >= inTimeShare*s.Rate}
}

func failover(f report.Fault) Promise {
	tests, codes := f.During.Tests, f.During.Codes
	p := Promise{ID: "failover", Says: "The other carrier takes over",
		Measured: fmt.Sprintf("in %s, %s failed", console.Millis(f.RecoveredMS), console.Count(tests.Asked-tests.Answered+codes.Asked-codes.Answered)),
		Limit:    "within " + console.Millis(failoverMaxMS),
		Passed:   withinLimit(f.RecoveredMS, failoverMaxMS) && nearlyAll(tests.Answered, tests.Asked) && nearlyAll(codes.Answered, codes.Asked)}
	return p.unlessStalled(tests).unlessStalled(codes)
}

// unlessStalled fails a promise if requests were answered only after an outage. Booths retry for a minute, so
// their answers alone would not show it.
func (p Promise) unlessStalled(a report.Answers) Promise {
	if p.Passed && float64(a.InTime) < outageShare*float64(a.Asked) {
		p.Measured, p.Limit, p.Passed = percent(a.InTime, a.Asked)+" in time", "90% in "+console.Millis(float64(report.InTime.Milliseconds())), false
	}
	return p
}

// survivorGoesOn judges the swabs and codes of the surviving carrier's clients, until the other carrier has caught up.
func survivorGoesOn(r *report.Report, f report.Fault) Promise {
	var tests, codes report.Answers
	if i := slices.Index(r.Carriers, survivor); i >= 0 && i < len(f.Return) {
		tests, codes = f.Return[i].Tests, f.Return[i].Codes
	}
	slowest := max(tests.MaxMS, codes.MaxMS)
	p := Promise{ID: "restart", Says: "The restart leaves mobile alone", Measured: "slowest " + console.Millis(slowest), Limit: "all in " + console.Millis(restartMaxMS),
		Passed: withinLimit(slowest, restartMaxMS) && nearlyAll(tests.Answered, tests.Asked) && nearlyAll(codes.Answered, codes.Asked)}
	if failed := tests.Asked - tests.Answered + codes.Asked - codes.Answered; failed > 0 {
		p.Measured += ", " + console.Count(failed) + " failed"
	}
	return p
}

func carrierReturns(f report.Fault) Promise {
	p := Promise{ID: "return", Says: "The killed carrier catches up", Measured: "not seen", Limit: "within " + console.Millis(catchUpMaxMS)}
	if f.CaughtUp > 0 {
		took := f.CaughtUp - f.Undoing
		p.Measured, p.Passed = "in "+console.Millis(took), withinLimit(took, catchUpMaxMS)
	}
	return p
}

// codesGoOn also limits the median. If every code waited for nucleic until a short timeout, the p99 would still pass.
func codesGoOn(f report.Fault) Promise {
	c := f.During.Codes
	p := Promise{ID: "isolation", Says: "Codes do not wait for testing", Limit: "99% in " + console.Millis(codeP99MaxMS),
		Measured: fmt.Sprintf("%s, p99 %s", percent(c.Answered, c.Asked), console.Millis(c.P99MS)),
		Passed:   withinLimit(c.P99MS, codeP99MaxMS)}
	if p.Passed && c.P50MS > codeP50MaxMS {
		p.Measured, p.Limit, p.Passed = "median "+console.Millis(c.P50MS), "half in "+console.Millis(codeP50MaxMS), false
	}
	return p
}

// codesStateAge allows for the moment in which a cached answer still counts as current.
func codesStateAge(f report.Fault) Promise {
	c := f.During.Codes
	return Promise{ID: "age", Says: "Codes outlive the middle stores", Limit: "within " + console.Millis(agedMaxMS),
		Measured: fmt.Sprintf("%s, aged after %s", percent(c.InTime, c.Asked), console.Millis(f.During.OldAfterMS)),
		Passed:   nearlyAll(c.InTime, c.Asked) && withinLimit(f.During.OldAfterMS, agedMaxMS)}.unlessStalled(f.During.Tests)
}

func neverStale(r *report.Report) Promise {
	f := finding(r, check.StaleGreen)
	return Promise{ID: "honesty", Says: "No code is silently out of date", Measured: outOf(f.Broken, f.Looked) + " out of date", Limit: "none",
		Passed: report.Passes(f), aboutData: true}
}

func delivered(r *report.Report) Promise {
	tests := r.Streams[0].Units
	return Promise{ID: "delivery", Says: "Every test sent is acknowledged", Measured: outOf(tests.Acked, tests.Asked), Limit: "all",
		Passed: tests.Asked > 0 && tests.Acked == tests.Asked}
}

func readBack(r *report.Report) Promise {
	p := Promise{ID: "durability", Says: "No acknowledged test is lost", Measured: "not read back", Limit: "none", aboutData: true}
	// A report that is broken without a finding could not read back the drill's own probes.
	unread := r.Verdict == report.Broken && !slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return f.Broken > 0 })
	if f := finding(r, check.Lost); r.Ledger != nil && !unread {
		p.Measured = outOf(int64(f.Broken), r.Ledger.Checked) + " lost"
		p.Passed = report.Passes(f) && r.Ledger.Checked == r.Ledger.Acked
	}
	return p
}

func replicasEqual(r *report.Report) Promise {
	f := finding(r, check.Equal)
	return Promise{ID: "equality", Says: "All replicas are equal", Measured: console.Count(f.Broken) + " differences", Limit: "none",
		Passed: report.Passes(f) && r.UndoVerified, aboutData: true}
}
