package loadtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/release"
	"qianma/loadtest/client"
	"qianma/loadtest/console"
	"qianma/loadtest/cost"
	"qianma/loadtest/drive"
	"qianma/loadtest/hist"
	"qianma/loadtest/ledger"
	"qianma/loadtest/population"
	"qianma/loadtest/profiles"
	"qianma/loadtest/province"
	"qianma/loadtest/report"
)

// System is what a run loads: how to reach it and how to meter it.
type System struct {
	Name     string
	Carriers []string
	// Open makes a target. The run and the read-back each open their own.
	Open      func(run string) (drive.Target, error)
	Processes cost.Source         // nil: cannot be metered
	Endpoints *province.Endpoints // nil: the system has no watermarks
	Settings  map[string]any      // to be printed with the result
	Notes     []string
}

// Options configures a run.
type Options struct {
	profiles.Settings
	System   System
	Drive    drive.Config
	Out      string // directory for result.json, report.html, ledger; empty: nothing is kept
	ReadBack int    // people to read back afterwards; 0: all; below 0: none
	Settle   time.Duration
	Absent   time.Duration // how long a carrier may leave everything unanswered while it is read back; 0: absentMost
	// Rest, if not nil, is called between the load and the read-back, which also loads the
	// machine. It must return when ctx ends.
	Rest       func(ctx context.Context)
	Objectives report.Objectives
	Part       uint64 // of Parts generators
	Parts      uint64
	Start      time.Time         // common start of several generators; zero: now
	TubeBase   uint64            // common to several generators; 0: from Start
	Unmetered  bool              // another process meters the system
	Shared     bool              // others write to the system too, so its fact count and backlog say nothing about this run
	Command    string            // the command line, to be printed with the result; may be empty
	Live       func(View)        // called once a second, may be nil
	Say        func(text string) // prints a progress message, may be nil

	// The following may be nil.
	Begun    func(start time.Time)           // called before the first arrival, with the zero of the run's clock
	Until    <-chan struct{}                 // closing it ends the plan early, and the run stays valid
	Ease     <-chan float64                  // a value multiplies the rate of the main stream from then on
	Wrap     func(drive.Target) drive.Target // stands between the driver and the load's target
	Progress func(share float64)             // see Reading
}

// View is a snapshot of a run in progress.
type View struct {
	Second  int
	Streams []*drive.Stream
	Moment  report.Moment
	Open    int
	Visible hist.Summary
	Late    int64

	Carriers []string
	Length   time.Duration // of the plan; 0: the run lasts as long as it takes
}

// Run makes one load run and audits it. If the files cannot be saved, it returns both the result and an error.
func Run(ctx context.Context, o Options) (*report.Result, *ledger.Ledger, error) {
	r, err := prepare(o)
	if err != nil {
		return nil, nil, err
	}
	res, err := r.load(ctx)
	if err != nil {
		return nil, nil, err
	}
	unread := r.check(ctx, res) // the report is useful even if the read-back fails
	res.Headline()
	judge(res, o.Objectives)
	return res, r.profile.Ledger, errors.Join(r.saveErr, unread, r.publish(res))
}

// run is the state of a run in progress.
type run struct {
	o       Options
	start   time.Time
	name    string // begins every idempotency key of the run
	driver  *drive.Driver
	target  drive.Target
	profile *profiles.Profile
	watch   *observer
	machine report.Machine
	halted  bool
	stopped []string // why a guard halted the run
	saveErr error    // why the ledger was not saved; with a full disk, the figures are still reported
}

// surgePatience is how long phones and booths keep trying in a surge: the timeout of one request. If they waited for half
// a minute, their backlog would last long after the surge, and no system that serves everybody could recover sooner.
const surgePatience = 5 * time.Second

func prepare(o Options) (*run, error) {
	now := time.Now()
	if !o.Start.IsZero() {
		now = o.Start
	}
	if o.Draw == 0 {
		o.Draw = newDraw(o.Seed, uint64(now.UnixMicro()))
	}
	r := &run{o: o}
	base := o.TubeBase
	if base == 0 {
		base = population.TubeBase(now)
	}
	r.name = "load-" + strconv.FormatUint(o.Seed, 36) + "-" + strconv.FormatInt(now.UnixMicro(), 36)
	target, err := o.System.Open(r.name)
	if err != nil {
		return nil, err
	}
	cfg := o.Drive
	cfg.Warm = o.Warm
	// In the overload profiles a refusal is final. In the others, a refused request is retried.
	cfg.KeepRefused = cfg.KeepRefused || (o.Profile != "surge" && o.Profile != "midnight")
	if o.Profile == "surge" && cfg.Patience == 0 {
		cfg.Patience = surgePatience
	}
	cfg.Tick, cfg.Carriers = r.tick, len(o.System.Carriers)
	driven := target
	if o.Wrap != nil {
		driven = o.Wrap(target)
	}
	r.target, r.driver = target, drive.New(cfg, driven)
	head := ledger.Head{Synthetic: true, Run: r.name, Start: now, Seed: o.Seed, People: o.People.N, TubeBase: base,
		Stride: max(1, o.Parts), Part: o.Part, Carriers: o.System.Carriers}
	if r.profile, err = profiles.Build(o.Settings, r.driver, len(o.System.Carriers), head); err == nil && o.Out != "" {
		err = os.MkdirAll(o.Out, 0o755)
	}
	if err != nil {
		return nil, errors.Join(err, target.Close())
	}
	return r, nil
}

// newDraw returns a seed for the order of people, for a run without --draw. It has 32 bits,
// because a program that reads the report may store every number as a float.
func newDraw(seed, run uint64) uint64 { return max(1, population.Mix(seed, run)>>32) }

// load runs the schedule to its end, saves the ledger, which cannot be recreated, and records the resource usage.
func (r *run) load(ctx context.Context) (*report.Result, error) {
	defer r.target.Close()
	if err := r.prepareDevices(ctx); err != nil {
		return nil, err
	}
	r.machine = report.ThisMachine(r.o.Out)
	meter, err := cost.Begin(r.source())
	if err != nil {
		return nil, fmt.Errorf("cannot meter the processes: %w", err)
	}
	r.watch = observe(meter, r.o.System.Endpoints, r.o.System.Carriers)
	defer r.watch.Close()
	books := r.startFactCount(ctx)
	driven := r.drive(ctx)
	r.saveErr = r.saveLedger()
	if driven != nil {
		return nil, errors.Join(driven, r.saveErr)
	}
	r.watch.Close()
	b := measureCost(meter)
	if books != nil && !r.halted {
		b.settle(ctx, r.watch, meter)
	}
	b.facts = books.close(context.WithoutCancel(ctx), r)
	return r.result(b), nil
}

// drive runs the driver on its own thread. So that the system under load cannot starve the generator, it raises the
// priority of all threads where real-time scheduling is permitted, and otherwise tries to raise this thread's alone.
func (r *run) drive(ctx context.Context) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	how, restore := raisePriority()
	defer restore()
	r.machine.Generator = how
	r.start = r.o.Start
	if r.start.IsZero() {
		r.start = time.Now()
	}
	// Times on the wire are in milliseconds, so the start must be a whole millisecond.
	r.start = r.start.Truncate(time.Millisecond)
	r.profile.Begin(r.start)
	if r.o.Begun != nil {
		r.o.Begun(r.start)
	}
	err := r.driver.Run(ctx, r.start, r.profile.Flush)
	r.halted, r.stopped = ctx.Err() != nil, stopReason(ctx)
	return err
}

// addSpareProcs raises GOMAXPROCS. Without spare processors, threads that the kernel has preempted can hold
// them all, and the driver must wait for a processor whenever it returns from a system call.
func addSpareProcs() (restore func()) {
	before := runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + 6)
	return func() { runtime.GOMAXPROCS(before) }
}

func (r *run) tick(second int) {
	select {
	case <-r.o.Until:
		r.driver.EndPlans()
	case by := <-r.o.Ease:
		r.profile.Main.Times.ScaleRest(by)
	default:
	}
	if r.o.Live == nil {
		return
	}
	v := View{Second: second, Streams: r.driver.Streams(), Open: r.driver.Open(), Visible: r.profile.Visible.Summary(),
		Late: r.driver.Pace.Late, Carriers: r.o.System.Carriers}
	v.Moment, _ = r.watch.seen()
	if !loadsEverybody(r.o.Profile) {
		v.Length = r.profile.Main.Plan.Duration()
	}
	r.o.Live(v)
}

func (r *run) source() cost.Source {
	if r.o.Unmetered {
		return cost.With(nil, cost.Self())
	}
	return cost.With(r.o.System.Processes, cost.Self())
}

func (r *run) result(b *runCost) *report.Result {
	o := r.o
	_, moments := r.watch.seen()
	took := max(r.profile.Main.Plan.Duration(), r.driver.Ended())
	if o.Drive.Closed > 0 || r.halted {
		took = r.driver.Ended() // a closed loop has no plan, and a halted run did not finish its plan
	}
	res := &report.Result{
		Profile: o.Profile, Target: o.System.Name, Start: r.start, Carriers: o.System.Carriers,
		DurationS: took.Seconds(), Closed: o.Drive.Closed > 0, WarmS: o.Warm.Seconds(), Settings: r.settings(),
		Machine: r.machine, Commit: report.Commit(), Version: release.Number, Parts: 1,
		Roles: b.roles, Settled: b.settled, SettledS: b.settledS, BusyCPU: b.busy, Facts: b.facts, Seconds: moments,
		Visible: r.profile.Visible, Unseen: r.profile.Unseen,
		Late: r.driver.Pace.Late, Lag: r.driver.Pace.Lag,
		Notes: slices.Concat(o.System.Notes, r.watch.notes, b.notes),
	}
	for _, s := range r.driver.Streams() {
		sum := report.Sum(s, took)
		if res.Closed {
			sum.OfferedPerS = sum.AchievedPerS // the answers set the pace: nothing else was offered
		}
		res.Streams = append(res.Streams, sum)
		res.Gaps(s)
	}
	if o.Profile == "surge" {
		res.Surge = r.surge()
	}
	if target, ok := r.target.(*province.Target); ok {
		res.Requests = target.Requests()
	}
	r.validate(res)
	res.Headline()
	if note := busyNote(res); note != "" && !o.Unmetered {
		res.Notes = append(res.Notes, note)
	}
	return res
}

// outsideShare is the share of the machine's CPU that other processes may use before the report mentions it.
const outsideShare = .05

// busyNote returns a note if unrelated processes used much of the machine's CPU.
func busyNote(res *report.Result) string {
	if res.OthersShare() < outsideShare {
		return ""
	}
	return fmt.Sprintf("%.0f%% of the machine's processor time went to processes that are no part of this run", 100*res.OthersShare())
}

// invalidShare is the share of arrivals that the generator may start late. Above it, the
// figures describe the generator rather than the system.
const invalidShare = .01

// interrupted is the reason given for a run that is invalid because it was stopped early.
const interrupted = "the run was interrupted"

// judge checks a result against the objectives. It skips the visibility objective for an interrupted run,
// whose samples are biased: they include only tests that became visible quickly or were already late.
func judge(res *report.Result, o report.Objectives) {
	cut := o.Visible > 0 && slices.Contains(res.Invalid, interrupted)
	if cut {
		o.Visible = 0
	}
	res.Judge(o)
	if cut {
		res.NotMeasured = append(res.NotMeasured, res.Elsewhere()+" p99 ms ("+interrupted+")")
	}
}

func (r *run) validate(res *report.Result) {
	pace := r.driver.Pace
	if share := float64(pace.Late) / float64(max(1, pace.Arrivals)); share > invalidShare {
		res.Invalid = append(res.Invalid, fmt.Sprintf("the generator is saturated: it took up %.1f%% of the arrivals more than %v late", 100*share, drive.Tolerance))
	}
	if r.halted {
		res.Invalid = append(append(res.Invalid, interrupted), r.stopped...)
	}
	if pace.Arrivals == 0 {
		res.Invalid = append(res.Invalid, "nothing arrived")
	}
	res.Valid = len(res.Invalid) == 0
}

func (r *run) settings() map[string]any {
	s, cfg := r.profile.Settings, r.driver.Config()
	out := map[string]any{
		"rate": s.Rate, "displays_per_s": s.Displays, "plan": s.Plan.Scale(float64(max(1, r.o.Parts))).String(), "wave_s": s.Wave.Seconds(), "duration_s": r.profile.Main.Plan.Duration().Seconds(), "people": s.People.N, "seed": s.Seed, "draw": s.Draw,
		"split": s.Split, "poisson": s.Poisson, "booths": s.Booths, "batch": s.Batch, "positive": s.Positive,
		"zipf": s.Skew, "cold": s.Cold, "roam": s.Roam, "pools": s.Mix, "watches_per_s": s.Watches, "run": r.name, "ledger": r.profile.Ledger != nil, "warm_s": s.Warm.Seconds(),
		"quantum_ms": hist.Millis(cfg.Quantum), "patience_s": cfg.Patience.Seconds(), "tries": cfg.Tries, "closed": cfg.Closed,
		"shared": r.o.Shared, "generators": max(1, r.o.Parts),
	}
	if s.HoldBack > 0 {
		out["hold_back"] = s.HoldBack
	}
	if r.o.Command != "" {
		out["command"] = r.o.Command
	}
	for k, v := range r.o.System.Settings {
		out[k] = v
	}
	return out
}

// check reads back the ledger.
func (r *run) check(ctx context.Context, res *report.Result) error {
	l := r.profile.Ledger
	if l == nil || r.o.ReadBack < 0 {
		return nil
	}
	if r.halted {
		noteInterrupted(res, r.o.Out)
		return nil
	}
	if r.o.Rest != nil {
		r.o.Rest(ctx)
	}
	r.say("reading back %s tests at %s", console.Count(l.Count()[ledger.Acked]), strings.Join(l.Head.Carriers, " and "))
	how := Reading{Sample: r.o.ReadBack, Settle: r.o.Settle, Absent: r.o.Absent, Say: r.o.Say, Progress: r.o.Progress}
	return noteUnread(Check(ctx, r.o.System, l, how, res), res, r.o.Out)
}

// noteUnread records in the result that the ledger could not be read back. A carrier that does not
// answer is not the run's fault, so that case is only noted in the report and returns no error.
func noteUnread(err error, res *report.Result, out string) error {
	if err == nil {
		return nil
	}
	if out != "" {
		err = fmt.Errorf("%w; %s", err, checkLaterHint(out))
	}
	res.Notes = append(res.Notes, "the ledger was not read back: "+err.Error())
	var silent *Silent
	if errors.As(err, &silent) {
		return nil
	}
	return err
}

// checkLaterHint returns a hint on how to read back a saved ledger.
func checkLaterHint(out string) string { return "qianma load check " + out + " reads it back later" }

// noteInterrupted records in the result where the ledger of an interrupted run is.
func noteInterrupted(res *report.Result, out string) {
	if out != "" {
		res.Notes = append(res.Notes, "the run was interrupted and its ledger not read back: "+checkLaterHint(out))
	}
}

// Check reads a ledger back and writes what it found into the result.
func Check(ctx context.Context, s System, l *ledger.Ledger, how Reading, res *report.Result) error {
	target, err := s.Open(l.Head.Run)
	if err != nil {
		return err
	}
	defer target.Close()
	rep, notes, err := ReadBack(ctx, target, l, how)
	if err != nil {
		return err
	}
	res.Ledger, res.Notes = &rep, append(res.Notes, notes...)
	return nil
}

// saveLedger writes the ledger to the disk.
func (r *run) saveLedger() error {
	if r.o.Out == "" || r.profile.Ledger == nil {
		return nil
	}
	return r.profile.Ledger.Save(filepath.Join(r.o.Out, "ledger"))
}

func (r *run) publish(res *report.Result) error {
	if r.o.Out == "" {
		return nil
	}
	return Publish(res, r.o.Out)
}

// Publish writes result.json and report.html into a directory.
func Publish(res *report.Result, out string) error {
	if err := res.Save(filepath.Join(out, "result.json")); err != nil {
		return err
	}
	return res.SaveHTML(filepath.Join(out, "report.html"))
}

func (r *run) say(format string, args ...any) {
	if r.o.Say != nil {
		r.o.Say(fmt.Sprintf(format, args...))
	}
}

// Province is a running province as a system to load.
func Province(e *province.Endpoints, carriers []string, cfg province.Config) (System, error) {
	picked, err := e.Pick(carriers)
	if err != nil {
		return System{}, err
	}
	cfg.Endpoints, cfg.Carriers = e, picked
	s := System{Name: "qianma", Carriers: picked, Endpoints: e}
	if cfg.Hasher, err = e.Hasher(); err != nil {
		cfg.Hasher = nil
		s.Notes = append(s.Notes, "the person key is not readable here: people are resolved over HTTP, batches are NDJSON")
	}
	if _, err := os.Stat(filepath.Join(e.Data, "control.sock")); err == nil {
		s.Processes = cost.Every(3*time.Second, cost.Supervisor(e.Data))
	} else {
		s.Notes = append(s.Notes, "no supervisor on this machine: the system's own cost was not measured")
	}
	s.Settings = map[string]any{"ack": cfg.Ack, "format": cfg.Format, "connections_per_node": cmp.Or(cfg.Client.PerNode, client.UsualPerNode), "spread": cfg.Client.Spread,
		"gather_ms": hist.Millis(cfg.Client.Gather), "timeout_s": cmp.Or(cfg.Client.Timeout, client.UsualTimeout).Seconds()}
	if cfg.Scheme != "" {
		s.Settings["scheme"] = cfg.Scheme
	}
	if cfg.Pages {
		s.Settings["pages"] = true
	}
	if cfg.Client.Reconnect {
		s.Settings["reconnect"] = true
	}
	s.Open = func(name string) (drive.Target, error) {
		c := cfg
		c.Run = name
		t, err := province.Open(c)
		if err != nil {
			return nil, err
		}
		return t, nil
	}
	return s, nil
}
