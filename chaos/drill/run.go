package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"qianma/chaos/agent"
	"qianma/chaos/check"
	"qianma/chaos/fault"
	"qianma/chaos/model"
	"qianma/chaos/report"
	"qianma/chaos/traffic"
	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/exercise"
	"qianma/internal/admin"
	"qianma/loadtest/console"
	"qianma/loadtest/ledger"
)

// Options configures one run of a drill.
type Options struct {
	Data   string
	Seed   uint64
	Out    string   // directory of the report; empty: a new one under the province's
	Agent  []string // command that starts a fault agent
	Alerts []string // command that lists the alerts as JSON
	Say    func(format string, args ...any)
	Again  string // the command that repeats the run; empty: qianma drill run
	// Temporary says that the province is deleted afterwards, so the drill need not withdraw its lists.
	Temporary bool

	// These may be nil, and may be called from several goroutines at once.
	Reached func(stage Stage, step int) // step is 0 at a stage of the whole drill
	Live    func(Progress)              // once a second while traffic flows
	Reading func(share float64)         // while the tests are read back
}

// Timeouts of a drill's waits.
const (
	steadyMax   = 3 * time.Minute  // for the province to be healthy before the drill
	settleLost  = time.Minute      // for missing tests to appear in the read-back
	settlePaced = 10 * time.Second // the same in a paced drill, which a user is watching
	catchUpMax  = time.Minute      // for the replicas after a step of a paced drill
	electionMax = time.Minute      // for a step's target to have a leader
)

// Run runs a drill and returns its report. A refused drill also has a report, which says why. The report is nil only if
// the province or its drill directory could not be opened.
func (d *Drill) Run(ctx context.Context, o Options) (*report.Report, error) {
	w, err := admin.Open(o.Data)
	if err != nil {
		return nil, err
	}
	defer w.Close()
	home := agent.At(w.Data)
	if err := home.Make(); err != nil {
		return nil, err
	}
	d = d.Drawn(o.Seed, w.Topology.Carriers)
	r := &run{
		Drill: d, o: o, w: w, home: home, id: fmt.Sprintf("%s%d", agent.RulePrefix, time.Now().UnixMilli()),
		rep: &report.Report{Name: d.Name, Says: d.Says, Row: d.Row, Seed: o.Seed, Start: time.Now(), Objectives: d.Objectives,
			MustFail: d.MustFail, UndoVerified: true, ConvergedMS: -1,
			Again: cmp.Or(o.Again, fmt.Sprintf("qianma drill run %s --seed %d --data %s", d.Name, o.Seed, w.Data))},
	}
	if r.o.Out == "" {
		r.o.Out = filepath.Join(home.Reports(), fmt.Sprintf("%s-%s", time.Now().UTC().Format("20060102-150405"), d.Name))
	}
	if o.Say == nil {
		r.o.Say = func(string, ...any) {}
	}
	if err := r.prepare(ctx); err != nil {
		r.rep.Verdict, r.rep.Why = report.Refused, []string{err.Error()}
		return r.rep, r.rep.Save(r.o.Out)
	}
	defer r.lock.Close()
	defer exercise.Announce(w.Data, exercise.Drill, d.Name)()
	if err := r.execute(ctx); err != nil {
		r.rep.Why = append(r.rep.Why, err.Error())
	}
	if !o.Temporary {
		if err := traffic.WithdrawLists(context.WithoutCancel(ctx), w.Topology, &access.Passes{Data: w.Data}); err != nil {
			r.rep.Notes = append(r.rep.Notes, err.Error()+"; the next drill withdraws what is left")
		}
	}
	r.rep.Judge()
	return r.rep, errors.Join(r.rep.Save(r.o.Out), r.saveHistory())
}

// run is one run of a drill.
type run struct {
	*Drill
	o    Options
	w    *admin.World
	home agent.Home
	id   string
	lock *lock
	rep  *report.Report

	h      *model.History
	watch  *traffic.Watch
	before map[string]traffic.Usage
	begun  time.Duration // when traffic began, on the history's clock

	mu           sync.Mutex // protects the fields below
	active       []fault.Plan
	surgeTries   []traffic.Try // requests of surges
	morningTries []traffic.Try // the surges' requests for codes of people who all have tests

	visitors *traffic.Visitors // nil: there are none

	// injected, if set, is called once a fault is active. Its context ends when the undo begins.
	injected func(active context.Context)
}

// prepare makes sure that the drill may run. It changes nothing, except to undo the leftovers of an earlier drill.
func (r *run) prepare(ctx context.Context) error {
	if err := agent.CheckLever(r.home); err != nil {
		return err
	}
	var err error
	if r.lock, err = takeLock(ctx, r.w); err != nil {
		return err
	}
	r.rep.Notes = append(r.rep.Notes, r.lock.Notes...)
	_ = os.Remove(r.home.Abort())
	err = r.checkPreconditions(ctx)
	if err != nil {
		return errors.Join(err, r.lock.Close())
	}
	return nil
}

func (r *run) checkPreconditions(ctx context.Context) error {
	undone, err := agent.Recover(ctx, r.w)
	if err != nil {
		return fmt.Errorf("what an earlier drill left behind cannot be undone: %w", err)
	}
	if len(undone) > 0 {
		r.o.Say("undone first, because its drill and its agent died: %v", undone)
	}
	if err := fault.CheckNeeds(r.w, r.Needs); err != nil {
		return err
	}
	r.o.Say("checking that the province is healthy")
	unequal := convergenceCheck(r.w)
	lastProblem := ""
	check := func(ctx context.Context) []string {
		problems := healthProblems(ctx, r.w, r.Needs, unequal)
		if len(problems) > 0 && problems[0] != lastProblem {
			lastProblem = problems[0]
			r.o.Say("not yet: %s", lastProblem)
		}
		return problems
	}
	if problems := pollUntilHealthy(ctx, steadyMax, check); len(problems) > 0 {
		return fmt.Errorf("the steady state does not hold: %v", problems[:min(len(problems), 6)])
	}
	plans, err := r.Plan(ctx, r.w, r.o.Seed)
	for _, p := range plans {
		if p.Note != "" {
			r.rep.Notes = append(r.rep.Notes, p.Note)
		}
	}
	return err
}

// execute runs the traffic, the faults and the checks.
func (r *run) execute(ctx context.Context) error {
	if r.Town != nil {
		return r.executeTown(ctx)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := r.preload(ctx); err != nil {
		r.rep.Verdict = report.Aborted
		return err
	}
	r.before = traffic.Usages(ctx, r.w)
	r.h = model.NewHistory()
	r.watch = traffic.StartWatch(r.w, r.h)
	defer r.watch.Close()
	probes := traffic.StartProbes(r.w.Topology, &access.Passes{Data: r.w.Data}, r.h, r.o.Seed)
	defer probes.Close()
	go r.watchForAbort(ctx, cancel) // ends with ctx
	if n := r.Traffic.Listed; n > 0 {
		r.o.Say("%d people are put on a list", n)
		if err := probes.PutOnList(ctx, n); err != nil {
			r.rep.Verdict = report.Aborted
			return err
		}
	}
	if r.Traffic.Visits > 0 {
		var err error
		if r.visitors, err = probes.Visit(ctx, filepath.Join(r.w.Data, "secrets"), r.Traffic.Visits); err != nil {
			r.rep.Verdict = report.Aborted
			return err
		}
	}
	if r.Traffic.CodeServers {
		if err := probes.WatchCodeServers(ctx); err != nil {
			r.rep.Verdict = report.Aborted
			return err
		}
	}
	if r.Traffic.Vehicles {
		probes.IssueVehiclePasses()
	}
	if r.Traffic.Areas {
		probes.DeclareAreas()
	}
	if r.Traffic.Seats > 0 {
		if err := probes.Book(ctx, r.Traffic.Seats); err != nil {
			r.rep.Verdict = report.Aborted
			return err
		}
		defer func() {
			if err := probes.CloseSite(ctx); err != nil {
				r.rep.Why = append(r.rep.Why, err.Error())
			}
		}()
	}
	calm, ended := make(chan time.Duration, 1), make(chan struct{})
	load, err := r.startLoad(ctx, calm, ended)
	if err != nil {
		r.rep.Verdict = report.Aborted
		return err
	}
	r.reportStage(Loaded, 0)
	r.o.Say("sending %s tests and %s codes a second", console.Count(r.Traffic.Tests), console.Count(r.Traffic.Displays))
	stopProtecting := r.protectUsers(ctx, cancel)
	stopWatching := r.watchAlerts(ctx)
	failed := r.steps(ctx)
	switch {
	case failed != nil:
	case r.Paced:
		clock.Wait(ctx, clock.Real, r.After.D())
		close(ended)
	default:
		clock.Wait(ctx, clock.Real, r.begun+r.Duration()-r.h.Now())
	}
	stopWatching()
	failed = errors.Join(stopProtecting(), failed)
	until := r.h.Now()
	probes.Close()
	if failed != nil {
		cancel()
	}
	since := max(r.lastFaultEnd(), until)
	calm <- since
	got := <-load
	r.rep.Changes = r.watch.Close()
	if err := errors.Join(failed, got.err); err != nil || ctx.Err() != nil {
		r.rep.Verdict = report.Aborted
		return cmp.Or(failed, err, ctx.Err())
	}
	r.checkReplicasEqual(ctx, since)
	if err := probes.Final(ctx); err != nil {
		r.rep.Why = append(r.rep.Why, err.Error())
	}
	r.judge(ctx, got.load, until)
	return nil
}

// startLoad returns when the load sends its first request, so that faults and charts share a clock.
// The load ends with the drill's duration, or in a paced drill when ended is closed.
func (r *run) startLoad(ctx context.Context, calm <-chan time.Duration, ended <-chan struct{}) (<-chan loadResult, error) {
	load, begun := make(chan loadResult, 1), make(chan time.Time)
	o := traffic.Options{Data: r.w.Data, Shape: r.Traffic, Duration: r.Duration(), Seed: r.o.Seed,
		Out: filepath.Join(r.o.Out, "load"), History: r.h, Settle: settleLost,
		Rest:  func(ctx context.Context) { r.converge(ctx, calm) },
		Begun: func(start time.Time) { begun <- start },
		Until: ended, Live: r.showProgress, Progress: r.o.Reading}
	if r.Paced {
		o.Duration, o.Settle = lengthMax.D(), settlePaced
	}
	go func() {
		l, err := traffic.Run(ctx, o)
		load <- loadResult{l, err}
	}()
	select {
	case start := <-begun:
		r.begun = start.Sub(r.h.Start)
		r.rep.TrafficStart = r.begun
		return load, nil
	case got := <-load:
		return nil, got.err
	}
}

// preload tests everybody beforehand, and waits until both carriers hold those tests.
func (r *run) preload(ctx context.Context) error {
	if r.Traffic.Tested == 0 {
		return nil
	}
	r.o.Say("everybody is tested %d times", r.Traffic.Tested)
	if err := traffic.Preload(ctx, r.w.Data, r.Traffic, r.o.Seed); err != nil {
		return err
	}
	if differ := pollUntilHealthy(ctx, r.Quiet.D(), convergenceCheck(r.w)); len(differ) > 0 {
		return fmt.Errorf("the tests before the drill did not reach every replica: %s", differ[0])
	}
	return nil
}

type loadResult struct {
	load *traffic.Load
	err  error
}

// watchForAbort cancels the drill when an operator engages the kill switch or requests an abort.
func (r *run) watchForAbort(ctx context.Context, cancel func()) {
	for {
		if !clock.Wait(ctx, clock.Real, pollEvery) {
			return
		}
		if _, err := os.Stat(r.home.Abort()); err == nil || r.home.Engaged() {
			r.o.Say("an operator has stopped the drill")
			cancel()
			return
		}
	}
}

// steps injects every fault at its time and returns when all are undone. The first step that fails cancels the others.
func (r *run) steps(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	errs := make([]error, len(r.Steps))
	r.rep.Faults = make([]report.Fault, len(r.Steps))
	var wg sync.WaitGroup
	due, over := make([]chan struct{}, len(r.Steps)), make([]chan struct{}, len(r.Steps))
	for i, s := range r.Steps {
		due[i], over[i] = make(chan struct{}), make(chan struct{})
		wg.Go(func() {
			defer close(over[i])
			clock.Wait(ctx, clock.Real, r.begun+(r.Steady+s.At).D()-r.h.Now())
			if s.Then && i > 0 {
				<-over[i-1] // the previous step also ends with ctx
				clock.Wait(ctx, clock.Real, s.Rest)
			}
			if s.With && i > 0 {
				<-due[i-1]
			}
			close(due[i])
			if ctx.Err() != nil {
				return
			}
			if errs[i] = r.step(ctx, i, s); errs[i] != nil {
				cancel()
			} else if r.Paced {
				r.catchUp(ctx, i)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// step runs one fault, from its injection to the verification of its undo.
func (r *run) step(ctx context.Context, i int, s Step) error {
	p, err := r.resolveStep(ctx, i, s)
	if err != nil {
		return err
	}
	f := &r.rep.Faults[i]
	*f = report.Fault{ID: p.ID, Spec: s.Spec, Targets: p.Targets, Inject: p.Inject, Undo: p.Undo, From: r.now()}
	if err := r.activate(p); err != nil {
		f.Error = err.Error()
		return err
	}
	defer r.deactivate(p)
	r.reportStage(Injecting, i)
	r.o.Say("%s", f.Words())
	if p.Traffic {
		err = r.surge(ctx, s)
	} else {
		err = r.injectAndUndo(ctx, p, i, s)
	}
	if err != nil {
		f.Error = err.Error()
	}
	f.To = r.now()
	r.reportStage(Undone, i)
	return err
}

// catchUp waits after a step until every replica has all writes made so far.
func (r *run) catchUp(ctx context.Context, i int) {
	if len(pollUntilHealthy(ctx, catchUpMax, r.w.CatchingUp())) == 0 {
		r.rep.Faults[i].CaughtUp = r.now()
		r.reportStage(CaughtUp, i)
	}
}

// resolveStep resolves a step's targets. After the previous fault, a group may still be electing a leader, so find retries
// rather than failing the drill.
func (r *run) resolveStep(ctx context.Context, i int, s Step) (p fault.Plan, err error) {
	for until := r.h.Now() + electionMax; ; clock.Wait(ctx, clock.Real, pollEvery) {
		p, err = fault.Prepare(ctx, r.w, fmt.Sprintf("%s-%d", r.id, i+1), s.Spec, stepSeed(r.o.Seed, i))
		if !errors.Is(err, fault.ErrNoLeader) || r.h.Now() > until || ctx.Err() != nil {
			return p, err
		}
	}
}

func (r *run) now() float64 { return millis(r.h.Now() - r.begun) }

// activate checks the plan and the active plans against the limits, and records the plan as active.
func (r *run) activate(p fault.Plan) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.admit(r.w, p, r.active); err != nil {
		return err
	}
	r.active = append(r.active, p)
	return nil
}

func (r *run) deactivate(p fault.Plan) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.active = slices.DeleteFunc(r.active, func(o fault.Plan) bool { return o.ID == p.ID })
}

// injectAndUndo has an agent inject the fault, waits for the fault's duration, and has the agent undo it.
func (r *run) injectAndUndo(ctx context.Context, p fault.Plan, i int, s Step) error {
	f := &r.rep.Faults[i]
	h, err := agent.Start(ctx, r.o.Agent, p)
	if h == nil {
		return err
	}
	if err == nil {
		r.watchFaultGauge(p)
		f.From = r.now()
		err = r.holdFault(ctx, h, s)
		f.Injected = r.trafficMillis(h.Injected)
		if err == nil {
			r.mu.Lock()
			r.rep.Injected++
			r.mu.Unlock()
		}
	}
	f.Undoing = r.now()
	r.reportStage(Undoing, i)
	if undo := h.Undo(ctx); undo != nil {
		r.mu.Lock()
		r.rep.UndoVerified = false
		r.mu.Unlock()
		return errors.Join(err, undo)
	}
	r.o.Say("undone: %s", f.Words())
	return err
}

// watchFaultGauge makes the watch poll the gauge through which the targets report the fault.
func (r *run) watchFaultGauge(p fault.Plan) {
	if p.Tells == "" {
		return
	}
	for _, name := range p.Targets {
		r.watch.Gauge(name, p.Tells)
	}
}

// holdFault keeps a fault active for its duration, and returns the error of its injection. An injection that takes longer
// than the duration is cut short.
func (r *run) holdFault(ctx context.Context, h *agent.Handle, s Step) error {
	if s.For == 0 {
		return h.Done(ctx)
	}
	bounded, cancel := context.WithTimeout(ctx, s.For.D())
	defer cancel()
	err := h.Done(bounded)
	if err == nil && r.injected != nil {
		r.injected(bounded)
	}
	if s.DrainAfter > 0 && err == nil {
		r.drain(bounded, s)
		return nil
	}
	clock.Wait(bounded, clock.Real, s.For.D())
	if errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
		return nil
	}
	return err
}

// drain waits under a fault until the backlog has reached every holder, or ctx ends.
func (r *run) drain(ctx context.Context, s Step) {
	clock.Wait(ctx, clock.Real, s.DrainAfter.D())
	began := r.h.Now()
	behind := pollUntilHealthy(ctx, s.For.D(), r.w.CatchingUp())
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(behind) > 0 {
		r.rep.Why = append(r.rep.Why, "the backlog did not drain under "+s.Fault)
		return
	}
	r.rep.Notes = append(r.rep.Notes, fmt.Sprintf("the backlog drained in %.1f s under %s", (r.h.Now()-began).Seconds(), s.Fault))
}

// trafficMillis converts a time to milliseconds after the start of traffic. It returns 0 for the zero time.
func (r *run) trafficMillis(at time.Time) float64 {
	if at.IsZero() {
		return 0
	}
	return millis(at.Sub(r.h.Start) - r.begun)
}

// surge sends extra traffic for the step's duration.
func (r *run) surge(ctx context.Context, s Step) error {
	shape := r.Traffic
	shape.Tests, shape.Displays = shape.Tests*(s.Times-1), shape.Displays*(s.Times-1)
	o := traffic.Options{Data: r.w.Data, Shape: shape, Duration: s.For.D(), Seed: r.o.Seed + 1, History: r.h, Surge: true}
	if s.Fault == fault.Morning {
		o.Morning, o.Seed = true, r.o.Seed // the people who were tested
	}
	l, err := traffic.Run(ctx, o)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rep.Injected++
	r.surgeTries = append(r.surgeTries, l.Tries...)
	if o.Morning {
		r.morningTries = append(r.morningTries, l.Tries...)
	}
	return nil
}

// firstFaultStart and lastFaultEnd return when the first fault began and the last was undone, on the history's clock.
func (r *run) firstFaultStart() time.Duration {
	at := r.h.Now()
	for _, f := range r.rep.Faults {
		at = min(at, r.begun+time.Duration(f.From)*time.Millisecond)
	}
	return at
}

func (r *run) lastFaultEnd() (at time.Duration) {
	for _, f := range r.rep.Faults {
		at = max(at, r.begun+time.Duration(f.To)*time.Millisecond)
	}
	return at
}

// converge waits for the end of the load, and then until all replicas of both carriers are equal. It records how long
// after the faults and the traffic they converged. The load starts its full-speed read-back only afterwards, because the
// read-back would slow the replicas down and distort that time.
func (r *run) converge(ctx context.Context, calm <-chan time.Duration) {
	var since time.Duration
	select {
	case since = <-calm:
	case <-ctx.Done():
		return
	}
	r.reportStage(Calm, 0)
	r.o.Say("traffic has ended; waiting for the replicas, then reading back")
	if len(pollUntilHealthy(ctx, r.Quiet.D(), convergenceCheck(r.w))) == 0 {
		r.rep.ConvergedMS = millis(r.h.Now() - since)
	}
}

// checkReplicasEqual waits until all replicas of both carriers are equal, after all writes and reads have ended.
func (r *run) checkReplicasEqual(ctx context.Context, since time.Duration) {
	r.o.Say("comparing the replicas once more")
	differ := pollUntilHealthy(ctx, r.Quiet.D(), convergenceCheck(r.w))
	f := check.Finding{Name: check.Equal, Looked: 1, Broken: len(differ), First: differ[:min(len(differ), 10)]}
	if len(differ) == 0 && r.rep.ConvergedMS < 0 {
		r.rep.ConvergedMS = millis(r.h.Now() - since)
	}
	r.rep.Findings = append(r.rep.Findings, f)
}

// judge runs every check that the drill asks for.
func (r *run) judge(ctx context.Context, l *traffic.Load, until time.Duration) {
	if plant := plants[r.Plant]; plant != nil {
		plant(r.h)
	}
	copyLoadResults(r.rep, l)
	tries := append(l.Tries, r.surgeTries...)
	measure(r.rep, tries, r.rep.Changes, r.firstFaultStart(), until)
	measureFaults(r.rep, l.Tries, r.begun, r.Steady.D())
	requireLoad(r.rep, loadEnd(tries)-r.begun)
	found := append(check.History(r.h, r.Owes), checkRetryAfter(tries), checkShedding(tries), check.Bookings(r.h), check.RiskAreas(r.h), check.VehiclePasses(r.h), check.Search(r.visitors.Search(ctx)))
	if slices.Contains(r.invariants(), check.Resources) { // it may wait for a minute
		found = append(found, r.resources(ctx))
	}
	found = append(found, check.CodeServers(r.h)...)
	for i := range found {
		if found[i].Name == check.Lost {
			addLedgerResults(&found[i], l.Result.Ledger)
			r.rep.Lost = max(r.rep.Lost, int64(found[i].Broken))
		}
		if found[i].Name == check.StaleGreen {
			addUntestedCodes(&found[i], r.morningTries)
			r.rep.StaleGreen = found[i].Broken
		}
	}
	for _, f := range append(found, r.rep.Findings...) {
		if f.Name == check.Equal {
			continue
		}
		if slices.Contains(r.invariants(), f.Name) {
			r.rep.Findings = append(r.rep.Findings, f)
		}
	}
	r.rep.Operations = len(r.h.Ops)
	if len(r.Steps) > 0 && r.rep.Injected == 0 {
		r.rep.Why = append(r.rep.Why, "nothing was injected: the drill proves nothing")
	}
}

// addLedgerResults adds the results of the load's ledger to a finding.
func addLedgerResults(f *check.Finding, l *ledger.Report) {
	if l == nil {
		f.Unsure = "the load's ledger was not read back; the notes in load/result.json say why"
		return
	}
	f.Looked += int(l.Checked)
	f.Broken += int(l.Lost + l.Wrong + l.Repeated)
	for _, x := range l.First {
		f.First = append(f.First, refText(x))
	}
}

func refText(x ledger.Ref) string {
	return fmt.Sprintf("%s: test %d, tube %d, at %s %s", x.What, x.Test, x.Tube, x.Carrier, x.Seen)
}

// saveHistory saves the whole history beside the report.
func (r *run) saveHistory() error {
	if r.h == nil {
		return nil
	}
	return r.h.Save(filepath.Join(r.o.Out, "history.ndjson"))
}
