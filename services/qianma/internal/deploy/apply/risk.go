package apply

import (
	"fmt"
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/operate/status"
)

// votes reports whether the processes of a subsystem are in raft groups.
func votes(subsystem string) bool { return catalog.Of(subsystem).Kind == catalog.Raft }

// Risk is the code of a step that would leave a group without its majority.
const Risk problem.Code = "quorum_at_risk"

// risk refuses to take processes away from a group that has no majority of ready
// voters without them. A group of one has nobody to wait for.
func risk(r status.Report, taken ...string) error {
	for _, g := range r.ByShard() {
		others, rest := without(g.Voters, taken), without(g.Serving, taken)
		unaffected, keepsQuorum := len(others) == len(g.Voters), len(rest) > len(g.Voters)/2
		if unaffected || keepsQuorum || len(g.Voters) == 1 {
			continue
		}
		away := without(others, rest)
		fix := "change one host at a time"
		switch down := slices.DeleteFunc(slices.Clone(away), func(name string) bool { return r.Find(name).Late() }); {
		case len(down) > 0:
			fix = "bring back first what is down (" + list(down) + "), then try again"
		case len(away) > 0:
			fix = "no answer came in time from " + list(away) + ": look at their machines and at the network, then try again"
		}
		return problem.New(Risk, fmt.Sprintf("without %s, %s would have %d of %d replicas and take no uploads", list(without(g.Voters, others)), &g, len(rest), len(g.Voters)), fix)
	}
	return nil
}

// stranded refuses to give up dead holders of a shard that has no majority to move with.
func stranded(r status.Report, dead []string) error {
	for _, g := range r.ByShard() {
		if gone := without(g.Voters, without(g.Voters, dead)); gone != nil && g.Spare() < 0 {
			return problem.New(Risk, fmt.Sprintf("%s cannot move off %s: it has no majority among %s", &g, list(gone), list(g.Voters)),
				"bring back what is down; for machines that are gone for good, keep their names in the file with new addresses, and apply --lost")
		}
	}
	return nil
}

// orphaned refuses to dismiss, at both carriers at once, all processes of a subsystem that goes
// on. Where shards are not placed they stop before their successors start, which would begin empty.
func orphaned(r status.Report, subsystems []string, leaves func(process string) bool) error {
	for _, subsystem := range subsystems {
		has := func(p status.Process) bool { return p.Subsystem == subsystem }
		stays := func(p status.Process) bool { return has(p) && !leaves(p.Name) }
		if slices.ContainsFunc(r.Processes, has) && !slices.ContainsFunc(r.Processes, stays) {
			return problem.New(Risk, "every process of "+subsystem+" would leave before a new one has its facts; nothing was changed", "change the hosts of one carrier, apply, then those of the other")
		}
	}
	return nil
}

// unshared refuses to take away a shard's last voter at a carrier before a voter that stays has
// all that it held when it was first heard: its successor is filled from the other carrier.
// Of a dead machine nothing can be saved.
func unshared(taken []string, alsoGone ...string) func(status.Report) error {
	goals := map[string]status.Marks{}
	return func(r status.Report) error {
		for _, name := range soles(r, taken) {
			p := r.Find(name)
			stay := slices.DeleteFunc(slices.Clone(r.Processes), func(o status.Process) bool {
				return o.Subsystem != p.Subsystem || o.Nonvoter || slices.Contains(taken, o.Name) || slices.Contains(alsoGone, o.Name)
			})
			if p.Marks == nil && (p.Answers || hasHost(r, name)) {
				return problem.New(Risk, name+" does not answer, and may have facts that nobody else has; nothing was changed", "start it, then apply again")
			}
			if goals[name] == nil {
				goals[name] = p.Marks
			}
			if !holdAll(stay, goals[name]) {
				return problem.New(Risk, name+" has facts that no process that stays is seen to have; nothing was changed",
					"change one carrier at a time, when the other runs and qianma verify says equal")
			}
		}
		return nil
	}
}

// holdAll reports whether each watermark has been reached by at least one of the processes.
func holdAll(processes []status.Process, goals status.Marks) bool {
	for origin, goal := range goals {
		reached := func(p status.Process) bool { return p.Marks[origin].Seq >= goal.Seq }
		if goal.Seq > 0 && !slices.ContainsFunc(processes, reached) {
			return false
		}
	}
	return true
}
