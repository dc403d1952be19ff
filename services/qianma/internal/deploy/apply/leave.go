package apply

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// former records removals that could not be executed on the hosts, for example with --folders. The next apply that
// reaches the hosts executes them, and deletes the record.
type former struct {
	Hosts  []province.Host `json:"hosts"`  // the removed or changed hosts, before the change
	Voters []string        `json:"voters"` // all processes before the first recorded change
	Agreed bool            `json:"agreed"` // every recorded change was confirmed

	Unchecked []topology.Process `json:"unchecked,omitempty"` // see markUnchecked
}

func formerFile(l province.Layout) string { return filepath.Join(string(l), "former.json") }

func readFormer(l province.Layout) (f former, err error) {
	raw, err := os.ReadFile(formerFile(l))
	if errors.Is(err, fs.ErrNotExist) {
		return former{}, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &f)
	}
	if err != nil {
		return former{}, problem.Wrap(err, problem.Malformed, formerFile(l)+" cannot be read", "restore it; or remove it, and take the votes of hosts that have left with qianma member")
	}
	return f, nil
}

// savePendingRemovals adds the hosts that lose processes to former.json.
func (j *job) savePendingRemovals() error {
	gone := slices.DeleteFunc(slices.Clone(j.before), func(old province.Host) bool { return !j.changed(old) })
	if len(gone) == 0 {
		return nil
	}
	if j.former.Hosts == nil {
		j.former.Agreed = true
		for _, h := range j.before {
			j.former.Voters = append(j.former.Voters, h.Processes...)
		}
	}
	j.former.Hosts = append(j.former.Hosts, gone...)
	j.former.Agreed = j.former.Agreed && (j.Yes || !j.Folders)
	raw, err := json.MarshalIndent(j.former, "", "  ")
	if err != nil {
		return err
	}
	return province.Replace(formerFile(province.Layout(j.Data)), append(raw, '\n'), 0o644)
}

func (j *job) clearPendingRemovals() error {
	j.former = former{}
	if err := os.Remove(formerFile(province.Layout(j.Data))); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// keepsMachine reports whether the file still has the host, with the same address and folder.
func (d *draft) keepsMachine(old province.Host) bool {
	_, ok := findHost(d.site.Hosts, old.Name)
	return ok && !d.isReplaced(old)
}

func (d *draft) changed(old province.Host) bool {
	return !d.keepsMachine(old) || len(d.removedFrom(old)) > 0
}

// isReplaced reports whether the file gives a host another address or folder.
func (d *draft) isReplaced(old province.Host) bool {
	h, ok := findHost(d.site.Hosts, old.Name)
	return ok && (h.Address != old.Address || h.Folder != old.Folder)
}

// removedFrom returns the processes of a machine that are removed or lose their disk.
func (d *draft) removedFrom(old province.Host) []string {
	if d.isReplaced(old) {
		return old.Processes
	}
	h, _ := findHost(d.site.Hosts, old.Name)
	return without(old.Processes, h.Processes)
}

// isRemoved reports whether the new topology lacks a process.
func (d *draft) isRemoved(process string) bool {
	_, stays := d.site.Topology.Find(process)
	return !stays
}

// hostsWithRemovals returns the machines that lose processes. For an unreachable host in former.json it lists only
// the processes whose votes must be removed.
func (j *job) hostsWithRemovals() (out []province.Host) {
	for _, old := range j.former.Hosts {
		if _, answers := j.answer(old); !answers {
			old.Processes = slices.DeleteFunc(slices.Clone(old.Processes), func(name string) bool { return !j.isRemoved(name) })
		}
		out = append(out, old)
	}
	return slices.DeleteFunc(append(out, j.before...), func(old province.Host) bool { return len(old.Processes) == 0 || !j.changed(old) })
}

// executeRemovals removes votes, then processes, then hosts. It runs before the new topology is written, while their
// addresses are still known. If the province is not running, it saves the removals for later.
func (j *job) executeRemovals(ctx context.Context, running bool) error {
	if leaving := j.hostsWithRemovals(); len(leaving) > 0 {
		if !running {
			j.out.Println("no process answers: nothing is taken away on the hosts until they run")
			return j.savePendingRemovals()
		}
		if err := j.depart(ctx, leaving); err != nil {
			return err
		}
	}
	return j.clearPendingRemovals()
}

// executePendingRemovals executes the removals that had to wait until the province was running.
func (j *job) executePendingRemovals(ctx context.Context) error {
	j.before = j.site.Hosts
	running, err := j.checkSafety(ctx)
	if err != nil {
		return err
	}
	return j.executeRemovals(ctx, running)
}

// checkSafety fails if the removals would cost a quorum or lose facts. It changes nothing. running reports that
// there are removals and that some process responds.
func (j *job) checkSafety(ctx context.Context) (running bool, err error) {
	leaving := j.hostsWithRemovals()
	if len(leaving)+len(j.draining) == 0 {
		return false, nil
	}
	r, err := j.gatherStatus(ctx, status.Insist)
	if err != nil {
		return false, err
	}
	if !slices.ContainsFunc(r.Processes, func(p status.Process) bool { return p.Answers }) {
		return false, j.refuseSoleVoterRemoval()
	}
	answers := func(name string) bool {
		return slices.ContainsFunc(r.Processes, func(p status.Process) bool { return p.Name == name && p.Answers })
	}
	if dead := slices.DeleteFunc(slices.Clone(j.draining), answers); len(dead) > 0 { // only a majority can replace them
		if err := j.waitFor(ctx, min(j.Wait, electionWait), func(r status.Report) error { return checkMovable(r, dead) }); err != nil {
			return true, err
		}
	}
	var lost []string
	var moved []province.Host
	for _, old := range leaving {
		lost = append(lost, j.removedFrom(old)...)
		if j.isReplaced(old) && (!j.Lost || slices.ContainsFunc(old.Processes, answers)) {
			moved = append(moved, old)
		}
	}
	err = j.checkRemoval(ctx, r, lost, moved, answers)
	if !j.Lost && problem.Is(err, Risk) && !slices.ContainsFunc(lost, answers) {
		p := problem.From(err)
		err = problem.Wrap(err, Risk, p.Message, p.Fix+"; if the machines that do not answer are gone for good, with their disks, add --lost")
	}
	return true, err
}

// checkRemoval fails if removing the lost processes and replacing the moved hosts would cost a quorum,
// or the only copy of a fact.
func (j *job) checkRemoval(ctx context.Context, r status.Report, lost []string, moved []province.Host, answers func(string) bool) error {
	if err := checkOnePerCarrier(moved); err != nil {
		return err
	}
	// Unchecked replicas that an earlier run dropped belong to no remaining group.
	voters := without(lost, without(j.former.unchecked(), j.removedNow()))
	if j.Lost { // removing a dead voter costs its group nothing
		voters = slices.DeleteFunc(voters, func(name string) bool { return !answers(name) })
	} else if err := checkSurvivor(r, j.site.Topology.Replicated(), j.isRemoved); err != nil {
		return err
	}
	wait := min(j.Wait, electionWait)
	if len(voters) > 0 {
		keepsQuorum := func(r status.Report) error { return checkQuorum(j.former.withActualVoters(r), voters...) }
		if err := j.waitFor(ctx, wait, keepsQuorum); err != nil {
			return err
		}
	}
	if err := j.refusePromotion(r); err != nil {
		return err
	}
	toReplicate := slices.DeleteFunc(j.removedNow(), func(name string) bool { return j.Lost && !answers(name) })
	return j.waitFor(ctx, wait, factsReplicated(toReplicate))
}

// electionWait is how long a group may take to elect a leader after a host was lost.
const electionWait = 30 * time.Second

// withActualVoters adjusts a report to the actual membership: it adds the removed processes that still vote, and
// drops the new processes that do not vote yet.
func (f former) withActualVoters(r status.Report) status.Report {
	if f.Hosts == nil {
		return r
	}
	r.Processes = slices.DeleteFunc(slices.Clone(r.Processes), func(p status.Process) bool { return !p.Ready && !slices.Contains(f.Voters, p.Name) })
	for _, h := range f.Hosts {
		for _, name := range h.Processes {
			if slices.Contains(f.Voters, name) && !slices.ContainsFunc(r.Processes, func(p status.Process) bool { return p.Name == name }) {
				r.Processes = append(r.Processes, status.Process{Name: name, Carrier: h.Carrier, Subsystem: province.SubsystemOf(name)})
			}
		}
	}
	return r
}

// checkOnePerCarrier fails if two hosts of one carrier would be replaced together.
func checkOnePerCarrier(moved []province.Host) error {
	first := map[string]string{}
	for _, h := range moved {
		if other := first[h.Carrier]; other != "" && other != h.Name {
			return problem.New(Risk, "hosts "+other+" and "+h.Name+" of "+h.Carrier+" would both begin with empty disks", "replace one host of a carrier at a time: apply, then change the next")
		}
		first[h.Carrier] = h.Name
	}
	return nil
}

// stop removes a machine's departing processes from their raft groups, and stops them.
func (d *departure) stop(ctx context.Context, old province.Host) error {
	for _, name := range old.Processes {
		subsystem := province.SubsystemOf(name)
		_, placed := d.site.Topology.Placement(old.Carrier, subsystem)
		leavesGroup := d.isRemoved(name) && usesRaft(subsystem) && !placed
		if leavesGroup && !d.endsGroup(old.Carrier, subsystem) {
			if err := d.removeVote(ctx, old, name); err != nil {
				return fmt.Errorf("the vote of %s: %w", name, err)
			}
		}
	}
	if _, answers := d.answer(old); !answers {
		return nil
	}
	c, err := fleet.Client(province.Layout(d.Data), old)
	if err != nil {
		return err
	}
	for _, name := range d.removedFrom(old) {
		if _, err := c.Do(ctx, name, control.Stop); !isGone(err) {
			return err
		}
	}
	return nil
}

// endsGroup reports whether a cluster loses all its voters, so that no leader remains to change the membership.
func (d *departure) endsGroup(carrier, subsystem string) bool {
	ended := func(p topology.Process) bool {
		return p.Carrier == carrier && p.Subsystem == subsystem && slices.Contains(d.gone, p.Name)
	}
	return slices.ContainsFunc(d.former.Unchecked, ended) || slices.ContainsFunc(d.soleVoters, func(name string) bool {
		p := d.report.Find(name)
		return p.Carrier == carrier && p.Subsystem == subsystem
	})
}

func isGone(err error) bool {
	return err == nil || problem.Is(err, control.NotRunning) || problem.Is(err, problem.NotFound)
}

// dismiss shuts down the supervisor of a removed or replaced machine.
func (j *job) dismiss(ctx context.Context, old province.Host) error {
	if _, answers := j.answer(old); !answers || j.keepsMachine(old) {
		return nil
	}
	c, err := fleet.Client(province.Layout(j.Data), old)
	if err != nil {
		return err
	}
	if err := c.Dismiss(ctx); !isGone(err) {
		return err
	}
	for tick := time.Tick(pollInterval / 2); ; <-tick { // wait for the exit, because a new supervisor may need the port
		if _, err := c.Host(ctx); err != nil {
			break
		}
	}
	if ctx.Err() != nil {
		return problem.Wrap(ctx.Err(), problem.Unavailable, "the supervisor of "+old.Name+" has not ended in time", "stop the service qianma there, then apply again")
	}
	delete(j.answers, machineOf(old))
	j.note(old.Folder + " at " + old.Address + " keeps the keys and audit logs of " + old.Name + ": erase the disk before it is used otherwise")
	return nil
}

func (j *job) removeVote(ctx context.Context, old province.Host, name string) error {
	w, err := admin.Open(j.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	p, listed := w.Topology.Find(name)
	if _, answers := j.answer(old); answers && p.Nonvoter { // stop a non-voter first, or it would rejoin
		c, err := fleet.Client(province.Layout(j.Data), old)
		if err == nil {
			_, err = c.Do(ctx, name, control.Stop)
		}
		if err != nil {
			return err
		}
	}
	if !listed {
		w.Topology.Processes = append(w.Topology.Processes, topology.Process{Name: name, Carrier: old.Carrier, Subsystem: province.SubsystemOf(name)})
	}
	if err := w.ChangeMember(ctx, name, false); err != nil {
		return err
	}
	if p.Nonvoter {
		j.out.Println(name + " follows no more")
	} else {
		j.out.Println(name + " has no vote any more")
	}
	return nil
}
