// Package chaos implements `qianma drill`, which rehearses the rows of the failure table on a running province and
// writes a report of the results.
//
// This package parses commands and prints results. Its subpackages do the work: fault (the catalogue of faults and their
// undos), agent (the process that injects and undoes a fault), traffic (load and probes), model (the history), check
// (the invariants), drill (the engine) and report.
package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kong"

	"qianma/chaos/agent"
	"qianma/chaos/drill"
	"qianma/chaos/drills"
	"qianma/chaos/fault"
	"qianma/chaos/report"
	"qianma/cluster/mishap"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/internal/domain/synthetic"
	"qianma/loadtest/console"
)

// Command is `qianma drill`.
type Command struct {
	List     List           `cmd:"" help:"List the drills."`
	Faults   Faults         `cmd:"" help:"List the faults that a drill can cause."`
	Show     Show           `cmd:"" help:"Print a drill file."`
	Validate Validate       `cmd:"" help:"Check a drill file; reports every fault in it."`
	Plan     Plan           `cmd:"" help:"Show what a drill would do now and how it would undo it. Changes nothing."`
	Run      Run            `cmd:"" help:"Run a drill."`
	Suite    Suite          `cmd:"" help:"Run a set of drills: ci (ten), nightly (all but the longest) or game-day (all)."`
	Abort    Abort          `cmd:"" help:"End the running drill and undo its faults. Also ends load runs."`
	Recover  Recover        `cmd:"" help:"Undo faults that a drill has left behind, and check that they are gone."`
	Status   Status         `cmd:"" help:"Show the faults that are active now."`
	History  History        `cmd:"" help:"List the reports of this province."`
	Compare  Compare        `cmd:"" help:"Compare two reports."`
	Table    Table          `cmd:"" help:"Write a page with the results of all reports in a directory."`
	Lever    Lever          `cmd:"" help:"Stop all drills and load runs and refuse new ones, or allow them again."`
	Agent    Agent          `cmd:"" hidden:"" help:"Cause one fault and undo it."`
	Keeper   keeper         `cmd:"" hidden:"" help:"Run a temporary province until the standard input ends."`
	Baseline baselineServer `cmd:"" hidden:"" help:"Run the server that measures this machine's speed."`
}

// Where selects the province that a command works on.
type Where struct {
	Data string `help:"Data directory of the province." default:"./data" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
}

func (w Where) home() agent.Home { return agent.At(w.Data) }

// verdictError is the error for a drill that did not pass. It carries the exit status.
type verdictError struct {
	report.Verdict
	text string
}

func (v verdictError) Error() string { return v.text }

// ExitCode returns the process's exit status.
func (v verdictError) ExitCode() int { return v.Code() }

// List is `qianma drill list`.
type List struct{}

// Run prints the drills, grouped by what they break.
func (*List) Run(k *kong.Context) error {
	all, err := drill.All()
	if err != nil {
		return err
	}
	printList(k.Stdout, all, console.Width(k.Stdout))
	return nil
}

// Faults is `qianma drill faults`.
type Faults struct{}

// Run prints the catalogue.
func (*Faults) Run(k *kong.Context) error {
	t := tabwriter.NewWriter(k.Stdout, 0, 4, 2, ' ', 0)
	for _, name := range fault.Names() {
		f := fault.Catalogue[name]
		if f.Needs != "" {
			f.Says += " (needs " + f.Needs + ")"
		}
		fmt.Fprintf(t, "%s\t%s\n", name, f.Says)
	}
	fmt.Fprintln(t, "\npoints of a panic:")
	for _, p := range mishap.PointNames() {
		fmt.Fprintf(t, "%s\t%s\n", p, mishap.Points[p])
	}
	fmt.Fprintln(t, "\njobs to omit:")
	for _, j := range mishap.JobNames() {
		fmt.Fprintf(t, "%s\t%s\n", j, mishap.Jobs[j])
	}
	return t.Flush()
}

// Show is `qianma drill show`.
type Show struct {
	Name string `arg:""`
}

// Run prints the file as it is written.
func (c *Show) Run(k *kong.Context) error {
	raw, err := drills.Files.ReadFile(c.Name + ".yaml")
	if err != nil {
		return problem.Wrap(err, problem.NotFound, "there is no drill "+c.Name, "qianma drill list names them")
	}
	_, err = k.Stdout.Write(raw)
	return err
}

// Validate is `qianma drill validate`.
type Validate struct {
	Where
	File string `arg:"" type:"existingfile"`
}

// Run reads the file, and checks its steps against the province's topology, if there is a province.
func (c *Validate) Run(k *kong.Context) error {
	d, err := drill.Load(c.File)
	if d != nil {
		t, _ := topology.Load(filepath.Join(c.Data, "topology.json")) // nil without a province
		err = errors.Join(err, d.Check(t))
	}
	if err == nil {
		steps := fmt.Sprintf("%d steps", len(d.Steps))
		if d.Mix != nil {
			steps = d.Mix.String()
		}
		fmt.Fprintf(k.Stdout, "%s: %s in %s\n", d.Name, steps, d.Duration())
	}
	return err
}

// Plan is `qianma drill plan`.
type Plan struct {
	Where
	Name string `arg:"" help:"Name or file of a drill."`
	Seed uint64 `default:"1"`
}

// Run prints the drill's plan, and changes nothing.
func (c *Plan) Run(ctx context.Context, k *kong.Context) error {
	d, err := drill.Load(c.Name)
	if err != nil {
		return err
	}
	w, err := admin.Open(c.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	d = d.Drawn(c.Seed, w.Topology.Carriers)
	if err := fault.CheckNeeds(w, d.Needs); err != nil {
		return verdictError{report.Refused, err.Error()}
	}
	plans, err := d.Plan(ctx, w, c.Seed)
	if err != nil {
		return verdictError{report.Refused, err.Error()}
	}
	for i, p := range plans {
		printPlan(k.Stdout, w, i, d.Steps[i], p)
		if p.Note != "" {
			fmt.Fprintln(k.Stdout, "   note:", p.Note)
		}
	}
	fmt.Fprintf(k.Stdout, "writes, all about invented people of division %s:\n", synthetic.Prefecture)
	for _, line := range d.Writes() {
		fmt.Fprintf(k.Stdout, "   %s\n", line)
	}
	return nil
}

func printPlan(out io.Writer, w *admin.World, i int, s drill.Step, p fault.Plan) {
	fmt.Fprintf(out, "%d. at %s: %s %s, for %s\n   targets: %s\n", i+1, s.At, s.Fault, s.Target, s.For, strings.Join(p.Targets, " "))
	part := func(name string, list []fault.Action) {
		for _, a := range list {
			fmt.Fprintf(out, "   %s: %s\n", name, a)
		}
	}
	part("do", p.Inject)
	part("undo", p.Undo)
	part("shown by", p.Verify)
	lines, _ := drill.RemainingVoters(w, p.Down)
	for _, l := range lines {
		fmt.Fprintf(out, "   quorum of %s\n", l)
	}
}

// Run is `qianma drill run`.
type Run struct {
	Where
	Name   string        `arg:"" help:"Name or file of a drill."`
	Seed   uint64        `help:"Seed of all random choices; 0: a random one."`
	Runs   int           `help:"Run the drill this many times, each with the next seed, and summarise the results." default:"1"`
	For    time.Duration `help:"How long traffic goes on after the last fault; default: as the drill says."`
	Report string        `help:"Directory of the report; empty: a new one under DATA/drills/reports." type:"path"`
	Watch  bool          `help:"Print events as they happen, also if the output is not a terminal."`
	Output string        `short:"o" enum:"text,json" default:"text"`
}

// Run runs the drill and prints its result.
func (c *Run) Run(ctx context.Context, k *kong.Context) error {
	d, err := drill.Load(c.Name)
	if err != nil {
		return err
	}
	if c.For > 0 {
		d.After = fault.Duration(c.For)
	}
	if c.Runs > 1 {
		return c.runRepeatedly(ctx, k, d)
	}
	rep, err := runDrill(ctx, d, c.Data, c.Seed, c.Report, newView(k.Stderr, c.Watch))
	if err != nil {
		return err
	}
	if c.Output == "json" {
		enc := json.NewEncoder(k.Stdout)
		enc.SetIndent("", " ")
		err = enc.Encode(rep)
	} else {
		printSummary(k.Stdout, rep)
	}
	return errors.Join(err, errorOf(rep))
}

func runDrill(ctx context.Context, d *drill.Drill, data string, seed uint64, out string, v *view) (*report.Report, error) {
	if seed == 0 {
		seed = rand.Uint64N(1 << 32)
	}
	o, err := runOptions(data, seed, out)
	if err != nil {
		return nil, err
	}
	v.attach(d, &o)
	defer v.screen.Show()
	return d.Run(ctx, o)
}

// runOptions returns the options of a drill that starts this executable as its agents.
func runOptions(data string, seed uint64, out string) (drill.Options, error) {
	self, err := os.Executable()
	return drill.Options{Data: data, Seed: seed, Out: out,
		Agent: []string{self, "drill", "agent", "--data", data}, Alerts: []string{self, "alerts", "-o", "json", "--data", data}}, err
}

func errorOf(r *report.Report) error {
	if r.Verdict == report.Held {
		return nil
	}
	return verdictError{r.Verdict, r.Name + " " + r.Verdict.Words()}
}

// Abort is `qianma drill abort`.
type Abort struct{ Where }

// Run writes the file that tells the running drill to end.
func (c *Abort) Run() error {
	return errors.Join(c.home().Make(), os.WriteFile(c.home().Abort(), []byte(time.Now().Format(time.RFC3339)+"\n"), 0o644))
}

// Recover is `qianma drill recover`.
type Recover struct {
	Where
	Verify bool `help:"Only show what is left; change nothing."`
}

// Run undoes leftover faults: first the journalled faults, then any faults that the system itself shows.
func (c *Recover) Run(ctx context.Context, k *kong.Context) error {
	w, err := admin.Open(c.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	if !c.Verify {
		undone, err := agent.Recover(ctx, w)
		for _, id := range undone {
			fmt.Fprintf(k.Stdout, "undone: %s\n", id)
		}
		if err = errors.Join(err, agent.Sweep(ctx, w)); err != nil {
			return verdictError{report.Stuck, err.Error()}
		}
	}
	left, err := agent.Leftovers(ctx, w)
	if err != nil {
		return err
	}
	left = append(left, agent.Journalled(agent.At(w.Data))...)
	if len(left) > 0 {
		return verdictError{report.Stuck, "left: " + strings.Join(left, "; ")}
	}
	fmt.Fprintln(k.Stdout, "nothing is left of any drill")
	return nil
}

// Status is `qianma drill status`.
type Status struct{ Where }

// Run prints the active faults.
func (c *Status) Run(ctx context.Context, k *kong.Context) error {
	w, err := admin.Open(c.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	if c.home().Engaged() {
		fmt.Fprintln(k.Stdout, "the lever is pulled")
	}
	for _, id := range agent.Journalled(c.home()) {
		fmt.Fprintf(k.Stdout, "in force: %s\n", id)
	}
	left, err := agent.Leftovers(ctx, w)
	for _, l := range left {
		fmt.Fprintln(k.Stdout, l)
	}
	if err == nil && len(left) == 0 {
		fmt.Fprintln(k.Stdout, "the province shows no fault")
	}
	return err
}

// History is `qianma drill history`.
type History struct{ Where }

// Run prints a line for each report, oldest first.
func (c *History) Run(k *kong.Context) error {
	all, err := loadReports(c.home().Reports())
	if err != nil {
		return err
	}
	t := tabwriter.NewWriter(k.Stdout, 0, 4, 2, ' ', 0)
	for _, e := range all {
		fmt.Fprintf(t, "%s\t%s\t%s\tseed %d\t%s\n", e.Start.UTC().Format("2006-01-02 15:04:05 UTC"), e.Name, e.Words(), e.Seed, filepath.Dir(e.Page))
	}
	return t.Flush()
}

// loadReports returns every readable report under a directory, oldest first. Reports of repeated runs (often.go) are one
// level deeper than the others.
func loadReports(dir string) ([]report.Entry, error) {
	var all []report.Entry
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // no drill has run here yet
		}
		if err != nil || d.Name() != "report.json" {
			return err
		}
		if r, err := report.Load(path); err == nil {
			all = append(all, report.Entry{Report: r, Page: filepath.Join(filepath.Dir(path), "report.html")})
		}
		return nil
	})
	slices.SortFunc(all, func(a, b report.Entry) int { return a.Start.Compare(b.Start) })
	return all, err
}

// Compare is `qianma drill compare`.
type Compare struct {
	A string `arg:"" help:"report.json or its directory."`
	B string `arg:""`
}

// Run prints the stable figures of both reports.
func (c *Compare) Run(k *kong.Context) error {
	a, err := report.Load(c.A)
	if err != nil {
		return err
	}
	b, err := report.Load(c.B)
	if err != nil {
		return err
	}
	t := tabwriter.NewWriter(k.Stdout, 0, 4, 2, ' ', 0)
	row := func(name string, x, y any) { fmt.Fprintf(t, "%s\t%v\t%v\n", name, x, y) }
	row("", c.A, c.B)
	row("name", a.Name, b.Name)
	row("verdict", a.Verdict, b.Verdict)
	row("seed", a.Seed, b.Seed)
	if a.People != nil && b.People != nil {
		row("infected", a.People.Infected.People, b.People.Infected.People)
		row("infected.missed", a.People.Infected.Missed, b.People.Infected.Missed)
		row("in_positive_tubes.missed", a.People.InPositiveTubes.Missed, b.People.InPositiveTubes.Missed)
		row("wrongly_stopped", a.People.WronglyStopped, b.People.WronglyStopped)
		return t.Flush()
	}
	row("detected_ms", a.DetectedMS, b.DetectedMS)
	row("recovered_ms", a.RecoveredMS, b.RecoveredMS)
	row("longest_write_gap_ms", a.LongestWriteGap, b.LongestWriteGap)
	row("upload_success", a.UploadSuccess, b.UploadSuccess)
	row("display_success", a.DisplaySuccess, b.DisplaySuccess)
	row("display_p99_ms", a.DisplayP99, b.DisplayP99)
	row("lost", a.Lost, b.Lost)
	row("repeated", a.Repeated, b.Repeated)
	row("stale_green", a.StaleGreen, b.StaleGreen)
	row("converged_ms", a.ConvergedMS, b.ConvergedMS)
	return t.Flush()
}

// Table is `qianma drill table`.
type Table struct {
	Where
	Out string `arg:"" help:"Directory with a report of each drill; the page is written into it." type:"path"`
}

// Run writes index.html and table.md over the reports in a directory.
func (c *Table) Run(k *kong.Context) error { return writeTable(c.Out) }

func writeTable(dir string) error {
	paths, err := filepath.Glob(filepath.Join(dir, "*", "report.json"))
	if err != nil {
		return err
	}
	var all []report.Entry
	for _, p := range paths {
		r, err := report.Load(p)
		if err != nil {
			return err
		}
		all = append(all, report.Entry{Report: r, Page: filepath.Base(filepath.Dir(p)) + "/report.html"})
	}
	raw, err := report.Table(all)
	if err != nil {
		return err
	}
	return errors.Join(
		os.WriteFile(filepath.Join(dir, "index.html"), raw, 0o644),
		os.WriteFile(filepath.Join(dir, "table.md"), report.Markdown(all), 0o644))
}

// Lever is `qianma drill lever`.
type Lever struct {
	Engage  Engage  `cmd:"" help:"Stop all drills and load runs, and refuse new ones."`
	Release Release `cmd:"" help:"Allow drills and load runs again."`
}

// Engage is `qianma drill lever engage`.
type Engage struct {
	Where
	By string `help:"Who stops or allows the drills." default:"ops"`
}

// Run engages the kill switch (the lever).
func (c *Engage) Run(k *kong.Context) error {
	err := errors.Join(c.home().Make(), os.WriteFile(c.home().Lever(), fmt.Appendf(nil, "%s, %s\n", c.By, time.Now().Format(time.RFC3339)), 0o644))
	if err == nil {
		fmt.Fprintln(k.Stdout, "the lever is pulled: drills and load runs stop, and none may start until: qianma drill lever release")
	}
	return err
}

// Release is `qianma drill lever release`.
type Release struct{ Where }

// Run releases the kill switch, so that drills may run again.
func (c *Release) Run(k *kong.Context) error {
	if err := os.Remove(c.home().Lever()); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	fmt.Fprintln(k.Stdout, "the lever is released: drills and load runs may run")
	return nil
}

// Agent is the hidden command that a drill starts to inject and undo one fault.
type Agent struct{ Where }

// Run serves one fault.
func (c *Agent) Run(ctx context.Context) error { return agent.Serve(ctx, c.Data, os.Stdin, os.Stdout) }
