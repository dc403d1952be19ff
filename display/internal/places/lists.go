package places

import (
	"context"
	"encoding/json"
	"strings"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approvals"
	"qianma/display/internal/office"
	"qianma/display/placespb"
)

var (
	errFallen = problem.New("search_fallen", "the positive that this list's search rests on was taken back; nothing was approved", "refuse the list; another positive takes another search")
	errGone   = problem.New("search_gone", "this list's search is not kept here, so its positive cannot be checked; nothing was approved",
		"approve it at the other carrier; if the search is over 14 days old or lost, refuse the list")
)

// Guard has the list of a search approved only while its positive stands. basis calls placespb.MethodBasis.
func Guard(o *office.Office, lists approvals.Lists, basis Method) approvals.Lists {
	if basis == nil {
		return lists
	}
	return guarded{lists, o, basis}
}

type guarded struct {
	approvals.Lists
	office *office.Office
	basis  Method
}

func (g guarded) Approval(ctx context.Context, id displaypb.ID, seen approvals.Seen, approver string, enforced bool, allow func([]string) error) (*displaypb.ListApproved, error) {
	return g.Lists.Approval(ctx, id, seen, approver, enforced, func(senders []string) error {
		if err := allow(senders); err != nil {
			return err
		}
		return g.check(ctx, id)
	})
}

func (g guarded) check(ctx context.Context, id displaypb.ID) error {
	l, err := g.office.NewestList(ctx, id)
	if err != nil || l.Opened == nil || l.Approved != nil || l.Withdrawn != nil || !strings.HasPrefix(l.Opened.Reference, placespb.ReferencePrefix) {
		return err
	}
	var b placespb.Basis
	raw, err := g.basis(ctx, []byte(l.Opened.Reference))
	if err != nil || json.Unmarshal(raw, &b) != nil {
		return problem.New(problem.Unavailable, "places does not say which positive this list rests on; nothing was approved", "approve it at the other carrier, or again later")
	}
	if b.SampledAt == 0 {
		return errGone
	}
	if g.office.AnyShard(g.office.IsUnknown) {
		return errBehind
	}
	snap := g.office.Open(ctx)
	defer snap.Close()
	c, err := caseOf(snap, b.Person)
	if err == nil && !c.Stands(b.SampledAt) {
		return errFallen
	}
	return err
}
