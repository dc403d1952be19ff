package tracing

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/store/references"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
)

var (
	errPositiveRetracted = problem.New("search_fallen", "the positive that this list's search rests on was retracted; nothing was approved", "refuse the list; another positive takes another search")
	errSearchMissing     = problem.New("search_gone", "this list's search is not kept here, so its positive cannot be checked; nothing was approved",
		"approve it at the other carrier; if the search is over 14 days old or lost, refuse the list")
	errChanged = problem.New("search_changed", "the list has a row that its search no longer gives; nothing was approved", "refuse the list, and have its maker run qianma search list again")
)

// Guard wraps lists so that the list from a contact search is approved only if the case's positive still
// counts, and no row depends on visits whose consent was withdrawn. basis calls placespb.MethodBasis.
func Guard(o *office.Office, lists approvals.Lists, basis Method) approvals.Lists {
	if basis == nil {
		return lists
	}
	return guardedLists{lists, o, basis}
}

type guardedLists struct {
	approvals.Lists
	office *office.Office
	basis  Method
}

func (g guardedLists) Approval(ctx context.Context, id displaypb.ID, seen approvals.Seen, approver string, enforced bool, allow func([]string) error) (*displaypb.ListApproved, error) {
	return g.Lists.Approval(ctx, id, seen, approver, enforced, func(senders []string) error {
		if err := allow(senders); err != nil {
			return err
		}
		return g.check(ctx, id)
	})
}

// check refuses a pending list whose contact search is no longer valid. Other lists pass.
func (g guardedLists) check(ctx context.Context, id displaypb.ID) error {
	l, err := g.office.NewestList(ctx, id)
	if err != nil {
		return err
	}
	awaitsApproval := l.Opened != nil && l.Approved == nil && l.Withdrawn == nil
	if !awaitsApproval || !strings.HasPrefix(l.Opened.Reference, placespb.ReferencePrefix) {
		return nil
	}
	var grounds placespb.Grounds
	raw, err := g.basis(ctx, []byte(l.Opened.Reference))
	if err != nil || json.Unmarshal(raw, &grounds) != nil {
		return problem.New(problem.Unavailable, "places does not say which positive this list rests on; nothing was approved", "approve it at the other carrier, or again later")
	}
	if grounds.SampledAt == 0 {
		return errSearchMissing
	}
	if g.office.AnyShard(g.office.IsUnknown) {
		return errBehind
	}
	snap := g.office.Open(ctx)
	defer snap.Close()
	c, err := caseOf(snap, grounds.Person)
	if err != nil {
		return err
	}
	if !c.Stands(grounds.SampledAt) {
		return errPositiveRetracted
	}
	return checkRows(snap, id, grounds.Left)
}

// checkRows refuses a list with a row that its search no longer finds. remaining is placespb.Grounds.Left: for each
// person of whom the search has dropped a meeting, the contacts that remain.
func checkRows(snap *office.Snapshot, list displaypb.ID, remaining map[string][]string) error {
	for name, contacts := range remaining {
		p, err := identity.ParsePerson(name)
		if err != nil {
			return err
		}
		for _, row := range references.RowsOn(snap.StateOf(p), list) {
			day := moment.DayOf(row.Fact.LastContact).String()
			if !row.Beside && !slices.Contains(contacts, placespb.Contact(row.Fact.Cause.String(), day)) {
				return errChanged
			}
		}
	}
	return snap.Err()
}
