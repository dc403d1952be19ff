package approvals

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/kinds"
)

// decode reads a proposed command.
func (s *Service) decode(command []byte) (displaypb.Body, *kinds.Kind, error) {
	f, err := displaypb.Decode(command)
	if err != nil {
		return nil, nil, err
	}
	k, ok := s.cfg.Kinds.Lookup(uint8(f.Kind()))
	if !ok {
		return nil, nil, displaypb.ErrUnknown
	}
	return f, k, nil
}

// withApprover returns a proposed command with the approver's name filled in, and the time of approval if the
// fact has a field for it. Nothing else changes.
func (s *Service) withApprover(command []byte, approver string, at int64) ([]byte, error) {
	f, k, err := s.decode(command)
	if err != nil {
		return nil, err
	}
	if name := k.Approver(f); name != nil && *name == kinds.Awaited {
		*name = approver
	}
	if dated, ok := f.(interface{ Approve(at int64) }); ok {
		dated.Approve(at)
	}
	return displaypb.Append(nil, f), nil
}

// decodeInto decodes a proposal's content, and sets the fields of p that derive from it.
func (s *Service) decodeInto(p *proposal, content *displaypb.ProposalContent) error {
	p.rows, p.count, p.offices, p.role = content.Rows, len(content.Rows), strings.Fields(content.Offices), access.Approver
	p.effect = content.Effect
	if len(p.offices) == 0 { // release 0.2 named none for some kinds
		p.offices = []string{kinds.Province}
	}
	for _, row := range p.rows {
		f, k, err := s.decode(row.Command)
		if err != nil {
			return err
		}
		if k.Signers == machine.TwoPeople && k.Role != access.Approver {
			p.role = k.Role
		}
		if w, ok := f.(*displaypb.ListWithdrawn); ok {
			p.list = w.List
		}
		if p.state == contested && !p.undone {
			p.undone = len(k.Restore(f)) > 0
		}
		p.facts = append(p.facts, f)
	}
	return nil
}

// withProposalKey returns o with an idempotency key derived from the proposal, in place of the request's own key.
// Whoever repeats an approval therefore gets the first response.
func withProposalKey(o web.Options, key, body string) web.Options {
	o.HasKey, o.Caller, o.Key, o.Body = true, "", machine.KeyOf(key), displaypb.IDOf([]byte(body))
	return o
}

// commitRows adds the approver's name to the proposed rows, and commits them.
func (s *Service) commitRows(ctx context.Context, o web.Options, proposed []displaypb.ProposedRow, approver string, at int64) (res result, err error) {
	rows := make([]intake.Row, len(proposed))
	for i, row := range proposed {
		rows[i].Shard = int(row.Shard)
		if rows[i].Shard >= s.cfg.Intake.Proposer.Shards() {
			return res, errors.New("approvals: the proposal was made in a province with more shards")
		}
		if rows[i].Command, err = s.withApprover(row.Command, approver, at); err != nil {
			return res, err
		}
	}
	if belongTogether(rows) {
		res, err = s.commitTogether(ctx, o, rows)
	} else {
		res.receipts, res.outcomes, err = s.commitReviewed(ctx, o, rows)
	}
	if err != nil {
		return res, err
	}
	s.cfg.Preview.Remark(ctx, rows, res.outcomes)
	return res, nil
}

// commitTogether commits rows that form one decision.
//
// A row that was valid when proposed may be rejected now, and the other rows must then be rejected too. So
// commitTogether first validates all rows in a dry run. It then commits the first row alone, because a
// concurrent request may still invalidate that row, and commits the others only if the first succeeded.
func (s *Service) commitTogether(ctx context.Context, o web.Options, rows []intake.Row) (res result, err error) {
	if res.outcomes, err = s.dryRun(ctx, rows); err != nil {
		return res, err
	}
	if slices.ContainsFunc(res.outcomes, isRejected) {
		s.rejectRemaining(rows, res.outcomes)
		return res, nil
	}

	var firstOutcome []web.Outcome
	if res.receipts, firstOutcome, err = s.commitReviewed(ctx, o, rows[:1]); err != nil {
		return res, err
	}
	if isRejected(firstOutcome[0]) {
		res.outcomes[0] = firstOutcome[0]
		s.rejectRemaining(rows, res.outcomes)
		return res, nil
	}

	o.Key = machine.KeyOf(string(o.Key[:]) + " and the lead") // must equal the key that release 0.2 uses
	receipts, otherOutcomes, err := s.commitReviewed(ctx, o, rows[1:])
	return result{receipts: append(res.receipts, receipts...), outcomes: append(firstOutcome, otherOutcomes...)}, err
}

// rejectRemaining marks the valid rows of a failed decision as rejected. Duplicates keep their outcome.
func (s *Service) rejectRemaining(rows []intake.Row, outcomes []web.Outcome) {
	for i, row := range rows {
		if isRejected(outcomes[i]) || outcomes[i].Status == machine.Duplicate {
			continue
		}
		if _, k, err := s.decode(row.Command); err == nil {
			outcomes[i] = web.Outcome{Status: machine.Rejected, Code: cmp.Or(k.Depends, codeOtherRow)}
		}
	}
}

// belongTogether reports whether rows are one decision and not a batch: they are of several kinds,
// rule sets, or one fact in two shards.
func belongTogether(rows []intake.Row) bool {
	kinds := map[displaypb.Kind]bool{}
	for _, row := range rows {
		if f, err := displaypb.Decode(row.Command); err == nil {
			kinds[f.Kind()] = true
		}
	}
	severalRuleSets := len(rows) > 1 && kinds[displaypb.KindRuleSetPublished]
	oneFactInTwoShards := len(rows) == 2 && bytes.Equal(rows[0].Command, rows[1].Command) && rows[0].Shard != rows[1].Shard
	return len(kinds) > 1 || severalRuleSets || oneFactInTwoShards
}

// dryRun returns the outcomes that signed rows would have if they were committed now.
func (s *Service) dryRun(ctx context.Context, rows []intake.Row) ([]web.Outcome, error) {
	var version uint32 // rules version of the last opened shard; Judge creates a machine for each shard
	open := func(ctx context.Context, shard int) (machine.View, error) {
		v, _, err := s.cfg.Intake.View(ctx, shard)
		version = s.cfg.Version(shard)
		return v, err
	}
	return intake.Judge(ctx, rows, s.cfg.Clock.Now().UnixNano(), func() machine.Machine {
		m := forget.New(s.cfg.Kinds, nil)
		machine.UseRules(m, version)
		return m
	}, open)
}

// commitReviewed commits rows. For each row that is not rejected, the Review function of its kind may
// then amend the outcome, for example with a warning.
func (s *Service) commitReviewed(ctx context.Context, o web.Options, rows []intake.Row) ([]machine.Receipt, []web.Outcome, error) {
	receipts, outcomes, err := s.cfg.Intake.Many(ctx, o, rows)
	if err != nil {
		return nil, nil, err
	}
	next := 0
	err = s.eachFact(ctx, proposedRows(rows, nil), func(k *kinds.Kind, tx kinds.Lookup, f displaypb.Body) {
		if out := &outcomes[next]; !isRejected(*out) {
			answer := k.Review(tx, f, machine.Row{Status: out.Status, Code: out.Code})
			out.Status, out.Code = answer.Status, answer.Code
		}
		next++
	})
	return receipts, outcomes, err
}

// proposedRows returns the rows that have no Problem. If outcomes is not nil, it also omits the rejected rows.
func proposedRows(rows []intake.Row, outcomes []web.Outcome) (valid []displaypb.ProposedRow) {
	for i, row := range rows {
		if row.Problem == nil && (outcomes == nil || !isRejected(outcomes[i])) {
			valid = append(valid, displaypb.ProposedRow{Shard: uint32(row.Shard), Command: row.Command})
		}
	}
	return valid
}

// eachFact calls fn with every proposed fact, and with a lookup that opens each shard once.
func (s *Service) eachFact(ctx context.Context, rows []displaypb.ProposedRow, fn func(*kinds.Kind, kinds.Lookup, displaypb.Body)) (err error) {
	tx := s.cfg.Lookup(ctx)
	defer func() { err = errors.Join(err, tx.Close()) }()
	for _, row := range rows {
		f, k, err := s.decode(row.Command)
		if err != nil {
			return err
		}
		fn(k, tx, f)
	}
	return nil
}
