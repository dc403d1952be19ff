package approvals

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/internal/jobs"
	"qianma/display/rules"
)

// Grace periods before Reconcile commits an approval's rows, in milliseconds. For graceSameCarrier, the rows are
// left to the process that accepted the approval. For graceOtherCarrier, they are left to that process's
// carrier, because facts on which they depend may not have reached the other carrier.
const (
	graceSameCarrier  = 2_000
	graceOtherCarrier = 60_000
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
		if stepErr := st.do(ctx); stepErr != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", st.proposal, stepErr))
		}
	}
	if s.cfg.LegacyFile != "" && !s.migrated.Load() {
		stepErr := s.migrate(ctx)
		s.migrated.Store(stepErr == nil)
		err = errors.Join(err, stepErr)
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
	return steps, nil
}

// isGraceOver reports whether this process may commit the rows of a proposal that was approved age milliseconds ago.
func (s *Service) isGraceOver(r machine.Reader, id string, age int64) bool {
	if age >= graceOtherCarrier {
		return true
	}
	return age >= graceSameCarrier && recordOf(r, id).mayApply(s.cfg.Carrier)
}

// mayApply reports whether the carrier may apply the proposal before graceOtherCarrier has passed. It may if it
// accepted the approval itself, or if the proposal is contested, because a code may then be wrongly
// green.
func (r *record) mayApply(carrier string) bool {
	return r.approval.Carrier == carrier || r.contested()
}

// complete commits the rows of a proposal that was approved.
func (s *Service) complete(ctx context.Context, id string) error {
	var p *proposal
	err := s.read(ctx, func(v view) (err error) {
		if recordOf(v, id).hasRowsToCommit() {
			p, err = factSource{s}.find(ctx, v, id)
		}
		return err
	})
	if err != nil || p == nil {
		return err
	}
	res, err := factSource{s}.apply(ctx, web.Options{}, p)
	if err == nil {
		s.cfg.Logger.Info("the rows of an approved proposal were committed", "proposal", id, "rows", len(res.outcomes), "refused", res.rejectedRows(), "contested", p.state == contested)
	}
	return err
}
