package node

import (
	"context"
	"time"

	"qianma/cluster/retention"
)

// emptyEvery is the least time between two sweeps after which the broker is emptied.
const emptyEvery = 12 * time.Hour

// emptyStreams asks for the broker's streams to be emptied after the governor's daily sweep.
func (n *Node) emptyStreams() {
	var told time.Time
	n.vote(0, func(ctx context.Context, _ *retention.Voter) error {
		swept := n.Replica.Status()[0].Swept
		if n.jetStream != nil && swept.Sub(told).Abs() >= emptyEvery && n.jetStream.Swept(ctx, n.Config.Subsystem) == nil {
			told = swept
		}
		return nil // an unreachable broker has its own alert, and is asked again
	})
}
