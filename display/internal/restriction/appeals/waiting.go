package appeals

import (
	"context"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/rules"
)

// acceptanceIn is the answer that the facts of a proposal begin with; nil: they accept no appeal.
func acceptanceIn(facts []displaypb.Body) (f *displaypb.AppealAnswered) {
	if len(facts) > 0 {
		f, _ = facts[0].(*displaypb.AppealAnswered)
	}
	return f
}

// Moot makes approvals.Config.Moot: an acceptance is, once its appeal is known to be closed or handed on.
// It is not withdrawn for that, which behind a cut would contest its approval.
func Moot(o *office.Office) func(context.Context, []displaypb.Body) bool {
	return func(ctx context.Context, facts []displaypb.Body) bool {
		f := acceptanceIn(facts)
		if f == nil {
			return false
		}
		snap := o.Open(ctx)
		defer snap.Close()
		v, err := snap.ViewOf(identity.Person(f.Person))
		if err != nil {
			return false
		}
		a := rules.AppealOf(v, f.Person, f.Appeal)
		return a != nil && (a.Closed != nil || f.At < a.Since)
	}
}

// CheckNew makes approvals.Config.CheckNew: an appeal takes no second acceptance while one waits that can be approved.
func CheckNew(o *office.Office) func(context.Context, []displaypb.Body) error {
	moot, recheck := Moot(o), o.Recheck(restrictions.Recheck, restrictions.RecheckReleases, Recheck)
	return func(ctx context.Context, facts []displaypb.Body) error {
		f := acceptanceIn(facts)
		if f == nil {
			return nil
		}
		waiting, err := o.Approvals.WaitingFor(ctx, access.Approver, false)
		for id, its := range waiting {
			if other := acceptanceIn(its); other == nil || other.Appeal != f.Appeal {
				continue
			}
			if !moot(ctx, its) && recheck(ctx, its) == nil {
				return problem.New(problem.Conflict, "an acceptance of this appeal waits already, as "+id+"; nothing was proposed",
					"have that one approved; to change it, or if it is outdated, have it refused or withdrawn first").With("cause", "acceptance_waits").With("proposal", id)
			}
		}
		return err
	}
}
