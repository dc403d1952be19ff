package api

import (
	"bytes"
	"net/http"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// markSuperseded finds duplicates of findings that their lab has retracted, and answers them as superseded, because the
// sender may intend them to count again. A row stays a duplicate if the same request amends its tube. markSuperseded
// reports whether it changed an outcome.
func (a *API) markSuperseded(r *http.Request, rows []row, outcomes []web.Outcome) (changed bool, _ error) {
	if !slices.ContainsFunc(outcomes, func(o web.Outcome) bool { return o.Status == machine.Duplicate }) {
		return false, nil
	}
	findings, amendments := map[int]nucleicpb.Found{}, map[[3]string]int{}
	testOf := func(m *nucleicpb.Found) [3]string {
		return [3]string{string(m.Result.Tube), string(m.Disease), string(m.Test)}
	}
	var f nucleicpb.Fact
	for i := range outcomes {
		if outcomes[i].Status != machine.Duplicate {
			continue
		}
		if _, err := f.Decode(nucleicpb.Unwrap(rows[i].Command)); err != nil || f.Result() == nil && f.Kind != nucleicpb.KindFound {
			continue
		}
		m := f.Found
		if f.Kind != nucleicpb.KindFound {
			m = nucleicpb.Found{Result: *f.Result()}
		}
		if m.Result.Status != nucleicpb.StatusFinal {
			amendments[testOf(&m)]++
		}
		if m.Result.Outcome != nucleicpb.OutcomeNegative && m.Result.Status != nucleicpb.StatusWithdrawn {
			findings[i] = m
		}
	}
	if len(findings) == 0 {
		return false, nil
	}
	err := a.read(r, func(q *query) error {
		for i, m := range findings {
			others := amendments[testOf(&m)]
			if m.Result.Status != nucleicpb.StatusFinal {
				others--
			}
			if others == 0 && isTakenBack(q, &m) {
				outcomes[i], changed = web.Outcome{Status: machine.Accepted, Code: rules.ResultSuperseded}, true
			}
		}
		return nil
	})
	if err != nil { // "duplicate" would suggest that the finding counts
		return false, problem.Wrap(err, problem.Unavailable, "this process cannot read whether a repeated result still counts", "send the request again under its key: no row is stored twice")
	}
	return changed, nil
}

// isTakenBack is like superseded, for any disease. A finding without a disease is a COVID-19 result.
func isTakenBack(q *query, m *nucleicpb.Found) bool {
	r := &m.Result
	if len(m.Disease) == 0 {
		t, ok := q.tube(r.Tube)
		return ok && superseded(t, r)
	}
	l := rules.ReadLabel(q.view(q.api.shardOf(r.Tube)), r.Tube)
	amends := func(o nucleicpb.Found) bool {
		return o.SameTest(m) && bytes.Equal(o.Result.Lab, r.Lab) && o.Result.Status != nucleicpb.StatusFinal && o.Result.ReportedAt >= r.ReportedAt
	}
	return slices.ContainsFunc(l.Found, amends) && !slices.ContainsFunc(l.Standing(m), func(o nucleicpb.Resulted) bool {
		return bytes.Equal(o.Lab, r.Lab) && o.Outcome == r.Outcome && o.ReportedAt >= r.ReportedAt
	})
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
