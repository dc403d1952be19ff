package approvals

import (
	"context"
	"errors"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/service/rest"
)

// Recheck refuses the approval of facts that would no longer do what they were proposed for.
type Recheck func(ctx context.Context, facts []displaypb.Body, premises Premises) error

// Premises are the circumstances in which a proposal was made. A Recheck compares them with the present.
type Premises struct {
	At      int64
	Offices []string // the responsible offices; nil if access is not enforced
	Effect  string   // see preview.Previewer.Effect
}

func (p *proposal) premises(v *access.Visit) Premises {
	premises := Premises{At: p.at}
	if v.Enforced() {
		premises.Offices, premises.Effect = p.offices, p.effect
	}
	return premises
}

// outdatedReason returns the reason why a waiting proposal can no longer be approved, or nil if none is known.
// It skips proposals about lists: rechecking a list's withdrawal commits revisions, so it is done only at
// approval.
func (p *proposal) outdatedReason(ctx context.Context, v *access.Visit, recheck Recheck) *problem.Problem {
	if p.state != waiting || p.list != (displaypb.ID{}) {
		return nil
	}
	if why, ok := errors.AsType[*problem.Problem](recheck(ctx, p.facts, p.premises(v))); ok && why.Code == rest.CodeOutdated {
		return why
	}
	return nil
}
