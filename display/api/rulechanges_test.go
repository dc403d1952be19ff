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

func TestARuleServicesRepeatWithItsBeginningOutweighsNobody(t *testing.T) {
	g, p := newGate(t), somebody(1)
	row := contactJSON(p, `,"from":"2022-03-01T12:00:00Z","reference":"R1","operator":"rules-1","rule":"guizhou","rule_version":%d`)
	g.told(ruleService, "/v1/restrictions", taken, row, 0)
	g.later(24 * time.Hour)
	g.restrict(p, `,"reference":"R1","level":"yellow","until":"2022-03-08T12:00:00Z"`)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), eightDays...))
	g.later(time.Hour)
	g.told(ruleService, "/v1/restrictions", `"duplicate":1`, row, 1)
	g.later(3 * time.Second)
	g.colours("green", p)
}

func TestARuleServicesRepeatUnderAJoinedDocumentOutweighsNobody(t *testing.T) {
	const byRule = `,"reference":"R1","operator":"rules-1","rule":"guizhou"`
	g, passport, card := newGate(t), somebody(1), somebody(2)
	g.told(ruleService, "/v1/restrictions", taken, "%s", contactJSON(passport, byRule))
	g.later(24 * time.Hour)
	g.restrict(passport, `,"reference":"R1","level":"yellow"`)
	g.join(passport, card)
	g.later(24 * time.Hour)
	g.told(ruleService, "/v1/restrictions", `"duplicate":1`, "%s", contactJSON(card, byRule))
	g.later(3 * time.Second)
	g.colours("green", passport, card)
	g.told(ruleService, "/v1/restrictions", taken, "%s", strings.Replace(contactJSON(card, byRule), "seat 12", "another train", 1))
	g.later(3 * time.Second)
	g.colours("red", passport, card)
}

func TestAnAppealDoesNotFollowASingleNewContact(t *testing.T) {
	for evidence, want := range map[string]string{"seat 12": "green", "household of case 42": "red"} {
		g, p := newGate(t), somebody(1)
		g.restrict(p, `,"reference":"R1"`)
		appeal := g.appealed(p, "")[0]
		g.later(24 * time.Hour)
		row := contactJSON(p, `,"reference":"R1","from":"`+g.clock.Now().UTC().Format(time.RFC3339)+`"`)
		g.mustDecide(first, g.propose("/v1/restrictions", strings.Replace(row, "seat 12", evidence, 1)), false)
		g.later(time.Hour)
		g.accepted(appeal)
		g.later(3 * time.Second)
		g.colours(want, p)
	}
}
