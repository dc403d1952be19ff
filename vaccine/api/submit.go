package api

import (
	"net/http"

	"qianma/cluster/intake"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/vaccine/rules"
)

// row is one item of a request.
type row = intake.Row

// submitOne answers a request with one row. A rejection by the rules becomes an error response.
func (a *API) submitOne(w http.ResponseWriter, r *http.Request, o web.Options, one row) error {
	receipt, err := a.intake.One(r.Context(), o, one)
	if err != nil {
		return err
	}
	return web.WriteOne(w, receipt, func(code string) *problem.Problem {
		if code == rules.CodeOtherDose {
			return a.differs(r.Context(), &one)
		}
		return explain(code)
	})
}

// submit answers a batch. A row that cannot become a command gets its error at its position in the response.
// The other rows are committed, atomically for each shard.
func (a *API) submit(w http.ResponseWriter, r *http.Request, o web.Options, rows []row) error {
	receipts, outcomes, err := a.intake.Many(r.Context(), o, rows)
	if err != nil {
		return err
	}
	a.explainConflicts(r.Context(), rows, outcomes)
	return web.WriteRows(w, receipts, outcomes, explain)
}
