package main

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/loadtest"
	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
	"qianma/loadtest/report"
)

const plain = 30_000

// good is a valid run of 20 calm seconds at a rate, changed by each of the functions.
func good(rate float64, changes ...func(*report.Result)) load {
	s := report.Stream{Kinds: map[string]*drive.Tally{"display": drive.NewTally()}}
	for at := range 20 {
		s.Series = append(s.Series, drive.Second{At: at, Asked: rate, Done: rate, Served: rate, P50: 5, P99: 50})
	}
	r := &report.Result{Profile: "batch", Unit: "tests", Valid: true, OfferedPerS: rate, AchievedPerS: rate, FoundShare: 1, Streams: []report.Stream{s},
		Ledger: &ledger.Report{Acked: 1000, Checked: 1000}}
	r.ResponseMS.P99 = 50
	for _, change := range changes {
		change(r)
	}
	return load{Result: r}
}

// openings is a run of 10,000 openings in ten seconds that cost the servers so many µs each.
func openings(us float64, changes ...func(*report.Result)) load {
	return good(1000, append([]func(*report.Result){func(r *report.Result) {
		r.Main().Units.Asked, r.Acked, r.DurationS = 10_000, 10_000, 10
		r.PartyCPU = report.PartyCPU{Servers: us, Proxy: 900, Generator: 900}
	}}, changes...)...)
}

func expect(t *testing.T, what string, m measurement, want verdict, text string) {
	t.Helper()
	if m.verdict != want || !strings.Contains(m.text, text) {
		t.Errorf("%s: %s, %q; want %s, with %q", what, m.verdict, m.text, want, text)
	}
}

func TestWritesHoldOnlyWhenAllWasReadBack(t *testing.T) {
	for what, c := range map[string]struct {
		change func(*report.Result)
		want   verdict
		text   string
	}{
		"as wanted":      {func(*report.Result) {}, held, "1,000 of 1,000 read back"},
		"a sample":       {func(r *report.Result) { r.Ledger.Checked = 999 }, missed, "999 of 1,000"},
		"slow":           {func(r *report.Result) { r.Checks = []report.Check{{What: "p99", Want: 250, Got: 300}} }, missed, "p99 300, wanted 250"},
		"late generator": {func(r *report.Result) { r.Valid = false }, invalid, "INVALID"},
		"lost, and late": {func(r *report.Result) { r.Lost, r.Ledger.Lost, r.Valid = 1, 1, false }, broken, "lost 1"},
	} {
		expect(t, what, judgeTubes(good(10_000, c.change), plain), c.want, c.text)
		expect(t, what+", killed", judgeKilled(good(10_000, c.change), time.Second, plain), c.want, c.text)
	}
	stalled := good(10_000, func(r *report.Result) { r.WriteGaps = []report.Gap{{MS: 3001}} })
	expect(t, "a long gap", judgeKilled(stalled, time.Second, plain), missed, "write gap 3,001 ms")
}

func TestASlowMachineGetsATrueAnswer(t *testing.T) {
	for plain, want := range map[float64]float64{90_000: 10_000, 45_000: 10_000, 44_999: 7400, 30_000: 5000} {
		if got := (&stepRun{proof: &proof{scale: scales["full"]}, plain: plain}).peakRate(); got != want {
			t.Errorf("beside a plain server of %v/s, %v tests/s are offered, want %v", plain, got, want)
		}
	}
	overloaded := good(5000, func(r *report.Result) { r.AchievedPerS, r.GeneratorShare, r.Valid = 3100, .21, false })
	expect(t, "what was accepted", judgeTubes(overloaded, plain), missed, "3,100/s of 5,000 offered")
	expect(t, "the generator's share", judgeTubes(overloaded, plain), missed, "overloaded, with 21% of the CPU in the generator")
}

func TestRatesAreJudgedAgainstThePlainServer(t *testing.T) {
	found := func(rate float64) search {
		return search{Found: loadtest.Found{Rate: rate, Confirmed: []*report.Result{good(rate).Result}}, tries: []load{good(rate)}}
	}
	expect(t, "the goal itself", judgeSearch(single, found(7500), plain), held, "0.25: 7,500/s")
	expect(t, "just below", judgeSearch(single, found(7440), plain), missed, "0.248")
	expect(t, "no rate", judgeSearch(single, search{Found: loadtest.Found{Code: report.Missed}}, plain), missed, "no rate held")
	lied := search{Found: loadtest.Found{Code: report.LedgerBroke, Tried: []loadtest.Tried{{Rate: 9000}}}}
	expect(t, "a broken ledger", judgeSearch(single, lied, plain), broken, "9000/s")
	expect(t, "twice the peer", judgePeer(peerSingle, 8000, 4000), held, "2.00 times")
	late := found(4000)
	late.tries = append(late.tries, good(9000, func(r *report.Result) { r.Valid = false }))
	expect(t, "the peer may do more", judgePeerSearch(peerSingle, 8000, late), invalid, "also took 9,000")
	late.tries[1].Checks = []report.Check{{What: "p99", Want: 250, Got: 300}}
	expect(t, "the peer was slow too", judgePeerSearch(peerSingle, 8000, late), held, "2.00 times")
	expect(t, "less", judgePeer(peerSingle, 4000, 5000), missed, "0.80 times")
}

func TestOnlyFreshCodesWithTheirTestsCount(t *testing.T) {
	// A second of idle use among 10,000 openings is 100 µs of each.
	expect(t, "as wanted", judgeCold(openings(400), .1, 150), held, "2.00 times: 300 against 150 µs")
	expect(t, "dearer", judgeCold(openings(430), .1, 150), missed, "2.20 times")
	expect(t, "mostly idle", judgeCold(openings(150), .1, 150), notMeasured, "idle")
	expect(t, "shed", judgeCold(openings(400, func(r *report.Result) { r.Acked = 9700 }), .1, 150), notMeasured, "refused")
	expect(t, "old", judgeCold(openings(400, func(r *report.Result) { r.StaleShare = .1 }), .1, 150), notMeasured, "old")
	expect(t, "without tests", judgeCold(openings(400, func(r *report.Result) { r.FoundShare = .89 }), .1, 150), missed, "89.0%")
	// What is answered after the overload was not served in it.
	queued := good(15_000, func(r *report.Result) {
		for i := range 10 {
			r.Main().Series[i].Served = 3000
		}
	})
	expect(t, "queued", judgeServed(queued, 10*time.Second, 5000), missed, "0.60: 3,000 of 15,000")
	expect(t, "served", judgeServed(good(6000), 10*time.Second, 6600), held, "0.91")
}

// TestTheWaitIsOfTheOverloadAlone: of 20,000 requests half came in the overload, so 100 may be slow.
func TestTheWaitIsOfTheOverloadAlone(t *testing.T) {
	for _, c := range []struct {
		slow, unanswered int64
		want             verdict
	}{{90, 0, held}, {110, 0, missed}, {0, 90, held}, {60, 60, missed}, {0, 101, missed}, {0, 20_000, missed}} {
		l := good(1000, func(r *report.Result) {
			r.Main().Units.Asked = 20_000
			h := r.Main().Kinds["display"].Response
			h.RecordN(time.Millisecond, 20_000-c.slow-c.unanswered)
			h.RecordN(3*time.Second, c.slow)
		})
		if m := judgeWait(l, 10_000); m.verdict != c.want {
			t.Errorf("%d slow, %d unanswered: %s, %s", c.slow, c.unanswered, m.verdict, m.text)
		}
	}
}

func TestRecoveryEndsWithTheLastBadSecond(t *testing.T) {
	for bad, want := range map[int]float64{9: 0, 10: 1, 14: 5, 15: 6, 18: math.Inf(1), 19: 0} {
		for _, spoil := range []func(*drive.Second){
			func(s *drive.Second) { s.P99 = 101 }, func(s *drive.Second) { s.Failed = 1 }, func(s *drive.Second) { s.Served = 0 },
		} {
			l := good(1000, func(r *report.Result) { spoil(&r.Main().Series[bad]) })
			if m := judgeRecovery(l, 10*time.Second, 20*time.Second); m.value != want || m.verdict != heldIf(want <= 5) {
				t.Errorf("second %d is bad: %s, %s; want %v s", bad, m.verdict, m.text, want)
			}
		}
	}
	expect(t, "a run cut short", judgeRecovery(good(1000), 20*time.Second, 30*time.Second), missed, "not within")
}

func TestOneOldOrRefusedCodeIsAMiss(t *testing.T) {
	for what, spoil := range map[string]func(load){
		"old":     func(l load) { l.StaleShare = .001 },
		"refused": func(l load) { l.Acked-- },
		"slow":    func(l load) { l.ResponseMS.P99 = 101 },
	} {
		l := good(2000)
		l.Acked, l.FoundShare, l.ResponseMS.P99 = l.Main().Units.Asked, 1, 100
		expect(t, "all fresh", judgeFresh(agedCodes, l), held, "p99 100 ms")
		spoil(l)
		expect(t, what, judgeFresh(agedCodes, l), missed, "served")
	}
}

func TestCPUIsAddedUpByProcessOrSubsystem(t *testing.T) {
	wave := spent{{"store-1", "middlestore", 4}, {"store-2", "middlestore", 2}, {"nucleic-1", "nucleic", 9}}
	if all, one := wave.microsPerOp(40_000, "middlestore"), wave.microsPerOp(40_000, "store-2"); all != 150 || one != 50 {
		t.Errorf("%v µs in all stores, and %v in one", all, one)
	}
}

func TestTheSearchFindsTheHighestRateOfOpenings(t *testing.T) {
	for _, capacity := range []float64{700, 3000, 4100, 9000, 20_000} {
		highestHeld, lowestFailed, rate := 0.0, 0.0, 4000.0
		for try := 0; try < rateTriesMax && rate > 0; try++ {
			if rate <= capacity {
				highestHeld = rate
			} else {
				lowestFailed = rate
			}
			rate = nextRate(highestHeld, lowestFailed)
		}
		if highestHeld*rateTolerance < capacity || rate != 0 {
			t.Errorf("found %v of %v, and would try %v", highestHeld, capacity, rate)
		}
	}
}

func TestMedianOfRounds(t *testing.T) {
	m := func(v verdict, value float64) measurement { return measurement{verdict: v, value: value} }
	for what, c := range map[string]struct {
		goal   *goal
		rounds []measurement
		want   measurement
	}{
		"the middle":           {single, []measurement{m(held, .3), m(missed, .2), m(held, .26)}, m(held, .26)},
		"lower is better":      {wait, []measurement{m(missed, 9000), m(missed, 3000), m(held, 100)}, m(missed, 3000)},
		"the worse of two":     {single, []measurement{m(held, .3), m(missed, .2)}, m(missed, .2)},
		"one of three":         {single, []measurement{m(notMeasured, 0), m(held, .3), m(notMeasured, 0)}, m(notMeasured, 0)},
		"one, and one late":    {single, []measurement{m(notMeasured, 0), m(held, .3), m(invalid, .4)}, m(invalid, .4)},
		"two of three":         {single, []measurement{m(notMeasured, 0), m(held, .3), m(held, .26)}, m(held, .26)},
		"none measured":        {single, []measurement{m(notMeasured, 0), m(invalid, .4)}, m(notMeasured, 0)},
		"a loss is never lost": {tubes, []measurement{m(held, .3), m(broken, .3), m(held, .3)}, m(broken, .3)},
	} {
		before := slices.Clone(c.rounds)
		if got := c.goal.median(c.rounds); got.verdict != c.want.verdict || got.value != c.want.value || c.rounds[0].value != before[0].value {
			t.Errorf("%s: %s, %v", what, got.verdict, got.value)
		}
	}
}

func TestAnOverloadThatWasNotOfferedProvesNothing(t *testing.T) {
	late := func(refused int64) load {
		return good(15_000, func(r *report.Result) {
			r.Invalid = []string{"the generator is saturated"}
			for i := range r.Main().Series {
				r.Main().Series[i].Served, r.Main().Series[i].Refused = 7000, refused
			}
		})
	}
	expect(t, "half was sent", judgeServed(late(500), 10*time.Second, 7000), invalid, "only 7,500/s")
	expect(t, "no overload", judgeServed(good(6000), 10*time.Second, 2000), invalid, "too low")
	expect(t, "all was sent", judgeServed(late(8000), 10*time.Second, 7000), held, "7,000 of 15,000")
}

func TestOurBatchesMayFailNoMoreThanThePeers(t *testing.T) {
	failed := good(30_000, func(r *report.Result) { r.Checks = []report.Check{{What: "failed", Got: 100}} })
	expect(t, "all taken", judgePeerBatch(peerBatch, good(30_000), good(10_000)), held, "3.00 times")
	expect(t, "some failed", judgePeerBatch(peerBatch, failed, good(10_000)), missed, "failed")
}
