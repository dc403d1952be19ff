package apply

import (
	"context"
	"slices"
	"time"

	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// departure keeps the audit logs of processes that leave their machines, and deletes their stores.
type departure struct {
	*job
	world      *admin.World
	calls      *admin.Calls
	report     status.Report   // taken before any process was stopped
	gone       []string        // processes that leave or lose their disks, now or after their shards have moved
	soleVoters []string        // processes whose departure now leaves a shard without a voter
	handed     map[string]bool // processes that have handed over their own audit logs
}

// depart removes processes from the leaving hosts. Each step finishes on all hosts before the next begins.
func (j *job) depart(ctx context.Context, leaving []province.Host) (err error) {
	d := &departure{job: j, gone: slices.Clone(j.draining), handed: map[string]bool{}}
	if d.report, err = j.gatherStatus(ctx, status.Insist); err != nil {
		return err
	}
	if d.world, err = admin.Open(j.Data); err != nil {
		return err
	}
	defer d.world.Close()
	d.soleVoters = soleVoters(d.report, j.removedNow())
	d.calls = d.world.Calls()
	defer d.calls.Close()
	for _, old := range leaving {
		d.gone = append(d.gone, j.removedFrom(old)...)
	}
	for _, step := range []func(context.Context, province.Host) error{d.handOver, d.rescue, d.stopSoleVoters, d.stop, d.cleanUp, j.dismiss} {
		for _, old := range leaving {
			ctx, cancel := context.WithTimeout(ctx, j.Wait)
			err := step(ctx, old)
			cancel()
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func keepsLog(process string) bool {
	return slices.Contains(province.Nodes(), province.SubsystemOf(process))
}

// staying returns the processes of the same subsystem that keep their disks, the given carrier's first.
func (d *departure) staying(carrier, process string) []string {
	t, subsystem := d.world.Topology, province.SubsystemOf(process)
	near := topology.Names(t.Select(carrier, subsystem))
	return without(slices.Concat(near, without(topology.Names(t.Select("", subsystem)), near)), d.gone)
}

// heirs returns the processes that can take over an audit log: they stay, and are reachable.
func (d *departure) heirs(carrier, process string) []string {
	return slices.DeleteFunc(d.staying(carrier, process), func(name string) bool { return !d.report.Find(name).Answers })
}

// handOver asks a host's departing processes to send their audit logs to processes that stay. An existing
// copy of a log is not enough, because its holder may leave too.
func (d *departure) handOver(ctx context.Context, old province.Host) error {
	for _, name := range d.removedFrom(old) {
		staying := d.staying(old.Carrier, name)
		if !keepsLog(name) || len(staying) == 0 || !d.report.Find(name).Answers {
			continue
		}
		h := member.HandOver{To: append(d.heirs(old.Carrier, name), staying...)[0], Staying: staying}
		err := h.Ask(ctx, d.calls, name)
		for ; err != nil && !problem.Is(err, problem.Unsupported); err = h.Ask(ctx, d.calls, name) { // a large log takes several calls
			select {
			case <-time.After(pollInterval):
			case <-ctx.Done():
				return problem.Wrap(err, problem.Unavailable, name+" has not handed its audit logs to "+h.To+", and stays: "+problem.From(err).Message,
					"see that both run; then apply again, with a longer --wait for large logs")
			}
		}
		d.handed[name] = err == nil
	}
	return nil
}

// cleanUp saves the audit logs and deletes the stores of a host's stopped processes. A failure of either only
// adds a note, because a broken disk may be the reason for removing the host.
func (d *departure) cleanUp(ctx context.Context, old province.Host) (err error) {
	var host *control.Client // nil if the host is unreachable
	if _, answers := d.answer(old); answers {
		if host, err = fleet.Client(province.Layout(d.Data), old); err != nil {
			return err
		}
	}
	for _, name := range d.removedFrom(old) {
		if keepsLog(name) {
			d.keepLog(ctx, host, old, name)
		}
		if why := d.retire(ctx, host, old, name); why != "" {
			d.note("the data of " + name + " stays in " + old.Folder + " at " + old.Address + ", where no erasure or expiry reaches it: " + why)
		}
		if ctx.Err() != nil {
			return problem.Wrap(ctx.Err(), problem.Unavailable, "the audit log and data of "+name+" were not dealt with in time", "apply again, with a longer --wait: it goes on from here")
		}
	}
	return nil
}

// keepLog archives a process's audit log, and sends the archive to an heir unless the process has handed
// the log over itself.
func (d *departure) keepLog(ctx context.Context, host *control.Client, old province.Host, name string) {
	archived := host != nil
	if archived {
		if err := d.archive().fetch(ctx, host, name); err != nil {
			archived = false
			d.note("the audit log of " + name + " was not fetched, so keep its folder: " + err.Error())
		}
	}
	if d.handed[name] {
		return
	}
	heirs := d.heirs(old.Carrier, name)
	sent := d.sendArchive(ctx, heirs)
	saved := archived && sent
	// If the process keeps its name, its next log marks the end of the old log's copy.
	if saved || !d.isRemoved(name) || ctx.Err() != nil {
		return
	}
	outcome := "name no gap"
	if d.recordLostLog(ctx, name, heirs) {
		outcome = "name the rest as missing"
	}
	d.note(name + " cannot hand over its audit log: searches find what others have copied, and " + outcome)
}

// sendArchive tries the heirs in order, and reports whether an heir accepted the archive.
func (d *departure) sendArchive(ctx context.Context, heirs []string) bool {
	for _, heir := range heirs {
		if d.archive().send(ctx, d.calls, heir) == nil {
			return true
		}
	}
	return false
}

// recordLostLog tells every heir that a process's audit log is lost. If no heir records a gap after its
// copy, one heir is asked to record the whole log as missing. It reports whether any gap was recorded.
func (d *departure) recordLostLog(ctx context.Context, name string, heirs []string) (recorded bool) {
	tell := func(heir string, whole bool) bool {
		ok, _ := member.LostLog{Process: name, Whole: whole}.Tell(ctx, d.calls, heir) // keepLog reports a failure of all heirs
		return ok
	}
	for _, heir := range heirs {
		if tell(heir, false) {
			recorded = true
		}
	}
	for _, heir := range heirs {
		if !recorded {
			recorded = tell(heir, true)
		}
	}
	return recorded
}

// mayBeLastCopy reports whether a process's stores may hold data that the rest of its carrier lacks.
func (d *departure) mayBeLastCopy(old province.Host, name string) bool {
	if d.Lost || slices.Contains(d.former.unchecked(), name) || len(d.report.Lacking()) > 0 {
		return true
	}
	serves := func(heir string) bool {
		p := d.report.Find(heir)
		return p.Ready && !p.Nonvoter && p.Carrier == old.Carrier
	}
	return !slices.ContainsFunc(d.heirs(old.Carrier, name), serves)
}

// retire deletes a process's stores. It returns "" on success, and otherwise the reason why they stay.
func (d *departure) retire(ctx context.Context, host *control.Client, old province.Host, name string) (why string) {
	switch {
	case host == nil:
		return "its host does not answer; erase the disk"
	case !d.isRemoved(name): // the new address or folder may lead to the same disk
		return "delete it, unless the host goes on with that very disk"
	case d.mayBeLastCopy(old, name):
		return "it may be the last copy at " + old.Carrier + "; delete it when qianma status is healthy"
	}
	if err := host.Retire(ctx, name); err != nil {
		return "delete it yourself (" + err.Error() + ")"
	}
	d.out.Println(name + ": its stores are deleted")
	return ""
}
