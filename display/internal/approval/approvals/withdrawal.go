package approvals

import (
	"context"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
)

// ConfirmListWithdrawal amends a receipt as the other carrier confirms it, and fails where the
// list turns out to be approved.
func (s *Service) ConfirmListWithdrawal(ctx context.Context, list displaypb.ID, r *machine.Receipt) error {
	confirmed := s.cfg.Remote.Confirm(ctx, web.Options{}, *r)
	r.Rows, r.Level = confirmed.Rows, min(r.Level, confirmed.Level)
	return s.checkUncontested(ctx, ListID(list, Seen{}))
}

// withdrew is the answer to a withdrawal or refusal: a receipt for who asks for a level, and no
// row unless it is unconfirmed.
func (s *Service) withdrew(ctx context.Context, o web.Options, p *proposal, r machine.Receipt) (result, error) {
	r.Rows = nil
	res := resultOf(s.cfg.Remote.Confirm(ctx, o, r))
	res.decided = true
	if o.Ack != machine.Replicated {
		res.receipts = nil
	}
	return res, s.checkUncontested(ctx, p.id)
}

// withdrewBefore answers one that is repeated under its key. The other carrier is asked again.
func (s *Service) withdrewBefore(ctx context.Context, o web.Options, p *proposal) (result, error) {
	if _, isLine := p.source.(gossipSource); isLine {
		return resultOf(s.cfg.Remote.Unasked(machine.Receipt{Level: machine.Committed, Replayed: true})), nil
	}
	res := resultOf(s.cfg.Remote.ConfirmAgain(ctx, o))
	return res, s.checkUncontested(ctx, p.id)
}

func resultOf(r machine.Receipt) result {
	res := result{receipts: []machine.Receipt{r}}
	for _, row := range r.Rows {
		res.outcomes = append(res.outcomes, web.Outcome{Status: row.Status, Code: row.Code})
	}
	return res
}

// checkUncontested fails where a proposal that was withdrawn is approved too.
func (s *Service) checkUncontested(ctx context.Context, id string) error {
	p, err := s.lookUp(ctx, id)
	if err != nil {
		return problem.Wrap(err, problem.Unknown, "the withdrawal is stored, and it is not known whether an approval came first", "send it again under its key, or look at the proposal")
	}
	if p == nil || p.state != contested {
		return nil
	}
	return problem.New(problem.Conflict, "the withdrawal came too late: "+p.approvedBy+" approved the proposal at the other carrier at the same time",
		"check what is in force, and end it by a new proposal; the office that proposed has a task of the kind conflict")
}
