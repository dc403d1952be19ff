package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"qianma/cluster/clock"
	"qianma/loadtest"
	"qianma/loadtest/cost"
	"qianma/loadtest/report"
)

// stepRun is one step of one round. It has a directory, and at times a province in it.
type stepRun struct {
	*proof
	round     int
	dir       string
	plain     float64 // requests a second, just before
	runs      int
	runPrefix string // of the directories of runs
	isAged    bool   // the province is a copy of the aged province, and gets no rest
	inKept    bool   // commands go to the kept province, and not to the step's own
	route     []any  // flags that send the load through the proxies
}

// try measures the plain server, with nothing beside it, and then runs the step.
func (r *stepRun) try(ctx context.Context, s step) (err error) {
	defer func() {
		if why := recover(); why != nil {
			err = fmt.Errorf("a fault of prove itself: %v", why)
		}
	}()
	if err := errors.Join(ctx.Err(), os.MkdirAll(r.dir, 0o755)); err != nil {
		return err
	}
	r.say("round %d of %d: %s", r.round, r.rounds, s.name)
	syscall.Sync() // do not charge this step for the previous step's unwritten data
	if r.plain, err = r.plainRate(ctx, r.plainFor); err != nil {
		return fmt.Errorf("the plain server: %w", err)
	}
	r.say("  the plain server answers %s requests/s", whole(r.plain))
	return s.run(r, ctx)
}

// record keeps a measurement.
func (r *stepRun) record(g *goal, m measurement) {
	m.plain = r.plain
	r.measured[g] = append(r.measured[g], m)
	r.say("  %s: %s", m.verdict, m.text)
}

// note records a caveat for readers of the figures.
func (r *stepRun) note(text string) {
	r.notes = append(r.notes, filepath.Base(r.dir)+": "+text)
	r.say("  note: %s", text)
}

func (r *stepRun) data() string {
	if r.running != "" {
		return r.running
	}
	if r.inKept {
		return r.keptData()
	}
	return filepath.Join(r.dir, "data")
}

// Bounds of a command: of its run, and of its ending once it has been interrupted.
const (
	commandMax = 15 * time.Minute
	endingMax  = 3 * time.Minute
)

// command runs qianma on the step's data directory and returns what it printed.
func (r *stepRun) command(ctx context.Context, args ...any) ([]byte, error) {
	limit := commandMax
	if r.residents > 0 || r.running != "" {
		limit = bulkMax
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var words []string
	for _, a := range args {
		if rate, ok := a.(float64); ok {
			a = fmt.Sprintf("%.0f", rate)
		}
		words = append(words, fmt.Sprint(a))
	}
	program := r.qianma
	if words[0] == "load" && r.generator != "" {
		program = r.generator
	}
	cmd := exec.CommandContext(ctx, program, append(words, "--data", r.data())...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { // these would name another province
		return strings.HasPrefix(v, "QIANMA_ENDPOINTS=") || strings.HasPrefix(v, "QIANMA_PASS=")
	})
	// Outside the terminal's process group, the command gets only prove's interrupt, and shuts down cleanly.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = endingMax
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && words[0] == "load" && exit.ExitCode() > 0 && exit.ExitCode() <= report.InvalidRun {
		err = nil // a verdict, which its result has too
	}
	if err = errors.Join(err, ctx.Err()); err != nil {
		lines := strings.Split(strings.TrimSpace(stderr.String()), "\n")
		return out, fmt.Errorf("qianma %s: %w: %s", strings.Join(words[:min(3, len(words))], " "), err, strings.Join(lines[max(0, len(lines)-5):], "\n"))
	}
	return out, nil
}

// decode runs a command and reads its JSON.
func (r *stepRun) decode(ctx context.Context, into any, args ...any) error {
	out, err := r.command(ctx, append(args, "-o", "json")...)
	if err != nil {
		return err
	}
	return json.Unmarshal(out, into)
}

// withProvince runs f on a new province, and takes that down whatever happens.
func (r *stepRun) withProvince(ctx context.Context, f func() error, flags ...any) (err error) {
	defer func() {
		if _, stuck := r.command(context.WithoutCancel(ctx), "down"); stuck != nil {
			r.note(fmt.Sprintf("its province may still run, and slow what follows; qianma down --data %s stops it (%s)", r.data(), oneLine(stuck)))
			return
		}
		if err != nil {
			_ = os.Rename(filepath.Join(r.data(), "logs"), filepath.Join(r.dir, "logs"))
		}
		_ = os.RemoveAll(r.data())
	}()
	if !slices.Contains(flags, any("--access")) { // the plain shape
		flags = append(slices.Clip(flags), "--access", "observe")
	}
	// An interrupted `up` may leave a supervisor that `down` cannot find yet.
	if _, err := r.command(context.WithoutCancel(ctx), append([]any{"up", "--detach", "--wait", readyMax}, flags...)...); err != nil {
		return err
	}
	if err := r.rest(ctx); err != nil {
		return err
	}
	return f()
}

const readyMax = 2 * time.Minute

// ready waits until every process is ready.
func (r *stepRun) ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyMax)
	defer cancel()
	for {
		all, err := r.processes(ctx)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(all, func(p process) bool { return p.State != "ready" })
		if i < 0 {
			return nil
		}
		if !clock.Wait(ctx, clock.Real, time.Second) {
			return fmt.Errorf("%s is still %s", all[i].Name, all[i].State)
		}
	}
}

// catchUp waits until all replicas hold the same facts. If they never do, later measurements show the effect.
func (r *stepRun) catchUp(ctx context.Context) {
	if _, err := r.command(ctx, "verify", "--wait", readyMax); err != nil && ctx.Err() == nil {
		r.note("the replicas were not seen to be equal: " + oneLine(err))
	}
}

// rest waits, for a bounded time, until the province is nearly idle.
func (r *stepRun) rest(ctx context.Context) error {
	if r.isAged {
		return ctx.Err()
	}
	waiting := ctx
	if r.brief || r.trial {
		var cancel context.CancelFunc
		waiting, cancel = context.WithTimeout(ctx, r.length)
		defer cancel()
	}
	busy, err := loadtest.Rest(waiting, loadtest.System{Processes: cost.Supervisor(r.data())}, false)
	if busy != "" {
		r.note(busy)
	}
	return errors.Join(err, ctx.Err())
}

// load is a finished `qianma load run`.
type load struct {
	*report.Result
	dir     string
	sampled bool // only some of its tests are to be read back
}

func (r *stepRun) nextDir(name string) string {
	r.runs++
	return filepath.Join(r.dir, fmt.Sprintf("%s%02d-%s", r.runPrefix, r.runs, name))
}

// load makes one run. It reads nothing back.
func (r *stepRun) load(ctx context.Context, profile string, args ...any) (load, error) {
	l := load{Result: new(report.Result), dir: r.nextDir(profile), sampled: r.brief}
	return l, r.decode(ctx, l.Result, slices.Concat([]any{"load", "run", profile, "--quiet", "--read-back=-1", "--out", l.dir}, r.route, args)...)
}

// valid makes a run once more if the generator was late in it, unless it broke the ledger or overloaded the machine.
func (r *stepRun) valid(run func() (load, error)) (load, error) {
	l, err := run()
	if r.brief {
		return r.evenIfLate(l, err)
	}
	if err != nil || l.Code() != report.InvalidRun || l.isOverloaded() {
		return l, err
	}
	r.note("a run was repeated: " + strings.Join(l.Invalid, "; "))
	return run()
}

// evenIfLate accepts, with a note, a run in which the generator was late. It is for figures that lateness cannot improve:
// CPU, and waits of seconds, which count from when a request was due. Callers that judge other figures must check Invalid.
func (r *stepRun) evenIfLate(l load, err error) (load, error) {
	if err == nil && !l.Valid {
		r.note(filepath.Base(l.dir) + " is judged although " + strings.Join(l.Invalid, "; "))
		l.Valid = true
	}
	return l, err
}

// readBack looks for every test of a run at both carriers, and judges the run anew.
func (r *stepRun) readBack(ctx context.Context, l load, o report.Objectives) error {
	r.say("  reading back %s tests at both carriers", whole(float64(l.Acked)))
	sample := 0
	if l.sampled {
		sample = briefSample
	}
	if err := r.decode(ctx, &l.Ledger, "load", "check", l.dir, "--settle", 30*time.Second, "--read-back", sample); err != nil {
		return err
	}
	l.Headline()
	l.Judge(o)
	return loadtest.Publish(l.Result, l.dir)
}

// preload gives everybody of a population so many negative tests, in batches.
func (r *stepRun) preload(ctx context.Context, seed, people, tests int) error {
	r.say("  loading %s for each of %s people", report.Several(int64(tests), "test"), whole(float64(people)))
	for range tests {
		l, err := r.load(ctx, "preload", "--seed", seed, "--people", people, "--positive", 0, "--shared")
		if err != nil {
			return err
		}
		if float64(l.Acked) < nearlyAll*float64(people) {
			return fmt.Errorf("only %d of %d people could be loaded: see %s", l.Acked, people, l.dir)
		}
		_ = os.RemoveAll(l.dir)
	}
	return nil
}

// search is a finished `qianma load find-max`.
type search struct {
	loadtest.Found
	tries []load // in their order
}

// search looks for the highest rate that holds the profile's objectives, to within a tenth.
func (r *stepRun) search(ctx context.Context, start float64, profile string, args ...any) (search, error) {
	dir := r.nextDir("max-" + profile)
	if r.trial {
		start, args = r.rate, append(args, "--ceiling", r.rate)
	}
	r.say("  searching from %s tests/s", whole(start))
	var s search
	err := r.decode(ctx, &s.Found, slices.Concat([]any{"load", "find-max", profile, "--quiet", "--out", dir, "--rate", start,
		"--probe", r.probe, "--warm", r.probe / 4, "--tolerance", "0.1", "--confirm", r.confirm, "--patience", 5 * time.Second, "--read-back", 1000}, args)...)
	if err != nil {
		return s, err
	}
	tries, err := os.ReadDir(dir)
	for _, try := range tries {
		at := filepath.Join(dir, try.Name())
		res, err := report.Load(at)
		if err != nil {
			return s, err
		}
		s.tries = append(s.tries, load{Result: res, dir: at})
	}
	return s, err
}
