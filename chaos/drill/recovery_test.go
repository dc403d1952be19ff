package drill

import (
	"strings"
	"testing"
	"time"

	"qianma/chaos/fault"
	"qianma/chaos/report"
	"qianma/chaos/traffic"
)

// The fault begins at 10 s, is complete at 10.2 s, and is undone from 25 s on.
func TestRecoveryIsTimedFromTheFault(t *testing.T) {
	request := func(dueMS, tookMS int, outcome string, retried bool) traffic.Try {
		due, took := time.Duration(dueMS)*time.Millisecond, time.Duration(tookMS)*time.Millisecond
		return traffic.Try{Due: due, End: due + took, Took: took, Outcome: outcome, Retried: retried, Write: true}
	}
	failover := request(10_100, 300, "ok", true)
	for name, c := range map[string]struct {
		requests []traffic.Try
		wantMS   float64
	}{
		"nobody notices":               {[]traffic.Try{request(10_100, 50, "ok", false)}, 0},
		"a failover":                   {[]traffic.Try{failover, request(20_000, 90, "ok", true)}, 400},
		"a slow request at the return": {[]traffic.Try{failover, request(26_000, 2600, "ok", true)}, 400},
		"a check of the dead carrier":  {[]traffic.Try{failover, {Due: 11 * time.Second, End: 14 * time.Second, Outcome: "not_sent"}}, 400},
		"a retry before the fault":     {[]traffic.Try{request(5000, 1500, "ok", true)}, 0},
		"trouble that begins late":     {[]traffic.Try{request(18_000, 1500, "ok", false)}, 9500},
		"failures that go on":          {[]traffic.Try{failover, request(12_000, 10, "refused", false), request(13_500, 10, "refused", false)}, 3510},
		"an outage":                    {[]traffic.Try{request(10_100, 17_000, "ok", true), request(24_000, 4000, "ok", true)}, 18_000},
	} {
		r := &report.Report{Faults: []report.Fault{{Spec: fault.Spec{Fault: "kill"}, From: 10_000, Injected: 10_200, Undoing: 25_000, To: 30_000}}}
		if measureFaults(r, c.requests, 0, 5*time.Second); r.Faults[0].RecoveredMS != c.wantMS {
			t.Errorf("%s: recovered after %g ms, want %g", name, r.Faults[0].RecoveredMS, c.wantMS)
		}
		if got, atReturn := r.Faults[0].UndoSlowestMS, strings.Contains(name, "return"); (got == 2600) != atReturn {
			t.Errorf("%s: the slowest request of the undo took %g ms", name, got)
		}
	}
}

func TestAPeriodCountsEachRequestOnceByWhenItWasDue(t *testing.T) {
	const s = time.Second
	r := new(report.Report)
	measureFaults(r, []traffic.Try{
		{Due: s / 2, Write: true, Swabs: 10, Outcome: "ok"}, // the warm-up
		{Due: 2 * s, Write: true, Swabs: 10, Outcome: "not_sent", Again: true},
		{Due: 2 * s, Write: true, Swabs: 10, Outcome: "ok", Took: 3 * s},
		{Due: 3 * s, Write: true, Swabs: 10, Outcome: "ok", Took: s},
		{Due: 2 * s, Phone: true, Outcome: "ok"},
		{Due: 3 * s, Phone: true, Outcome: "ok", Took: s, Old: true},
		{Due: 4 * s, Phone: true, Outcome: "refused"},
		{Due: 5 * s, Phone: true, Outcome: "ok"},
	}, 0, 5*s)
	want := report.Period{Seconds: 4, OldAfterMS: 1000,
		Tests: report.Answers{Asked: 20, Answered: 20, InTime: 10, P50MS: 1000, P99MS: 3000, MaxMS: 3000},
		Codes: report.Answers{Asked: 3, Answered: 2, InTime: 2, Old: 1, P50MS: 1000, P99MS: -1, MaxMS: 1000}}
	if r.Steady != want {
		t.Errorf("got  %+v\nwant %+v", r.Steady, want)
	}
}
