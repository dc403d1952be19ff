package apply

import (
	"context"
	"slices"
	"time"

	"qianma/chaos/world"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/province"
)

// handOver has the processes that leave give their audit logs to some that stay. The copy of
// a log is no substitute: its holder may leave too.
func (j *job) handOver(ctx context.Context, leaving []province.Host) error {
	w, err := world.Open(j.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	gone := slices.Clone(j.parting)
	for _, old := range leaving {
		gone = append(gone, j.loses(old)...)
	}
	for _, old := range leaving {
		for _, name := range old.Processes {
			subsystem := province.SubsystemOf(name)
			if !j.leaves(name) || !slices.Contains(province.Nodes(), subsystem) {
				continue
			}
			heirs := without(topology.Names(slices.Concat(w.Topology.Select(old.Carrier, subsystem), w.Topology.Select("", subsystem))), gone)
			done, err := j.handTo(ctx, w, name, heirs)
			if err != nil {
				return problem.Wrap(err, problem.Unavailable, name+" has not handed over its audit logs, and stays: "+problem.From(err).Message,
					"apply again, with a longer --wait for large logs; to go on without them, switch its host off first")
			}
			if !done {
				j.out.Println("note: " + name + " cannot hand over its audit logs: searches find only what processes that stay have copied, so keep its folder or a backup")
			}
		}
	}
	return nil
}

// handTo takes the first heir that answers. Nothing is done where the process is silent or of an earlier release.
func (j *job) handTo(ctx context.Context, w *world.World, name string, heirs []string) (done bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, j.Wait)
	defer cancel()
	answers := func(process string) bool { _, err := w.Marks(ctx, process); return err == nil }
	if len(heirs) == 0 || !answers(name) {
		return false, ctx.Err()
	}
	calls := w.Calls()
	defer calls.Close()
	for { // a large log takes several calls
		heir := heirs[max(0, slices.IndexFunc(heirs, answers))]
		err := member.HandOver{To: heir, Staying: heirs}.Ask(ctx, calls, name)
		if err == nil || problem.Is(err, problem.Unsupported) {
			return err == nil, nil
		}
		select {
		case <-time.After(pace):
		case <-ctx.Done():
			return false, err
		}
	}
}
