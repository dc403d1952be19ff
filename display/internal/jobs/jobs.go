// Package jobs runs a display's background work so that it does not delay codes.
//
// A job runs in passes, such as one scan of all people, and a pass consists of short steps. After each step
// the runner rests as the process's pacer says (package pace).
//
// A step that fails, panics or exceeds its deadline is counted in the metrics, and the pass continues from
// its position. A step that never returns blocks only its own job: the job starts no further step, and Run
// does not wait for it.
//
// A step must hold no lock or slot that a request needs.
package jobs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock"
	"qianma/cluster/pace"
)

// Job is work that is done again and again.
type Job struct {
	Name string // in metrics and logs
	// Every is the pause before each pass. If it is 0, the job makes a single pass, at once.
	Every time.Duration
	// Hurry ends the pause before the first pass when it is closed. It may be nil.
	Hurry <-chan struct{}
	// Aligned starts passes when the wall clock shows a multiple of Every.
	Aligned bool
	// Share is the part of one processor's time that a pass may take. 0: DefaultShare.
	Share float64
	// Deferrable lets the pacer slow a pass below its Share, which is otherwise guaranteed.
	Deferrable bool
	// Urgent marks a pass that somebody waits for. It takes MaxShare, or what Within needs, except while
	// the process is overloaded.
	Urgent bool
	// Within is the target duration of a pass, and needs Progress. A pass that would take longer at its
	// Share gets up to MaxShare, as far as the pacer allows.
	Within time.Duration
	// WithinNow replaces Within if the target can change during a pass. It is called between steps.
	WithinNow func() time.Duration
	// Progress is the part of the pass that is done, from 0 to 1. It is called between steps.
	Progress func() float64
	// Deadline ends the context of a step. 0: DefaultDeadline.
	Deadline time.Duration
	// Begin returns the Step of a new pass. It must do no lengthy work itself.
	Begin func() Step
}

// Step does the next piece of a pass, in about 100 ms, and remembers its own position. It is called again
// after an error or a panic, and must then count nothing twice. Calls never overlap.
type Step func(ctx context.Context) (done bool, err error)

// Single returns a Job.Begin whose pass is one call of do.
func Single(do func(context.Context) error) func() Step {
	return func() Step {
		return func(ctx context.Context) (bool, error) { return true, do(ctx) }
	}
}

// Finish runs a pass to its end or its first error, without rests.
func (s Step) Finish(ctx context.Context) error {
	for {
		if done, err := s(ctx); done || err != nil {
			return err
		}
	}
}

// The budget of a job that states none.
const (
	DefaultShare    = 0.01
	DefaultDeadline = 20 * time.Second
)

// MaxShare is the share of an urgent job, and the most that a job gets to meet its Within.
const MaxShare = 0.5

// ScanShare is the share of a request that evaluates everybody. Its rests are short, since it has a deadline.
var ScanShare = pace.Share{Least: 0.05, MaxRest: 100 * time.Millisecond}

const (
	retryPause = 5 * time.Second // after a step that failed
	// maxFailures consecutive failures abandon a pass, because its partial results are becoming stale.
	maxFailures = 12
	// stopGrace is how long a step has to notice that its context has ended.
	stopGrace = time.Second
)

// Causes of a failed step, as the metric names them.
const (
	causeError = "error"
	causePanic = "panic"
	causeStuck = "stuck"
)

// Runner runs jobs. It is also the prometheus.Collector of their metrics.
type Runner struct {
	clock    clock.Clock
	log      *slog.Logger
	failures *prometheus.CounterVec
	passes   *prometheus.CounterVec
	seconds  *prometheus.CounterVec
	stuck    *prometheus.GaugeVec
	failing  *prometheus.GaugeVec
}

func NewRunner(c clock.Clock, log *slog.Logger) *Runner {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	return &Runner{
		clock: c, log: log,
		failures: counter("qianma_display_job_failures_total", "Steps of background jobs that ended in an error or a panic, or did not end at their deadline.", "name", "cause"),
		passes:   counter("qianma_display_job_passes_total", "Completed runs of background jobs.", "name"),
		seconds:  counter("qianma_display_job_seconds_total", "Time that the steps of background jobs took.", "name"),
		stuck:    prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "qianma_display_job_stuck", Help: "1 while a step of a background job runs on past its deadline."}, []string{"name"}),
		failing:  prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "qianma_display_job_failing", Help: "1 from a failed step of a background job until the job makes progress again."}, []string{"name"}),
	}
}

// Describe implements prometheus.Collector.
func (r *Runner) Describe(to chan<- *prometheus.Desc) {
	for _, c := range r.collectors() {
		c.Describe(to)
	}
}

// Collect implements prometheus.Collector.
func (r *Runner) Collect(to chan<- prometheus.Metric) {
	for _, c := range r.collectors() {
		c.Collect(to)
	}
}

func (r *Runner) collectors() []prometheus.Collector {
	return []prometheus.Collector{r.failures, r.passes, r.seconds, r.stuck, r.failing}
}

// Run runs jobs side by side until the context ends, and returns within a second of that.
func (r *Runner) Run(ctx context.Context, jobs ...Job) {
	var running sync.WaitGroup
	for _, j := range jobs {
		if j.Share == 0 {
			j.Share = DefaultShare
		}
		if j.Deadline == 0 {
			j.Deadline = DefaultDeadline
		}
		r.stuck.WithLabelValues(j.Name).Set(0)
		for _, cause := range []string{causeError, causePanic, causeStuck} {
			r.failures.WithLabelValues(j.Name, cause).Add(0) // so that the first one shows as an increase
		}
		running.Go(func() { r.repeat(ctx, &j) })
	}
	running.Wait()
}

func (r *Runner) repeat(ctx context.Context, j *Job) {
	var abandoned [2]int
	if j.Every == 0 {
		r.pass(ctx, j, &abandoned)
		return
	}
	for hurry := j.Hurry; ; hurry = nil {
		pause := j.Every
		if j.Aligned {
			pause -= time.Duration(r.clock.Now().UnixNano()) % j.Every
		}
		select {
		case <-r.clock.After(pause):
		case <-hurry:
		case <-ctx.Done():
			return
		}
		r.pass(ctx, j, &abandoned)
	}
}

// pass makes one pass. abandoned has the number of good steps in each of the last two abandoned passes. A job
// stops failing once it gets further than one of them: soon after an outage, but never if the same step always fails.
func (r *Runner) pass(ctx context.Context, j *Job, abandoned *[2]int) {
	beginOnce := sync.OnceValue(j.Begin) // runs within the first step, which recovers from panics
	steps := 0
	for failures := 0; failures < maxFailures; {
		began, progressBefore := r.clock.Elapsed(), j.progress()
		done, err := r.step(ctx, j, func(ctx context.Context) (bool, error) { return beginOnce()(ctx) })
		if ctx.Err() != nil {
			return
		}
		took := r.clock.Elapsed() - began
		r.seconds.WithLabelValues(j.Name).Add(took.Seconds())
		// Time beyond the deadline does not lengthen the rest, because the process may have been paused.
		took = min(took, j.Deadline)
		if recovered := done || failures > 0 || steps >= min(abandoned[0], abandoned[1]); err == nil && recovered {
			r.failing.WithLabelValues(j.Name).Set(0)
		}
		switch {
		case err != nil:
			r.recordFailure(j, err, failures == 0)
			failures++
			clock.Wait(ctx, r.clock, max(retryPause, min(pace.RestAt(j.Share, took), j.Every)))
		case done:
			r.passes.WithLabelValues(j.Name).Inc()
			*abandoned = [2]int{}
			return
		default:
			failures = 0
			steps++
			_ = pace.Rest(ctx, j.share(took, j.progress()-progressBefore), took)
		}
		if ctx.Err() != nil {
			return
		}
	}
	*abandoned = [2]int{abandoned[1], steps}
}

func (j *Job) progress() float64 {
	if j.Progress == nil {
		return 0
	}
	return j.Progress()
}

func (j *Job) within() time.Duration {
	if j.WithinNow == nil {
		return j.Within
	}
	return j.WithinNow()
}

// share returns the job's share after a step that lasted took and completed the given fraction of its pass.
func (j *Job) share(took time.Duration, fraction float64) pace.Share {
	s := pace.Share{Least: j.Share, Most: j.Share, Urgent: j.Urgent}
	if j.Deferrable {
		s.Least = 0
	}
	if fraction > 0 {
		onSchedule := float64(took) / max(fraction*float64(j.within()), 1)
		s.Most = max(j.Share, min(onSchedule, MaxShare))
	} else if j.Urgent && j.Progress == nil {
		s.Most = MaxShare
	}
	return s
}

// panicError is the error for a recovered panic. It has the panic's type and stack, but not its value, which
// may contain personal data.
type panicError struct{ kind, stack string }

func (p *panicError) Error() string { return "panic of type " + p.kind }

func (r *Runner) recordFailure(j *Job, err error, first bool) {
	p, isPanic := errors.AsType[*panicError](err)
	cause := causeError
	if isPanic {
		cause = causePanic
	}
	r.failures.WithLabelValues(j.Name, cause).Inc()
	r.failing.WithLabelValues(j.Name).Set(1)
	switch {
	case first && isPanic:
		r.log.Error("a background job panicked; it is tried again", "name", j.Name, "kind", p.kind, "stack", p.stack)
	case first:
		r.log.Info("a background job failed; it is tried again", "name", j.Name, "error", err)
	}
}

// step runs one step in its own goroutine, and reports the step as stuck if it ignores its deadline. It
// returns when the step returns, or within stopGrace after ctx has ended.
func (r *Runner) step(ctx context.Context, j *Job, step Step) (bool, error) {
	stepCtx, cancel := context.WithTimeout(ctx, j.Deadline)
	defer cancel()
	results := make(chan stepResult, 1)
	go runRecovering(stepCtx, step, results)
	select {
	case out := <-results:
		return out.done, out.err
	case <-stepCtx.Done():
	}
	select {
	case out := <-results:
		return out.done, out.err
	case <-time.After(stopGrace):
	}
	r.log.Error("a background job does not stop; if it stays so, restart this process", "name", j.Name)
	r.failures.WithLabelValues(j.Name, causeStuck).Inc()
	r.stuck.WithLabelValues(j.Name).Set(1)
	select {
	case out := <-results:
		r.stuck.WithLabelValues(j.Name).Set(0)
		return out.done, out.err
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

type stepResult struct {
	done bool
	err  error
}

// runRecovering calls step and sends its result to ended. It turns a panic into an error.
func runRecovering(ctx context.Context, step Step, ended chan<- stepResult) {
	var out stepResult
	defer func() {
		if v := recover(); v != nil {
			out.err = &panicError{fmt.Sprintf("%T", v), string(debug.Stack())}
		}
		ended <- out
	}()
	out.done, out.err = step(ctx)
}
