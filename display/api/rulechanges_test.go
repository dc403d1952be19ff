package api

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
)

var rulesMaker, rulesApprover = caller("op-1", "520000", access.Operator), caller("op-2", "520000", access.Operator)

// Changes of the rules for close contacts: for those to come, and for all.
var (
	eightDays       = []string{`"hours": 504`, `"hours": 192`}
	eightDaysForAll = []string{`"hours": 504`, `"hours": 192`, `"unproven":`, `"shorten":{"close_contact":192},"unproven":`}
)

// rulesDraft is rulesJSON for an operator with a pass.
func rulesDraft(t *testing.T, version int, from time.Time, change ...string) string {
	return strings.Replace(rulesJSON(t, version, from, change...), `"operator":"n17","approver":"n18",`, "", 1)
}

func TestRulesWithTheSameStartUndoNoShortening(t *testing.T) {
	for name, wait := range map[string]time.Duration{"scheduled": time.Second, "begun": 2 * time.Hour} {
		t.Run(name, func(t *testing.T) {
			g, p := newGate(t), somebody(1)
			g.restrict(p, "")
			g.later(10 * 24 * time.Hour)
			start := g.clock.Now().Add(time.Hour)
			waiting := g.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, 2, start, eightDays...))
			g.accept("/v1/rule-sets", rulesJSON(t, 1, start, eightDaysForAll...))
			g.later(wait)
			g.told(rulesApprover, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, waiting)
			g.answers(rulesMaker, "/v1/rule-sets", rulesDraft(t, 3, start, eightDays...), "would undo")
			g.mustDecide(rulesApprover, g.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, 3, start, eightDaysForAll...)), false)
			g.mustDecide(rulesApprover, g.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, 4, start.Add(time.Minute), eightDays...)), false)
			g.later(2 * time.Hour)
			g.colours("green", p)
		})
	}
}
