package demo

import (
	"context"
	"slices"
	"time"

	"qianma/services/client"
)

var dosesPart = part{
	name:    "doses",
	summary: "up to three for each person, over the past year",
	send: func(ctx context.Context, s *session) error {
		return each(ctx, s.sites, func(ctx context.Context, at *site) error {
			return upload(ctx, s.asAt(at, at.booth()).Vaccinate, s.doses(at))
		})
	},
}

// doses returns the doses given at a site. The site's regulars have every dose that is offered to them.
func (w *week) doses(at *site) (rows []client.Dose) {
	rng := random("doses " + at.id)
	for _, p := range at.people {
		after := []int{0, 28, 210} // days from the first dose
		if p.guardian != nil {
			after = after[:2]
		}
		if !slices.Contains(at.regulars(), p) && rng.IntN(4) == 0 {
			after = after[:rng.IntN(len(after))]
		}
		product, first := []string{"BBIBP-CorV", "CoronaVac"}[rng.IntN(2)], w.end.AddDate(0, 0, -240-rng.IntN(120))
		for i, n := range after {
			day := first.AddDate(0, 0, n)
			rows = append(rows, client.Dose{Document: p.document, Product: product, Batch: "DEMO" + day.Format("0601"), Dose: i + 1, Site: at.id, Day: day.Format(time.DateOnly), Operator: nurse})
		}
	}
	return rows
}
