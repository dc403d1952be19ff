package approvals

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

// factSource is the source for proposals that are stored as facts.
type factSource struct{ *Service }

func (factSource) waitingSince(v view, since int64) iter.Seq2[string, int64] {
	return indexWaiting.since(v, since)
}

func (factSource) madeBy(v view, by string, since int64) iter.Seq2[string, int64] {
	return stored.ProposalTimes(v, stored.MakerPrefix(by), since)
}

func (s factSource) find(_ context.Context, v view, id string) (*proposal, error) {
	rec := recordOf(v, id)
	if rec.made() == nil {
		return nil, nil
	}
	p := &proposal{id: id, by: rec.made().By, at: rec.made().At, state: rec.state(s.now()), version: rec.first}
	if d := rec.withdrawal; d != nil {
		p.withdrawnBy, p.reason, p.decidedAt, p.key = d.By, d.Reason, d.At, d.Key
	}
	if d := rec.approval; d != nil {
		p.approvedBy, p.decidedAt, p.key = d.By, d.At, d.Key
		if rec.versions[d.Made] != nil {
			p.version = d.Made
		}
	}
	if rec.applied != nil {
		p.rejectedRows = int(rec.applied.Refused)
		if err := p.answer.Decode(rec.applied.Answer); err != nil {
			return nil, err
		}
	}
	sealed, _ := v.Get(stored.ProposalContentKey(p.version))
	if rec.versions[p.version].KeyID == "" { // an erasure has deleted the proposal's rows
		p.offices, p.rows = []string{rec.made().Office}, []displaypb.ProposedRow{}
		if p.state == waiting {
			p.state = expired
		}
		return p, nil
	}
	content, err := s.decrypt(id, rec.versions[p.version].KeyID, sealed)
	if err != nil {
		return nil, err
	}
	return p, s.decodeInto(p, content)
}

// decrypt returns the content of the proposal with the given id.
func (s factSource) decrypt(id, keyID string, sealed []byte) (*displaypb.ProposalContent, error) {
	var content displaypb.ProposalContent
	raw, err := s.cfg.Vault.OpenBytes(id, keyID, sealed)
	if err == nil {
		err = content.Decode(raw)
	}
	if err != nil {
		return nil, problem.Wrap(err, problem.Internal, "this process cannot open the proposal "+id, "try again at another process; if it stays, tell operations: the province's secrets differ")
	}
	return &content, nil
}

// store commits a proposal. Its rows are encrypted, because even a withdrawn proposal stays in the log.
func (s factSource) store(ctx context.Context, made displaypb.ProposalMade, content *displaypb.ProposalContent) (machine.Receipt, error) {
	made.KeyID, made.Sealed = s.cfg.Vault.SealBytes(made.Proposal, content.Append(nil))
	receipt, row, err := s.commit(ctx, &made)
	if err == nil && row.Status == machine.Rejected {
		err = s.rejectionError(row.Code)
	}
	return receipt, err
}

func (s factSource) decide(ctx context.Context, o web.Options, p *proposal, d decision) (result, error) {
	now := s.now()
	if len(p.facts) > 0 && p.facts[0].Kind() == displaypb.KindPersonErased {
		// An erasure must not cover records that are newer than its recheck, so it is dated before the
		// recheck. A retry is not rechecked, and keeps the time of the first attempt.
		now = cmp.Or(p.decidedAt, d.began)
	}
	receipt, row, err := s.commit(ctx, &displaypb.ProposalDecided{Proposal: p.id, Made: p.version, Approved: d.approve, By: d.by, At: now, Carrier: s.cfg.Carrier, Reason: d.reason, Key: d.key})
	switch {
	case err != nil:
		return result{}, err
	case row.Code == codeClosed:
		return result{}, notWaitingError(p)
	case row.Status == machine.Rejected:
		return result{}, s.rejectionError(row.Code)
	case !d.approve:
		return s.confirmWithdrawal(ctx, o, p, receipt)
	}
	p.approvedBy, p.decidedAt = d.by, now
	res, err := s.apply(ctx, o, p)
	res.decided = true
	if err != nil {
		return res, problem.Wrap(err, problem.Unknown, "the approval is committed, and its rows are not known to be: they follow by themselves as soon as they can",
			"nothing needs to be done; send the approval again to see what becomes of each row")
	}
	if res.applied.Last > receipt.Last { // the other carrier needs the ProposalApplied to answer a retry
		receipt = res.applied
	}
	s.cfg.Remote.Share(ctx, web.Options{}, receipt)
	return res, nil
}

// apply commits the rows of an approved proposal, and then a ProposalApplied with their outcomes. Any
// process may repeat it, because the facts are the same each time.
func (s factSource) apply(ctx context.Context, o web.Options, p *proposal) (res result, err error) {
	if p.state == contested { // cancel first, so that the rows never turn a code green
		if err := s.restore(ctx, p); err != nil {
			return res, err
		}
	}
	if res, err = s.commitRows(ctx, withProposalKey(o, "rows of "+p.id, p.id), p.rows, p.approvedBy, p.decidedAt); err != nil {
		return res, err
	}
	applied := &displaypb.ProposalApplied{Proposal: p.id, At: p.decidedAt, Refused: res.rejectedRows(), Contested: p.state == contested, Answer: res.answer().Append(nil)}
	if res.applied, _, err = s.commit(ctx, applied); err != nil {
		s.cfg.Logger.Info("the rows of a proposal are committed, and will be sent again", "proposal", p.id, "error", err)
	}
	return res, nil
}

// answer converts r to the form that is stored for answering a retry. Rows that were accepted without a
// warning are omitted.
func (r *result) answer() *displaypb.ProposalAnswer {
	var a displaypb.ProposalAnswer
	for i, o := range r.outcomes {
		if o.Status != machine.Accepted || o.Code != "" {
			a.Outcomes = append(a.Outcomes, displaypb.RowOutcome{Row: uint32(i), Status: uint32(o.Status), Code: o.Code})
		}
	}
	for _, receipt := range r.receipts {
		a.Receipts = append(a.Receipts, displaypb.RowsReceipt{Origin: receipt.Origin, First: receipt.First, Last: receipt.Last})
	}
	return &a
}

// outcomes returns the outcome of each row of an approved proposal, or nil if the proposal is not
// approved or was undone. A list counts as one row.
func (p *proposal) outcomes(cfg *Config) []web.Outcome {
	wasApproved := p.state == approved || p.state == contested
	if !wasApproved || p.undone {
		return nil
	}
	all := slices.Repeat([]web.Outcome{{Status: machine.Accepted}}, max(len(p.rows), 1))
	for _, o := range p.answer.Outcomes {
		if int(o.Row) < len(all) {
			all[o.Row] = web.Outcome{Status: machine.Status(o.Status), Code: o.Code, Problem: cfg.Preview.Retell(p.facts, p.decidedAt, o.Code)}
		}
	}
	return all
}

// replay rebuilds the response to p's approval, for a retry of that approval.
func (s *Service) replay(ctx context.Context, o web.Options, p *proposal) result {
	res := result{outcomes: p.outcomes(&s.cfg), receipts: []machine.Receipt{{Level: machine.Committed, Replayed: true}}}
	if len(p.answer.Receipts) == 0 {
		return res
	}
	res.receipts = nil
	for _, r := range p.answer.Receipts {
		receipt := machine.Receipt{Origin: r.Origin, First: r.First, Last: r.Last, Level: machine.Committed, Replayed: true}
		if o.Ack >= machine.Replicated {
			receipt = s.cfg.Remote.Share(ctx, o, receipt)
		}
		res.receipts = append(res.receipts, receipt)
	}
	return res
}

// rejectionError returns the error for a code with which the state machine rejected a fact.
func (s *Service) rejectionError(code string) *problem.Problem {
	if p := s.cfg.Explain(code); p != nil {
		return p
	}
	return problem.New(problem.Code(code), "the request breaks a rule", "look the code up in /openapi.yaml")
}

// WaitingFor returns the facts of the proposals that wait for an approver with the given role, by
// proposal id. It has to decrypt every waiting proposal. If includeCommitting is set, it adds the
// approved proposals whose rows may not be committed yet.
func (s *Service) WaitingFor(ctx context.Context, role access.Role, includeCommitting bool) (facts map[string][]displaypb.Body, err error) {
	facts = map[string][]displaypb.Body{}
	err = s.read(ctx, func(v view) error {
		ids := maps.Collect(indexWaiting.since(v, s.now()-proposalLifetime+1))
		if includeCommitting {
			maps.Insert(ids, indexDue.since(v, s.now()-rules.MaxPeriod.Milliseconds()))
		}
		for id := range ids {
			p, err := factSource{s}.find(ctx, v, id)
			if err != nil {
				return err
			}
			if p == nil || p.role != role {
				continue
			}
			if p.state == waiting || (includeCommitting && recordOf(v, id).hasRowsToCommit()) {
				facts[id] = p.facts
			}
		}
		return nil
	})
	return facts, err
}

// EachApproved calls fn with each fact that was approved later than the given time, and the time of its
// approval. v must be a view of Shard. If a proposal's rows have been erased, fn gets its ProposalMade
// instead.
func EachApproved(ctx context.Context, s *Service, v machine.View, after int64, fn func(f displaypb.Body, at int64)) error {
	for _, id := range stored.ProposalsSince(v, after-proposalLifetime) {
		rec := recordOf(v, id)
		if rec.made() == nil || rec.approval == nil || rec.approval.At <= after {
			continue
		}
		p, err := factSource{s}.find(ctx, view{View: v}, id)
		if err != nil {
			return err
		}
		if len(p.facts) == 0 {
			fn(rec.made(), rec.approval.At)
		}
		for _, f := range p.facts {
			fn(f, rec.approval.At)
		}
	}
	return nil
}
