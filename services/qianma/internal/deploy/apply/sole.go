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

// soles are those of the taken processes that leave a shard without a voter. Their successors
// begin empty, and get only what the other carrier has.
func soles(r status.Report, taken []string) (names []string) {
	for _, g := range r.ByShard() {
		if without(g.Voters, taken) == nil {
			names = append(names, without(g.Voters, names)...)
		}
	}
	return names
}

// taken are the processes that this file takes off their disks, without those of earlier files.
func (d *draft) taken() (names []string) {
	for _, old := range d.before {
		names = append(names, d.loses(old)...)
	}
	return names
}

// hasHost reports whether the supervisor of a process answers.
func hasHost(r status.Report, name string) bool {
	return r.Supervisor != nil && r.Find(name).State != string(control.Unreached)
}

// unseen are the sole holders that this file takes away, unless their disks are gone or never ran.
func (j *job) unseen() (names []string) {
	var listed status.Report
	for _, p := range j.old.Processes {
		listed.Processes = append(listed.Processes, status.Process{Name: p.Name, Carrier: p.Carrier, Subsystem: p.Subsystem, Nonvoter: p.Nonvoter})
	}
	_, err := os.Stat(string(j.held()))
	hasRun := err == nil
	for _, name := range soles(listed, j.taken()) {
		r := j.seen()
		allOff := r.Supervisor == nil && hasRun && j.leaves(name) // a name that stays may keep its disk
		diskRemains := !j.Lost && (hasHost(*r, name) || allOff)
		if r.Find(name).Answers || diskRemains {
			names = append(names, name)
		}
	}
	return names
}

// refuseUnseen keeps a sole holder in the directory while no process answers.
func (j *job) refuseUnseen() error {
	if names := j.unseen(); names != nil {
		return problem.New(Risk, names[0]+" is its carrier's only holder, and may have facts that nobody else has; nothing was changed",
			"apply while the province runs; if its disk is gone for good, add --lost")
	}
	return nil
}

// warnUnseen lets --folders, which stops nobody, drop a sole holder.
func (j *job) warnUnseen() error {
	names := j.unseen()
	if names == nil {
		return nil
	}
	if err := j.refusePromotion(*j.seen()); err != nil {
		return err
	}
	j.note(j.leaveUnchecked(names))
	return nil
}

// refusePromotion refuses to give a vote to a display whose group loses its only voter.
func (j *job) refusePromotion(r status.Report) error {
	for _, name := range soles(r, j.taken()) {
		for _, p := range j.site.Topology.Select(r.Find(name).Carrier, province.SubsystemOf(name)) {
			if !p.Nonvoter && r.Find(p.Name).Nonvoter {
				return problem.New(Risk, "without "+name+", nobody can give "+p.Name+" its vote; nothing was changed",
					"change votes in one apply, and remove or replace the host in another")
			}
		}
	}
	return nil
}

// sealMax is for how long a sole holder refuses writes if apply is killed.
const sealMax = 3 * steadyMax

const takesToTheEnd = " is of an earlier release, and takes uploads until it stops: send those of the last minute again"

// stopSoles has a machine's sole holders refuse writes, and stops them when the other carrier has
// all that they acknowledged. After a failure they take writes again.
func (d *departure) stopSoles(ctx context.Context, old province.Host) (err error) {
	names := slices.DeleteFunc(slices.Clone(d.soles), func(name string) bool { return !slices.Contains(d.loses(old), name) || !d.report.Find(name).Answers })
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
		if problem.Is(err, problem.Unsupported) {
			d.note(name + takesToTheEnd)
			continue
		}
		sealed = append(sealed, name)
		if err != nil {
			return err
		}
	}
	if err := d.until(ctx, min(d.Wait/2, steadyMax), unshared(names, d.gone...)); err != nil {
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
		_, _ = member.Seal{}.Ask(ctx, d.calls, name) // it ends by itself too
	}
}
