package api

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// proposalAnswer has the same shape as display's proposals, so that one client can read both.
type proposalAnswer struct {
	Proposal    string        `json:"proposal"`
	By          string        `json:"by"`
	At          *string       `json:"at"`
	Until       *string       `json:"until"`
	State       rules.State   `json:"state"`
	Role        string        `json:"role"`
	Scopes      []string      `json:"scopes"`
	Count       int           `json:"count"`
	MayApprove  bool          `json:"may_approve"`
	ByRevoked   bool          `json:"by_revoked"`
	Outdated    string        `json:"outdated,omitempty"` // why it cannot be approved
	Totals      []totalAnswer `json:"totals"`
	Facts       []factAnswer  `json:"facts"`
	ApprovedBy  string        `json:"approved_by,omitempty"`
	RefusedBy   string        `json:"refused_by,omitempty"`
	WithdrawnBy string        `json:"withdrawn_by,omitempty"`
	DecidedAt   *string       `json:"decided_at,omitempty"`
	Reason      string        `json:"reason,omitempty"`
}

type totalAnswer struct {
	Kind  string `json:"kind"`
	Count int    `json:"count"`
}

// factAnswer is the proposed change, or its effect on one person.
type factAnswer struct {
	Kind     string         `json:"kind"`
	Tube     string         `json:"tube"`
	Person   string         `json:"person,omitempty"`
	Other    string         `json:"other,omitempty"`    // the person to whom the swab is reassigned
	Source   string         `json:"source,omitempty"`   // the site or lab
	Evidence string         `json:"evidence,omitempty"` // the correction's reason
	Doubtful bool           `json:"doubtful,omitzero"`  // the swab's recipient has an invalid document number
	Changes  []changeAnswer `json:"changes"`

	SampledAt string `json:"sampled_at,omitempty"` // of the person's swab

	// Masked, where the correction named the person or the other by document.
	Number      string `json:"number,omitempty"`
	OtherNumber string `json:"other_number,omitempty"`

	// Set for an outcome, while the proposal is pending.
	FindingFrom string `json:"finding_from,omitempty"`
	FindingTo   string `json:"finding_to,omitempty"`
}

type changeAnswer struct {
	Path string `json:"path"`
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
}

// visiblePeople lists the people whose outcomes the caller may see in a proposal. A proposer must not learn about another
// party's tube this way.
func (q *query) visiblePeople(p *proposal) []identity.Person {
	if q.oversees(p) || q.isLabOf(p.tube) || len(p.swabs) > 0 && !slices.ContainsFunc(p.swabs, func(m rules.Member) bool { return !q.mayCorrectSwab(&m.Registered) }) {
		return p.people()
	}
	return nil
}

func (q *query) answerProposal(p *proposal, now int64) proposalAnswer {
	out := proposalAnswer{
		Proposal: string(p.ID), By: string(p.By), At: formatMillis(p.ProposedAt), Until: formatMillis(p.Until()), State: p.State(now),
		Role: access.Approver.String(), Scopes: q.officesOf(p), MayApprove: q.mayApprove(p, now),
		Totals: []totalAnswer{{kindOf(p.change), 1}}, Facts: []factAnswer{answerChange(p)},
	}
	out.ByRevoked = out.State == rules.Waiting && q.visit.RevokedSince(out.By, time.UnixMilli(p.ProposedAt))
	shown := q.visiblePeople(p)
	for _, e := range joinMoves(p.EffectsIn(p.tube)) {
		if slices.Contains(shown, e.Person) {
			one := factAnswer{
				Kind: "outcome", Tube: string(p.Tube), Person: personOf(e.Person[:]),
				Changes: []changeAnswer{{"outcome", effectName(e.Was), effectName(e.Becomes)}},
			}
			if rows := rowsOf(p.tube, e.Person[:]); len(rows) > 0 && e.Was != rules.NotInTube && e.SampledAt != 0 {
				swab := nearest(rows, e.SampledAt)
				one.Source, one.SampledAt = string(swab.Site), momentText(swab.SampledAt)
			}
			switch change := &out.Facts[0]; one.Person {
			case change.Person:
				one.Number = change.Number
			case change.Other:
				one.Number = change.OtherNumber
			}
			if out.State == rules.Waiting && e.SampledAt != 0 { // later, the tube no longer shows its former pools
				one.FindingFrom, one.FindingTo = finding(e.Was, e.Pool), finding(e.Becomes, e.poolAfter)
			}
			out.Facts = append(out.Facts, one)
		}
	}
	out.Count = len(out.Facts)
	for _, d := range p.Decisions {
		out.DecidedAt, out.Reason = formatMillis(d.DecidedAt), cmp.Or(out.Reason, string(d.Reason))
		switch d.Decision {
		case nucleicpb.DecisionApproved:
			out.ApprovedBy = string(d.By)
		case nucleicpb.DecisionRefused:
			out.RefusedBy = string(d.By)
		case nucleicpb.DecisionWithdrawn:
			out.WithdrawnBy = string(d.By)
		}
	}
	return out
}

// move is an effect, and the pool that its swab has after the change.
type move struct {
	rules.Effect
	poolAfter nucleicpb.Pool
}

// joinMoves merges two effects if a person loses one swab and gains another, as when a swab's time or pool is corrected.
func joinMoves(effects []rules.Effect) []move {
	moves := mapSlice(effects, func(e *rules.Effect) move { return move{*e, e.Pool} })
	at := slices.IndexFunc(moves, func(m move) bool { return m.Was == rules.NotInTube }) // a change binds one swab at most
	if at < 0 {
		return moves
	}
	var lost *move
	gained := moves[at]
	for i, m := range moves {
		if m.Person == gained.Person && m.Becomes == rules.NotInTube && (lost == nil || distance(m.SampledAt, gained.SampledAt) < distance(lost.SampledAt, gained.SampledAt)) {
			lost = &moves[i]
		}
	}
	if lost == nil {
		return moves
	}
	lost.Becomes, lost.poolAfter = gained.Becomes, gained.Pool
	return slices.Delete(moves, at, at+1)
}

func distance(a, b int64) int64 { return max(a-b, b-a) }

// nearest returns the swab in rows that was taken closest to a time.
func nearest(rows []rules.Member, at int64) rules.Member {
	return slices.MinFunc(rows, func(a, b rules.Member) int { return cmp.Compare(distance(a.SampledAt, at), distance(b.SampledAt, at)) })
}

// finding returns the name under which a rule set assigns a risk level to an outcome. Nucleic has no rule sets, so
// the client that shows the proposal looks up the colour.
func finding(o nucleicpb.Outcome, pool nucleicpb.Pool) string {
	switch {
	case o == nucleicpb.OutcomePositive && !pool.Single():
		return "pool_positive"
	case o == rules.NotInTube, o == nucleicpb.OutcomePending, o == nucleicpb.OutcomeInvalid:
		return "none"
	}
	return o.String()
}

// officesOf lists the counties where the people concerned were swabbed.
func (q *query) officesOf(p *proposal) []string {
	offices := mapSlice(p.swabs, func(m *rules.Member) string {
		office := q.countyOf(&m.Registered)
		return cmp.Or(office[:min(len(office), countyDigits)], "province")
	})
	if len(offices) == 0 {
		return []string{"province"}
	}
	slices.Sort(offices)
	return slices.Compact(offices)
}

func effectName(o nucleicpb.Outcome) string {
	if o == rules.NotInTube {
		return "not_in_tube"
	}
	return o.String()
}

// answerChange describes the proposed change.
func answerChange(p *proposal) factAnswer {
	out := factAnswer{Kind: kindOf(p.change), Tube: string(p.Tube), Changes: []changeAnswer{}}
	state := func(path, from, to string) {
		if from != to {
			out.Changes = append(out.Changes, changeAnswer{path, from, to})
		}
	}
	swab := func(old, next *nucleicpb.Registered) {
		state("pool", old.Pool.String(), next.Pool.String())
		state("sampled_at", momentText(old.SampledAt), momentText(next.SampledAt))
	}
	switch c, res := &p.change.Corrected, p.change.Result(); {
	case res != nil:
		out.Source = string(res.Lab)
		state(fmt.Sprint("revision ", res.Revision), "", outcomeName(res.Outcome))
		state("tested_at", "", momentText(res.TestedAt))
		state("reported_at", "", momentText(res.ReportedAt))
	case p.change.Kind == nucleicpb.KindRegistered:
		reg := &p.change.Registered
		out.Person, out.Source, out.Doubtful = personOf(reg.Person), string(reg.Site), identity.Flags(reg.Flags).Doubt() != ""
		state("sampled_at", "", momentText(reg.SampledAt))
	case len(c.Person) == 0:
		out.Source, out.Evidence = string(c.Lab), string(c.Reason)
		state(fmt.Sprint("revision ", c.Revision), cmp.Or(outcomeName(c.Outcome), c.Status.String()), "void")
	default:
		out.Person, out.Number, out.Evidence = personOf(c.Person), string(p.Number), string(c.Reason)
		bound, rebinds := c.Bound()
		if rows := rowsOf(p.tube, c.Person); len(rows) > 0 {
			old := nearest(rows, cmp.Or(bound.SampledAt, p.ProposedAt))
			if out.Source, out.SampledAt = string(old.Site), momentText(old.SampledAt); rebinds {
				swab(&old.Registered, &bound)
			}
		}
		if out.Doubtful = identity.Flags(bound.Flags).Doubt() != ""; !bytes.Equal(bound.Person, c.Person) {
			out.Other, out.OtherNumber = personOf(bound.Person), string(p.OtherNumber)
		}
	}
	return out
}

func momentText(ms int64) string {
	if text := formatMillis(ms); text != nil {
		return *text
	}
	return ""
}
