package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/hist"
	"qianma/loadtest/internal/digits"
	"qianma/loadtest/report"
)

// goal is a row of the table.
type goal struct {
	name, wanted string
	target       float64 // for the value of a measurement
	atMost       bool    // a lower value is better
	ofPlain      bool    // the value is a share of the plain server's rate
}

var (
	tubes           = &goal{name: "tests from booths at a peak", wanted: peakWanted + ", p99 250 ms, all read back at both carriers", ofPlain: true}
	killed          = &goal{name: "the same while a carrier is killed", wanted: "write gap 3 s, all read back at both carriers", ofPlain: true}
	proxiedTubes    = &goal{name: "booths at a peak through nginx", wanted: tubes.wanted, ofPlain: true}
	cold            = &goal{name: "server CPU for a cold opening, seven tests each", wanted: "2 times a bare HTTPS server's with one signature", target: 2, atMost: true}
	proxiedCold     = &goal{name: "the same through nginx", wanted: cold.wanted, target: cold.target, atMost: true}
	signIns         = &goal{name: "first sign-ins", wanted: "1,000/s", target: 1000}
	single          = &goal{name: "single tests over plain HTTP, p99 250 ms", wanted: "0.25 of the plain server", target: .25, ofPlain: true}
	ten             = &goal{name: "ten tests a request over plain HTTP, p99 250 ms", wanted: "0.6 of the plain server", target: .6, ofPlain: true}
	peerSingle      = &goal{name: "single tests against PostgreSQL with six copies, as Qianma keeps", wanted: "ahead", target: 1}
	peerBatch       = &goal{name: "batches of 100, 16 in flight, against the same", wanted: "ahead", target: 1}
	fewCopiesSingle = &goal{name: "single tests against PostgreSQL with three copies", wanted: "for comparison"}
	fewCopiesBatch  = &goal{name: "batches against the same", wanted: "for comparison"}
)

const peakWanted = "10,000/s (a sixth of the plain server, if that answers under 45,000/s)"

// goals are in the order of the table.
var goals = slices.Concat([]*goal{tubes, killed, proxiedTubes, cold, proxiedCold}, surgeGoals, []*goal{boothOverload},
	[]*goal{signIns, single, ten, peerSingle, peerBatch, fewCopiesSingle, fewCopiesBatch}, openingGoals, agedGoals, []*goal{shardCost, roundTests, roundCodes})

const (
	codeP99   = 100  // ms
	writeGap  = 3000 // ms
	nearlyAll = .99  // of people loaded, or of codes that show a test
	idleMost  = .5   // idle use's largest share of a run's CPU; above it, the cost of an operation is unknown
	keptUp    = .98  // of a rate that was offered
	arrived   = .9   // of an overload's requests, answered or refused while it lasted
)

// capacityError is how far two measurements of one build's capacity differ at most.
const capacityError = 1.25

// verdict is the outcome of a goal. The values are ordered from the best to the worst.
type verdict int

const (
	held verdict = iota
	missed
	invalid // the generator was late
	notMeasured
	broken // an acknowledged test was lost, wrong or repeated
)

func (v verdict) String() string {
	return [...]string{"held", "missed", "invalid run", "not measured", "LEDGER BROKEN"}[v]
}

func heldIf(ok bool) verdict {
	if ok {
		return held
	}
	return missed
}

var verdicts = map[int]verdict{report.Held: held, report.Missed: missed, report.InvalidRun: invalid, report.LedgerBroke: broken}

// measurement is one goal in one round.
type measurement struct {
	verdict verdict
	value   float64 // in the unit of the goal's target
	text    string
	rate    float64 // that a search found
	plain   float64
	run     string // directory of its report
	figures []report.Figure
}

// of links the measurement to its run. An invalid run or a broken ledger overrides the verdict of any figure.
func (m measurement) of(l load) measurement {
	m.run = l.dir
	if v := verdicts[l.Code()]; v > missed {
		m.verdict = max(m.verdict, v)
	}
	return m
}

func (g *goal) meets(value float64) bool {
	if g.atMost {
		return value <= g.target
	}
	return value >= g.target
}

// ratio writes a value with two decimals, or three where two would make a miss look like the target.
func (g *goal) ratio(value float64) string {
	if !g.meets(value) && math.Abs(value-g.target) < .005 {
		return fmt.Sprintf("%.3f", value)
	}
	return fmt.Sprintf("%.2f", value)
}

// median returns the middle round, or the worse of two. A round that was not measured might have
// been the worst, and counts as the worst. A round with a broken ledger is always returned.
func (g *goal) median(rounds []measurement) measurement {
	sorted := slices.SortedStableFunc(slices.Values(rounds), func(a, b measurement) int {
		worse := cmp.Compare(b.value, a.value)
		if g.atMost {
			worse = -worse
		}
		return cmp.Or(cmp.Compare(a.verdict, b.verdict), worse)
	})
	if worst := sorted[len(sorted)-1]; worst.verdict == broken {
		return worst
	}
	return sorted[len(sorted)/2]
}

func whole(f float64) string { return digits.Grouped(int64(math.Round(f))) }

// judgeWrites requires that the run met its objectives, and that every acknowledged test was read back.
func judgeWrites(l load, plain float64, detail string) measurement {
	b := l.Ledger
	readBack := l.sampled || b.Checked == b.Acked
	m := measurement{verdict: heldIf(l.Code() == report.Held && readBack), value: l.AchievedPerS / plain}
	m.text = fmt.Sprintf("%s/s of %s offered, p99 %s ms%s; %s of %s read back; lost %d, wrong %d, repeated %d", whole(l.AchievedPerS), whole(l.OfferedPerS),
		whole(l.ResponseMS.P99), detail, whole(float64(b.Checked)), whole(float64(b.Acked)), b.Lost, b.Wrong, b.Repeated)
	if l.Code() != report.Held {
		m.text += " (" + l.Why() + ")"
	}
	m = m.of(l)
	if l.isOverloaded() {
		m.text += fmt.Sprintf("; overloaded, with %.0f%% of the CPU in the generator", 100*l.GeneratorShare)
		if m.verdict == invalid { // the generator is late because the machine is saturated, which is a miss
			m.verdict = missed
		}
	}
	return m
}

func (l load) isOverloaded() bool { return l.AchievedPerS < arrived*l.OfferedPerS }

func judgeTubes(l load, plain float64) measurement {
	m := judgeWrites(l, plain, "; CPU a test: "+l.PartyCPU.String())
	m.figures = runFigures(l, plain, "")
	return m
}

func judgeKilled(l load, at time.Duration, plain float64) measurement {
	var gap float64
	if len(l.WriteGaps) > 0 {
		gap = l.WriteGaps[0].MS
	}
	m := judgeWrites(l, plain, fmt.Sprintf(", write gap %s ms", whole(gap)))
	m.verdict = max(m.verdict, heldIf(gap <= writeGap))
	m.figures = runFigures(l, plain, fmt.Sprintf("; the carrier is dead from %.1f s to the end", at.Seconds()))
	return m
}

func judgeSearch(g *goal, s search, plain float64) measurement {
	m := measurement{value: s.Rate / plain, rate: s.Rate, figures: searchFigures("Qianma", s)}
	m.verdict = max(verdicts[s.Code], heldIf(g.meets(m.value)))
	if n := len(s.tries); n > 0 {
		m.run = s.tries[n-1].dir
	}
	if err := s.Verdict(); err != nil {
		m.text = err.Error()
		return m
	}
	m.text = fmt.Sprintf("%s: %s/s, p99 %s ms", g.ratio(m.value), whole(s.Rate), whole(s.Confirmed[0].ResponseMS.P99))
	return m
}

func judgePeer(g *goal, ours, theirs float64) measurement {
	times := ours / theirs
	return measurement{verdict: heldIf(g.meets(times)), value: times,
		text: fmt.Sprintf("%s times: %s against %s tests/s", g.ratio(times), whole(ours), whole(theirs))}
}

// judgePeerBatch requires that Qianma's run accepted all its batches, as is required of the peer's run.
func judgePeerBatch(g *goal, ours, theirs load) measurement {
	m := judgePeer(g, ours.AchievedPerS, theirs.AchievedPerS)
	if ours.Code() == report.Missed {
		m.verdict = missed
		m.text += " (" + ours.Why() + ")"
	}
	return m.of(ours)
}

// judgePeerSearch marks a held goal as invalid if the peer kept up with a higher rate that
// would miss the goal, in a try that failed only because the generator was late.
func judgePeerSearch(g *goal, ours float64, s search) measurement {
	m := judgePeer(g, ours, s.Rate)
	for _, try := range s.tries {
		kept := !try.Valid && !slices.ContainsFunc(try.Checks, func(c report.Check) bool { return !c.Held })
		if m.verdict == held && kept && !g.meets(ours/try.OfferedPerS) {
			m.verdict = invalid
			m.text += fmt.Sprintf("; PostgreSQL also took %s, but the generator was late", whole(try.OfferedPerS))
		}
	}
	return m
}

// shed reports whether too few of a run's codes were fresh to tell their cost.
func shed(l load) bool {
	return l.Acked == 0 || float64(l.Acked)*(1-max(0, l.StaleShare)) < keptUp*float64(l.Main().Units.Asked)
}

// showTests marks the goal as missed if too many codes lacked their tests, because such codes cost less.
func (m measurement) showTests(l load) measurement {
	if l.FoundShare < nearlyAll {
		m.verdict = max(m.verdict, missed)
		m.text += fmt.Sprintf("; only %.1f%% of the codes showed a test", 100*max(0, l.FoundShare))
	}
	return m.of(l)
}

// judgeCold compares the servers' CPU for an opening, less their idle cores, with the signing server's.
func judgeCold(l load, idle, signer float64) measurement {
	if l.Acked == 0 || signer <= 0 {
		return measurement{verdict: notMeasured, text: "too few requests were served to tell their CPU"}.of(l)
	}
	opening := l.PartyCPU.Servers - 1e6*idle*l.DurationS/float64(l.Acked)
	m := measurement{verdict: heldIf(cold.meets(opening / signer)), value: opening / signer}
	m.text = fmt.Sprintf("%s times: %s against %s µs at %s/s, p99 %s ms; with idle use: %s",
		cold.ratio(m.value), whole(opening), whole(signer), whole(l.AchievedPerS), whole(l.ResponseMS.P99), l.PartyCPU)
	switch {
	case shed(l):
		m.verdict, m.text = notMeasured, m.text+"; too many codes were refused or old"
	case opening < (1-idleMost)*l.PartyCPU.Servers:
		m.verdict, m.text = notMeasured, m.text+"; most of the CPU was idle use"
	}
	return m.showTests(l)
}

func judgeSignIns(l load) measurement {
	rate := l.AchievedPerS
	return measurement{verdict: heldIf(signIns.meets(rate)), value: rate, text: fmt.Sprintf("%s/s; CPU: %s", whole(rate), l.PartyCPU)}.of(l)
}

// judgeServed counts the fresh codes or the swabs that were answered while the overload lasted. Refusals
// compete with them for CPU, so a late generator that sent fewer requests has made the goal easier.
func judgeServed(l load, overload time.Duration, capacity float64) measurement {
	var asked, done, refused float64
	for _, s := range l.Main().Series {
		if time.Duration(s.At)*time.Second < overload {
			asked, done, refused = asked+s.Asked, done+s.Served, refused+float64(s.Refused)
		}
	}
	if t := l.Main().Kinds[drive.RegisterBatch.String()]; t != nil { // a refusal is of a whole tube
		refused *= float64(l.Main().Units.Asked) / float64(t.Started)
		done *= 1 - float64(t.Overdue)/float64(max(1, t.OK)) // a late answer does not count as served
	}
	got := done / overload.Seconds()
	m := measurement{verdict: heldIf(served.meets(got / capacity)), value: got / capacity}
	m.text = fmt.Sprintf("%s: %s of %s %s/s; capacity %s", served.ratio(m.value), whole(got), whole(asked/overload.Seconds()), l.Unit, whole(capacity))
	if m.verdict == held && len(l.Invalid) > 0 && done+refused < arrived*asked {
		m.verdict = invalid
		m.text += fmt.Sprintf("; the generator was late, and only %s/s were served or refused", whole((done+refused)/overload.Seconds()))
	}
	if m.value > capacityError {
		m.verdict = invalid
		m.text += ", which was measured too low"
	}
	if l.Profile == "booth" {
		return m.of(l)
	}
	return m.showTests(l)
}

// waits returns the response times of a run's phones or booths, for answers and refusals.
func waits(l load) *hist.Hist { return pageRequests(l).Response }

// pageRequests counts the requests of a run's phones or booths.
func pageRequests(l load) *drive.Tally {
	for _, kind := range []drive.Kind{drive.Display, drive.RegisterBatch, drive.Register} {
		if t := l.Main().Kinds[kind.String()]; t != nil {
			return t
		}
	}
	return drive.NewTally()
}

// waitP99 returns the wait, in ms, that 1% of the given number of requests exceeded. Unlike
// the run's own p99, it counts an unanswered request as an infinite wait.
func waitP99(l load, requests float64) (p99, unanswered float64) {
	answers := waits(l)
	unanswered = float64(l.Main().Units.Asked - answers.Count())
	slower := requests/100 - unanswered
	switch {
	case slower < 0:
		return math.Inf(1), unanswered
	case answers.Count() == 0:
		return 0, unanswered
	}
	return hist.Millis(answers.Quantile(1 - slower/float64(answers.Count()))), unanswered
}

// judgeWait judges only the overload's requests, because the calm period that follows would dilute them.
func judgeWait(l load, overloaded float64) measurement {
	p99, unanswered := waitP99(l, overloaded)
	if math.IsInf(p99, 1) {
		return measurement{verdict: missed, value: p99, text: whole(unanswered) + " requests got neither, which is more than 1%"}.of(l)
	}
	m := measurement{verdict: heldIf(wait.meets(p99)), value: p99, text: fmt.Sprintf("p99 %s ms, longest %s ms", whole(p99), whole(hist.Millis(waits(l).Max())))}
	if unanswered > 0 {
		m.text += "; " + whole(unanswered) + " requests got neither"
	}
	return m.of(l)
}

// judgeRecovery finds the second from which all later seconds are calm. It ignores the last second, in which the run ends.
func judgeRecovery(l load, fall, end time.Duration) measurement {
	series, first, last := l.Main().Series, int(fall/time.Second), int(end/time.Second)-1
	from, calm := last, float64(codeP99)
	if l.Profile == "booth" {
		calm = report.Usual(l.Profile).Response["tests"]
	}
	for from > first && from <= len(series) && series[from-1].Calm(calm) {
		from--
	}
	if from == last {
		return measurement{verdict: missed, value: math.Inf(1), text: fmt.Sprintf("normal not within %d s", last-first)}.of(l)
	}
	took := float64(from - first)
	return measurement{verdict: heldIf(recovery.meets(took)), value: took, text: "normal after " + whole(took) + " s"}.of(l)
}
