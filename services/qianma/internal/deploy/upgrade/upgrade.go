// Package upgrade implements `qianma upgrade`. The command rolls out a build, shows each raft group's log format,
// and with --finish raises the format, after which a rollback is impossible.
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

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/apply"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma upgrade`.
type Command struct {
	province.Flags
	File   []string      `arg:"" optional:"" help:"Package to run from now on, the .tar.gz of make package, on a province of several hosts: one process at a time, and back if one does not come up. Name one for each arch of the hosts." sep:"none" type:"existingfile"`
	SSH    string        `name:"ssh" help:"Program that logs in to the proxies, with its options." default:"ssh" placeholder:"COMMAND"`
	Finish bool          `help:"Have every group write what only the builds that run now can read. There is no way back to older ones."`
	Wait   time.Duration `help:"Longest wait for a group to answer, or for a process that was upgraded to serve." default:"15m"`
}

func (c *Command) Run(ctx context.Context, out *term.Output) error {
	if len(c.File) > 0 {
		return apply.Upgrade(ctx, out, c.Data, c.File, c.SSH, c.Wait)
	}
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	groups, unreachable := collectGroups(status.Insist(ctx, p))
	if !c.Finish {
		show(out, groups, unreachable)
		return nil
	}
	if err := checkCanFinish(groups, unreachable); err != nil {
		return err
	}
	w, err := admin.Open(c.Data)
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

// finish raises a group's format. It retries until a leader responds or ctx ends.
func finish(ctx context.Context, w *admin.World, g admin.Group) error {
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

// group is the upgrade state of one raft group.
type group struct {
	admin.Group
	format uint32   // the format that the group writes
	known  uint32   // the newest format that all members can read
	behind []string // processes with an older build than the rest of the province
}

// collectGroups returns the upgrade state of all groups, and the replicas that reported no status.
func collectGroups(r status.Report) (groups []group, unreachable []string) {
	type replica struct {
		process string
		known   uint32
	}
	byKey := map[admin.Group]*group{}
	members := map[admin.Group][]replica{}
	newestKnown := uint32(0)
	for _, p := range r.Processes {
		if catalog.Of(p.Subsystem).Kind != catalog.Raft {
			continue
		}
		var reported struct {
			Shards []struct{ Shard, Format, FormatKnown uint32 } `json:"shards"`
		}
		err := json.Unmarshal(p.Status, &reported)
		lacksShards := len(reported.Shards) == 0 && p.Placement == nil // with a placement, a process may hold no shard
		if err != nil || lacksShards {
			unreachable = append(unreachable, p.Name)
			continue
		}
		for _, s := range reported.Shards {
			key := admin.Group{Carrier: p.Carrier, Subsystem: p.Subsystem, Shard: int(s.Shard)}
			if byKey[key] == nil {
				byKey[key] = &group{Group: key}
			}
			byKey[key].format = max(byKey[key].format, s.Format)
			members[key] = append(members[key], replica{p.Name, s.FormatKnown})
			newestKnown = max(newestKnown, s.FormatKnown)
		}
	}
	for key, g := range byKey {
		g.known = newestKnown
		for _, m := range members[key] {
			g.known = min(g.known, m.known)
			if m.known < newestKnown {
				g.behind = append(g.behind, m.process)
			}
		}
		g.behind = append(g.behind, olderReaders(r, g.Group)...)
		groups = append(groups, *g)
	}
	slices.SortFunc(groups, func(a, b group) int {
		return cmp.Or(cmp.Compare(a.Carrier, b.Carrier), cmp.Compare(a.Subsystem, b.Subsystem), cmp.Compare(a.Shard, b.Shard))
	})
	return groups, unreachable
}

// olderReaders returns the read models that consume a group's facts and run an older release.
func olderReaders(r status.Report, g admin.Group) []string {
	switch g.Subsystem {
	case catalog.Nucleic:
		return olderStores(r, g.Carrier, catalog.MiddleStore)
	case catalog.Display:
		return olderStores(r, g.Carrier, catalog.CodeServer)
	}
	return nil
}

// olderStores returns a carrier's middle stores or code servers that run an older release than some replica. They
// would apply new facts without the unknown fields, and keep the incomplete rows.
func olderStores(r status.Report, carrier, subsystem string) (names []string) {
	for _, store := range r.Processes {
		newer := func(p status.Process) bool {
			return catalog.Of(p.Subsystem).Kind == catalog.Raft && slices.Compare(p.Release(), store.Release()) > 0
		}
		if store.Subsystem == subsystem && store.Carrier == carrier && store.Version != "" && slices.ContainsFunc(r.Processes, newer) {
			names = append(names, store.Name)
		}
	}
	return names
}

func newest(groups []group) (n uint32) {
	for _, g := range groups {
		n = max(n, g.known)
	}
	return n
}

// checkCanFinish fails unless all replicas respond and run the new build.
func checkCanFinish(groups []group, unreachable []string) error {
	var behind []string
	for _, g := range groups {
		behind = append(behind, g.behind...)
	}
	slices.Sort(behind)
	behind = slices.Compact(behind)
	switch {
	case len(groups) == 0:
		return problem.New(problem.Unavailable, "no process of the province answers; nothing was changed", "start it, then finish the upgrade")
	case len(unreachable) > 0:
		return problem.New(problem.Unavailable, strings.Join(unreachable, ", ")+" did not answer; nothing was changed", "start every process, then finish the upgrade")
	case len(behind) > 0:
		return problem.New(problem.Conflict, strings.Join(behind, ", ")+" run an older build, which could not read the new log; nothing was changed",
			"start the new build there, then finish the upgrade")
	}
	return nil
}

func show(out *term.Output, groups []group, unreachable []string) {
	unfinished := 0
	var rows [][]string
	for _, g := range groups {
		if g.format < newest(groups) {
			unfinished++
		}
		rows = append(rows, []string{g.Carrier, g.Subsystem, fmt.Sprint(g.Shard), fmt.Sprint(g.format), fmt.Sprint(g.known), strings.Join(g.behind, ", ")})
	}
	for _, line := range out.Lines([]string{"CARRIER", "SUBSYSTEM", ">SHARD", ">FORMAT", ">ALL READ", "OLDER BUILDS"}, rows) {
		out.Println(line)
	}
	switch {
	case len(unreachable) > 0:
		out.Println("no answer from " + strings.Join(unreachable, ", "))
	case len(groups) > 0 && unfinished == 0:
		out.Println("every group is at the newest format")
	case checkCanFinish(groups, unreachable) == nil:
		out.Println(fmt.Sprintf("%d groups can still go back to the older build; end that with: qianma upgrade --finish", unfinished))
	}
}
