package apply

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/equal"
	"qianma/services/qianma/internal/operate/recovery"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// job executes a draft.
type job struct {
	*Command
	*draft
	out   *term.Output
	fleet *fleet.Fleet

	unreachable []unreachableHost // skipped by this run
}

// pollInterval is the pause between two checks of a condition.
const pollInterval = 200 * time.Millisecond

// gatherStatus returns the province's status. gather is status.Gather or status.Insist.
func (j *job) gatherStatus(ctx context.Context, gather func(context.Context, *province.Province) status.Report) (status.Report, error) {
	p, err := province.Find(j.Data)
	if err != nil {
		return status.Report{}, err
	}
	return gather(ctx, p), nil
}

// waitFor polls the status until done returns nil or the wait is over, and returns done's last error. The last poll
// uses status.Insist, so that a slow process is not mistaken for a dead process.
func (j *job) waitFor(ctx context.Context, wait time.Duration, done func(status.Report) error) error {
	for end := time.Now().Add(wait); ; {
		gather, isLastPoll := status.Gather, time.Now().After(end)
		if isLastPoll {
			gather = status.Insist
		}
		r, err := j.gatherStatus(ctx, gather)
		if err != nil {
			return err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err = done(r); err == nil || isLastPoll {
			return err
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return err
		}
	}
}

// reconcile delivers the parcels, and then brings processes, votes and shards in line with them.
func (j *job) reconcile(ctx context.Context) (err error) {
	if j.fleet, err = fleet.Open(province.Layout(j.Data)); err != nil {
		return err
	}
	if err := j.deliver(ctx); err != nil {
		return err
	}
	if len(j.unreachable) > 0 {
		return j.applyToReachable(ctx)
	}
	if !j.Unattended {
		for _, step := range []func(context.Context) error{j.start, j.restartAfterLoss, j.awaitAllReady, j.executePendingRemovals, mover{j}.updateVoters, mover{j}.run, j.useInstalled, j.restartStale} {
			if err := step(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// outcome returns the message for a successful run.
func (j *job) outcome() string {
	if j.Unattended {
		return "all hosts have their keys and certificates, and --unattended does nothing else"
	}
	if len(j.Package) > 0 && slices.ContainsFunc(j.site.Hosts, func(h province.Host) bool { return h.SSH == "" }) {
		return "all hosts are as in the file, but those without ssh get the package only when you run install.sh of their folders"
	}
	return "all hosts are as in the file"
}

// verifyResult compares the replicas. It also notes the problems that apply cannot fix: missing facts, and
// unreachable external servers.
func (j *job) verifyResult(ctx context.Context) error {
	j.out.Println(j.outcome() + "; comparing what they hold")
	if err := (&equal.Command{Flags: province.Flags{Data: j.Data}, Output: "text", Wait: j.Wait}).Run(ctx, j.out); err != nil {
		return err
	}
	r, err := j.gatherStatus(ctx, status.Gather)
	if err != nil {
		return err
	}
	if what, fix := r.Incomplete(); what != "" {
		j.note(what + "; " + fix)
	}
	for _, away := range r.Away {
		if j.file.External() {
			j.note(away.String())
		}
	}
	return j.noteHeld(r)
}

func (j *job) note(text string) {
	j.notes = append(j.notes, text)
	j.out.Println("note: " + text)
}

// deliver updates every host. It continues past hosts without a supervisor, and reports them at the end.
func (j *job) deliver(ctx context.Context) error {
	var undelivered []string
	for _, h := range j.site.Hosts {
		_, answers := j.answer(h)
		goneAlready := !answers && j.isDraining(h)
		if goneAlready || j.skips(h) {
			continue
		}
		if err := j.updateHost(ctx, h); problem.Is(err, control.NotRunning) {
			undelivered = append(undelivered, h.Name)
		} else if err != nil {
			return err
		}
	}
	switch {
	case len(undelivered) == 0:
		return nil
	case j.Unattended:
		return problem.New(problem.Unavailable, "nothing was delivered to "+list(undelivered)+": no supervisor answers there", "start the service qianma there, or run qianma apply")
	}
	return problem.New(problem.Unavailable, "no supervisor answers on "+list(undelivered)+", and the file names no ssh for them",
		"run install.sh of "+filepath.Join(j.Data, "hosts", undelivered[0])+" there (and so on), then apply again: it goes on from here")
}

// maxClockSkew is how far a host's clock may be off. Processes agree on the time among themselves, but the embedded
// etcd uses the machine's clock.
const maxClockSkew = time.Minute

func checkClock(host string, off time.Duration) error {
	if off.Abs() <= maxClockSkew {
		return nil
	}
	return problem.New(problem.Conflict, fmt.Sprintf("the clock of host %s is %s off", host, off.Abs().Round(time.Second)),
		"put it right there (timedatectl set-ntp true), then apply again")
}

// updateHost installs a host over SSH or sends it the parcel, and waits until the host uses the parcel.
func (j *job) updateHost(ctx context.Context, h province.Host) error {
	parcel := filepath.Join(province.Layout(j.Data).HostFolder(h.Name), "parcel")
	digest, err := province.Digest(parcel)
	if err != nil {
		return err
	}
	c := j.fleet.Host(h.Name)
	state, err := c.Host(ctx)
	needsInstall := len(j.Package) > 0 || (problem.Is(err, control.NotRunning) && !j.Unattended)
	switch {
	case needsInstall && h.SSH != "":
		j.out.Println(h.Name + ": installing it over ssh")
		_, err = j.runFolder(ctx, h, province.Layout(j.Data).HostFolder(h.Name))
	case err == nil:
		if err = checkClock(h.Name, time.Until(state.Time)); err != nil || state.Parcel == digest {
			return err
		}
		j.out.Println(h.Name + ": delivering")
		var raw bytes.Buffer
		if err = province.Send(&raw, parcel); err == nil {
			err = c.Deliver(ctx, digest, &raw)
		}
	}
	if err != nil {
		return err
	}
	return j.awaitParcel(ctx, h, digest)
}

// awaitParcel waits until a host's supervisor reports the parcel's digest.
func (j *job) awaitParcel(ctx context.Context, h province.Host, digest string) error {
	ctx, cancel := context.WithTimeout(ctx, j.Wait)
	defer cancel()
	for {
		state, err := j.fleet.Host(h.Name).Host(ctx)
		if err == nil && state.Parcel == digest {
			return nil
		}
		select {
		case <-time.After(pollInterval / 2):
		case <-ctx.Done():
			return problem.Wrap(errors.Join(err, ctx.Err()), problem.Unavailable, "host "+h.Name+" has not taken up its delivery",
				"look at "+filepath.Join(h.Folder, "logs", "supervisor.log")+" there; apply again when it is fixed")
		}
	}
}

// awaitAllReady waits until all processes are ready, and meanwhile adds new replicas to their groups.
func (j *job) awaitAllReady(ctx context.Context) error {
	lastMessage := ""
	return j.waitFor(ctx, j.Wait, func(r status.Report) error {
		waiting, why := j.admitUnready(ctx, r)
		if len(waiting) == 0 {
			return nil
		}
		if j.Lost && len(r.Losses) > 0 {
			if err := (&recovery.Command{Flags: province.Flags{Data: j.Data}, Wait: admitTimeout}).Run(ctx, j.out); err != nil {
				why = "; " + problem.From(err).Message // may be temporary, until the other carrier has replicated the survivor's facts
			}
		}
		if message := "waiting for " + list(waiting); message != lastMessage {
			lastMessage = message
			j.out.Println(message)
		}
		return problem.New(problem.Unavailable, list(waiting)+" did not become ready in time"+why, "qianma status says more; apply again when it is fixed")
	})
}

// admitUnready tries to add the unready replicas to their raft groups. It returns all processes that apply
// still waits for, and the first known reason.
func (j *job) admitUnready(ctx context.Context, r status.Report) ([]string, string) {
	var waiting []string
	why := ""
	for _, p := range r.Processes {
		if p.Ready || slices.Contains(j.draining, p.Name) || j.isPending(r, p) {
			continue
		}
		waiting = append(waiting, p.Name)
		why = cmp.Or(why, unreadyReason(p))
		if p.Answers && usesRaft(p.Subsystem) {
			j.admit(ctx, p.Name)
		}
	}
	return waiting, why
}

// unreadyReason returns why a process is not ready, as a suffix for a message, or "".
func unreadyReason(p status.Process) string {
	switch {
	case p.State == string(control.Ready) && !p.Answers:
		return "; " + p.Name + " serves on its host, and does not answer this machine: is its port open to it?"
	case p.Reason != "":
		return "; " + p.Name + ": " + p.Reason
	}
	return ""
}

// admitTimeout limits one attempt to change a group's membership.
const admitTimeout = 20 * time.Second

// admit adds a process to its raft groups, if they all have leaders. It ignores errors, because its callers retry.
func (j *job) admit(ctx context.Context, name string) {
	ctx, cancel := context.WithTimeout(ctx, admitTimeout)
	defer cancel()
	w, err := admin.Open(j.Data)
	if err != nil {
		return
	}
	defer w.Close()
	p, _ := w.Topology.Find(name)
	if _, placed := w.Topology.Placement(p.Carrier, p.Subsystem); placed || len(w.Leaders(ctx, p.Carrier, p.Subsystem)) < w.Topology.ShardsOf(p.Subsystem) {
		return // placed groups change their own membership
	}
	if done, err := w.Votes(ctx, name); err != nil || done {
		return
	}
	if err := w.ChangeMember(ctx, name, true); err != nil {
		return
	}
	if p.Nonvoter {
		j.out.Println(name + " follows without a vote")
	} else {
		j.out.Println(name + " votes")
	}
}

// staleProcesses returns the processes that need a restart to use their new files, in restart order, and the current
// status.
func (j *job) staleProcesses(ctx context.Context) (names []string, r status.Report, err error) {
	hosts, silent := j.fleet.Look(ctx)
	if r, err = j.gatherStatus(ctx, status.Gather); err != nil {
		return nil, r, err
	}
	for _, h := range j.site.Hosts {
		if err := silent[h.Name]; err != nil && !j.isDraining(h) && !j.skips(h) {
			return nil, r, fmt.Errorf("host %s: %w", h.Name, err)
		}
		mustRestart := without(hosts[h.Name].Stale, hosts[h.Name].Reload)
		names = append(names, without(mustRestart, j.draining)...)
	}
	return restartOrder(r, names), r, nil
}

// start starts the processes that were stopped.
func (j *job) start(ctx context.Context) error {
	for _, name := range restartOrder(status.Report{}, j.stopped) {
		j.out.Println(name + ": starting it")
		if _, err := j.fleet.DoEach(ctx, control.Selector{Name: name}, control.Start); err != nil {
			return err
		}
	}
	return nil
}

// restartAfterLoss restarts, with --lost, the unready processes that still use the addresses of lost machines. They
// serve no requests, so this is safe. A backbone is also emptied, or its etcd would keep waiting for the lost
// members.
func (j *job) restartAfterLoss(ctx context.Context) error {
	if !j.Lost {
		return nil
	}
	stale, r, err := j.staleProcesses(ctx)
	if err != nil {
		return err
	}
	for _, name := range stale {
		if slices.ContainsFunc(r.Processes, func(p status.Process) bool { return p.Name == name && p.Ready }) {
			continue
		}
		j.out.Println(name + ": starting it anew, to find the others")
		if province.SubsystemOf(name) == "backbone" {
			err = j.hostOf(name).Empty(ctx, name)
		} else {
			_, err = j.fleet.DoEach(ctx, control.Selector{Name: name}, control.Restart)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// hostOf returns the client for a process's supervisor.
func (j *job) hostOf(process string) *control.Client {
	i := slices.IndexFunc(j.fleet.Hosts, func(h province.Host) bool { return slices.Contains(h.Processes, process) })
	return j.fleet.Host(j.fleet.Hosts[i].Name)
}

// restartStale restarts the stale processes one at a time, without losing a quorum.
func (j *job) restartStale(ctx context.Context) error {
	stale, _, err := j.staleProcesses(ctx)
	if err != nil {
		return err
	}
	for _, name := range stale {
		if err := j.waitFor(ctx, j.Wait, func(r status.Report) error { return checkQuorum(r, name) }); err != nil {
			return err
		}
		if err := j.restart(ctx, name); err != nil {
			return err
		}
		if err := j.waitFor(ctx, j.Wait, readyAndCaughtUp(name)); err != nil {
			return err
		}
	}
	return nil
}

func (j *job) restart(ctx context.Context, name string) error {
	j.out.Println(name + ": starting it anew")
	_, err := j.fleet.DoEach(ctx, control.Selector{Name: name}, control.Restart)
	return err
}

// restartOrder sorts names in place: stores before front ends and, within a stage, leaders last, so that each group
// holds only one election.
func restartOrder(r status.Report, names []string) []string {
	leads := map[string]int{}
	for _, p := range r.Processes {
		for _, s := range p.Shards {
			if s.Leader == p.Name {
				leads[p.Name] = 1
			}
		}
	}
	slices.SortFunc(names, func(a, b string) int {
		return cmp.Or(cmp.Compare(province.Stage(province.SubsystemOf(a)), province.Stage(province.SubsystemOf(b))), cmp.Compare(leads[a], leads[b]), cmp.Compare(a, b))
	})
	return names
}

// readyAndCaughtUp returns a condition for waitFor: the process is ready, and has reached the highest watermarks of
// the first report. The goal is fixed so that ongoing writes cannot keep the condition from holding.
func readyAndCaughtUp(name string) func(status.Report) error {
	var goal map[string]uint64
	return func(r status.Report) error {
		if goal == nil {
			goal = map[string]uint64{}
			for _, o := range r.Origins {
				goal[o.Origin] = o.Newest
			}
		}
		i := slices.IndexFunc(r.Processes, func(p status.Process) bool { return p.Name == name })
		behind := slices.ContainsFunc(r.Origins, func(o status.Origin) bool { return o.Newest-o.Lag[name] < goal[o.Origin] })
		if i >= 0 && r.Processes[i].Ready && !behind {
			return nil
		}
		return problem.New(problem.Unavailable, name+" has not come back in time; the others were left as they are", "qianma status says why; fix that, then repeat the command")
	}
}
