package access

import (
	"cmp"
	"context"
	"slices"

	"qianma/internal/api/displayapi"
)

// swabRules is the part of a rule set that maps a swab's result to a risk level and a colour.
type swabRules struct {
	Unproven                         string
	Positive, Conflict, Inconclusive struct{ Level string }
	PoolPositive                     struct{ Level string } `json:"pool_positive"`
	Display                          map[string]struct{ Colour string }
}

func (r *swabRules) colourOf(finding string) string {
	level := map[string]string{
		"positive": r.Positive.Level, "pool_positive": r.PoolPositive.Level, "conflict": r.Conflict.Level, "inconclusive": r.Inconclusive.Level,
		"negative": "green", "none": cmp.Or(r.Unproven, "green"),
	}[finding]
	return colourWithLevel(cmp.Or(r.Display[level].Colour, level, "unknown"), level)
}

// addColours adds the change of colour to each row of a proposal about a tube. Nucleic knows no colours, so addColours
// fetches the rules in force from display. If display does not respond, the rows show only the outcomes.
func (a *approvals) addColours(ctx context.Context, p *proposal) {
	var response struct {
		Sets []struct {
			Active bool
			Rules  swabRules `json:"rule_set"`
		} `json:"rule_sets"`
	}
	changesResult := slices.ContainsFunc(p.Facts, func(r proposedRow) bool { return r.FindingTo != "" })
	if !changesResult || displayapi.ShowRuleSets(displayapi.ShowRuleSetsParams{}).TryInto(ctx, a.client(""), &response) != nil {
		return
	}
	for _, set := range response.Sets {
		for i := range p.Facts {
			if row := &p.Facts[i]; set.Active && row.FindingTo != "" {
				row.bySwab = transition(set.Rules.colourOf(row.FindingFrom), set.Rules.colourOf(row.FindingTo))
			}
		}
	}
}
