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

// noteMajorities names the placed shards that have lost their majority while their cluster runs
// on: the names of processes do not show which of them share one.
func noteMajorities(ctx context.Context, out *term.Output, f province.Flags) {
	t, err := topology.Load(province.Layout(f.Data).Topology())
	if err != nil || len(t.Placements) == 0 || f.Endpoints != "" {
		return
	}
	c, err := client(f)
	if err != nil {
		return
	}
	r, _ := c.Processes(ctx, control.Selector{}) // without an answer no cluster is known to run
	running := func(of []topology.Process) (n int) {
		for _, p := range r.Processes {
			if p.PID != 0 && slices.Contains(topology.Names(of), p.Name) {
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
