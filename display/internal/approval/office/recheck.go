package office

import (
	"cmp"
	"context"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/service/rest"
)

// Check validates a proposal's facts just before approval, against data that a single shard's state
// machine cannot read: tests, lists and linked documents. If it fails, the proposal keeps waiting.
type Check func(*Snapshot, []displaypb.Body) error

// Recheck combines checks into one function for approvals.Config.Recheck. The function runs them on one
// snapshot, and returns the first error.
func (o *Office) Recheck(checks ...Check) func(context.Context, []displaypb.Body) error {
	return func(ctx context.Context, facts []displaypb.Body) error {
		snap := o.Open(ctx)
		defer snap.Close()
		for _, check := range checks {
			if err := check(snap, facts); err != nil {
				return cmp.Or(snap.Err(), err)
			}
		}
		return snap.Err()
	}
}

// Outdated returns the error for a failed Check. change describes what has happened since the proposal was made.
func Outdated(change string) error {
	return problem.New(rest.CodeOutdated, "since this was proposed, "+change+"; nothing was done", rest.Explain(rest.CodeOutdated).Fix)
}
