package datapolicy

import (
	"fmt"
	"maps"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/store/kinds"
)

const (
	codePolicy    = "policy_invalid"
	codePublished = "policy_published"

	maxDays = 3660

	fixPolicy = `write whole days, as in {"days":{"tests":30,"declarations":30,"measures":400,"audit":366}}; a class that is left out is kept for ever`
)

var policyKind = kinds.Declare(kinds.Of[*displaypb.PolicyPublished]{
	Since: version, About: kinds.Office, Signers: machine.TwoPeople, Retention: machine.Forever,
	Judge: validatePolicy,
	Fold:  func(c kinds.Change, _ *displaypb.PolicyPublished) { c.Tx.Set(policyKey(c.ID), c.Fact) },
	Approval: &kinds.Approval[*displaypb.PolicyPublished]{
		Role:    access.Operator,
		Names:   func(f *displaypb.PolicyPublished) (string, *string) { return f.Operator, &f.Approver },
		Offices: func(kinds.Lookup, *displaypb.PolicyPublished) []string { return []string{kinds.Province} },
	},
	Summary: func(*displaypb.PolicyPublished) kinds.Summary { return kinds.Summary{Kind: "retention_policy"} },
	Refusals: []machine.Refusal{
		{Code: codePolicy, Message: "the policy has an unknown class, or a period that is not allowed", Fix: fixPolicy},
		{Code: codePublished, Message: "the policy is published: a longer period holds at once, a first or shorter one 72 hours after the approval", Fix: "qianma retention plan says what goes"},
	},
})

func validatePolicy(c *kinds.Command, f *displaypb.PolicyPublished) (machine.Status, string) {
	for _, p := range f.Periods {
		allows := func(l retention.Limit) bool { return uint32(l.Class) == p.Class && int(p.Days) >= l.MinDays }
		if p.Days > maxDays || !slices.ContainsFunc(retention.Limits, allows) {
			return machine.Rejected, codePolicy
		}
	}
	return commandStatus(validateSigners(c, f.Operator, f.Approver, f.ApprovedAt), has(c, policyKey(c.ID)))
}

// parsePeriods validates and converts a request's periods, which map a class's name to a number of days.
func parsePeriods(days map[string]int) (out []displaypb.Period, err error) {
	refuse := func(format string, args ...any) error {
		return problem.New(codePolicy, fmt.Sprintf(format, args...)+"; nothing was done", fixPolicy)
	}
	if days == nil {
		return nil, refuse("the policy has no days")
	}
	unknown := maps.Clone(days)
	for _, l := range retention.Limits {
		n, named := days[l.Name]
		if !named {
			continue
		}
		if n < l.MinDays || n > maxDays {
			return nil, refuse("the period of %s is at least %d days and at most %d, not %d", l.Name, l.MinDays, maxDays, n)
		}
		out = append(out, displaypb.Period{Class: uint32(l.Class), Days: uint32(n)})
		delete(unknown, l.Name)
	}
	if len(unknown) > 0 {
		return nil, refuse("there is no class %.32q", slices.Sorted(maps.Keys(unknown))[0])
	}
	return out, nil
}

type publishInput struct {
	Days map[string]int `json:"days"`
	signers
}

// publish is POST /v1/retention.
func (h *Handler) publish(req *office.Request, in *publishInput) error {
	if bad := req.Visit.Over(kinds.Province); bad != nil {
		return problem.New(bad.Code, "the retention policy is the province's, and this access token is for a part of it; nothing was done", "give the file to an operator of the whole province")
	}
	if err := in.sign(req); err != nil {
		return err
	}
	f, err := h.draft(req.Snapshot, in.Days)
	if err != nil {
		return err
	}
	f.Operator, f.Approver = in.Operator, in.Approver
	return h.submit(req, f, nil)
}

// draft validates the periods, and returns an unsigned policy that is dated as if it were approved now.
func (h *Handler) draft(snap *office.Snapshot, days map[string]int) (f *displaypb.PolicyPublished, err error) {
	f = &displaypb.PolicyPublished{At: snap.At, ApprovedAt: snap.At}
	if f.Periods, err = parsePeriods(days); err != nil {
		return nil, err
	}
	all, err := readPolicies(snap)
	if err != nil {
		return nil, err
	}
	for _, p := range all.counting(snap.At) {
		f.Replaces = append(f.Replaces, p.id)
	}
	return f, h.checkPeriods(snap, periodsOf(f))
}

func readPolicies(snap *office.Snapshot) (all policies, err error) {
	err = snap.Office.ReadNewest(snap.Context, shard, func(v machine.View) { all = policiesOf(v) })
	return all, err
}

// recheckPolicy refuses a proposed policy if another policy was published meanwhile, or if its periods are now
// too short.
func (h *Handler) recheckPolicy(snap *office.Snapshot, f *displaypb.PolicyPublished) error {
	all, err := readPolicies(snap)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(all.newest(), func(p policy) bool { return !slices.Contains(f.Replaces, p.id) }) {
		return office.Outdated("another retention policy was published")
	}
	return h.checkPeriods(snap, periodsOf(f))
}
