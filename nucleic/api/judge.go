package api

import (
	"context"
	"net/http"

	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// checkRegistrations is POST /v1/registrations/check.
func (a *API) checkRegistrations(w http.ResponseWriter, r *http.Request) error {
	alone := &aloneCheck{api: a}
	return a.serveDryRun(w, r, nucleicpb.KindRegistered, alone.read, alone.mark)
}

// checkResults is POST /v1/results/check.
func (a *API) checkResults(w http.ResponseWriter, r *http.Request) error {
	return a.serveDryRun(w, r, nucleicpb.KindResulted, a.readResult)
}

// serveDryRun is a dry run: it responds with the outcomes that a batch would get now, and stores nothing.
func (a *API) serveDryRun(w http.ResponseWriter, r *http.Request, kind nucleicpb.Kind, fromJSON func(s *submission, raw []byte) (row, error), marks ...marker) error {
	s := newSubmission(r)
	s.stores = false
	rows, err := a.rows(s, kind, fromJSON)
	if err != nil {
		return err
	}
	outcomes, err := a.dryRun(r.Context(), rows)
	if err != nil {
		return err
	}
	markAddedParticulars(outcomes)
	if err := markAll(marks, r, rows, outcomes); err != nil {
		return err
	}
	markUnmatched(rows, outcomes)
	if _, err := a.markSuperseded(r, rows, outcomes); err != nil {
		return err
	}
	for i := range outcomes {
		if _, waits := rules.Awaited(outcomes[i].Code); waits {
			outcomes[i].Problem = explain(rules.AwaitsApproval) // no proposal has that id yet
		}
	}
	return web.WriteRows(w, nil, outcomes, explain)
}

// dryRun validates rows as the replicas would, and commits nothing.
func (a *API) dryRun(ctx context.Context, rows []row) ([]web.Outcome, error) {
	if lacksRules(rows) {
		return nil, errNoRules
	}
	return intake.Judge(ctx, rows, a.clock.Now().UnixNano(), a.newMachine, func(ctx context.Context, shard int) (machine.View, error) {
		v, _, err := a.intake.View(ctx, shard)
		return v, err
	})
}

// newMachine returns a state machine for one dry run, sized for the tubes of one request. It uses the same version
// of the rules as the replicas.
func (a *API) newMachine() machine.Machine {
	m := rules.NewKeyed(1<<20, a.hasher)
	m.UseRules(a.rulesVersion())
	return m
}
