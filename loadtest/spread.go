package loadtest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"qianma/loadtest/cost"
	"qianma/loadtest/internal/crash"
	"qianma/loadtest/population"
	"qianma/loadtest/profiles"
	"qianma/loadtest/report"
)

// mostGenerators is the limit on --generators. It is more than one machine can use.
const mostGenerators = 64

// validateConflicts records flags that conflict.
func (c *RunCommand) validateConflicts(f *flagErrors) {
	f.want(c.Generators >= 1 && c.Generators <= mostGenerators, "generators", c.Generators, fmt.Sprintf("from 1 to %d", mostGenerators))
	f.want(c.Part < max(1, c.Parts), "part", c.Part, fmt.Sprintf("below the %d --parts: they count from 0", c.Parts))
	if c.Generators > 1 && c.Target != "qianma" {
		f.add("--generators is %d: each would start a %s of its own, leave it out with --target %s", c.Generators, c.Target, c.Target)
	}
	if c.Closed > 0 && c.Closed < c.Generators {
		f.add("--closed is %d: that leaves some of %d generators nothing to keep in flight, give each at least one", c.Closed, c.Generators)
	}
	if c.Closed > 0 && (c.Profile == "surge" || c.Profile == "midnight") {
		f.add("--closed is %d: %s is a shape of arrivals, and the answers would set the pace", c.Closed, c.Profile)
	}
}

// share returns this generator's part of n, which is at least 1 if n is positive.
func (c *RunCommand) share(n int) int {
	if n <= 0 || c.Parts <= 1 {
		return n
	}
	return max(1, (n+int(c.Parts-c.Part)-1)/int(c.Parts))
}

// outputFiles are the files that a run leaves in its directory.
var outputFiles = []string{"result.json", "report.html", "ledger"}

// removeOutputs removes an earlier run's files from a directory, so that they are not mistaken for this run's.
func removeOutputs(dir string) error {
	var errs []error
	for _, name := range outputFiles {
		if err := os.Remove(filepath.Join(dir, name)); !errors.Is(err, fs.ErrNotExist) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// runGenerators makes the run with several generator processes, which start at the same instant and share
// the load, and merges their results. This process meters the system and audits the merged ledger.
func (c *RunCommand) runGenerators(ctx context.Context, o Options) (*report.Result, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	meter, err := cost.Begin(cost.With(o.System.Processes))
	if err != nil {
		return nil, err
	}
	machine := report.ThisMachine(c.Out)
	watch := observe(meter, o.System.Endpoints, o.System.Carriers)
	defer watch.Close()
	var ours *factCounter
	if o.System.Endpoints != nil && !o.Shared {
		ours = startFactCount(ctx, watch)
	}
	start := time.Now().Add(2 * time.Second)
	if profiles.ImitatesPages(c.Profile) { // each generator opens its connections first
		start = start.Add(time.Duration(c.Generators) * 3 * time.Second)
	}
	c.Draw = cmp.Or(c.Draw, newDraw(c.Seed, uint64(start.UnixMicro())))
	o.Say(fmt.Sprintf("%d generators begin at %s; each says every %d s how it goes", c.Generators, start.UTC().Format("15:04:05 UTC"), logEverySeconds))
	dirs, err := c.runChildren(ctx, self, start, o.Say)
	watch.Close()
	if err != nil {
		return nil, err
	}
	bill := measureCost(meter)
	res, l, err := mergeParts(dirs)
	if err != nil {
		return nil, err
	}
	var unkept error // with a full disk, the figures are still reported
	if l != nil {
		unkept = l.Save(filepath.Join(c.Out, "ledger"))
	}
	res.Machine = machine
	res.Settings["command"] = o.Command // the user's command, not a child generator's
	_, res.Seconds = watch.seen()
	halted := ctx.Err() != nil
	if ours != nil && l != nil && !halted {
		bill.settle(ctx, watch, meter)
	}
	bill.join(res)
	if ours != nil && l != nil {
		ours.read(context.WithoutCancel(ctx), res.Facts)
	}
	if halted {
		res.Invalid = append(res.Invalid, stopReason(ctx)...)
	}
	var unread error
	if l != nil && halted {
		noteInterrupted(res, c.Out)
	} else if l != nil && c.ReadBack >= 0 {
		how := Reading{Sample: c.ReadBack, Settle: c.Settle, Say: o.Say, Progress: o.Progress}
		unread = noteUnread(Check(ctx, o.System, l, how, res), res, c.Out)
	}
	res.Headline()
	judge(res, o.Objectives)
	return res, errors.Join(unkept, unread, Publish(res, c.Out))
}

// runChildren runs the generators and returns where each left its result.
func (c *RunCommand) runChildren(ctx context.Context, self string, start time.Time, say func(string)) ([]string, error) {
	var dirs []string
	errs := make([]error, c.Generators)
	var wg sync.WaitGroup
	var one sync.Mutex
	for i := range c.Generators {
		dir := filepath.Join(c.Out, "generator-"+strconv.Itoa(i+1))
		dirs = append(dirs, dir)
		if errs[i] = removeOutputs(dir); errs[i] != nil {
			continue
		}
		args := append(c.childArgs(), "--generators=1", "--unmetered", "--read-back=-1", "--out="+dir,
			"--part="+strconv.Itoa(i), "--parts="+strconv.Itoa(c.Generators), "--output=json",
			"--start-at="+strconv.FormatInt(start.UnixMilli(), 10), "--tube-base="+itoa(population.TubeBase(start)))
		said := &relay{one: &one, say: say, name: "generator " + strconv.Itoa(i+1)}
		wg.Go(func() {
			defer crash.Guard()
			errs[i] = generate(ctx, self, args, said)
		})
	}
	wg.Wait()
	return dirs, errors.Join(errs...)
}

// generate runs one child generator. Only the merged result is judged, so the child gives no verdict.
func generate(ctx context.Context, self string, args []string, said *relay) error {
	cmd := exec.CommandContext(ctx, self, append([]string{"load", "run"}, args...)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 2 * time.Minute
	cmd.Stderr = said
	// An interrupted generator that exits cleanly has left a report that records the interruption.
	if err := cmd.Run(); err != nil && (ctx.Err() == nil || cmd.ProcessState == nil || !cmd.ProcessState.Success()) {
		return fmt.Errorf("%s ended with %w: %s", said.name, err, bytes.TrimSpace(said.last))
	}
	return nil
}

// relay forwards a generator's stderr line by line, and keeps its tail for an error message.
// Relays that share a say function also share the mutex.
type relay struct {
	one  *sync.Mutex
	say  func(string)
	name string
	line []byte // the unfinished line
	last []byte
}

const relayKeeps = 4 << 10

// Write forwards the complete lines in p.
func (r *relay) Write(p []byte) (int, error) {
	r.last = append(r.last, p...)
	r.last = r.last[max(0, len(r.last)-relayKeeps):]
	r.line = append(r.line, p...)
	for {
		line, rest, ended := bytes.Cut(r.line, []byte("\n"))
		if !ended {
			r.line = r.line[max(0, len(r.line)-relayKeeps):]
			return len(p), nil
		}
		r.one.Lock()
		r.say(r.name + ": " + string(line))
		r.one.Unlock()
		r.line = rest
	}
}

// childArgs is the command line that makes the same run.
func (c *RunCommand) childArgs() []string {
	args := []string{c.Profile}
	add := func(name, value string) { args = append(args, "--"+name+"="+value) }
	f := func(v float64) string { return strconv.FormatFloat(v, 'g', -1, 64) }
	add("rate", f(c.Rate))
	add("displays", f(c.Displays))
	add("duration", c.Duration.String())
	if c.Plan != "" {
		add("plan", c.Plan)
	}
	flag := func(name string, set bool) {
		if set {
			args = append(args, "--"+name)
		}
	}
	flag("poisson", c.Poisson)
	flag("quiet", c.Quiet)
	flag("pprof", c.Pprof)
	add("warm", c.Warm.String())
	add("draw", itoa(c.Draw))
	add("people", strconv.FormatUint(uint64(c.People), 10))
	if len(c.Carriers) > 0 {
		add("carriers", strings.Join(c.Carriers, ","))
	}
	for _, s := range c.Split {
		add("split", f(s))
	}
	add("ack", c.Ack)
	add("seed", itoa(c.Seed))
	add("batch", strconv.Itoa(c.Batch))
	add("format", c.Format)
	add("booths", strconv.Itoa(c.Booths))
	add("mix", c.Mix)
	add("positive", f(c.Positive))
	add("zipf", f(c.Zipf))
	add("cold", f(c.Cold))
	add("watch", f(c.Watch))
	add("wave", c.Wave.String())
	add("closed", strconv.Itoa(c.Closed))
	add("data", c.Data)
	if c.Endpoints != "" {
		add("endpoints", c.Endpoints)
	}
	add("connections", strconv.Itoa(c.Connections))
	flag("impatient", c.Impatient)
	add("hold-back", f(c.HoldBack))
	add("scheme", c.Scheme)
	flag("reconnect", c.Reconnect)
	flag("shared", c.Shared)
	flag("spread", c.Spread)
	flag("roam", c.Roam)
	add("quantum", c.Quantum.String())
	add("gather", c.Gather.String())
	add("timeout", c.Timeout.String())
	add("patience", c.Patience.String())
	add("tries", strconv.Itoa(c.Tries))
	return args
}
