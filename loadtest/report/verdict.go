package report

import (
	"fmt"
	"slices"
	"strings"

	"qianma/loadtest/drive"
	"qianma/loadtest/hist"
)

// Objectives are the limits that a run must meet. A zero field is not checked, except Failures.
type Objectives struct {
	Response map[string]float64 `json:"response_p99_ms"` // by stream
	Visible  float64            `json:"visible_p99_ms"`
	Achieved float64            `json:"achieved_share"` // share acknowledged within half a second of the last arrival
	Failures float64            `json:"failed_share"`   // share of the requests that are failed, unknown or dropped; below 0: any
	CPU      float64            `json:"cpu_us_per_op"`
	Recovery float64            `json:"recovery_s"`
	Refusal  float64            `json:"refusal_p99_ms"`
	Goodput  float64            `json:"goodput_per_s"` // at the peak of a surge
	// Found is the share of successful displays that must show a test. An answer for an unknown
	// person costs less than a real code, so a run with unknown people is not representative.
	Found float64 `json:"found_share"`
	// Old is the share of successful displays that may be stale. It applies only if no achieved rate is judged.
	Old float64 `json:"old_share,omitempty"`
}

// Usual returns a profile's default objectives.
func Usual(profile string) Objectives {
	o := Objectives{Achieved: .99, Response: map[string]float64{}}
	switch profile {
	case "scan", "batch", "day", "booth":
		o.Response["tests"], o.Response["displays"], o.Visible = 250, 20, 1000
	case "display", "verify":
		o.Response["displays"], o.Response["verifications"] = 20, 20
		if profile == "display" {
			o.Found, o.Old = .5, .01
		}
	case "phone":
		o.Response["openings"], o.Found, o.Old = 100, .5, .01
	case "gate":
		o.Response["verifications"] = 100
	case "surge":
		// Any number of refusals is allowed, but they must be prompt and carry Retry-After.
		o = Objectives{Failures: -1, Recovery: 5, Refusal: 2000, Response: map[string]float64{}}
	case "midnight":
		// A province has no capacity for everybody at once. Users may wait, but not so long that
		// they assume a failure: 1 s.
		o.Achieved, o.Response["displays"], o.Found, o.Old = 0, 1000, .5, .01
	case "preload", "signin":
		o.Achieved = 0
	}
	return o
}

// Text describes the objectives that apply to the given streams.
func (o Objectives) Text(streams []string) string {
	var out []string
	say := func(set float64, format string, args ...any) {
		if set > 0 {
			out = append(out, fmt.Sprintf(format, args...))
		}
	}
	for _, name := range streams {
		say(o.Response[name], "%s p99 %s ms", name, number(o.Response[name]))
	}
	say(o.Visible, "visible p99 %s ms", number(o.Visible))
	say(o.Achieved, "%s%% acknowledged in time", number(100*o.Achieved))
	switch {
	case o.Failures == 0:
		out = append(out, "none failed")
	case o.Failures > 0:
		say(o.Failures, "%s%% failed at most", number(100*o.Failures))
	}
	say(o.Found, "%s%% of the displays show a test (load the people first)", number(100*o.Found))
	if o.Achieved == 0 {
		say(o.Old, "%s%% of the codes old at most", number(100*o.Old))
	}
	say(o.Recovery, "as before after %s s", number(o.Recovery))
	say(o.Refusal, "refusals p99 %s ms, every code and binding served or refused", number(o.Refusal))
	return strings.Join(out, ", ")
}

// Check is one objective and how it went.
type Check struct {
	What string  `json:"what"`
	Want float64 `json:"want"`
	Got  float64 `json:"got"`
	Held bool    `json:"held"`
}

// Judge checks the result against the objectives. An objective that was not measured is
// listed in NotMeasured, and is neither held nor missed.
func (r *Result) Judge(o Objectives) {
	r.Checks, r.NotMeasured = nil, []string{}
	r.Notes = slices.DeleteFunc(r.Notes, func(n string) bool { return strings.HasPrefix(n, fewNote) }) // drop earlier notes
	for i := range r.Streams {
		r.judgeStream(o, &r.Streams[i])
	}
	if o.Visible > 0 {
		r.checkLatency(r.visibleCheck(), r.VisibleMS, o.Visible, "no test was watched")
	}
	if hasFewSamples(r.VisibleMS) && !r.Closed {
		r.Notes = append(r.Notes, fmt.Sprintf("%s%s: %s", fewNote, Several(r.VisibleMS.Count, "watched test"), r.Elsewhere()))
	}
	switch {
	case o.CPU > 0 && r.CPUPerOp < 0:
		r.unmeasured("CPU per operation", "the processes could not be metered, or nothing was done")
	case o.CPU > 0:
		r.checkAtMost("CPU µs per operation", r.CPUPerOp, o.CPU)
	}
	if o.Found > 0 {
		r.judgeFound(o.Found)
	}
	if o.Old > 0 && (o.Achieved == 0 || r.Closed) { // else old codes count against what was achieved
		r.judgeOld(o.Old)
	}
	if r.Surge != nil {
		r.judgeSurge(o)
	}
	r.judgeLedger()
}

// judgeFound checks the share of codes that showed a test, for runs that only read people who were loaded earlier.
func (r *Result) judgeFound(want float64) {
	_, got := r.displayShare(func(t *drive.Tally) int64 { return t.Found })
	if got < 0 {
		r.unmeasured("share of the displays that showed a test", "nothing was answered well")
		return
	}
	what := fmt.Sprintf("share of the displays that showed a test (load the people first: qianma load preload --people %s)", setting(r, "people"))
	r.Checks = append(r.Checks, Check{what, want, got, got >= want})
}

func (r *Result) judgeOld(want float64) {
	if _, old := r.displayShare(func(t *drive.Tally) int64 { return t.Stale }); old >= 0 {
		r.checkAtMost("share of the codes that were old", old, want)
	}
}

func (r *Result) checkAtMost(what string, got, want float64) {
	r.Checks = append(r.Checks, Check{what, want, got, got <= want})
}

func (r *Result) unmeasured(what, why string) {
	r.NotMeasured = append(r.NotMeasured, what+" ("+why+")")
}

// checkLatency checks a p99 against its objective, unless the run is closed-loop or has no samples.
func (r *Result) checkLatency(what string, got hist.Summary, want float64, ifNone string) {
	switch {
	case r.Closed:
		r.unmeasured(what, "closed: each answer paced the next request")
	case got.Count == 0:
		r.unmeasured(what, ifNone)
	default:
		r.checkAtMost(what, got.P99, want)
	}
}

const (
	fewResponses = 1000
	fewNote      = "p99 of only "
	inTimeCheck  = " acknowledged in time, share"
)

func (r *Result) judgeStream(o Objectives, s *Stream) {
	if hasFewSamples(s.ResponseMS) && !r.Closed {
		r.Notes = append(r.Notes, fmt.Sprintf("%s%s: %s (%s)", fewNote, Several(s.ResponseMS.Count, "response"), s.Name, s.Slowest))
	}
	if want := o.Response[s.Name]; want > 0 {
		r.checkLatency(responseCheck(s), s.ResponseMS, want, "nothing was answered well")
	}
	if o.Achieved > 0 && !r.Closed {
		got := float64(max(0, s.InTime-s.stale())) / float64(max(1, s.Units.Asked))
		r.Checks = append(r.Checks, Check{s.Name + inTimeCheck, o.Achieved, got, got >= o.Achieved})
	}
	if o.Failures >= 0 {
		u := s.Units
		r.checkAtMost(s.Name+" failed, unknown or dropped share", float64(u.Failed+u.Unknown+u.Dropped)/float64(max(1, u.Asked)), o.Failures)
	}
}

// judgeLedger lists the ledger checks that were not made. Code evaluates the others.
func (r *Result) judgeLedger() {
	if r.Settings["ledger"] != true {
		return // nothing was written
	}
	switch l := r.Ledger; {
	case l == nil:
		r.unmeasured("lost, wrong, repeated", "the ledger was not read back")
	case !l.RepeatedChecked && l.Acked > 0:
		r.unmeasured("repeated", "no tube could be counted")
	}
	if f := r.Facts; f != nil && f.Unmeasured != "" {
		r.unmeasured("facts committed", f.Unmeasured)
	}
}

// Elsewhere names where a watched test had to become visible.
func (r *Result) Elsewhere() string {
	if len(r.Carriers) == 1 {
		return "visible at the one carrier there is"
	}
	return "visible at the other carrier"
}

func (r *Result) judgeSurge(o Objectives) {
	if o.Goodput <= 0 {
		r.unmeasured("goodput at the height", "it is not judged, because no --min-goodput was given")
	} else {
		got := r.Surge.GoodputPerS
		r.Checks = append(r.Checks, Check{"goodput per s", o.Goodput, got, got >= o.Goodput})
	}
	if o.Recovery > 0 {
		got := r.Surge.RecoveryS
		r.Checks = append(r.Checks, Check{"recovery s", o.Recovery, got, got >= 0 && got <= o.Recovery})
	}
	if o.Refusal > 0 && r.Surge.RefusalMS.Count > 0 {
		r.checkAtMost("refusal p99 ms", r.Surge.RefusalMS.P99, o.Refusal)
		r.checkAtMost("refusals without Retry-After", float64(r.Surge.WithoutHint), 0)
	}
	r.checkAtMost("displays neither served nor refused", float64(r.Surge.DisplayUnserved-r.Surge.DisplayRefused), 0)
	r.checkAtMost("bindings neither served nor refused", float64(r.Surge.BindingUnserved-r.Surge.BindingRefused), 0)
}

// The exit codes of a run.
const (
	Held        = 0
	Missed      = 1
	LedgerBroke = 2
	InvalidRun  = 3
)

// Code returns the run's exit code. A broken ledger takes precedence: it is a real fault
// even if the generator fell behind.
func (r *Result) Code() int {
	switch {
	case r.Lost+r.Wrong+r.Repeated > 0, r.Facts.Excess() > 0:
		return LedgerBroke
	case !r.Valid:
		return InvalidRun
	}
	for _, c := range r.Checks {
		if !c.Held {
			return Missed
		}
	}
	return Held
}

var verdictWords = [...]string{"objectives held", "objectives missed", "LEDGER BROKEN", "INVALID RUN"}

// Verdict returns the exit code in words.
func (r *Result) Verdict() string { return verdictWords[r.Code()] }

// Why is the verdict with what decided it.
func (r *Result) Why() string {
	var b strings.Builder
	b.WriteString(r.Verdict())
	for _, c := range r.Checks {
		if !c.Held {
			fmt.Fprintf(&b, "; %s %s, wanted %s", c.What, number(c.Got), number(c.Want))
		}
	}
	for _, why := range r.Invalid {
		fmt.Fprintf(&b, "; %s", why)
	}
	return b.String()
}

// Text is the report with its verdict in one line, for scripts.
func (r *Result) Text(verbose bool) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n%s: %s", r.headline(), r.Profile, r.Why())
	if len(r.NotMeasured) > 0 {
		fmt.Fprintf(&b, "; not measured: %s", strings.Join(r.NotMeasured, ", "))
	}
	b.WriteByte('\n')
	return b.String() + r.findings(verbose)
}

func (r *Result) headline() string {
	text := number(r.AchievedPerS) + " " + r.Unit + "/s"
	for _, h := range r.heads() {
		text += "   " + h.String()
	}
	return fmt.Sprintf("%s   tries beyond the first %s, refused %s", text, count(r.Retries), count(r.Refusals))
}

// findings returns the text that follows the verdict.
func (r *Result) findings(verbose bool) string {
	var b strings.Builder
	if r.Closed {
		b.WriteString("closed: each answer paced the next request, so the latencies are not those of an open system\n")
	}
	if r.WarmS > 0 {
		fmt.Fprintf(&b, "percentiles are without the first %s s\n", number(r.WarmS))
	}
	if l := r.Ledger; l != nil {
		fmt.Fprintln(&b, l.Text(r.Carriers))
	}
	r.shownText(&b)
	r.pagesText(&b)
	if f := r.Facts; f != nil {
		fmt.Fprintf(&b, "facts: %s\n", f.Text())
	}
	if verbose {
		if len(r.WriteGaps) > 0 {
			g := r.WriteGaps[0]
			fmt.Fprintf(&b, "longest write gap %s ms, of the clients of %s, %s s after the start\n", number(g.MS), g.Carrier, number(g.FromS))
		}
		r.details(&b)
	}
	return b.String()
}

func (r *Result) shownText(b *strings.Builder) {
	if r.FoundShare >= 0 {
		fmt.Fprintf(b, "of the displays %s showed a test, %s said that it was old\n", percent(r.FoundShare), percent(r.StaleShare))
	}
	if s := r.Surge; s != nil {
		fmt.Fprintf(b, "at the height %s were done\n", s.heightText())
		fmt.Fprintf(b, "never served in the crowd's patience: %s displays, %s bindings; %s displays got only an old code\n",
			count(s.DisplayUnserved), count(s.BindingUnserved), count(s.DisplayOld))
	}
}

// heightText describes each stream's throughput at the peak of the surge.
func (s *Surge) heightText() string {
	var out []string
	for _, name := range sorted(s.HeightPerS) {
		out = append(out, number(s.HeightPerS[name])+" "+name+"/s")
	}
	return strings.Join(out, ", ")
}

// Text compares the committed facts with the acknowledged facts.
func (f *Facts) Text() string {
	if f.Unmeasured != "" {
		return "not measured: " + f.Unmeasured
	}
	text := fmt.Sprintf("acknowledged %s, committed by all origins %s", count(f.Acknowledged), count(f.Committed))
	if f.Excused > 0 {
		text += fmt.Sprintf(", of which %s may be beyond that (unknown, or tried at another carrier too)", count(f.Excused))
	}
	if n := f.Excess(); n > 0 {
		text += fmt.Sprintf("; %s that nobody sent", count(n))
	}
	return text
}

func (r *Result) details(b *strings.Builder) {
	for i := range r.Streams {
		s := &r.Streams[i]
		u := s.Units
		fmt.Fprintf(b, "\n%s: offered %s/s, achieved %s/s; sent %s, acked %s, failed %s, unknown %s, dropped %s\n", s.Name,
			number(s.OfferedPerS), number(s.AchievedPerS), count(u.Sent), count(u.Acked), count(u.Failed), count(u.Unknown), count(u.Dropped))
		writePercentiles(b, "response", s.ResponseMS)
		if len(s.ByKind) > 1 {
			for _, kind := range sorted(s.ByKind) {
				writePercentiles(b, kind, s.ByKind[kind])
			}
		}
		writePercentiles(b, "service", s.ServiceMS)
		codes(b, s)
	}
	if v := r.VisibleMS; v.Count > 0 {
		writePercentiles(b, "visible", v)
	}
	writePercentiles(b, "lag", r.LagMS)
	if s := r.Surge; s != nil {
		fmt.Fprintf(b, "  surge      refusals p50 %s p99 %s ms; recovered after %s s\n", number(p50.of(s.RefusalMS)), number(p99.of(s.RefusalMS)), number(s.RecoveryS))
	}
	fmt.Fprintf(b, "\n%-12s %10s %12s %12s %12s\n", "role", "CPU s", "CPU µs/op", "written MiB", "peak MiB")
	for _, u := range r.Roles {
		fmt.Fprintf(b, "%-12s %10s %12s %12s %12s\n", u.Role, number(u.CPU), number(r.CPUOf(u)), mib(u.Written), mib(u.PeakRSS))
	}
	fmt.Fprintf(b, "all %s CPU µs/op, %s bytes written/op, generator %s of it; the machine was busy for %s s of %s\n",
		number(r.CPUPerOp), number(r.DiskPerOp), percent(r.GeneratorShare), number(r.BusyCPU), number(r.DurationS*float64(r.Machine.Cores)))
	fmt.Fprintf(b, "%s\n", r.SettledText())
	fmt.Fprintf(b, "%s, %d cores, %s MiB, Linux %s, fsync %s µs, load %s; generator %s; %s, %s\n",
		r.Machine.CPU, r.Machine.Cores, count(r.Machine.MemoryMiB), r.Machine.Kernel, number(r.Machine.FsyncUS), number(r.Machine.Load1), r.Machine.Generator, r.Machine.Go, Build(r.Version, r.Commit))
	for _, n := range r.Notes {
		fmt.Fprintf(b, "note: %s\n", n)
	}
}

// SettledText describes the CPU cost including the backlog at the last answer.
func (r *Result) SettledText() string {
	switch {
	case len(r.Settled) == 0:
		return "what was still owed when the last answer came was not measured"
	case r.SettledS < 0:
		return fmt.Sprintf("%s CPU µs/op with what was worked off after the last answer; some replica was still behind when the waiting ended", number(r.CPUPerOpSettled))
	}
	return fmt.Sprintf("%s CPU µs/op with what was worked off in the %s s after the last answer until no replica was behind", number(r.CPUPerOpSettled), number(r.SettledS))
}

func codes(b *strings.Builder, s *Stream) {
	all := map[string]int64{}
	for _, t := range s.Kinds {
		for c, n := range t.Codes {
			all[c] += n
		}
	}
	for _, c := range sorted(all) {
		fmt.Fprintf(b, "  %-10s %s\n", count(all[c]), c)
	}
	if n := s.Count(func(t *drive.Tally) int64 { return t.Retries }); n > 0 {
		fmt.Fprintf(b, "  %-10s tries beyond the first\n", count(n))
	}
}
