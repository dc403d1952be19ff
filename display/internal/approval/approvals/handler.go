package approvals

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/signer"
	"qianma/display/rules"
)

// Routes returns the package's endpoints. s may be nil if the handlers will not be called.
func (s *Service) Routes() []web.Route {
	staff := access.Only(access.Approver, access.Operator, access.Officer)
	return []web.Route{
		{Pattern: "POST /v1/approvals", Class: web.Normal, Access: staff.Within(access.ScopeDivision).Strict(), Handler: s.decide},
		{Pattern: "GET /v1/approvals", Class: web.Normal, Access: staff.Strict(), Handler: viewer{s}.list},
		{Pattern: "GET /v1/approvals/{proposal}", Class: web.Normal, Access: staff.Within(access.ScopeDivision).Strict(), Handler: viewer{s}.showProposal},
	}
}

type decisionInput struct {
	Proposal string `json:"proposal"`
	Withdraw bool   `json:"withdraw"`
	Refuse   bool   `json:"refuse"`
	Reason   string `json:"reason"`
}

func (in *decisionInput) check() error {
	switch {
	case in.Refuse && in.Withdraw:
		return problem.New(problem.Invalid, "the request both refuses and withdraws; nothing was done", "send refuse with a reason, or withdraw")
	case in.Refuse && (signer.Blank(in.Reason) || rules.Length(in.Reason) > rules.MaxSentence):
		return problem.New(rules.CodeText, "a refusal needs a reason, which its maker is shown; nothing was done", "send a reason of 1 to 300 characters")
	case !in.Refuse && in.Reason != "":
		return problem.New(problem.Invalid, "only a refusal has a reason; nothing was done", "send refuse: true, or leave the reason out")
	}
	return nil
}

// decide is POST /v1/approvals. It approves, refuses or withdraws a proposal. Only a withdrawal may come from the
// proposer. A retry under the same idempotency key gets the first response again.
func (s *Service) decide(w http.ResponseWriter, r *http.Request) error {
	var in decisionInput
	options, err := web.WriteOptions(r)
	if err != nil {
		return err
	}
	masked, err := web.ReadMasked(r, &in)
	if err != nil {
		return err
	}
	if err := in.check(); err != nil {
		return err
	}
	p, err := s.lookUp(r.Context(), in.Proposal)
	if err != nil {
		return err
	}
	visit := web.Visit(r)
	d := decision{visit: visit, by: access.Proven + visit.Caller.Principal, approve: !in.Withdraw && !in.Refuse, reason: in.Reason, began: s.now()}
	if options.HasKey {
		d.key = options.Key
	}
	var res result
	switch {
	case p == nil:
		return notWaitingError(p)
	case d.repeats(p) && !d.approve:
		res, err = s.replayWithdrawal(r.Context(), options, p)
	case d.repeats(p):
		res = s.replay(r.Context(), options, p)
	case p.state != waiting && !d.resumes(p):
		return notWaitingError(p)
	default:
		withdrawsOwn := in.Withdraw && samePerson(d.by, p.by)
		if !withdrawsOwn {
			if err := s.authorize(r.Context(), visit, p, d.by); err != nil {
				return err
			}
		}
		res, err = s.commitDecision(r.Context(), options, p, d)
	}
	if err != nil {
		return err
	}
	if masked && len(res.outcomes) > 0 && res.outcomes[0].Code == "" {
		res.outcomes[0].Code = rest.CodeNumberMasked
	}
	return web.WriteRows(w, res.receipts, res.outcomes, s.cfg.Explain)
}

// commitDecision commits and audits an authorized decision. It refuses to approve an outdated proposal.
func (s *Service) commitDecision(ctx context.Context, o web.Options, p *proposal, d decision) (result, error) {
	if d.approve && p.state == waiting {
		p.auditIntent(ctx, d.visit, &s.Acts)
		if err := cmp.Or(s.cfg.Recheck(ctx, p.facts, p.premises(d.visit)), s.checkLeads(ctx, p)); err != nil {
			return result{}, err
		}
	}
	res, err := p.source.decide(ctx, o, p, d)
	if res.decided {
		s.Acts.Record(ctx, d.visit, d.auditText(p), p.facts, p.list)
	} else if problem.Is(err, problem.Unknown) {
		s.Acts.Record(ctx, d.visit, d.auditText(p)+outcomeUnknown, p.facts, p.list)
	}
	return res, err
}

// repeats reports whether d is a retry, with the same idempotency key, of the decision that ended p.
// Lists and migrated decisions store no key, so for them any key matches.
func (d *decision) repeats(p *proposal) bool {
	otherKey := p.key != displaypb.ID{} && p.key != d.key
	if d.key == (displaypb.ID{}) || otherKey {
		return false
	}
	if d.approve {
		return p.state == approved && p.approvedBy == d.by
	}
	return p.state == withdrawn && p.withdrawnBy == d.by && p.reason == d.reason
}

// auditIntent records an approval before it is committed: the process may die before it records the outcome.
func (p *proposal) auditIntent(ctx context.Context, v *access.Visit, log *AuditLog) {
	log.Record(ctx, v, "approving "+p.id+" of "+p.by, p.facts, p.list)
}

// auditText describes the decision for the audit log. It omits the reason, which may name people.
func (d *decision) auditText(p *proposal) string {
	verb := "withdrawn "
	if d.approve {
		verb = "approved "
	} else if d.reason != "" {
		verb = "refused "
	}
	return verb + p.id + " of " + p.by
}

// samePerson reports whether two names belong to one person. It ignores differences in spelling, and the
// prefix that marks a name as authenticated.
func samePerson(a, b string) bool {
	return !signer.TwoPeople(strings.TrimLeft(a, access.Proven), strings.TrimLeft(b, access.Proven))
}

// authorize checks that the caller may decide p. The caller must have the required role, cover all of p's
// offices, be somebody other than the proposer, and have no conflict of interest.
func (s *Service) authorize(ctx context.Context, v *access.Visit, p *proposal, approver string) error {
	if bad := v.As(p.role); bad != nil {
		return bad
	}
	if bad := v.Approve(p.by, p.offices); bad != nil {
		return bad
	}
	if samePerson(p.by, approver) {
		return errOnePerson
	}
	if len(p.facts) > 0 && p.facts[0].Kind() == displaypb.KindClosingOrdered {
		return v.Independent(p.by)
	}
	hasInterest, err := s.cfg.Preview.Concerns(ctx, v.Caller, p.facts, p.list)
	if errors.Is(err, core.ErrFilerUnknown) && !v.Enforced() { // observe mode would admit even the appeal's filer
		return nil
	}
	if err != nil || !hasInterest {
		return err
	}
	return conflictOfInterestError(v)
}

// conflictOfInterestError returns the error for a conflict of interest, which has the same code as approving one's own
// proposal. It returns nil if access is not enforced.
func conflictOfInterestError(v *access.Visit) error {
	if bad := v.Approve(v.Caller.Principal, nil); bad != nil {
		return problem.New(bad.Code, "nobody decides on what they had a part in, or on what is about themselves or somebody for whom they act", bad.Fix)
	}
	return nil
}

// resumes reports whether an approver repeats an approval whose rows are not all committed yet.
func (d *decision) resumes(p *proposal) bool {
	return p.state == committing && d.approve && d.by == p.approvedBy
}
