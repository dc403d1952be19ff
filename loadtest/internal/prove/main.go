package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"qianma/loadtest"
	"qianma/loadtest/baseline"
	"qianma/loadtest/report"
)

// scale is how long and how large the steps are.
type scale struct {
	trial      bool          // too small to prove anything
	brief      bool          // no repeats, short rests, and a sample is read back
	rate       float64       // tests a second from booths
	length     time.Duration // of a run at a fixed rate
	probe      time.Duration // of one try of a search
	plainFor   time.Duration // of a measurement of the plain server
	pause      time.Duration // between a restart of the displays and the first phone; also of metering idle use
	after      time.Duration // of the ordinary load that follows an overload
	people     int           // of the morning
	inFlight   int           // requests, to find capacity
	agedPeople int           // of the aged province
}

// briefSample is how many people a brief run reads back.
const briefSample = 2000

var scales = map[string]scale{
	"full": {rate: 10_000, length: 20 * time.Second, probe: 8 * time.Second, plainFor: 5 * time.Second, pause: 5 * time.Second,
		after: 12 * time.Second, people: 100_000, agedPeople: 760_000, inFlight: 256},
	"brief": {brief: true, rate: 10_000, length: 8 * time.Second, probe: 4 * time.Second, plainFor: time.Second, pause: 2 * time.Second,
		after: 7 * time.Second, people: 15_000, agedPeople: 64_000, inFlight: 256},
	"small": {trial: true, rate: 200, length: 4 * time.Second, probe: 2 * time.Second, plainFor: time.Second, pause: time.Second,
		after: 4 * time.Second, people: 1000, agedPeople: 1000, inFlight: 2},
}

// proof is one invocation: its options and the measurements so far.
type proof struct {
	scale
	settings
	size             // zero at a scale without a kept population
	kept      string // directory of the size's province, or else of the aged province
	qianma    string
	generator string
	nginxConf string
	out       string
	command   string // repeats the run
	manual    string // directory of the pages that get the results; empty: none
	earlier   string // directory of a run that is published instead of measuring
	steps     []step
	rounds    int
	overloads []float64 // in multiples of capacity, ascending
	log       io.Writer
	// plainRate measures the plain server, in requests a second.
	plainRate func(context.Context, time.Duration) (float64, error)

	start       time.Time
	machine     report.Machine
	measured    map[*goal][]measurement // in the order of the rounds
	notes       []string
	interrupted bool
	preloaded   bool // the running province has its people
}

func main() {
	if len(os.Args) == 2 && os.Args[1] == servePlainArg {
		baseline.Serve()
		return
	}
	if len(os.Args) == 3 && os.Args[1] == serveSignerArg {
		if err := serveSigner(os.Args[2]); err != nil {
			fmt.Fprintln(os.Stderr, "prove:", err)
		}
		return
	}
	p, err := parse(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "prove:", err)
		os.Exit(loadtest.Usage)
	}
	if p.earlier != "" {
		if err := publishFrom(p.earlier, p.manual, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, "prove:", err)
			os.Exit(loadtest.CouldNotRun)
		}
		return
	}
	// Neither a second interrupt nor a closed pipe may end the process before its province.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	code := p.run(ctx, os.Stdout)
	stop()
	os.Exit(code)
}

func parse(args []string) (*proof, error) {
	p := &proof{log: os.Stderr, plainRate: measurePlain, start: time.Now(), measured: map[*goal][]measurement{}}
	flags := flag.NewFlagSet("prove", flag.ContinueOnError)
	flags.StringVar(&p.qianma, "qianma", "bin/qianma", "the command to measure, with its daemons beside it")
	flags.StringVar(&p.out, "out", "data-prove", "directory below which the results and the provinces go")
	flags.StringVar(&p.generator, "generator", "", "the qianma that makes the load; empty: the measured one")
	flags.StringVar(&p.nginxConf, "nginx-conf", "services/package/nginx/qianma.conf", "the proxies' configuration")
	flags.StringVar(&p.manual, "publish", "", "directory of the manual, whose tables get the results")
	flags.StringVar(&p.earlier, "from", "", "with -publish: measure nothing, and take the results of the run in this directory")
	flags.IntVar(&p.rounds, "rounds", 1, "rounds; the table shows the median")
	peers := flags.Bool("peers", false, "also measure PostgreSQL, with six copies and with three")
	name := flags.String("scale", "full", "full, brief to compare builds, small to try the command, or city or province for their populations")
	people := flags.Int("people", 0, "another population for the aged province, the city or the province")
	only := flags.String("only", "", "names of the steps to run; empty: all")
	p.settings.declare(flags)
	var surge surgeOptions
	surge.register(flags)
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	p.command = commandOf(flags)
	available, err := p.setScale(*name, *people)
	if err != nil {
		return nil, err
	}
	if p.earlier != "" && p.manual == "" {
		return nil, errors.New("-from needs -publish")
	}
	if p.trial && p.manual != "" {
		return nil, errors.New("a run at small scale proves nothing, so it cannot be published")
	}
	if err := p.settings.applyTo(&p.scale); err != nil {
		return nil, err
	}
	if err := surge.apply(p); err != nil {
		return nil, err
	}
	if p.rounds < 1 {
		return nil, fmt.Errorf("ROUNDS is %d: it must be 1 or more", p.rounds)
	}
	if p.brief && *only == "" {
		*only = "brief"
	}
	if p.steps, err = pick(available, strings.Fields(strings.ReplaceAll(cmp.Or(*only, p.usualSteps), ",", " ")), *peers); err != nil {
		return nil, err
	}
	p.out, err = filepath.Abs(filepath.Join(p.out, p.start.UTC().Format("20060102-150405")))
	p.kept = filepath.Join(filepath.Dir(p.out), fmt.Sprintf("%s-%d", *name, p.residents))
	if h := p.history; p.residents == 0 {
		p.kept = filepath.Join(filepath.Dir(p.out), fmt.Sprintf("aged-%d-shards%d-phones%d-days%d-every%d-singles%d", p.agedPeople, deployedShards, p.agedPhones(), h.Days, h.EveryDays, h.SinglesPercent))
	}
	return p, err
}

// setScale returns the steps that a scale has.
func (p *proof) setScale(name string, people int) ([]step, error) {
	if size, ok := sizes[name]; ok && p.running == "" {
		return sizeSteps, p.setSize(size, people)
	}
	var known bool
	if p.scale, known = scales[name]; !known {
		return nil, fmt.Errorf("SCALE is %q: it must be full, brief, small, city or province", name)
	}
	if p.running != "" {
		p.profilePeople = cmp.Or(people, p.people)
		return profileSteps, nil
	}
	p.agedPeople = cmp.Or(people, p.agedPeople)
	return steps, checkPeople(p.agedPeople)
}

// pick returns the steps that are named, or else all whose condition is met.
func pick(steps []step, only []string, peers bool) (picked []step, err error) {
	if i := slices.Index(only, "history"); i >= 0 { // its name in release 0.4
		only[i] = "aged"
	}
	var names []string
	met := map[condition]bool{always: true, withPeers: peers, withNginx: nginxPath() != ""}
	for _, s := range steps {
		names = append(names, s.name)
		if slices.Contains(only, s.name) || len(only) == 0 && met[s.when] {
			picked = append(picked, s)
		}
	}
	for _, name := range only {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("ONLY names %q: the steps are %s", name, strings.Join(names, ", "))
		}
	}
	return picked, nil
}

// run plays the rounds, prints the table and returns the exit code.
func (p *proof) run(ctx context.Context, stdout io.Writer) int {
	if err := cmp.Or(os.MkdirAll(p.out, 0o755), p.checkRoom()); err != nil {
		p.say("prove: %v", err)
		return loadtest.CouldNotRun
	}
	p.machine = report.ThisMachine(p.out)
	defer context.AfterFunc(ctx, func() { p.say("interrupted: waiting for the step to end and its province to stop") })()
	var unsaved error
	for round := 1; round <= p.rounds; round++ {
		for _, s := range p.steps {
			p.play(ctx, round, s)
			unsaved = p.summary().save(p.out) // after each step, so that a crash loses only the current step
		}
	}
	sum := p.summary()
	fmt.Fprintf(stdout, "\n%s", sum.markdown())
	if unsaved != nil {
		p.say("prove: the page could not be written: %v", unsaved)
		return loadtest.CouldNotRun
	}
	fmt.Fprintf(stdout, "\npage: %s\n", filepath.Join(p.out, pageFile))
	if p.manual != "" {
		if err := publishFrom(p.out, p.manual, stdout); err != nil {
			p.say("prove: the results could not be published: %v", err)
			return loadtest.CouldNotRun
		}
	}
	return sum.exitCode()
}

var errInterrupted = errors.New("interrupted")

// play runs one step. Each of its goals gets a measurement, or the reason why there is none.
func (p *proof) play(ctx context.Context, round int, s step) {
	r := &stepRun{proof: p, round: round, dir: filepath.Join(p.out, fmt.Sprintf("%d-%s", round, s.name))}
	err := r.try(ctx, s)
	switch {
	case ctx.Err() != nil:
		err, p.interrupted = errInterrupted, true
	case err != nil:
		p.say("  %s failed: %v", s.name, err)
	}
	for _, g := range s.goals {
		if len(p.measured[g]) < round {
			p.measured[g] = append(p.measured[g], measurement{verdict: notMeasured, text: oneLine(err)})
		}
	}
}

// oneLine shortens an error for a cell of the table. The log has the full text.
func oneLine(err error) string {
	const most = 240
	text := []rune(strings.Join(strings.Fields(fmt.Sprint(err)), " "))
	if len(text) > most {
		return string(text[:most]) + "…"
	}
	return string(text)
}

func (p *proof) say(format string, args ...any) {
	fmt.Fprintf(p.log, "%6s  %s\n", time.Since(p.start).Round(time.Second), fmt.Sprintf(format, args...))
}

const servePlainArg = "serve-plain"

func measurePlain(ctx context.Context, length time.Duration) (float64, error) {
	return baseline.Measure(ctx, []string{servePlainArg}, length)
}
