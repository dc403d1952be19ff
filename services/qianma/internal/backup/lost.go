package backup

import (
	"context"
	"slices"

	"qianma/cluster/member"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// counts returns the backup's number of facts for each origin, after any resharding.
func (b *Backup) counts() map[string]uint64 {
	all := map[string]uint64{}
	for name, c := range b.Origins {
		all[name] = c.Seq
	}
	return b.cut.Marks(all)
}

// replaceLost tells a province that has lost facts to wait for the backup's facts instead of the lost ones. The
// province remembers only one fact of each shard. Waiting for that fact would bring green codes back with the first
// restored fact, or never if the backup is older. replaceLost does nothing if no facts are lost.
func (c *Restore) replaceLost(ctx context.Context, out *term.Output, w *admin.World, b *Backup) error {
	p, err := province.Find(c.Data)
	if err != nil {
		return err
	}
	r := status.Insist(ctx, p)
	lost := slices.DeleteFunc(r.Lacking(), func(s string) bool { return c.Subsystem != "" && s != c.Subsystem })
	if len(lost) == 0 || ctx.Err() != nil {
		return ctx.Err()
	}
	for _, subsystem := range lost {
		if err := topology.HeldBeside(province.Layout(c.Data).Topology()).Replace(subsystem, b.counts()); err != nil {
			return err
		}
	}
	if err := province.Layout(c.Data).ShareHeld(); err != nil {
		return err
	}
	calls := w.Calls()
	defer calls.Close()
	var notNotified []string
	for _, p := range nodes(w.Topology) {
		if slices.Contains(w.Topology.Replicated(), p.Subsystem) && expect(ctx, calls, p.Name, lost, b) != nil {
			notNotified = append(notNotified, p.Name)
		}
	}
	if len(r.Missing) > 0 && !r.Restoring { // a process that is down may have lost nothing
		out.Println("the province has lost facts of " + province.And(lost) + ": the backup's take their place, and all since " +
			term.Time(b.Taken) + " has to be sent again")
	}
	if len(notNotified) > 0 && !r.Restoring {
		out.Println("note: " + province.And(notNotified) + " could not be told to wait for them: keep displays among them stopped until this has ended, then restore again")
	}
	return nil
}

func expect(ctx context.Context, calls member.Calls, process string, subsystems []string, b *Backup) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	for _, s := range subsystems {
		if err := (member.Expect{Subsystem: s, Facts: b.counts()}).Tell(ctx, calls, process); err != nil {
			return err
		}
	}
	return nil
}
