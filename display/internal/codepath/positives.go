package codepath

import (
	"context"
	"time"

	"qianma/display/internal/jobs"
)

// followPause is the interval between polls, and so about how long a new positive takes to reach the last-known copy.
const followPause = 250 * time.Millisecond

// FollowPositives returns the job that writes positives to the last-known copy, for a process that builds no
// tasks. Call it once. The process then shows no green from its copy unless the job has caught up.
func (p *Path) FollowPositives() jobs.Job {
	follower := p.Core.Source.Follow()
	step := func(ctx context.Context) (bool, error) {
		p.Core.RuleSets.Active(p.Core.Now()) // tells the source how far back tests count
		return follower.Step(ctx), nil       // the runner would pause for too long after an error
	}
	return jobs.Job{Name: "follow-positives", Every: followPause, Share: 0.2, Urgent: true, Begin: func() jobs.Step { return step }}
}
