package appeals

import (
	"context"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// acceptanceIn returns the acceptance among a proposal's facts, where it always comes first, or nil.
func acceptanceIn(facts []displaypb.Body) (f *displaypb.AppealAnswered) {
	if len(facts) > 0 {
		f, _ = facts[0].(*displaypb.AppealAnswered)
	}
	return f
}

// Moot returns the implementation of approvals.Config.Moot. A proposed acceptance is moot once its appeal
// is closed or passed to another office. The proposal is only hidden, not withdrawn: during a partition,
// a withdrawal could contest an approval at the other carrier.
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

// CheckNew returns the implementation of approvals.Config.CheckNew. It refuses a second acceptance of an
// appeal while the first can still be approved.
func CheckNew(o *office.Office) func(context.Context, []displaypb.Body) error {
	moot, recheck := Moot(o), o.Recheck(restrictions.Recheck, restrictions.RecheckReleases, Recheck)
	return func(ctx context.Context, facts []displaypb.Body) error {
		f := acceptanceIn(facts)
		if f == nil {
			return nil
		}
		waiting, err := o.Approvals.WaitingFor(ctx, access.Approver, false)
		for id, proposed := range waiting {
			if other := acceptanceIn(proposed); other == nil || other.Appeal != f.Appeal {
				continue
			}
			if !moot(ctx, proposed) && recheck(ctx, proposed) == nil {
				return problem.New(problem.Conflict, "an acceptance of this appeal waits already, as "+id+"; nothing was proposed",
					"have that one approved; to change it, or if it is outdated, have it refused or withdrawn first").With("cause", "acceptance_waits").With("proposal", id)
			}
		}
		return err
	}
}
