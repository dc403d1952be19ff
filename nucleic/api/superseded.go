package api

import (
	"bytes"
	"net/http"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// markSuperseded answers a finding that is held, and that its lab has taken back, as if it had come
// after that: whoever sends it again may mean it to count. It stays a duplicate where the request
// itself amends its tube. It reports whether it changed an outcome.
func (a *API) markSuperseded(r *http.Request, rows []row, outcomes []web.Outcome) (changed bool, _ error) {
	findings, amendments := map[int]nucleicpb.Resulted{}, map[string]int{}
	var f nucleicpb.Fact
	for i := range outcomes {
		if outcomes[i].Status != machine.Duplicate {
			continue
		}
		if _, err := f.Decode(nucleicpb.Unwrap(rows[i].Command)); err != nil || f.Result() == nil {
			continue
		}
		if f.Kind == nucleicpb.KindAmended {
			amendments[string(f.Tube())]++
		}
		if m := *f.Result(); m.Outcome != nucleicpb.OutcomeNegative && m.Status != nucleicpb.StatusWithdrawn {
			findings[i] = m
		}
	}
	if len(findings) == 0 {
		return false, nil
	}
	err := a.read(r, func(q *query) error {
		for i, m := range findings {
			others := amendments[string(m.Tube)]
			if m.Status != nucleicpb.StatusFinal {
				others--
			}
			if t, ok := q.tube(m.Tube); ok && others == 0 && superseded(t, &m) {
				outcomes[i], changed = web.Outcome{Status: machine.Accepted, Code: rules.ResultSuperseded}, true
			}
		}
		return nil
	})
	if err != nil { // "duplicate" would pass for a finding that counts
		return false, problem.Wrap(err, problem.Unavailable, "this process cannot read whether a repeated result still counts", "send the request again under its key: no row is stored twice")
	}
	return changed, nil
}

// superseded reports whether a lab has reported an outcome in a use of the tube, and no such report counts.
func superseded(t *rules.Tube, m *nucleicpb.Resulted) (held bool) {
	use := func(r *nucleicpb.Resulted) int { return nucleicpb.UseAt(t.Uses, nucleicpb.PlacedAt(t.Uses, r)) }
	for i := range t.Results {
		h := &t.Results[i]
		if bytes.Equal(h.Lab, m.Lab) && h.Outcome == m.Outcome && use(&h.Resulted) == use(m) {
			if !h.Voided {
				return false
			}
			held = true
		}
	}
	return held
}
