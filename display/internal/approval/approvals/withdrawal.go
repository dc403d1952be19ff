package approvals

import (
	"context"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
)

// ConfirmListWithdrawal asks the other carrier to confirm a list's withdrawal, and updates the receipt r
// with the result. It fails if the list turns out to have been approved.
func (s *Service) ConfirmListWithdrawal(ctx context.Context, list displaypb.ID, r *machine.Receipt) error {
	confirmed := s.cfg.Remote.Confirm(ctx, web.Options{}, *r)
	r.Rows, r.Level = confirmed.Rows, min(r.Level, confirmed.Level)
	return s.checkUncontested(ctx, ListID(list, Seen{}))
}

// confirmWithdrawal asks the other carrier to confirm a committed withdrawal or refusal, and returns the
// response. The response has a receipt only if the request asked for replication, and a row only to warn
// that the confirmation is missing.
func (s *Service) confirmWithdrawal(ctx context.Context, o web.Options, p *proposal, r machine.Receipt) (result, error) {
	r.Rows = nil
	res := resultOf(s.cfg.Remote.Confirm(ctx, o, r))
	res.decided = true
	if o.Ack != machine.Replicated {
		res.receipts = nil
	}
	return res, s.checkUncontested(ctx, p.id)
}

// replayWithdrawal returns the response to a retry of a withdrawal or refusal. It asks the other carrier
// for confirmation again.
func (s *Service) replayWithdrawal(ctx context.Context, o web.Options, p *proposal) (result, error) {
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

// checkUncontested returns an error if a withdrawn proposal was also approved at the other carrier.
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
