package access

import (
	"cmp"
	"context"
	"slices"

	"qianma/internal/api/displayapi"
)

// swabRules are the part of a rule set that says what a swab's finding leads to.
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

// addColours asks display what the rules in force give the findings of a proposal about a tube:
// nucleic knows no colours. Where display does not answer, the outcomes stand alone.
func (a *approvals) addColours(ctx context.Context, p *proposal) {
	var told struct {
		Sets []struct {
			Active bool
			Rules  swabRules `json:"rule_set"`
		} `json:"rule_sets"`
	}
	finds := slices.ContainsFunc(p.Facts, func(r proposedRow) bool { return r.FindingTo != "" })
	if !finds || displayapi.ShowRuleSets(displayapi.ShowRuleSetsParams{}).TryInto(ctx, a.client(""), &told) != nil {
		return
	}
	for _, set := range told.Sets {
		for i := range p.Facts {
			if row := &p.Facts[i]; set.Active && row.FindingTo != "" {
				row.bySwab = transition(set.Rules.colourOf(row.FindingFrom), set.Rules.colourOf(row.FindingTo))
			}
		}
	}
}
