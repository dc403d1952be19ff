package api

import (
	"context"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/vaccine/rules"
	"qianma/vaccine/vaccinepb"
)

// explainConflicts adds the names of the differing fields to the outcome of each conflicting dose.
func (a *API) explainConflicts(ctx context.Context, rows []row, outcomes []web.Outcome) {
	for i := range outcomes {
		if outcomes[i].Code == rules.CodeOtherDose {
			outcomes[i].Problem = a.differs(ctx, &rows[i])
		}
	}
}

// differs explains a dose that conflicts with another record of the same dose number. It names the fields
// that differ, without quoting their values. If the history cannot be read, it returns the generic message.
func (a *API) differs(ctx context.Context, r *row) *problem.Problem {
	general := explain(rules.CodeOtherDose)
	f, err := vaccinepb.Decode(r.Command)
	if err != nil {
		return general
	}
	h, err := a.history(ctx, r.Shard, f.PersonOf())
	if err != nil {
		return general
	}
	fields := differingFields(&h, &f.DoseGiven)
	if len(fields) == 0 {
		return general
	}
	return problem.New(general.Code, "another record of this dose number has "+strings.Join(fields, " and "), general.Fix)
}

// history reads what a shard holds about a person.
func (a *API) history(ctx context.Context, shard int, p vaccinepb.Person) (vaccinepb.History, error) {
	view, _, err := a.intake.View(ctx, shard)
	if err != nil {
		return vaccinepb.History{}, err
	}
	h := rules.HistoryOf(view, p)
	return h, view.Close()
}

// differingFields lists the fields in which d differs from the unvoided records of the same dose number.
func differingFields(h *vaccinepb.History, d *vaccinepb.DoseGiven) []string {
	var fields []string
	note := func(differs bool, name string) {
		if differs && !slices.Contains(fields, name) {
			fields = append(fields, name)
		}
	}
	for i := range h.Doses {
		stored := &h.Doses[i]
		if stored.Dose != d.Dose || stored.State == vaccinepb.Withdrawn {
			continue
		}
		note(stored.Day != d.Day, "another day")
		note(stored.Product != d.Product, "another product")
		note(stored.Batch != d.Batch, "another batch")
		note(stored.Site != d.Site, "another site")
	}
	return fields
}
