package approvals

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/kinds"
)

const (
	briefRows = 50  // that a listing shows of a proposal
	pageRows  = 200 // that an answer about one proposal has; of a list, people
)

// viewer answers the questions about proposals.
type viewer struct{ *Service }

// shown is a proposal as answers have it.
type shown struct {
	Proposal   string          `json:"proposal"`
	By         string          `json:"by"`
	At         kinds.Time      `json:"at"`
	Until      kinds.Time      `json:"until"`
	Offices    []string        `json:"scopes"`
	Count      int             `json:"count"`
	Facts      []preview.Row   `json:"facts"`
	Next       string          `json:"next,omitempty"` // of the rows
	Totals     []preview.Total `json:"totals"`
	State      string          `json:"state"`
	Role       string          `json:"role"`
	MayApprove bool            `json:"may_approve"`
	ByRevoked  bool            `json:"by_revoked"`
	Outdated   string          `json:"outdated,omitempty"` // why it cannot be approved

	ApprovedBy  string     `json:"approved_by,omitempty"`
	WithdrawnBy string     `json:"withdrawn_by,omitempty"`
	RefusedBy   string     `json:"refused_by,omitempty"`
	Reason      string     `json:"reason,omitempty"` // of the refusal
	DecidedAt   kinds.Time `json:"decided_at,omitzero"`
	Rejected    int        `json:"rejected,omitempty"` // rows, after the approval
	Remarked    int        `json:"remarked,omitempty"` // rows that were taken with a remark
	Undone      bool       `json:"undone,omitempty"`   // it is contested, and does not count
}

var stateNames = [...]string{waiting: "waiting", committing: "approved", approved: "approved", withdrawn: "withdrawn", expired: "expired", contested: "contested"}

// isOver reports whether the caller is over all offices of a proposal.
func isOver(v *access.Visit, p *proposal) bool {
	return !slices.ContainsFunc(p.offices, func(o string) bool { return !v.Covers(o) })
}

// visible reports whether the caller may see a proposal. Operators see rule sets, and no people.
func visible(v *access.Visit, p *proposal) bool {
	if samePerson(p.by, v.Caller.Principal) {
		return true
	}
	roles := v.Caller.Roles
	hasRole := roles.Has(p.role) || roles.Has(access.Officer) || roles.Has(access.Approver)
	return isOver(v, p) && hasRole
}

// brief is a proposal with its first rows, and nothing that has to be looked up about people.
func (s viewer) brief(ctx context.Context, v *access.Visit, p *proposal) (shown, error) {
	out := shown{
		Proposal: p.id, By: p.by, At: kinds.Time(p.at), Until: kinds.Time(p.at + lifetime), Offices: append([]string{}, p.offices...), Count: p.count,
		Facts: append([]preview.Row{}, p.heading...), State: stateNames[p.state], Role: cmp.Or(p.role, access.Approver).String(),
		ApprovedBy: p.approvedBy, WithdrawnBy: p.withdrawnBy, Reason: p.reason, DecidedAt: kinds.Time(p.decidedAt), Rejected: p.refused, Undone: p.undone,
	}
	if p.state == withdrawn && p.reason != "" {
		out.State, out.RefusedBy, out.WithdrawnBy = "refused", p.withdrawnBy, ""
	}
	totals := preview.Totals{}
	for i, f := range p.facts {
		row := s.cfg.Preview.Brief(f)
		if totals.Add(&row); i < briefRows {
			out.Facts = append(out.Facts, row)
		}
	}
	out.Totals, out.Remarked = totals.Sorted(), s.addOutcomes(p, out.Facts, 0)
	out.Facts = forget.Shown(s.cfg.Erased, out.Facts, p.facts, p.state == waiting)
	if p.state != waiting {
		return out, nil
	}
	out.ByRevoked = v.RevokedSince(p.by, time.UnixMilli(p.at))
	if !v.Caller.Roles.Has(p.role) || !isOver(v, p) || samePerson(p.by, v.Caller.Principal) {
		return out, nil
	}
	took, err := listSource(s).tookPart(ctx, p, v.Caller)
	if out.MayApprove = !took; errors.Is(err, core.ErrFilerUnknown) { // it stays in the inbox, and the approval says why it fails
		err = nil
	}
	return out, err
}

// one is GET /v1/approvals/{proposal}: a proposal in any state, with a page of its full rows.
func (s viewer) one(w http.ResponseWriter, r *http.Request) error {
	p, err := s.lookUp(r.Context(), r.PathValue("proposal"))
	if err != nil {
		return err
	}
	visit := web.Visit(r)
	if p == nil {
		return problem.New(problem.NotFound, "no such proposal is known here", "GET /v1/approvals lists those that wait; one made at the other carrier arrives within seconds")
	}
	if !visible(visit, p) {
		return cmp.Or(visit.As(access.Officer, access.Approver, p.role), visit.Over(kinds.Province), problem.New(problem.ScopeForbidden, "the proposal is another office's", "ask that office"))
	}
	out, err := s.full(r, p, r.URL.Query().Get("after"))
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// full is a proposal with the page of its rows that follows a place. The look is audited.
func (s viewer) full(r *http.Request, p *proposal, after string) (out shown, err error) {
	ctx, visit := r.Context(), web.Visit(r)
	release, err := s.cfg.AcquireBulk(ctx)
	if err != nil {
		return out, err
	}
	defer release()
	if out, err = s.brief(ctx, visit, p); err != nil {
		return out, err
	}
	if after == "" {
		if why := p.outdated(ctx, visit, s.cfg.Recheck); why != nil {
			out.Outdated = why.Message
		}
	}
	if p.heading != nil && after == "" {
		if err := s.cfg.Lists.Shown(ctx, visit, p.list); err != nil {
			return out, err
		}
	}
	if p.list != (displaypb.ID{}) {
		err = s.listRows(ctx, p, after, &out)
	} else {
		err = s.factRows(ctx, p, after, &out)
	}
	var people []identity.Person
	for _, row := range out.Facts {
		people = append(people, row.Shown()...)
	}
	if err == nil && len(people) > 0 {
		visit.Did("looked at "+p.id, people...)
	}
	return out, err
}

func (s viewer) factRows(ctx context.Context, p *proposal, after string, out *shown) error {
	from, err := strconv.Atoi(cmp.Or(after, "0"))
	if err != nil || from < 0 || from > len(p.facts) {
		return errAfter
	}
	to := min(from+pageRows, len(p.facts))
	if to < len(p.facts) {
		out.Next = strconv.Itoa(to)
	}
	rows, err := s.cfg.Preview.Facts(ctx, p.facts, p.facts[from:to], p.state == waiting)
	if err != nil {
		return err
	}
	s.addOutcomes(p, rows, from)
	out.Facts = forget.Shown(s.cfg.Erased, rows, p.facts[from:to], p.state == waiting)
	return nil
}

// addOutcomes adds what the approver was told to the rows of a proposal from a place on. It counts the remarks of all rows.
func (s viewer) addOutcomes(p *proposal, rows []preview.Row, from int) (remarked int) {
	for i, o := range p.outcomes(&s.cfg) {
		if o.Code == "" {
			continue
		}
		row := new(preview.Row)
		if i >= from && i-from < len(rows) {
			row = &rows[i-from]
		}
		if row.Say(cmp.Or(o.Problem, s.refusal(o.Code))); o.Status == machine.Rejected {
			row.Rejected = o.Code
		} else {
			row.Remark = o.Code
			remarked++
		}
	}
	return remarked
}

// listRows adds the rows of the list that is to come into force or to end. The first page begins
// with the list itself, and has the totals of all.
func (s viewer) listRows(ctx context.Context, p *proposal, after string, out *shown) error {
	revisions, err := s.cfg.Lists.Revisions(ctx, p.list)
	if err != nil {
		return err
	}
	var people []displaypb.Person
	held, totals, withdrawal, last := s.cfg.Lookup(ctx), preview.Totals{}, p.facts != nil, ""
	counts := after == "" && !withdrawal
	err = preview.EachPerson(ctx, s.cfg.Lists, held, preview.ListsOf(p.list, p.facts), after, func(person displaypb.Person, place string) bool {
		if len(people) < pageRows {
			people, last = append(people, person), place
		} else {
			out.Next = last
		}
		if counts {
			for _, f := range preview.Listed(held, p.list, person, revisions) {
				totals.Add(new(s.cfg.Preview.Brief(f)))
			}
		}
		return counts || out.Next == ""
	})
	if err := errors.Join(err, held.Close()); err != nil {
		return err
	}
	if counts {
		out.Totals = totals.Sorted()
	} else if after != "" {
		out.Facts = out.Facts[:0]
	}
	rows, err := s.cfg.Preview.List(ctx, p.list, people, revisions, p.facts, p.state == waiting)
	out.Facts = append(out.Facts, rows...)
	return err
}
