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

// signed is a proposed command with its approver's name, and the time where it keeps that; nothing else of it changes.
func (s *Service) signed(command []byte, approver string, at int64) ([]byte, error) {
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

// describe fills in what follows from a proposal's content.
func (s *Service) describe(p *proposal, content *displaypb.ProposalContent) error {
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
		p.undone = p.undone || p.state == contested && len(k.Restore(f)) > 0
		p.facts = append(p.facts, f)
	}
	return nil
}

// keyed has rows committed under a key of the proposal's, whichever the request has: whoever
// repeats an approval gets its first answer.
func keyed(o web.Options, key, body string) web.Options {
	o.HasKey, o.Caller, o.Key, o.Body = true, "", machine.KeyOf(key), displaypb.IDOf([]byte(body))
	return o
}

// commitRows signs and commits what was approved. What was right when it was proposed may be
// refused by now, and then so are the rows that belong with it: all are judged first, and the
// others are committed only after the first, which a concurrent request may still refuse.
func (s *Service) commitRows(ctx context.Context, o web.Options, proposed []displaypb.ProposedRow, approver string, at int64) (res result, err error) {
	rows := make([]intake.Row, len(proposed))
	for i, row := range proposed {
		rows[i].Shard = int(row.Shard)
		if rows[i].Shard >= s.cfg.Intake.Proposer.Shards() {
			return res, errors.New("approvals: the proposal was made in a province with more shards")
		}
		if rows[i].Command, err = s.signed(row.Command, approver, at); err != nil {
			return res, err
		}
	}
	defer func() {
		if err == nil {
			s.cfg.Preview.Remark(ctx, rows, res.outcomes)
		}
	}()
	if !belongTogether(rows) {
		res.receipts, res.outcomes, err = s.commitReviewed(ctx, o, rows)
		return res, err
	}
	if res.outcomes, err = s.judgeNow(ctx, rows); err != nil {
		return res, err
	}
	if !slices.ContainsFunc(res.outcomes, rejected) {
		var first []web.Outcome
		if res.receipts, first, err = s.commitReviewed(ctx, o, rows[:1]); err != nil {
			return res, err
		}
		res.outcomes[0] = first[0]
		if !rejected(first[0]) {
			o.Key = machine.KeyOf(string(o.Key[:]) + " and the lead") // as release 0.2 has it
			receipts, others, err := s.commitReviewed(ctx, o, rows[1:])
			return result{receipts: append(res.receipts, receipts...), outcomes: append(first, others...)}, err
		}
	}
	for i, row := range rows {
		if _, k, err := s.decode(row.Command); err == nil && !rejected(res.outcomes[i]) && res.outcomes[i].Status != machine.Duplicate {
			res.outcomes[i] = web.Outcome{Status: machine.Rejected, Code: cmp.Or(k.Depends, codeOtherRow)}
		}
	}
	return res, nil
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

// judgeNow says what would become of signed rows if they were committed now.
func (s *Service) judgeNow(ctx context.Context, rows []intake.Row) ([]web.Outcome, error) {
	var version uint32 // of the shard that was opened last: Judge makes a machine for each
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

// commitReviewed commits rows, and has their kinds review the answers.
func (s *Service) commitReviewed(ctx context.Context, o web.Options, rows []intake.Row) ([]machine.Receipt, []web.Outcome, error) {
	receipts, outcomes, err := s.cfg.Intake.Many(ctx, o, rows)
	if err != nil {
		return nil, nil, err
	}
	next := 0
	err = s.eachFact(ctx, proposedRows(rows, nil), func(k *kinds.Kind, held kinds.Lookup, f displaypb.Body) {
		if out := &outcomes[next]; !rejected(*out) {
			answer := k.Review(held, f, machine.Row{Status: out.Status, Code: out.Code})
			out.Status, out.Code = answer.Status, answer.Code
		}
		next++
	})
	return receipts, outcomes, err
}

// proposedRows are the rows that are commands, without those that outcomes, if given, refuse.
func proposedRows(rows []intake.Row, outcomes []web.Outcome) (good []displaypb.ProposedRow) {
	for i, row := range rows {
		if row.Problem == nil && (outcomes == nil || !rejected(outcomes[i])) {
			good = append(good, displaypb.ProposedRow{Shard: uint32(row.Shard), Command: row.Command})
		}
	}
	return good
}

// eachFact calls fn with every proposed fact, and with a lookup that opens each shard once.
func (s *Service) eachFact(ctx context.Context, rows []displaypb.ProposedRow, fn func(*kinds.Kind, kinds.Lookup, displaypb.Body)) (err error) {
	held := s.cfg.Lookup(ctx)
	defer func() { err = errors.Join(err, held.Close()) }()
	for _, row := range rows {
		f, k, err := s.decode(row.Command)
		if err != nil {
			return err
		}
		fn(k, held, f)
	}
	return nil
}
