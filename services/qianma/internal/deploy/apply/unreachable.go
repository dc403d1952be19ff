package apply

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// Pending is the error code of a command that succeeded except on some unreachable hosts.
const Pending problem.Code = "hosts_pending"

type unreachableHost struct {
	province.Host
	why string
}

// checkHosts examines every host that has to be installed. A known host of a running
// province that cannot be reached is skipped; any other failure ends the run before it changes anything.
func (j *job) checkHosts(ctx context.Context) error {
	if j.Unattended {
		return nil
	}
	hosts := slices.DeleteFunc(slices.Clone(j.site.Hosts), j.isDraining)
	facts, loginErrs := make([]loginFacts, len(hosts)), make([]error, len(hosts))
	loginToEach(hosts, func(i int, h province.Host) {
		_, answers := j.answer(h)
		if install := !answers || len(j.Package) > 0; install && h.SSH != "" {
			facts[i], loginErrs[i] = j.probe(ctx, h)
		}
	})
	logins := map[string]loginFacts{}
	var failed []string
	var firstErr error
	for i, h := range hosts {
		switch err := loginErrs[i]; {
		case h.SSH == "" && j.maySkip(h):
			j.unreachable = append(j.unreachable, unreachableHost{h, "its supervisor does not answer"})
		case problem.Is(err, problem.Unavailable) && j.maySkip(h):
			j.unreachable = append(j.unreachable, unreachableHost{h, lastLine(problem.From(err).Message)})
		case err != nil:
			failed, firstErr = append(failed, h.Name), cmp.Or(firstErr, err)
		default:
			logins[h.Name] = facts[i]
		}
	}
	if firstErr != nil {
		return withOtherHosts(firstErr, failed[1:])
	}
	return j.runPreflight(ctx, logins)
}

// withOtherHosts adds to the error of one login the names of the other hosts whose login failed.
func withOtherHosts(err error, others []string) error {
	if len(others) == 0 {
		return err
	}
	first := *problem.From(err)
	first.Message += "\nthe login also failed at " + list(others)
	return &first
}

// maySkip reports whether a host is down in a province that still runs. A new host is never skipped,
// and neither is a host that --lost replaces.
func (j *job) maySkip(h province.Host) bool {
	_, answers := j.answer(h)
	known := slices.ContainsFunc(j.before, func(old province.Host) bool { return machineOf(old) == machineOf(h) })
	if answers || !known || j.Lost {
		return false
	}
	return slices.ContainsFunc(j.initialStatus().Processes, func(p status.Process) bool { return p.Ready && usesRaft(p.Subsystem) })
}

func (j *job) skips(h province.Host) bool {
	return slices.ContainsFunc(j.unreachable, func(u unreachableHost) bool { return u.Name == h.Name })
}

// isPending reports whether a process cannot become ready without the unreachable hosts.
func (j *job) isPending(r status.Report, p status.Process) bool {
	var down []string
	for _, h := range j.unreachable {
		down = append(down, h.Processes...)
	}
	lacksQuorum := func(g status.Group) bool {
		return g.Carrier == p.Carrier && g.Subsystem == p.Subsystem && len(without(g.Voters, down)) <= len(g.Voters)/2
	}
	return len(down) > 0 && (slices.Contains(down, p.Name) || slices.ContainsFunc(r.Groups, lacksQuorum))
}

// applyToReachable starts new processes and makes the restarts that are safe now. Shards stay
// where they are, because every process has to know of a move. The error names what is pending.
func (j *job) applyToReachable(ctx context.Context) error {
	if err := j.start(ctx); err != nil {
		return err
	}
	if err := j.awaitAllReady(ctx); err != nil {
		return err
	}
	stale, _, err := j.staleProcesses(ctx)
	if err != nil {
		return err
	}
	var pending []string
	for _, h := range j.unreachable {
		pending = append(pending, "host "+h.Name+" is unreachable and gets its files later: "+h.why)
	}
	for _, name := range stale {
		if err := j.restartSafely(ctx, name, 0); problem.Is(err, Risk) {
			pending = append(pending, "the restart of "+name+": "+problem.From(err).Message)
		} else if err != nil {
			return err
		}
	}
	for _, s := range j.rebalances {
		if len(s.moves()) > 0 {
			pending = append(pending, "moving the shards of "+s.String())
		}
	}
	return problem.New(Pending, "applied to the hosts that answer. Pending:\n  "+strings.Join(pending, "\n  "),
		"apply again when they are back. A host that was never installed needs install.sh of its folder, such as "+province.Layout(j.Data).HostFolder(j.unreachable[0].Name))
}
