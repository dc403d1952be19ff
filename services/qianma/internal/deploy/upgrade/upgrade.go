// Package upgrade is the command that shows how far a province is between two
// releases, and that ends the time in which it can go back.
//
// --finish is refused while a middle store or code server runs an older release than the replicas.
package upgrade

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/chaos/world"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/apply"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma upgrade`.
type Command struct {
	province.Flags
	File   string        `arg:"" optional:"" help:"Package to run from now on, the .tar.gz of make package, on a province of several hosts: one process at a time, and back if one does not come up." type:"existingfile"`
	Finish bool          `help:"Have every group write what only the builds that run now can read. There is no way back to older ones."`
	Wait   time.Duration `help:"Longest wait for a group to answer, or for a process that was upgraded to serve." default:"2m"`
}

// Run implements the command.
func (c *Command) Run(ctx context.Context, out *term.Output) error {
	if c.File != "" {
		return apply.Upgrade(ctx, out, c.Data, c.File, c.Wait)
	}
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	groups, silent := read(status.Insist(ctx, p))
	if !c.Finish {
		show(out, groups, silent)
		return nil
	}
	if err := ready(groups, silent); err != nil {
		return err
	}
	w, err := world.Open(c.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	ctx, cancel := context.WithTimeout(ctx, c.Wait)
	defer cancel()
	for _, g := range groups {
		if err := finish(ctx, w, g.Group); err != nil {
			return fmt.Errorf("%s of %s, shard %d: %w", g.Subsystem, g.Carrier, g.Shard, err)
		}
	}
	out.Println(fmt.Sprintf("finished: %d groups write format %d", len(groups), newest(groups)))
	return nil
}

// finish asks until the group has a leader that answers.
func finish(ctx context.Context, w *world.World, g world.Group) error {
	for {
		err := w.FinishUpgrade(ctx, g)
		if err == nil || problem.Is(err, problem.Conflict) || ctx.Err() != nil {
			return err
		}
		select {
		case <-time.After(500 * time.Millisecond):
		case <-ctx.Done():
		}
	}
}

// group is what its members say of one raft group.
type group struct {
	world.Group
	format uint32   // of its log
	known  uint32   // that every member reads
	behind []string // read less than another process of the province
}

// read collects what the replicas say of their groups; silent are those that say
// nothing.
func read(r status.Report) (groups []group, silent []string) {
	type replica struct {
		process string
		known   uint32
	}
	at := map[world.Group]*group{}
	members := map[world.Group][]replica{}
	top := uint32(0)
	for _, p := range r.Processes {
		if catalog.Of(p.Subsystem).Kind != catalog.Raft {
			continue
		}
		var says struct {
			Shards []struct{ Shard, Format, FormatKnown uint32 } `json:"shards"`
		}
		err := json.Unmarshal(p.Status, &says)
		lacksShards := len(says.Shards) == 0 && p.Placement == nil // with a placement, a process may hold no shard
		if err != nil || lacksShards {
			silent = append(silent, p.Name)
			continue
		}
		for _, s := range says.Shards {
			key := world.Group{Carrier: p.Carrier, Subsystem: p.Subsystem, Shard: int(s.Shard)}
			if at[key] == nil {
				at[key] = &group{Group: key}
			}
			at[key].format = max(at[key].format, s.Format)
			members[key] = append(members[key], replica{p.Name, s.FormatKnown})
			top = max(top, s.FormatKnown)
		}
	}
	for key, g := range at {
		g.known = top
		for _, m := range members[key] {
			g.known = min(g.known, m.known)
			if m.known < top {
				g.behind = append(g.behind, m.process)
			}
		}
		g.behind = append(g.behind, olderReaders(r, g.Group)...)
		groups = append(groups, *g)
	}
	slices.SortFunc(groups, func(a, b group) int {
		return cmp.Or(cmp.Compare(a.Carrier, b.Carrier), cmp.Compare(a.Subsystem, b.Subsystem), cmp.Compare(a.Shard, b.Shard))
	})
	return groups, silent
}

// olderReaders returns the read models that consume a group's facts and run an older release.
func olderReaders(r status.Report, g world.Group) []string {
	switch g.Subsystem {
	case catalog.Nucleic:
		return olderStores(r, g.Carrier, catalog.MiddleStore)
	case catalog.Display:
		return olderStores(r, g.Carrier, catalog.CodeServer)
	}
	return nil
}

// olderStores are a carrier's middle stores or code servers of an earlier release than some replica's. They would
// fold new facts without the fields that they do not know, and keep those rows.
func olderStores(r status.Report, carrier, subsystem string) (names []string) {
	for _, store := range r.Processes {
		newer := func(p status.Process) bool {
			return catalog.Of(p.Subsystem).Kind == catalog.Raft && slices.Compare(releaseOf(p), releaseOf(store)) > 0
		}
		if store.Subsystem == subsystem && store.Carrier == carrier && store.Version != "" && slices.ContainsFunc(r.Processes, newer) {
			names = append(names, store.Name)
		}
	}
	return names
}

// releaseOf is the two numbers of a version such as 0.2+c0ffee1; nil where it names no release.
func releaseOf(p status.Process) []int {
	var major, minor int
	if _, err := fmt.Sscanf(p.Version, "%d.%d+", &major, &minor); err != nil {
		return nil
	}
	return []int{major, minor}
}

func newest(groups []group) (n uint32) {
	for _, g := range groups {
		n = max(n, g.known)
	}
	return n
}

// ready refuses before anything is changed.
func ready(groups []group, silent []string) error {
	var behind []string
	for _, g := range groups {
		behind = append(behind, g.behind...)
	}
	slices.Sort(behind)
	behind = slices.Compact(behind)
	switch {
	case len(groups) == 0:
		return problem.New(problem.Unavailable, "no process of the province answers; nothing was changed", "start it, then finish the upgrade")
	case len(silent) > 0:
		return problem.New(problem.Unavailable, strings.Join(silent, ", ")+" did not answer; nothing was changed", "start every process, then finish the upgrade")
	case len(behind) > 0:
		return problem.New(problem.Conflict, strings.Join(behind, ", ")+" run an older build, which could not read the new log; nothing was changed",
			"start the new build there, then finish the upgrade")
	}
	return nil
}

func show(out *term.Output, groups []group, silent []string) {
	open := 0
	var rows [][]string
	for _, g := range groups {
		if g.format < newest(groups) {
			open++
		}
		rows = append(rows, []string{g.Carrier, g.Subsystem, fmt.Sprint(g.Shard), fmt.Sprint(g.format), fmt.Sprint(g.known), strings.Join(g.behind, ", ")})
	}
	for _, line := range out.Lines([]string{"CARRIER", "SUBSYSTEM", ">SHARD", ">FORMAT", ">ALL READ", "OLDER BUILDS"}, rows) {
		out.Println(line)
	}
	switch {
	case len(silent) > 0:
		out.Println("no answer from " + strings.Join(silent, ", "))
	case len(groups) > 0 && open == 0:
		out.Println("every group is at the newest format")
	case ready(groups, silent) == nil:
		out.Println(fmt.Sprintf("%d groups can still go back to the older build; end that with: qianma upgrade --finish", open))
	}
}
