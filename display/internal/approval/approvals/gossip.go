package approvals

import (
	"context"
	"iter"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/store/legacyproposal"
)

// proposalOf converts a legacy line to a proposal, without decoding its rows.
func proposalOf(l *legacyproposal.Line) *proposal {
	p := &proposal{id: l.ID, at: l.At.UnixMilli()}
	switch l.Ended {
	case "":
		p.by = l.By
	case legacyproposal.Approved:
		p.state, p.approvedBy = approved, access.Proven+l.By
	default:
		p.state, p.withdrawnBy, p.reason = withdrawn, access.Proven+l.By, l.Reason
	}
	return p
}

// gossipSource is the source for proposals in the format of release 0.2. That release does not store
// proposals as facts. Its processes gossip "lines": one line for a proposal, and another for its
// decision.
type gossipSource struct{ *Service }

func (s gossipSource) waiting(_ view, since int64) iter.Seq2[string, int64] {
	return func(yield func(string, int64) bool) {
		for _, l := range s.cfg.Gossip.List(since, false) {
			if !yield(l.ID, l.At.UnixMilli()) {
				return
			}
		}
	}
}

func (s gossipSource) madeBy(_ view, by string, since int64) iter.Seq2[string, int64] {
	return func(yield func(string, int64) bool) {
		for _, l := range s.cfg.Gossip.List(since, true) {
			if l.By == by && !yield(l.ID, l.At.UnixMilli()) {
				return
			}
		}
	}
}

func (s gossipSource) find(_ context.Context, _ view, id string) (*proposal, error) {
	l := s.cfg.Gossip.Get(id)
	if l == nil {
		return nil, nil
	}
	p := proposalOf(l)
	if p.state == waiting && s.now() >= p.at+lifetime {
		p.state = expired
	}
	made := s.cfg.Gossip.Proposed(id)
	if made == nil {
		return p, nil
	}
	p.by, p.refused = made.By, int(l.Refused)
	if err := p.answer.Decode(l.Answer); err != nil {
		return nil, err
	}
	return p, s.decodeInto(p, made.Content())
}

func (s gossipSource) store(ctx context.Context, made displaypb.ProposalMade, content *displaypb.ProposalContent) error {
	var p proposal
	if err := s.decodeInto(&p, content); err != nil {
		return err
	}
	l := &legacyproposal.Line{ID: made.Proposal, By: made.By, At: time.UnixMilli(made.At).UTC(), Scopes: p.offices, Rules: p.role == access.Operator}
	for _, row := range content.Rows {
		l.Rows = append(l.Rows, legacyproposal.Row(row))
	}
	return s.cfg.Gossip.Add(ctx, l)
}

func (s gossipSource) decide(ctx context.Context, o web.Options, p *proposal, d decision) (res result, err error) {
	end := &legacyproposal.Line{ID: p.id, By: strings.TrimPrefix(d.by, access.Proven), Reason: d.reason, At: time.UnixMilli(p.at + 1).UTC()} // newer than the proposal's line, so that it outlasts that line
	if d.approve {
		end.Ended = legacyproposal.Approved
		res, err = s.commitRows(ctx, decisionKey(o, p, d), p.rows, d.by, 0) // also claims the decision key
		end.Refused, end.Answer = res.refused(), res.answer().Append(nil)
	} else {
		end.Ended, err = legacyproposal.Withdrawn, s.claim(ctx, p, d)
		res.outcomes = resultOf(s.cfg.Remote.Unasked(machine.Receipt{})).outcomes
	}
	if err != nil {
		return res, translateKeyReused(p, err)
	}
	res.decided = true
	return res, s.cfg.Gossip.Add(ctx, end)
}

// decisionKey is the idempotency key that release 0.2 commits an approval under. A withdrawal
// has the same key with another body.
func decisionKey(o web.Options, p *proposal, d decision) web.Options {
	if d.approve {
		return withProposalKey(o, "approval of "+p.id, p.id)
	}
	return withProposalKey(o, "approval of "+p.id, "withdrawal of "+p.id)
}

// claim reserves the decision's idempotency key. An approval and a withdrawal share that key, so
// whichever raft orders second fails with problem.KeyReused. This needs no new kind of fact, which
// release 0.2 could not apply.
func (s gossipSource) claim(ctx context.Context, p *proposal, d decision) error {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Intake.Wait)
	defer cancel()
	o := decisionKey(web.Options{}, p, d)
	return s.cfg.Intake.Proposer.Claim(ctx, o.Key, o.Body)
}

// translateKeyReused translates problem.KeyReused, which means that another decision on p came first. It returns
// other errors unchanged.
func translateKeyReused(p *proposal, err error) error {
	if problem.Is(err, problem.KeyReused) {
		return notWaiting(p)
	}
	return err
}
