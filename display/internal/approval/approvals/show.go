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
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

const (
	briefRows = 50  // rows per proposal in a listing
	pageRows  = 200 // rows per page of a single proposal; for a list, people
)

// viewer serves the GET routes.
type viewer struct{ *Service }

// proposalJSON is the JSON form of a proposal.
type proposalJSON struct {
	Proposal   string          `json:"proposal"`
	By         string          `json:"by"`
	At         kinds.Time      `json:"at"`
	Until      kinds.Time      `json:"until"`
	Offices    []string        `json:"scopes"`
	Count      int             `json:"count"`
	Facts      []preview.Row   `json:"facts"`
	Next       string          `json:"next,omitempty"` // cursor for the next page of Facts
	Totals     []preview.Total `json:"totals"`
	State      string          `json:"state"`
	Role       string          `json:"role"`
	MayApprove bool            `json:"may_approve"`
	ByRevoked  bool            `json:"by_revoked"`
	Outdated   string          `json:"outdated,omitempty"` // why the proposal cannot be approved

	ApprovedBy  string     `json:"approved_by,omitempty"`
	WithdrawnBy string     `json:"withdrawn_by,omitempty"`
	RefusedBy   string     `json:"refused_by,omitempty"`
	Reason      string     `json:"reason,omitempty"` // of the refusal
	DecidedAt   kinds.Time `json:"decided_at,omitzero"`
	Rejected    int        `json:"rejected,omitempty"` // number of rows rejected at approval
	Remarked    int        `json:"remarked,omitempty"` // number of rows accepted with a warning
	Undone      bool       `json:"undone,omitempty"`   // the proposal is contested, and its rows have no effect
}

var stateNames = [...]string{waiting: "waiting", committing: "approved", approved: "approved", withdrawn: "withdrawn", expired: "expired", contested: "contested"}

// coversOffices reports whether the caller's territory covers all of a proposal's offices.
func coversOffices(v *access.Visit, p *proposal) bool {
	return !slices.ContainsFunc(p.offices, func(o string) bool { return !v.Covers(o) })
}

// mayView reports whether the caller may see a proposal. Operators see rule sets, and no people.
func mayView(v *access.Visit, p *proposal) bool {
	if samePerson(p.by, v.Caller.Principal) {
		return true
	}
	roles := v.Caller.Roles
	hasRole := roles.Has(p.role) || roles.Has(access.Officer) || roles.Has(access.Approver)
	return coversOffices(v, p) && hasRole
}

// briefView returns a proposal as a listing shows it: the first briefRows rows, without names or colours.
func (s viewer) briefView(ctx context.Context, v *access.Visit, p *proposal) (proposalJSON, error) {
	out := proposalJSON{
		Proposal: p.id, By: p.by, At: kinds.Time(p.at), Until: kinds.Time(p.at + proposalLifetime), Offices: append([]string{}, p.offices...), Count: p.count,
		Facts: append([]preview.Row{}, p.listRow...), State: stateNames[p.state], Role: cmp.Or(p.role, access.Approver).String(),
		ApprovedBy: p.approvedBy, WithdrawnBy: p.withdrawnBy, Reason: p.reason, DecidedAt: kinds.Time(p.decidedAt), Rejected: p.rejectedRows, Undone: p.undone,
	}
	if p.state == withdrawn && p.reason != "" {
		out.State, out.RefusedBy, out.WithdrawnBy = "refused", p.withdrawnBy, ""
	}
	totals := preview.Totals{}
	for i, f := range p.facts {
		row := s.cfg.Preview.Brief(f)
		totals.Add(&row)
		if i < briefRows {
			out.Facts = append(out.Facts, row)
		}
	}
	out.Totals, out.Remarked = totals.Sorted(), s.addOutcomes(p, out.Facts, 0)
	out.Facts = forget.Shown(s.cfg.Erased, out.Facts, p.facts, p.state == waiting)
	if p.state != waiting {
		return out, nil
	}
	out.ByRevoked = v.RevokedSince(p.by, time.UnixMilli(p.at))
	var err error
	out.MayApprove, err = s.mayApprove(ctx, v, p)
	return out, err
}

// mayApprove reports whether a waiting proposal belongs in the caller's inbox.
func (s viewer) mayApprove(ctx context.Context, v *access.Visit, p *proposal) (bool, error) {
	if !v.Caller.Roles.Has(p.role) || !coversOffices(v, p) || samePerson(p.by, v.Caller.Principal) {
		return false, nil
	}
	conflicted, err := listSource(s).hasConflictOfInterest(ctx, p, v.Caller)
	if errors.Is(err, core.ErrFilerUnknown) { // the proposal stays in the inbox, and its approval explains the failure
		err = nil
	}
	return !conflicted, err
}

// showProposal is GET /v1/approvals/{proposal}: a proposal in any state, with a page of its full rows.
func (s viewer) showProposal(w http.ResponseWriter, r *http.Request) error {
	p, err := s.lookUp(r.Context(), r.PathValue("proposal"))
	if err != nil {
		return err
	}
	visit := web.Visit(r)
	if p == nil {
		return problem.New(problem.NotFound, "no such proposal is known here", "GET /v1/approvals lists those that wait; one made at the other carrier arrives within seconds")
	}
	if !mayView(visit, p) {
		return cmp.Or(visit.As(access.Officer, access.Approver, p.role), visit.Over(kinds.Province), problem.New(problem.ScopeForbidden, "the proposal is another office's", "ask that office"))
	}
	out, err := s.fullView(r, p, r.URL.Query().Get("after"))
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// fullView returns a proposal with one page of rows, including names and colours. after is the paging cursor.
// The read is audited for each person shown.
func (s viewer) fullView(r *http.Request, p *proposal, after string) (out proposalJSON, err error) {
	ctx, visit := r.Context(), web.Visit(r)
	release, err := s.cfg.AcquireBulk(ctx)
	if err != nil {
		return out, err
	}
	defer release()
	if out, err = s.briefView(ctx, visit, p); err != nil {
		return out, err
	}
	if after == "" {
		if outdatedErr := p.outdatedReason(ctx, visit, s.cfg.Recheck); outdatedErr != nil {
			out.Outdated = outdatedErr.Message
		}
	}
	if p.listRow != nil && after == "" {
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

// factRows sets out.Facts to a page of p's rows. after is the index of the page's first row.
func (s viewer) factRows(ctx context.Context, p *proposal, after string, out *proposalJSON) error {
	from, err := strconv.Atoi(cmp.Or(after, "0"))
	if err != nil || from < 0 || from > len(p.facts) {
		return errBadCursor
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

// addOutcomes annotates rows with the rejections and warnings that the approver received. rows is the
// page of p's rows that starts at index from. The result counts the rows with a warning in the whole
// proposal.
func (s viewer) addOutcomes(p *proposal, rows []preview.Row, from int) (remarked int) {
	for i, o := range p.outcomes(&s.cfg) {
		if o.Code == "" {
			continue
		}
		row := new(preview.Row)
		if i >= from && i-from < len(rows) {
			row = &rows[i-from]
		}
		row.Say(cmp.Or(o.Problem, s.rejectionError(o.Code)))
		if o.Status == machine.Rejected {
			row.Rejected = o.Code
		} else {
			row.Remark = o.Code
			remarked++
		}
	}
	return remarked
}

// listRows adds to out a page of the list that p approves or withdraws. The first page starts with a row
// for the list itself. For an approval, it also has the totals of the whole list.
func (s viewer) listRows(ctx context.Context, p *proposal, after string, out *proposalJSON) error {
	revisions, err := s.cfg.Lists.Revisions(ctx, p.list)
	if err != nil {
		return err
	}
	people, err := s.scanList(ctx, p, revisions, after, out)
	if err != nil {
		return err
	}
	if after != "" {
		out.Facts = out.Facts[:0]
	}
	rows, err := s.cfg.Preview.List(ctx, p.list, people, revisions, p.facts, p.state == waiting)
	out.Facts = append(out.Facts, rows...)
	return err
}

// scanList returns a page of the people on p's list, and sets out.Next. For the first page of an approval it
// reads the whole list, to set out.Totals.
func (s viewer) scanList(ctx context.Context, p *proposal, revisions preview.Revisions, after string, out *proposalJSON) (people []displaypb.Person, err error) {
	isWithdrawal := p.facts != nil
	needsTotals := after == "" && !isWithdrawal
	totals := preview.Totals{}
	var lastCursor string // the cursor of the last person in people
	tx := s.cfg.Lookup(ctx)
	err = preview.EachPerson(ctx, s.cfg.Lists, tx, preview.ListsOf(p.list, p.facts), after, func(person displaypb.Person, cursor string) bool {
		if len(people) < pageRows {
			people, lastCursor = append(people, person), cursor
		} else {
			out.Next = lastCursor
		}
		if needsTotals {
			for _, f := range preview.Listed(tx, p.list, person, revisions) {
				totals.Add(new(s.cfg.Preview.Brief(f)))
			}
		}
		return needsTotals || out.Next == ""
	})
	if err := errors.Join(err, tx.Close()); err != nil {
		return nil, err
	}
	if needsTotals {
		out.Totals = totals.Sorted()
	}
	return people, nil
}
