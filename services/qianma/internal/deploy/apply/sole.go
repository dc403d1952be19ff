package apply

import (
	"context"
	"os"
	"slices"
	"time"

	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// soleVoters returns the processes in taken whose removal leaves a shard without a voter. Their successors start
// empty, and get only the facts that the other carrier has.
func soleVoters(r status.Report, taken []string) (names []string) {
	for _, g := range r.ByShard() {
		if without(g.Voters, taken) == nil {
			names = append(names, without(g.Voters, names)...)
		}
	}
	return names
}

// removedNow returns the processes that this run removes from their disks, without the pending removals of earlier
// runs.
func (d *draft) removedNow() (names []string) {
	for _, old := range d.before {
		names = append(names, d.removedFrom(old)...)
	}
	return names
}

// hasHost reports whether the supervisor of a process answers.
func hasHost(r status.Report, name string) bool {
	return r.Supervisor != nil && r.Find(name).State != string(control.Unreached)
}

// soleVotersWithData returns the sole voters that this run removes, unless their disks are lost or they have never
// run.
func (j *job) soleVotersWithData() (names []string) {
	var listed status.Report
	for _, p := range j.old.Processes {
		listed.Processes = append(listed.Processes, status.Process{Name: p.Name, Carrier: p.Carrier, Subsystem: p.Subsystem, Nonvoter: p.Nonvoter})
	}
	_, err := os.Stat(string(j.held()))
	hasRun := err == nil
	for _, name := range soleVoters(listed, j.removedNow()) {
		r := j.initialStatus()
		allOff := r.Supervisor == nil && hasRun && j.isRemoved(name) // a process that keeps its name may keep its disk
		diskRemains := !j.Lost && (hasHost(*r, name) || allOff)
		if r.Find(name).Answers || diskRemains {
			names = append(names, name)
		}
	}
	return names
}

// refuseSoleVoterRemoval fails if a sole voter would be removed. It is used when no process responds, so that
// replication cannot be checked.
func (j *job) refuseSoleVoterRemoval() error {
	if names := j.soleVotersWithData(); names != nil {
		return problem.New(Risk, names[0]+" is its carrier's only holder, and may have facts that nobody else has; nothing was changed",
			"apply while the province runs; if its disk is gone for good, add --lost")
	}
	return nil
}

// warnSoleVoterRemoval allows --folders to drop a sole voter with a warning, because --folders stops no process.
func (j *job) warnSoleVoterRemoval() error {
	names := j.soleVotersWithData()
	if names == nil {
		return nil
	}
	if err := j.refusePromotion(*j.initialStatus()); err != nil {
		return err
	}
	j.note(j.markUnchecked(names))
	return nil
}

// refusePromotion refuses to give a vote to a display whose group loses its only voter.
func (j *job) refusePromotion(r status.Report) error {
	for _, name := range soleVoters(r, j.removedNow()) {
		for _, p := range j.site.Topology.Select(r.Find(name).Carrier, province.SubsystemOf(name)) {
			if !p.Nonvoter && r.Find(p.Name).Nonvoter {
				return problem.New(Risk, "without "+name+", nobody can give "+p.Name+" its vote; nothing was changed",
					"change votes in one apply, and remove or replace the host in another")
			}
		}
	}
	return nil
}

// sealMax is how long a sole voter keeps refusing writes if apply is killed.
const sealMax = 3 * electionWait

// stopSoleVoters seals a machine's sole voters against writes, and stops them once the other carrier has all their
// facts. On failure it unseals them.
func (d *departure) stopSoleVoters(ctx context.Context, old province.Host) (err error) {
	names := slices.DeleteFunc(slices.Clone(d.soleVoters), func(name string) bool {
		return !slices.Contains(d.removedFrom(old), name) || !d.report.Find(name).Answers
	})
	if len(names) == 0 {
		return nil
	}
	if _, answers := d.answer(old); !answers {
		return problem.New(Risk, list(names)+" would go on taking uploads: no supervisor answers on "+old.Name, "start the service qianma there, then apply again")
	}
	var sealed []string
	defer func() {
		if err != nil {
			d.unseal(ctx, sealed)
		}
	}()
	for _, name := range names {
		_, err := member.Seal{For: sealMax}.Ask(ctx, d.calls, name)
		sealed = append(sealed, name)
		if err != nil {
			return err
		}
	}
	if err := d.waitFor(ctx, min(d.Wait/2, electionWait), factsReplicated(names, d.gone...)); err != nil {
		return err
	}
	return d.stopSealed(ctx, old, sealed)
}

// stopSealed stops each process after confirming that it has refused writes without interruption.
func (d *departure) stopSealed(ctx context.Context, old province.Host, sealed []string) error {
	host, err := fleet.Client(province.Layout(d.Data), old)
	if err != nil {
		return err
	}
	for _, name := range sealed {
		if still, err := (member.Seal{For: sealMax}).Ask(ctx, d.calls, name); !still {
			return problem.Wrap(err, Risk, name+" may have taken uploads again, and stays", "apply again")
		}
		if _, err := host.Do(ctx, name, control.Stop); err != nil {
			return err
		}
	}
	return nil
}

func (d *departure) unseal(ctx context.Context, names []string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	for _, name := range names {
		_, _ = member.Seal{}.Ask(ctx, d.calls, name) // on failure, the seal expires after sealMax
	}
}
