package api

import (
	"context"
	"net/http"

	"qianma/cluster/access"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/vaccine/rules"
)

// giveBatch is POST /v1/doses/batch. Each dose gets its own outcome, so an unreadable row does not affect the others.
func (a *API) giveBatch(w http.ResponseWriter, r *http.Request) error {
	o, err := web.WriteOptions(r)
	if err != nil {
		return err
	}
	rows, err := a.rows(r)
	if err != nil {
		return err
	}
	return a.submit(w, r, o, rows)
}

// checkDoses is POST /v1/doses/check, a dry run of a batch. It stores nothing.
func (a *API) checkDoses(w http.ResponseWriter, r *http.Request) error {
	rows, err := a.rows(r)
	if err != nil {
		return err
	}
	newMachine := func() machine.Machine {
		m, version := new(rules.Machine), uint32(rules.VersionImmunised)
		for shard := range a.proposer.Shards() {
			version = min(version, a.rules(shard))
		}
		m.UseRules(version)
		return m
	}
	outcomes, err := intake.Judge(r.Context(), rows, a.clock.Now().UnixNano(), newMachine, func(ctx context.Context, shard int) (machine.View, error) {
		v, _, err := a.intake.View(ctx, shard)
		return v, err
	})
	if err != nil {
		return err
	}
	a.explainConflicts(r.Context(), rows, outcomes)
	return web.WriteRows(w, nil, outcomes, explain)
}

// rows reads a batch. A row that cannot be validated now fails the request, because senders do not retry rejected rows.
func (a *API) rows(r *http.Request) (rows []row, err error) {
	v := web.Visit(r)
	if web.MediaType(r) == web.Facts {
		err = web.EachFact(r, MaxRows, func(_ int, raw []byte) error {
			rows = append(rows, a.checkCorrectionScope(r, a.factRow(r.Context(), v, raw)))
			return nil
		})
	} else {
		err = web.EachRow(r, MaxRows, func(_ int, raw []byte) error {
			rows = append(rows, a.readRow(r.Context(), v, raw))
			return nil
		})
	}
	if err != nil {
		return nil, err
	}
	for _, parsed := range rows {
		if parsed.Problem != nil && parsed.Problem.Code == problem.Unavailable {
			return nil, parsed.Problem
		}
	}
	return rows, nil
}

func (a *API) readRow(ctx context.Context, v *access.Visit, raw []byte) row {
	var in dose
	if err := web.Decode(raw, &in); err != nil {
		return refused(err)
	}
	return a.doseRow(ctx, v, &in)
}
