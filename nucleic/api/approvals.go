package api

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// ownProposalsFor is how far back the caller's own proposals are listed.
const ownProposalsFor = 30 * 24 * time.Hour

// A withdrawal or refusal waits up to shareWait to be replicated to the other carrier, and then up to syncWait for
// that carrier's facts.
const (
	shareWait = time.Second
	syncWait  = 2 * time.Second
)

var errNoProposal = problem.New(problem.NotFound, "there is no such proposal about a tube here",
	"check its id; one that was made at the other carrier arrives within moments while the carriers are connected")

// proposal is a stored proposal, with its tube and the affected swabs.
type proposal struct {
	*rules.Proposal
	change *nucleicpb.Fact
	tube   *rules.Tube
	swabs  []rules.Member // of the affected people; their offices decide
}

// proposal searches all shards for a proposal, because an ID does not reveal its shard.
func (q *query) proposal(id []byte) (*proposal, bool) {
	for shard := range q.api.proposer.Shards() {
		held, ok := rules.ReadProposal(q.view(shard), id)
		if !ok {
			continue
		}
		p := &proposal{Proposal: held}
		if p.tube, ok = q.tube(held.Tube); !ok {
			p.tube = new(rules.Tube)
		}
		for _, e := range held.Effects() {
			p.swabs = append(p.swabs, rowsOf(p.tube, e.Person[:])...)
		}
		if len(p.swabs) == 0 {
			p.swabs = p.tube.Members
		}
		p.change, ok = held.Fact()
		return p, ok
	}
	return nil, false
}

// people returns the people whom the proposal affects.
func (p *proposal) people() []identity.Person {
	var all []rules.Member
	for _, e := range p.Effects() {
		if e.Person != (identity.Person{}) {
			all = append(all, rules.Member{Registered: nucleicpb.Registered{Person: e.Person[:]}})
		}
	}
	return peopleOf(all)
}

// oversees reports whether the caller is an officer or approver whose territory covers every affected swab. A tube
// without swabs belongs to the province.
func (q *query) oversees(p *proposal) bool {
	if q.visit.Caller.Roles&access.RolesOf(access.Officer, access.Approver) == 0 {
		return false
	}
	return q.visit.Covers("") || len(p.swabs) > 0 && !slices.ContainsFunc(p.swabs, func(m rules.Member) bool { return !q.covers(&m.Registered) })
}

// countyDigits is the length of a county's code; a township's is longer.
const countyDigits = 6

// isTownshipOffice reports whether the caller's office is below county level. A change to a result needs a county's
// approval, as a discharge does.
func (q *query) isTownshipOffice() bool { return len(q.visit.Caller.Division) > countyDigits }

var errCountyMatter = problem.New(problem.ScopeForbidden, "a change of a tube is for the county to decide, not for a township",
	"ask an approver of the county, or of an office above it").With("cause", "county_matter")

func (q *query) isProposer(p *proposal) bool { return bytes.EqualFold(p.By, nameOf(q.visit)) }

// isInvolved reports whether the caller made a proposal, is an operator named in its tube, or is affected by it.
func (q *query) isInvolved(p *proposal) bool {
	c := q.visit.Caller
	named := func(operator []byte) bool {
		return strings.EqualFold(strings.TrimLeft(string(operator), access.Proven), c.Principal)
	}
	operatedChange := p.change.Result() != nil && named(p.change.Result().Operator) ||
		p.change.Kind == nucleicpb.KindCorrected && named(p.change.Corrected.Operator)
	return q.isProposer(p) || operatedChange ||
		slices.ContainsFunc(p.swabs, func(m rules.Member) bool { return named(m.Operator) }) ||
		slices.ContainsFunc(p.tube.Results, func(r rules.Result) bool { return named(r.Operator) }) ||
		slices.ContainsFunc(p.people(), func(who identity.Person) bool { return slices.Contains(c.Persons, who.String()) })
}

func (q *query) mayApprove(p *proposal, now int64) bool {
	return p.State(now) == rules.Waiting && q.visit.Caller.Roles.Has(access.Approver) && q.oversees(p) && !q.isTownshipOffice() && !q.isInvolved(p)
}

// mayDecide authorises a decision. Proposers may withdraw their own proposals; any other decision needs an approver.
func (q *query) mayDecide(p *proposal, d nucleicpb.Decision) error {
	if d == nucleicpb.DecisionWithdrawn && q.isProposer(p) {
		return nil
	}
	if bad := q.visit.As(access.Approver); bad != nil {
		return bad
	}
	if !q.oversees(p) {
		return cmp.Or(q.refuse(), errOthers)
	}
	if q.isTownshipOffice() {
		_ = q.visit.Over(q.visit.Caller.Division[:countyDigits]) // counts the refusal
		return errCountyMatter
	}
	if d == nucleicpb.DecisionApproved && q.isInvolved(p) {
		return cmp.Or(q.visit.Approve(q.visit.Caller.Principal, nil), explain(rules.OwnProposal)) // Approve counts the refusal
	}
	return nil
}

// decision is POST /v1/approvals.
type decision struct {
	Proposal string `json:"proposal"`
	Withdraw bool   `json:"withdraw"`
	Refuse   bool   `json:"refuse"`
	Reason   string `json:"reason"`
}

func (d *decision) kind() nucleicpb.Decision {
	switch {
	case d.Withdraw && d.Refuse:
		return nucleicpb.DecisionUnknown
	case d.Withdraw:
		return nucleicpb.DecisionWithdrawn
	case d.Refuse:
		return nucleicpb.DecisionRefused
	}
	return nucleicpb.DecisionApproved
}

var decisionVerbs = [...]rules.State{nucleicpb.DecisionApproved: rules.Approved, nucleicpb.DecisionRefused: rules.Refused, nucleicpb.DecisionWithdrawn: rules.Withdrawn}

// decide approves, refuses or withdraws a proposal. An approval and its change are one commit.
func (a *API) decide(w http.ResponseWriter, r *http.Request) error {
	var in decision
	o, err := readWrite(r, &in)
	if err != nil {
		return err
	}
	var p *proposal
	err = a.read(r, func(q *query) error {
		var ok bool
		if p, ok = q.proposal([]byte(in.Proposal)); !ok {
			return errNoProposal
		}
		return q.mayDecide(p, in.kind())
	})
	if err != nil {
		return err
	}
	v := web.Visit(r)
	f := nucleicpb.Fact{Kind: nucleicpb.KindDecided, Decided: nucleicpb.Decided{
		ID: p.ID, Tube: p.Tube, Decision: in.kind(), By: nameOf(v), Reason: []byte(identity.MaskText(strings.TrimSpace(in.Reason))), DecidedAt: a.now(),
	}}
	if bad := check(&f); bad != nil {
		return bad
	}
	rows := []row{a.rowOf(p.Tube, &f.Decided)}
	what := " " + string(p.ID) + " of " + string(p.By) + ": " + describe(p.change)
	if in.kind() == nucleicpb.DecisionApproved {
		v.Did("approving"+what, p.people()...) // the process may die before it records the outcome
		v.Flush()
		rows = append(rows, a.rowOf(p.Tube, &nucleicpb.Submitted{Fact: rows[0].Command}))
	}
	did := string(decisionVerbs[in.kind()]) + what
	receipts, _, err := a.intake.Many(r.Context(), o, rows)
	if problem.Is(err, problem.Unknown) {
		v.Did(did+" (outcome unknown)", p.people()...)
	}
	if err != nil {
		return err
	}
	receipt := receipts[0]
	if receipt.Rows = receipt.Rows[:1]; receipt.Rows[0].Status == machine.Accepted {
		v.Did(did, p.people()...)
		v.Flush()
	}
	if in.kind() != nucleicpb.DecisionApproved && receipt.Rows[0].Status != machine.Rejected {
		if err := a.confirmEnded(r, p, &receipt); err != nil {
			return err
		}
	}
	return web.WriteOne(w, receipt, explain)
}

// confirmEnded returns an error if the other carrier has approved a proposal that was just withdrawn or refused.
// If that carrier is unreachable, it marks the receipt as unconfirmed.
func (a *API) confirmEnded(r *http.Request, p *proposal, receipt *machine.Receipt) error {
	if a.sync == nil {
		return nil
	}
	// A carrier that has the decision accepts no further approval, but may already have accepted one.
	sharing, cancel := context.WithTimeout(r.Context(), shareWait)
	defer cancel()
	shared := a.proposer.Await(sharing, *receipt, machine.Replicated, time.Time{}) >= machine.Replicated
	syncing, cancel := context.WithTimeout(r.Context(), syncWait)
	defer cancel()
	if !shared || !a.sync(syncing, a.shardOf(p.Tube)) {
		*receipt = web.Unconfirmed(*receipt)
	}
	return a.read(r, func(q *query) error {
		if held, ok := q.proposal(p.ID); !ok || held.State(a.now()) != rules.Contested {
			return nil
		}
		return problem.New(problem.Conflict, "the decision came too late: the proposal was approved at the other carrier at the same time, and its change stands",
			"look at the tube, and correct it if the change is wrong")
	})
}

// anyApprover is the approver of a dry-run approval. No principal has this name.
const anyApprover = access.Proven + "(approver)"

// showProposal is GET /v1/approvals/{proposal}: one proposal in any state.
func (a *API) showProposal(w http.ResponseWriter, r *http.Request) error {
	var out proposalAnswer
	var approval row
	err := a.read(r, func(q *query) error {
		p, ok := q.proposal([]byte(r.PathValue("proposal")))
		switch {
		case !ok:
			return errNoProposal
		case !q.isProposer(p) && !q.oversees(p):
			if bad := q.visit.As(access.Officer, access.Approver); bad != nil {
				return bad
			}
			return cmp.Or(q.refuse(), errOthers)
		}
		out = q.answerProposal(p, a.now())
		approval = a.rowOf(p.Tube, &nucleicpb.Decided{ID: p.ID, Tube: p.Tube, Decision: nucleicpb.DecisionApproved, By: []byte(anyApprover), DecidedAt: a.now()})
		return q.auditRead(q.visiblePeople(p))
	})
	if err != nil {
		return err
	}
	judged, err := a.dryRun(r.Context(), []row{approval})
	if err != nil {
		return err
	}
	if judged[0].Code == rules.ProposalOutdated {
		out.Outdated = explain(rules.ProposalOutdated).Message
	}
	return web.WriteJSON(w, http.StatusOK, out)
}

type proposalsAnswer struct {
	Proposals []proposalAnswer `json:"proposals"`
	Next      string           `json:"next,omitempty"`
}

// listProposals is GET /v1/approvals. It lists open proposals in the caller's territory, and the caller's own.
func (a *API) listProposals(w http.ResponseWriter, r *http.Request) error {
	now, params := a.now(), r.URL.Query()
	page, err := a.readPage(params)
	if err != nil {
		return err
	}
	out := proposalsAnswer{Proposals: []proposalAnswer{}}
	err = a.read(r, func(q *query) error {
		list := rules.OpenProposals(now)
		if params.Get("mine") == "true" {
			list = rules.ProposalsBy(nameOf(q.visit), now-ownProposalsFor.Milliseconds())
		}
		kept := map[string]*proposal{}
		keep := func(e *rules.Entry) bool {
			p, ok := q.proposal(e.Tube)
			ok = ok && (q.isProposer(p) || q.oversees(p)) && (params.Get("for_me") != "true" || q.mayApprove(p, now))
			if ok {
				kept[string(e.Tube)] = p
			}
			return ok
		}
		var entries []rules.Entry
		if only := (rules.Entry{Tube: []byte(params.Get("proposal"))}); len(only.Tube) == 0 {
			entries, out.Next = q.page(list, page, keep)
		} else if keep(&only) && slices.Contains([]rules.State{rules.Waiting, rules.Contested}, kept[string(only.Tube)].State(now)) {
			entries = append(entries, only)
		}
		var shown []identity.Person
		for _, e := range entries {
			p := kept[string(e.Tube)]
			one := q.answerProposal(p, now)
			if params.Get("counts") == "true" {
				one.Facts = one.Facts[:0]
			} else {
				shown = append(shown, q.visiblePeople(p)...)
			}
			out.Proposals = append(out.Proposals, one)
		}
		return q.auditRead(shown)
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, out)
}
