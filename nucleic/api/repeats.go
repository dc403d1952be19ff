package api

import (
	"net/http"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/rules"
)

// markEnded updates the outcomes of rows whose proposals have ended, because a keyed retry replays the original receipt.
func (a *API) markEnded(r *http.Request, rows []row, outcomes []web.Outcome) error {
	err := a.read(r, func(q *query) error {
		for i := range outcomes {
			id, waited := rules.Awaited(outcomes[i].Code)
			if !waited {
				continue
			}
			p, held := rules.ReadProposal(q.view(rows[i].Shard), []byte(id))
			switch state := p.State(a.now()); {
			case state == rules.Approved || state == rules.Contested:
				outcomes[i] = web.Outcome{Status: machine.Duplicate}
			case held && state != rules.Waiting:
				outcomes[i] = web.Outcome{Status: machine.Rejected, Code: rules.ProposalEnded}
			}
		}
		return nil
	})
	if err != nil {
		return problem.Wrap(err, problem.Unavailable, "this process cannot read whether a repeated row still waits", "send the request again under its key: no row is stored twice")
	}
	return nil
}
