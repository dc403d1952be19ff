package ops

import (
	"context"
	"slices"

	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// warnOfLostQuorums names the placed shards that have lost their quorum while other processes of their cluster still
// run. An operator cannot tell from the processes' names which of them share a shard.
func warnOfLostQuorums(ctx context.Context, out *term.Output, f province.Flags) {
	t, err := topology.Load(province.Layout(f.Data).Topology())
	if err != nil || len(t.Placements) == 0 || f.Endpoints != "" {
		return
	}
	c, err := client(f)
	if err != nil {
		return
	}
	r, _ := c.Processes(ctx, control.Selector{}) // without a response no process counts as running, so nothing is printed
	running := func(processes []topology.Process) (n int) {
		for _, p := range r.Processes {
			if p.PID != 0 && slices.Contains(topology.Names(processes), p.Name) {
				n++
			}
		}
		return n
	}
	for _, g := range admin.Groups(t) {
		if voters := g.Voters(t); g.Placed(t) && running(voters) <= len(voters)/2 && running(t.Select(g.Carrier, g.Subsystem)) > 0 {
			out.Println(out.Paint(term.Warn, "note: "+g.Name(t)+" has no majority now, and takes no uploads"))
		}
	}
}
