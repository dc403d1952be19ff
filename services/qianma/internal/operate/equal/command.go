package equal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma verify`.
type Command struct {
	province.Flags
	Output string        `short:"o" help:"text or json." enum:"text,json" default:"text"`
	Wait   time.Duration `help:"Repeat until all are equal, at most this long." default:"0s"`
	Deep   bool          `help:"Also read every store in full: recompute its hashes, and compare its facts and rows."`
}

// ErrNotEqual makes the command fail when replicas differ.
var ErrNotEqual = errors.New("not equal")

// Run prints the verdict; it fails with ErrNotEqual when replicas differ.
func (c *Command) Run(ctx context.Context, out *term.Output) error {
	if c.Deep && (c.Endpoints != "" || len(c.Endpoint) > 0) {
		return problem.New(problem.Invalid, "endpoints do not lead to the stores", "run --deep where the province's data directory is, with --data DIR")
	}
	deadline := time.Now().Add(c.Wait)
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	r := settle(ctx, p.Client(nil), holders(p), c.Wait)
	if p.Data != "" && r.Equal {
		if r.Missing, err = missingOrigins(province.Layout(p.Data), r); err != nil {
			return err
		}
	}
	if c.Deep {
		if r.Deep, err = c.deep(ctx, deadline); err != nil {
			return err
		}
		r.Equal = r.Equal && r.Deep.Verdict == Same
	}
	if c.Output == "json" {
		err = out.JSON(r)
	} else {
		printReport(out, r)
	}
	if err == nil && !r.Equal {
		return ErrNotEqual
	}
	return err
}

func (c *Command) deep(ctx context.Context, deadline time.Time) (*Deep, error) {
	w, err := admin.Open(c.Data)
	if err != nil {
		return nil, err
	}
	defer w.Close()
	calls := w.Calls()
	defer calls.Close()
	subsystems := map[string][]string{}
	for _, p := range w.Topology.Processes {
		if slices.Contains(province.Nodes(), p.Subsystem) {
			store := catalog.Of(p.Subsystem).Store()
			subsystems[store] = append(subsystems[store], p.Name)
		}
	}
	d := deep(ctx, calls, subsystems, deadline)
	return d, ctx.Err()
}

// missingOrigins returns the origins that have fewer facts than the data directory has recorded, or than an
// unfinished restore expects.
func missingOrigins(l province.Layout, r Report) (origins []string, err error) {
	had, err := topology.HeldBeside(l.Topology()).Facts()
	floor, unread := topology.ReadRestored(string(l.Seed()))
	for _, counts := range []map[string]uint64{had, floor} {
		for origin, seq := range counts {
			if subsystem(origin) != "" && r.Origins[origin].Seq < seq {
				origins = append(origins, origin)
			}
		}
	}
	slices.Sort(origins)
	return slices.Compact(origins), errors.Join(err, unread)
}

// Settle compares all replicas of a province until they are equal, or the wait is over.
func Settle(ctx context.Context, p *province.Province, wait time.Duration) Report {
	return settle(ctx, p.Client(nil), holders(p), wait)
}

// pollInterval is the pause between two comparisons.
const pollInterval = 250 * time.Millisecond

// settle compares watermarks until all are equal, a proof succeeds despite ongoing writes, or the wait is over.
func settle(ctx context.Context, client *http.Client, holders []Holder, wait time.Duration) Report {
	deadline := time.Now().Add(wait)
	var p *proof
	for {
		r, answers := check(ctx, client, holders)
		if r.Equal {
			return r
		}
		if p == nil && len(r.Unreachable) == 0 && len(holders) > 0 { // an unreachable holder may have facts that no other has
			p = newProof(r.Origins, holders)
		}
		if p != nil && p.observe(answers) {
			return p.report()
		}
		if time.Now().After(deadline) {
			return r
		}
		if !clock.Wait(ctx, clock.Real, pollInterval) {
			return r
		}
	}
}

// holders returns all processes that store facts.
func holders(p *province.Province) []Holder {
	var out []Holder
	names := map[string]string{} // by URL; process numbers have gaps after hosts were removed
	if t, err := p.Topology(); err == nil && t != nil {
		for _, proc := range t.Processes {
			names[proc.Base()] = proc.Name
		}
	}
	for _, carrier := range p.Names() {
		for _, subsystem := range province.Nodes() {
			for i, url := range p.URLs(carrier, subsystem) {
				out = append(out, Holder{Name: cmp.Or(names[url], province.ProcessName(carrier, subsystem, i+1)), URL: url, Subsystems: catalog.Of(subsystem).Holds()})
			}
		}
	}
	return out
}

func printReport(out *term.Output, r Report) {
	differsOnlyInDepth := r.Deep != nil && !r.Equal && len(r.Differences)+len(r.Unreachable) == 0
	if !differsOnlyInDepth { // equal marks would mislead
		printMarks(out, r)
	}
	if r.Deep != nil {
		r.Deep.print(out)
	}
}

func printMarks(out *term.Output, r Report) {
	if r.Equal {
		out.Printf("equal: %d facts of %d origins, the same at all %d holders\n", r.Facts, len(r.Origins), r.Holders)
		if len(r.Missing) > 0 {
			out.Printf("note: all of them lack facts that the province has had, of %d origins: qianma status says what to do\n", len(r.Missing))
		}
		return
	}
	out.Printf("not equal: %d differences, %d of %d holders do not answer\n", len(r.Differences), len(r.Unreachable), r.Holders)
	describe := func(m Mark) string { return fmt.Sprintf("%d (%s)", m.Seq, shortDigest(m.Digest)) }
	var rows [][]string
	for _, d := range r.Differences {
		rows = append(rows, []string{d.Process, d.Origin, d.What, describe(d.Have), describe(d.Want)})
	}
	for name, why := range r.Unreachable {
		rows = append(rows, []string{name, "", why})
	}
	out.Table([]string{"PROCESS", "ORIGIN", "WHAT", "HAS", "SHOULD HAVE"}, rows)
}

// shortDigest abbreviates a digest for display.
func shortDigest(digest string) string {
	if digest == "" {
		return "nothing"
	}
	return digest[:min(len(digest), 12)]
}
