package chaos

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"qianma/chaos/agent"
	"qianma/chaos/drill"
	"qianma/chaos/fault"
	"qianma/chaos/internal/town"
	"qianma/chaos/report"
	"qianma/cluster/catalog"
	"qianma/internal/admin"
	"qianma/internal/netfault/wire"
	loads "qianma/loadtest/report"
)

// Suite is `qianma drill suite`.
type Suite struct {
	Name   string   `arg:"" help:"ci (ten), nightly (all but the longest) or game-day (all)." enum:"ci,nightly,game-day"`
	Data   string   `help:"Data directory of a running province; empty: start one for the suite and stop it afterwards." type:"path" xor:"publish"`
	Seed   uint64   `help:"Seed of every drill." default:"1"`
	Report string   `help:"Directory for the reports and their summary." default:"./drill-reports" type:"path"`
	Only   []string `help:"Only these drills of the suite."`
	Whole  bool     `help:"Fail if a drill cannot run on this machine. Without it, the reason is printed." env:"CI"`
	// Publish is for `make drills PUBLISH=1`, in a checkout.
	Publish string `help:"Directory of the manual, whose tables get the results." hidden:"" type:"existingdir" xor:"publish"`

	results *loads.RunTable
}

// ciDrills lists the drills of the short suite, in order: one for every row of the failure table that fits, the canary,
// and a small town.
var ciDrills = []string{
	"kill-one-nucleic-node", "pause-nucleic-leader", "all-of-nucleic", "middle-store-of-one-carrier", "broker-of-one-carrier", "line-between-carriers", "starved-nucleic", "canary",
	"harmed-packets", "rehearsal-small",
}

// nightMax is the maximum duration of a drill in the nightly suite. The game-day suite has no limit.
const nightMax = 5 * time.Minute

// provinceKinds lists the kinds of province that drills need. No single province has every feature.
var provinceKinds = []struct {
	links        string // value of `qianma up --links`
	checkMachine func() error
	suits        func(d *drill.Drill) bool
}{
	{"proxied", func() error { return nil }, func(d *drill.Drill) bool {
		return d.Needs != fault.Namespaces && d.Needs != fault.Disks && d.Traffic.Visits == 0 && d.Town == nil
	}},
	{"direct", canMount, func(d *drill.Drill) bool { return d.Needs == fault.Disks }},
	{"proxied", func() error { return nil }, func(d *drill.Drill) bool { return d.Needs != fault.Namespaces && d.Traffic.Visits > 0 }},
	{"proxied", func() error { return nil }, func(d *drill.Drill) bool { return d.Needs != fault.Namespaces && d.Town != nil }},
	{"namespaces", wire.Able, func(d *drill.Drill) bool { return d.Needs == fault.Namespaces }},
}

// Run runs the suite and writes its overview page. Drills that need carriers in network namespaces run on a province of
// their own, after the others.
func (c *Suite) Run(ctx context.Context, k *kong.Context) error {
	list, err := c.drills()
	if err != nil {
		return err
	}
	if err := c.beginResults(ctx); err != nil {
		return err
	}
	worst := report.Held
	for _, s := range provinceKinds {
		part := slices.DeleteFunc(slices.Clone(list), func(d *drill.Drill) bool { return !s.suits(d) })
		why := s.checkMachine()
		if c.Data != "" {
			why = c.checkProvince(ctx, part)
		}
		switch {
		case len(part) == 0:
			continue
		case why != nil:
			fmt.Fprintf(k.Stdout, "not run: %s: %v\n", names(part), why)
			if c.Whole {
				return errors.New("the suite is to be whole, and a part of it cannot be run here")
			}
			continue
		}
		for _, group := range splitByProvince(part) {
			v, err := c.runOnProvince(ctx, k, s.links, group)
			if err != nil {
				return err
			}
			worst = report.Worse(worst, v)
		}
	}
	if err := errors.Join(writeTable(c.Report), c.publish(k.Stdout)); err != nil {
		return err
	}
	fmt.Fprintf(k.Stdout, "\nsuite %s, %d drills: %s\nreport: %s\n", c.Name, len(list), worst.Words(), filepath.Join(c.Report, "index.html"))
	if worst != report.Held {
		return verdictError{worst, "suite " + c.Name + " " + worst.Words()}
	}
	return nil
}

func names(list []*drill.Drill) string {
	var out []string
	for _, d := range list {
		out = append(out, d.Name)
	}
	return strings.Join(out, ", ")
}

// checkProvince returns an error if the province of --data lacks something that these drills need.
func (c *Suite) checkProvince(ctx context.Context, part []*drill.Drill) error {
	w, err := admin.Open(c.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	for _, d := range part {
		if d.Traffic.Visits > 0 && !w.Topology.Runs(catalog.Places) {
			return errors.New("the province does not run places")
		}
		if d.Traffic.CodeServers && !w.Topology.Runs(catalog.CodeServer) {
			return errors.New("the province runs no code servers")
		}
		if d.Town != nil {
			if err := town.CanHost(ctx, w.Data, w.Topology); err != nil {
				return err
			}
		}
		if err := fault.CheckNeeds(w, d.Needs); err != nil {
			return err
		}
	}
	return nil
}

// splitByProvince splits drills into groups that can share one temporary province. A canary with a real fault, rather than a
// plant, may damage the province permanently, so it runs alone. A drill that sets its number of shards also runs alone.
func splitByProvince(list []*drill.Drill) (out [][]*drill.Drill) {
	var shared []*drill.Drill
	for _, d := range list {
		if breaksProvince := d.MustFail != "" && d.Plant == ""; breaksProvince || d.Shards > 0 {
			out = append(out, []*drill.Drill{d})
		} else {
			shared = append(shared, d)
		}
	}
	if len(shared) > 0 {
		out = slices.Insert(out, 0, shared)
	}
	return out
}

// runOnProvince runs drills on one province and returns the worst verdict.
func (c *Suite) runOnProvince(ctx context.Context, k *kong.Context, links string, part []*drill.Drill) (report.Verdict, error) {
	worst := report.Held
	data, down, err := c.province(ctx, k, links, part[0])
	if err != nil {
		return worst, err
	}
	defer down()
	for _, d := range part {
		rep, err := c.runWithRetry(ctx, k, d, data)
		if err != nil {
			return worst, err
		}
		if err := c.keepResult(rep); err != nil {
			return worst, err
		}
		worst = report.Worse(worst, rep.Judged())
	}
	return worst, nil
}

// attemptsMax is the maximum number of attempts at one drill of a suite.
const attemptsMax = 2

// runWithRetry runs a drill and prints its result. A drill that was refused or aborted is run once more, because a busy
// machine may not have been ready in time. Any other verdict is final.
func (c *Suite) runWithRetry(ctx context.Context, k *kong.Context, d *drill.Drill, data string) (*report.Report, error) {
	for try := 1; ; try++ {
		rep, err := runDrill(ctx, d, data, c.Seed, filepath.Join(c.Report, d.Name), newView(k.Stderr, true))
		if err != nil {
			return nil, err
		}
		printSummary(k.Stdout, rep)
		if try == attemptsMax || ctx.Err() != nil || !shouldRetry(rep, agent.At(data)) {
			return rep, nil
		}
		fmt.Fprintln(k.Stdout, "  it came to no verdict: once more")
	}
}

// shouldRetry reports whether a drill was refused or aborted although no operator stopped it.
func shouldRetry(r *report.Report, home agent.Home) bool {
	_, err := os.Stat(home.Abort())
	stoppedByOperator := err == nil || home.Engaged()
	return !stoppedByOperator && (r.Verdict == report.Refused || r.Verdict == report.Aborted)
}

func (c *Suite) drills() ([]*drill.Drill, error) {
	all, err := drill.All()
	if err != nil {
		return nil, err
	}
	byName := map[string]*drill.Drill{}
	var names []string
	for _, d := range all {
		byName[d.Name] = d
		if c.Name == "game-day" || d.Duration() <= nightMax {
			names = append(names, d.Name)
		}
	}
	if c.Name == "ci" {
		names = ciDrills
	}
	if len(c.Only) > 0 {
		names = c.Only
	}
	var out []*drill.Drill
	for _, n := range names {
		d := byName[n]
		if d == nil {
			return nil, fmt.Errorf("there is no drill %q", n)
		}
		out = append(out, d)
	}
	// Canaries run last, because a province may not survive them.
	slices.SortStableFunc(out, func(a, b *drill.Drill) int {
		switch canary := a.MustFail != ""; {
		case canary == (b.MustFail != ""):
			return 0
		case canary:
			return 1
		}
		return -1
	})
	return out, nil
}

// province returns the province of --data, or starts a temporary province.
func (c *Suite) province(ctx context.Context, k *kong.Context, links string, first *drill.Drill) (data string, down func(), err error) {
	if c.Data != "" {
		return c.Data, func() {}, nil
	}
	flags := []string{"--links", links}
	if first.Needs == fault.Disks {
		flags = append(flags, ownDisks)
	}
	if first.Town == nil && links != "namespaces" {
		flags = append(flags, "--access", "observe")
	}
	if first.Traffic.Visits > 0 {
		flags = append(flags, "--with", catalog.Places)
	}
	if first.Shards > 0 {
		flags = append(flags, "--shards", fmt.Sprintf("%s=%d", catalog.Nucleic, first.Shards))
	}
	fmt.Fprintln(k.Stderr, "starting a province:", strings.Join(flags, " "))
	return startProvince(ctx, k.Stderr, flags...)
}
