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

	"qianma/chaos/world"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// former is what a directory remembers when it is written while nothing can be taken away on
// the hosts, as with --folders. The next apply that reaches them does that, and forgets it.
type former struct {
	Hosts  []province.Host `json:"hosts"`  // that have left or changed, as they were
	Voters []string        `json:"voters"` // the processes that there were before the first of them did
	Agreed bool            `json:"agreed"` // with --yes, each time

	Unchecked []topology.Process `json:"unchecked,omitempty"` // see leaveUnchecked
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

// remember adds the hosts that lose something to the former ones.
func (j *job) remember() error {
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

func (j *job) forget() error {
	j.former = former{}
	if err := os.Remove(formerFile(province.Layout(j.Data))); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// stays reports whether the file still has that very machine.
func (d *draft) stays(old province.Host) bool {
	_, ok := named(d.site.Hosts, old.Name)
	return ok && !d.moves(old)
}

func (d *draft) changed(old province.Host) bool { return !d.stays(old) || len(d.loses(old)) > 0 }

// moves reports whether a host's name goes to another disk.
func (d *draft) moves(old province.Host) bool {
	h, ok := named(d.site.Hosts, old.Name)
	return ok && (h.Address != old.Address || h.Folder != old.Folder)
}

// loses are the processes of a machine that leave the province or lose their disk.
func (d *draft) loses(old province.Host) []string {
	if d.moves(old) {
		return old.Processes
	}
	h, _ := named(d.site.Hosts, old.Name)
	return without(old.Processes, h.Processes)
}

// leaves reports whether the province has a process no more.
func (d *draft) leaves(process string) bool {
	_, stays := d.site.Topology.Find(process)
	return !stays
}

// leaving are the machines that lose something. Of a former one that is silent, only votes
// can be left to take.
func (j *job) leaving() (out []province.Host) {
	for _, old := range j.former.Hosts {
		if _, answers := j.answer(old); !answers {
			old.Processes = slices.DeleteFunc(slices.Clone(old.Processes), func(name string) bool { return !j.leaves(name) })
		}
		out = append(out, old)
	}
	return slices.DeleteFunc(append(out, j.before...), func(old province.Host) bool { return len(old.Processes) == 0 || !j.changed(old) })
}

// takeAway ends what the file no longer has, as long as the province is known as it
// was: votes first, then processes. Machines that were replaced are told to stop, if
// they still can be told.
func (j *job) takeAway(ctx context.Context, runs bool) error {
	if leaving := j.leaving(); len(leaving) > 0 {
		if !runs {
			j.out.Println("no process answers: nothing is taken away on the hosts until they run")
			return j.remember()
		}
		if err := j.depart(ctx, leaving); err != nil {
			return err
		}
	}
	return j.forget()
}

// takeAwayRest takes away what had to wait until the hosts ran.
func (j *job) takeAwayRest(ctx context.Context) error {
	j.before = j.site.Hosts
	runs, err := j.safe(ctx)
	if err != nil {
		return err
	}
	return j.takeAway(ctx, runs)
}

// safe refuses to take away what a group cannot do without. runs says that there is something
// to take away and that processes answer. It changes nothing.
func (j *job) safe(ctx context.Context) (runs bool, err error) {
	leaving := j.leaving()
	if len(leaving)+len(j.parting) == 0 {
		return false, nil
	}
	r, err := j.look(ctx, status.Insist)
	if err != nil {
		return false, err
	}
	if !slices.ContainsFunc(r.Processes, func(p status.Process) bool { return p.Answers }) {
		return false, j.refuseUnseen()
	}
	answers := func(name string) bool {
		return slices.ContainsFunc(r.Processes, func(p status.Process) bool { return p.Name == name && p.Answers })
	}
	if dead := slices.DeleteFunc(slices.Clone(j.parting), answers); len(dead) > 0 { // only a majority can replace them
		if err := j.until(ctx, min(j.Wait, steadyMax), func(r status.Report) error { return stranded(r, dead) }); err != nil {
			return true, err
		}
	}
	var lost []string
	var moved []province.Host
	for _, old := range leaving {
		lost = append(lost, j.loses(old)...)
		if j.moves(old) && (!j.Lost || slices.ContainsFunc(old.Processes, answers)) {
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
	if err := oneAtATime(moved); err != nil {
		return err
	}
	// Unchecked replicas that an earlier run dropped belong to no remaining group.
	voters := without(lost, without(j.former.unchecked(), j.taken()))
	if j.Lost { // removing a dead voter costs its group nothing
		voters = slices.DeleteFunc(voters, func(name string) bool { return !answers(name) })
	} else if err := orphaned(r, j.site.Topology.Replicated(), j.leaves); err != nil {
		return err
	}
	wait := min(j.Wait, steadyMax)
	if len(voters) > 0 {
		keepsQuorum := func(r status.Report) error { return risk(j.former.groups(r), voters...) }
		if err := j.until(ctx, wait, keepsQuorum); err != nil {
			return err
		}
	}
	if err := j.refusePromotion(r); err != nil {
		return err
	}
	toReplicate := slices.DeleteFunc(j.taken(), func(name string) bool { return j.Lost && !answers(name) })
	return j.until(ctx, wait, unshared(toReplicate))
}

// steadyMax is how long a group may take to elect a leader after a host was lost.
const steadyMax = 30 * time.Second

// groups is a report with the groups as they vote: with who has left and still has a vote, and
// without who has come and has none yet.
func (f former) groups(r status.Report) status.Report {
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

// oneAtATime refuses that two machines of a carrier begin with empty disks.
func oneAtATime(moved []province.Host) error {
	first := map[string]string{}
	for _, h := range moved {
		if other := first[h.Carrier]; other != "" && other != h.Name {
			return problem.New(Risk, "hosts "+other+" and "+h.Name+" of "+h.Carrier+" would both begin with empty disks", "replace one host of a carrier at a time: apply, then change the next")
		}
		first[h.Carrier] = h.Name
	}
	return nil
}

// stop takes the votes of a machine's processes that leave for good, and stops those that it loses.
func (d *departure) stop(ctx context.Context, old province.Host) error {
	for _, name := range old.Processes {
		subsystem := province.SubsystemOf(name)
		_, placed := d.site.Topology.Placement(old.Carrier, subsystem)
		leavesGroup := d.leaves(name) && votes(subsystem) && !placed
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
	for _, name := range d.loses(old) {
		if _, err := c.Do(ctx, name, control.Stop); !ended(err) {
			return err
		}
	}
	return nil
}

// endsGroup reports whether no voter of a cluster stays, who could take a vote.
func (d *departure) endsGroup(carrier, subsystem string) bool {
	ended := func(p topology.Process) bool {
		return p.Carrier == carrier && p.Subsystem == subsystem && slices.Contains(d.gone, p.Name)
	}
	return slices.ContainsFunc(d.former.Unchecked, ended) || slices.ContainsFunc(d.soles, func(name string) bool {
		p := d.report.Find(name)
		return p.Carrier == carrier && p.Subsystem == subsystem
	})
}

func ended(err error) bool {
	return err == nil || problem.Is(err, control.NotRunning) || problem.Is(err, problem.NotFound)
}

// dismiss ends the supervisor of a machine that is no part of the province any more.
func (j *job) dismiss(ctx context.Context, old province.Host) error {
	if _, answers := j.answer(old); !answers || j.stays(old) {
		return nil
	}
	c, err := fleet.Client(province.Layout(j.Data), old)
	if err != nil {
		return err
	}
	if err := c.Dismiss(ctx); !ended(err) {
		return err
	}
	for tick := time.Tick(pace / 2); ; <-tick { // until it is gone: the next one may need its port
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
	w, err := world.Open(j.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	p, listed := w.Topology.Find(name)
	if _, answers := j.answer(old); answers && p.Nonvoter { // while it runs it would join again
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
