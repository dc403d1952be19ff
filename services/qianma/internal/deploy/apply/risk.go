package apply

import (
	"fmt"
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/operate/status"
)

// usesRaft reports whether the processes of a subsystem are in raft groups.
func usesRaft(subsystem string) bool { return catalog.Of(subsystem).Kind == catalog.Raft }

// Risk is the error code of a step that would cost a raft group its quorum.
const Risk problem.Code = "quorum_at_risk"

// checkQuorum fails if stopping the given processes would leave a group without a quorum of serving voters.
// Single-voter groups are exempt, because waiting would not help them.
func checkQuorum(r status.Report, removed ...string) error {
	for _, g := range r.ByShard() {
		others, serving := without(g.Voters, removed), without(g.Serving, removed)
		unaffected, keepsQuorum := len(others) == len(g.Voters), len(serving) > len(g.Voters)/2
		if unaffected || keepsQuorum || len(g.Voters) == 1 {
			continue
		}
		notServing := without(others, serving)
		fix := "change one host at a time"
		switch down := slices.DeleteFunc(slices.Clone(notServing), func(name string) bool { return r.Find(name).Late() }); {
		case len(down) > 0:
			fix = "bring back first what is down (" + list(down) + "), then try again"
		case len(notServing) > 0:
			fix = "no answer came in time from " + list(notServing) + ": look at their machines and at the network, then try again"
		}
		return problem.New(Risk, fmt.Sprintf("without %s, %s would have %d of %d replicas and take no uploads", list(without(g.Voters, others)), &g, len(serving), len(g.Voters)), fix)
	}
	return nil
}

// checkMovable fails if a shard with a dead voter has no quorum, because it cannot change its membership.
func checkMovable(r status.Report, dead []string) error {
	for _, g := range r.ByShard() {
		if gone := without(g.Voters, without(g.Voters, dead)); gone != nil && g.Spare() < 0 {
			return problem.New(Risk, fmt.Sprintf("%s cannot move off %s: it has no majority among %s", &g, list(gone), list(g.Voters)),
				"bring back what is down; for machines that are gone for good, keep their names in the file with new addresses, and apply --lost")
		}
	}
	return nil
}

// checkSurvivor fails if all processes of a remaining subsystem would be removed at both carriers. Without placed
// shards they stop before their successors start, so the successors would be empty.
func checkSurvivor(r status.Report, subsystems []string, leaves func(process string) bool) error {
	for _, subsystem := range subsystems {
		inSubsystem := func(p status.Process) bool { return p.Subsystem == subsystem }
		stays := func(p status.Process) bool { return inSubsystem(p) && !leaves(p.Name) }
		if slices.ContainsFunc(r.Processes, inSubsystem) && !slices.ContainsFunc(r.Processes, stays) {
			return problem.New(Risk, "every process of "+subsystem+" would leave before a new one has its facts; nothing was changed", "change the hosts of one carrier, apply, then those of the other")
		}
	}
	return nil
}

// factsReplicated returns a condition for waitFor: for every sole voter in removed, some remaining voter has the
// facts that the sole voter first reported. Its successor can only copy from the other carrier. Voters on dead
// machines are skipped, because their facts cannot be saved.
func factsReplicated(removed []string, alsoGone ...string) func(status.Report) error {
	goals := map[string]status.Marks{}
	return func(r status.Report) error {
		for _, name := range soleVoters(r, removed) {
			p := r.Find(name)
			stay := slices.DeleteFunc(slices.Clone(r.Processes), func(o status.Process) bool {
				return o.Subsystem != p.Subsystem || o.Nonvoter || slices.Contains(removed, o.Name) || slices.Contains(alsoGone, o.Name)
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
