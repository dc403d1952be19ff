package intake

import (
	"context"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

// readWait bounds how long a read waits to be sure it sees everything.
const readWait = 2 * time.Second

// View opens a reader of a shard that sees every acknowledged write. Where no majority confirms
// that in time, it opens this process's local state and reports it as stale.
func (in *Intake) View(ctx context.Context, shard int) (v machine.View, stale bool, err error) {
	sure, cancel := context.WithTimeout(ctx, readWait)
	defer cancel()
	v, err = in.Proposer.View(sure, shard, true)
	if problem.Is(err, problem.Unavailable) || err != nil && sure.Err() != nil && ctx.Err() == nil {
		v, err = in.Proposer.View(ctx, shard, false)
		return v, true, err
	}
	return v, false, err
}
