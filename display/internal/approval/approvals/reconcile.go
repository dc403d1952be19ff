package approvals

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/jobs"
	"qianma/display/internal/store/legacyproposal"
	"qianma/display/rules"
)

// Grace periods before Reconcile commits an approval's rows, in milliseconds. For ownGrace, the rows are
// left to the process that accepted the approval. For otherGrace, they are left to that process's
// carrier, because facts on which they depend may not have reached the other carrier.
const (
	ownGrace   = 2_000
	otherGrace = 60_000
)

// Job calls Reconcile every second.
func (s *Service) Job() jobs.Job {
	return jobs.Job{Name: "approvals", Every: time.Second, Begin: jobs.Single(s.Reconcile)}
}

// Reconcile finishes work that no request is handling. It commits the rows of approvals whose process
// died, resolves contested proposals, and migrates the proposals of release 0.2. Every display calls it.
// When there is no work, it costs one range scan of the local replica.
func (s *Service) Reconcile(ctx context.Context) error {
	if !s.usesFacts() {
		return nil
	}
	// A lagging replica may show work that is already done, so confirm any work with a linearizable read.
	steps, err := s.plan(ctx, false)
	if err == nil && len(steps) > 0 {
		steps, err = s.plan(ctx, true)
	}
	for _, st := range steps {
		if failed := st.do(ctx); failed != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", st.proposal, failed))
		}
	}
	return err
}

// step is an idempotent action on a proposal. Any process may run a step.
type step struct {
	proposal string
	do       func(context.Context) error
}

// plan returns the steps that are due now.
func (s *Service) plan(ctx context.Context, linearizable bool) (steps []step, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Intake.Wait)
	defer cancel()
	v, err := s.cfg.Intake.Proposer.View(ctx, Shard, linearizable)
	if err != nil {
		return nil, err
	}
	defer v.Close()
	now := s.now()
	for id, at := range maps.Collect(indexDue.since(v, now-rules.MaxPeriod.Milliseconds())) { // retention may have deleted part of an older proposal
		if s.isGraceOver(v, id, now-at) {
			steps = append(steps, step{id, func(ctx context.Context) error { return s.complete(ctx, id) }})
		}
	}
	return append(steps, gossipSource{s}.planMigration(v, now)...), nil
}

// isGraceOver reports whether this process may commit the rows of a proposal that was approved age milliseconds ago.
func (s *Service) isGraceOver(r machine.Reader, id string, age int64) bool {
	if age >= otherGrace {
		return true
	}
	return age >= ownGrace && recordOf(r, id).mayApply(s.cfg.Carrier)
}

// mayApply reports whether the carrier may apply the proposal before otherGrace has passed. It may if it
// accepted the approval itself, or if the proposal is contested, because a code may then be wrongly
// green.
func (r *record) mayApply(carrier string) bool {
	return r.approval.Carrier == carrier || r.contested()
}

// complete commits the rows of a proposal that was approved.
func (s *Service) complete(ctx context.Context, id string) error {
	var p *proposal
	err := s.read(ctx, func(v view) (err error) {
		if recordOf(v, id).due() {
			p, err = factSource{s}.find(ctx, v, id)
		}
		return err
	})
	if err != nil || p == nil {
		return err
	}
	res, err := factSource{s}.apply(ctx, web.Options{}, p)
	if err == nil {
		s.cfg.Logger.Info("the rows of an approved proposal were committed", "proposal", id, "rows", len(res.outcomes), "refused", res.refused(), "contested", p.state == contested)
	}
	return err
}

// planMigration returns the steps that migrate legacy lines to facts. It migrates waiting proposals, and
// decisions that were written as lines after their proposal had been migrated.
func (s gossipSource) planMigration(v machine.Reader, now int64) (steps []step) {
	if s.cfg.Gossip.Lines == nil || s.cfg.Gossip.Lines.Lines() == 0 {
		return nil
	}
	for _, l := range s.cfg.Gossip.List(now-lifetime+1, false) {
		if recordOf(v, l.ID).made() == nil {
			steps = append(steps, step{l.ID, func(ctx context.Context) error { return s.migrate(ctx, l) }})
		}
	}
	for id := range maps.Collect(indexWaiting.since(v, now-lifetime+1)) {
		if end := s.cfg.Gossip.End(id); end != nil {
			made := recordOf(v, id).first
			steps = append(steps, step{id, func(ctx context.Context) error { return s.migrateDecision(ctx, end, made) }})
		}
	}
	return steps
}

func (s gossipSource) migrate(ctx context.Context, l *legacyproposal.Line) error {
	made := displaypb.ProposalMade{Proposal: l.ID, By: l.By, At: l.At.UnixMilli(), Office: "province"}
	if len(l.Scopes) == 1 && rules.IsDivision(l.Scopes[0]) {
		made.Office = l.Scopes[0]
	}
	_, err := factSource(s).store(ctx, made, l.Content())
	return err
}

func (s gossipSource) migrateDecision(ctx context.Context, end *legacyproposal.Line, made displaypb.ID) error {
	facts := []displaypb.Body{&displaypb.ProposalDecided{Proposal: end.ID, Made: made, Approved: end.Ended == legacyproposal.Approved, By: access.Proven + end.By, At: s.now(), Carrier: s.cfg.Carrier, Reason: end.Reason}}
	if end.Ended == legacyproposal.Approved { // such a line is written after the rows
		facts = append(facts, &displaypb.ProposalApplied{Proposal: end.ID, At: s.now(), Refused: end.Refused, Answer: end.Answer})
	}
	_, _, err := s.commit(ctx, facts...)
	return err
}
