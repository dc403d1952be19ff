package api

import (
	"encoding/json"
	"fmt"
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

func TestRulesThatScheduledOnesWillReplaceSaySo(t *testing.T) {
	const replaced, takeBack = `"replaced_by":"guizhou@2"`, "/v1/rule-sets/withdrawal"
	g := newGate(t)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), eightDays...))
	g.accept("/v1/rule-sets", rulesJSON(t, 2, g.clock.Now().Add(24*time.Hour), twoDaysValid...))
	g.later(time.Hour)
	for path, body := range map[string]string{"/v1/rule-sets": rulesDraft(t, 3, g.clock.Now(), fourWeeks...), takeBack: `{"rule_set":"guizhou@1"}`} {
		g.says(rulesMaker, path, body, replaced)
		g.says(rulesApprover, "/v1/approvals/"+g.proposeAs(rulesMaker, path, body), "", replaced)
	}
	g.mustDecide(rulesApprover, g.proposeAs(rulesMaker, takeBack, `{"rule_set":"guizhou@2"}`), false)
	if said := g.says(rulesMaker, takeBack, `{"rule_set":"guizhou@1"}`, "awaits_approval"); strings.Contains(said, "replaced_by") {
		t.Errorf("rules that were called off replace nothing: %s", said)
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
	g.told(ruleService, "/v1/restrictions", eventJoined, "%s", contactJSON(card, byRule))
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

func TestRulesShortenWhatWasImposedWhileTheyWaited(t *testing.T) {
	const day = 24 * time.Hour
	g, listed, added, single, afterwards := newGate(t), somebody(1), somebody(2), somebody(3), somebody(4)
	g.imposes("d1", "", listed)
	g.later(10 * day)
	id := g.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, 1, g.clock.Now(), eightDaysForAll...))
	g.later(time.Hour)
	edition := g.sent("d2", "", listed)
	g.says(maker, rowsPath, rowsJSON(edition, "", added), `"rejected":0`)
	g.approveList(first, edition, 1, oneTaken)
	g.restrict(single, "")
	g.later(time.Hour)
	g.mustDecide(rulesApprover, id, false)
	g.later(3 * time.Second)
	g.restrict(afterwards, `,"until":"2022-04-01T12:00:00Z"`)
	g.later(3 * time.Second)
	g.colours("green", listed)
	g.colours("red", added, single, afterwards)
	g.later(8 * day)
	g.colours("green", listed, added, single)
	g.colours("red", afterwards)
}

var fourWeeks = []string{`"hours": 504`, `"hours": 672`}

// Goal: the same cells say the same, whatever the rules have become since.
func TestAnUnchangedContactIsNoNewsUnderOtherRules(t *testing.T) {
	const day = 24 * time.Hour
	for name, change := range map[string][]string{"longer": fourWeeks, "shorter": eightDays} {
		t.Run(name, func(t *testing.T) {
			g, tested, untested := newGate(t), somebody(1), somebody(2)
			const cells = `,"last_contact":"2022-03-01T15:59:59Z"` + byOneTest
			g.imposes("d0", cells, tested)
			g.imposes("d1", cells, untested)
			g.later(2 * day)
			g.negativeNow(tested)
			g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), change...))
			g.later(time.Hour)
			edition := g.listOf(`,"upload":"d2"`)
			g.says(maker, rowsPath, rowsJSON(edition, cells, tested), "already_ended")
			g.says(maker, rowsPath, rowsJSON(edition, cells, untested), `"duplicate":1`)
		})
	}
}

// Goal: a table that gains its column of contacts tells of no new one, unless that was after the first day.
func TestAContactOnTheFirstDayIsKnownWithoutBeingStated(t *testing.T) {
	for contact, want := range map[string]string{
		"2022-03-01T15:59:59Z": "already_ended",
		"2022-03-01T16:00:00Z": "already_ended", // as the reader of tables writes the same day
		"2022-03-02T15:59:59Z": `"accepted":1`,
	} {
		g, p := newGate(t), somebody(1)
		g.imposes("d1", byOneTest, p)
		g.later(time.Hour)
		g.negativeNow(p)
		g.later(48 * time.Hour)
		g.says(maker, rowsPath, rowsJSON(g.listOf(`,"upload":"d2"`), `,"last_contact":"`+contact+`"`+byOneTest, p), want)
	}
}

const citingRules = `,"reference":"R1","operator":"rules-1","rule":"guizhou","rule_version":%d`

func TestLongerRulesDoNotBringBackWhatWasEndedOrSoftened(t *testing.T) {
	g, softened, shortened := newGate(t), somebody(1), somebody(2)
	g.told(ruleService, "/v1/restrictions", taken, contactJSON(softened, citingRules), 0)
	g.later(time.Hour)
	g.restrict(softened, `,"reference":"R1","level":"yellow"`)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), fourWeeks...))
	g.later(time.Hour)
	g.told(ruleService, "/v1/restrictions", `"duplicate":1`, contactJSON(softened, citingRules), 1)
	g.told(ruleService, "/v1/restrictions", taken, contactJSON(shortened, citingRules), 0)
	g.later(3 * time.Second)
	g.colours("green", softened)
	g.later(10 * 24 * time.Hour)
	g.accept("/v1/rule-sets", rulesJSON(t, 2, g.clock.Now(), eightDaysForAll...))
	g.accept("/v1/rule-sets", rulesJSON(t, 3, g.clock.Now().Add(time.Minute), fourWeeks...))
	g.later(time.Hour)
	g.told(ruleService, "/v1/restrictions", `"duplicate":1`, contactJSON(shortened, citingRules), 3)
	g.later(3 * time.Second)
	g.colours("green", shortened)
}

func TestARuleServicesRepeatCorrectsWhatMistakenRulesGave(t *testing.T) {
	const day = 24 * time.Hour
	g, p := newGate(t), somebody(1)
	row := contactJSON(p, citingRules)
	g.told(ruleService, "/v1/restrictions", taken, row, 0)
	g.later(10 * day)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), `"hours": 504`, `"hours": 5040`))
	g.later(time.Minute)
	g.told(ruleService, "/v1/restrictions", taken, row, 1)
	g.later(time.Hour)
	g.mustDecide(rulesApprover, g.proposeAs(rulesMaker, "/v1/rule-sets/withdrawal", `{"rule_set":"guizhou@1"}`), false)
	g.later(time.Hour)
	g.told(ruleService, "/v1/restrictions", taken, row, 2)
	g.later(time.Hour)
	g.told(ruleService, "/v1/restrictions", `"duplicate":1`, row, 2)
	g.later(10 * day)
	g.colours("red", p)
	g.later(day)
	g.colours("green", p)
}

func TestRowsWithoutEffectSaySo(t *testing.T) {
	g, overtaken, shortened := newGate(t), somebody(1), somebody(2)
	g.told(ruleService, "/v1/restrictions", taken, strings.Replace(contactJSON(overtaken, citingRules), "close_contact", "spacetime", 1), 0)
	g.told(ruleService, "/v1/restrictions", `"rows":[]`, contactJSON(overtaken, citingRules+`,"at":"2022-03-01T08:00:00Z"`), 0)
	g.colours("red", overtaken) // another reason does not replace it
	g.told(ruleService, "/v1/restrictions", "restriction_replaced", contactJSON(overtaken, citingRules+`,"at":"2022-03-01T07:00:00Z"`+g.cell("from", time.Minute)), 0)
	id := g.propose("/v1/restrictions", contactJSON(shortened, ""))
	g.later(time.Hour)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), `"unproven":`, `"shorten":{"close_contact":0},"unproven":`))
	g.later(time.Hour)
	g.told(first, "/v1/approvals", "outside_period", `{"proposal":%q}`, id)
}

func TestReleasingAListReleasesWhatHasNotBegun(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("d1", `,"from":"2022-03-03T00:00:00Z"`, p)
	var sent struct{ Waiting []string }
	said := g.says(maker, "/v1/releases/matching", `{"match":{"source":"520103"},"people":1,"reason":"mistake","evidence":"wrong train"}`, `"waiting"`)
	if err := json.Unmarshal([]byte(said), &sent); err != nil {
		t.Fatal(err)
	}
	g.mustDecide(first, sent.Waiting[0], false)
	g.later(72 * time.Hour)
	g.colours("green", p)
}

func TestARuleServiceNeedNotNameAnOperator(t *testing.T) {
	g := newGate(t)
	g.told(ruleService, "/v1/restrictions", taken, `{"person":%q,"reason":"close_contact","evidence":"case 7","source":"520103","rule":"guizhou","rule_version":0}`, somebody(1))
	g.colours("red", somebody(1))
}

func TestTheMakerOfRulesIsSentToAnOperator(t *testing.T) {
	g := newGate(t)
	id := g.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, 1, now.Add(time.Hour)))
	g.told(rulesMaker, "/v1/approvals", "for a rule set, an operator", `{"proposal":%q}`, id)
}

// Goal: the carriers have published one version behind a cut, each from its own moment.
func TestOfContestedRulesTheLaterAreShownAndCited(t *testing.T) {
	g, p := newGate(t), somebody(1)
	other := g.otherCarrier()
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), `"hours": 504`, `"hours": 19`))
	g.later(time.Hour)
	other.mustDecide(rulesApprover, other.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, 1, g.clock.Now(), eightDays...)), false)
	exchange(g, other)
	g.later(time.Hour)
	g.says(rulesMaker, "/v1/rule-sets", "", `"effective_from":"2022-03-01T13:00:00Z","state":"in_force"`)
	g.told(ruleService, "/v1/restrictions", taken, contactJSON(p, citingRules), 1)
	g.later(wholeDay)
	g.colours("red", p)
}

func TestTheApproverOfATakingBackSeesTheShorteningGo(t *testing.T) {
	g := newGate(t)
	g.shorten(1, 0, g.clock.Now())
	id := g.proposeAs(rulesMaker, "/v1/rule-sets/withdrawal", `{"rule_set":"guizhou@1"}`)
	g.says(rulesApprover, "/v1/approvals/"+id, "", `"path":"shorten`)
}

// Goal: rules are changed with the start that they have, and the change is taken back. They return if they were in force.
func TestTakingBackAChangeWithTheSameStart(t *testing.T) {
	for wait, want := range map[time.Duration]string{time.Minute: "red", 2 * time.Hour: "green"} {
		g, p := newGate(t), somebody(1)
		start := g.clock.Now().Add(time.Hour)
		g.accept("/v1/rule-sets", rulesJSON(t, 1, start, eightDays...))
		g.later(wait)
		g.accept("/v1/rule-sets", rulesJSON(t, 2, start, `"hours": 504`, `"hours": 19`))
		g.later(2 * time.Hour)
		g.mustDecide(rulesApprover, g.proposeAs(rulesMaker, "/v1/rule-sets/withdrawal", `{"rule_set":"guizhou@2"}`), false)
		g.later(time.Hour)
		g.restrict(p, "")
		g.later(7 * wholeDay)
		g.colours("red", p)
		g.later(2 * wholeDay)
		g.colours(want, p)
	}
}

func TestTakingBackTwiceReachesRulesWithTheSameStart(t *testing.T) {
	for _, third := range []time.Duration{0, 2 * time.Hour} {
		g, p := newGate(t), somebody(1)
		start := g.clock.Now()
		for i, hours := range []int{192, 19, 18} {
			g.later(time.Hour)
			g.accept("/v1/rule-sets", rulesJSON(t, i+1, start.Add(third*time.Duration(i/2)), `"hours": 504`, fmt.Sprintf(`"hours": %d`, hours)))
		}
		for _, ref := range []string{"guizhou@3", "guizhou@4"} {
			g.later(time.Hour)
			g.mustDecide(rulesApprover, g.proposeAs(rulesMaker, "/v1/rule-sets/withdrawal", `{"rule_set":"`+ref+`"}`), false)
		}
		g.later(time.Hour)
		g.restrict(p, "")
		g.later(7 * wholeDay)
		g.colours("red", p)
		g.later(2 * wholeDay)
		g.colours("green", p)
	}
}

func TestARuleServiceCitesNoRulesThatHaveNotBegun(t *testing.T) {
	g := newGate(t)
	row := contactJSON(somebody(1), `,"rule":"guizhou","rule_version":1`)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now().Add(time.Hour), eightDays...))
	g.says(ruleService, "/v1/restrictions", row, "has not begun")
	g.later(time.Hour)
	g.says(ruleService, "/v1/restrictions", row, taken)
}

func TestTakingBackACopyTakesItsOriginalWithOpenEyes(t *testing.T) {
	g := newGate(t)
	g.shorten(1, 0, g.clock.Now())
	g.accept("/v1/rule-sets", rulesJSON(t, 2, g.clock.Now(), eightDays...))
	for _, step := range []struct {
		ref   string
		shown bool
		cited string
	}{{"guizhou@2", false, taken}, {"guizhou@3", true, "was taken back"}} {
		g.later(time.Hour)
		id := g.proposeAs(rulesMaker, "/v1/rule-sets/withdrawal", `{"rule_set":"`+step.ref+`"}`)
		if said := g.says(rulesApprover, "/v1/approvals/"+id, "", "changes"); strings.Contains(said, `"path":"shorten`) != step.shown {
			t.Errorf("%s: %s", step.ref, said)
		}
		g.mustDecide(rulesApprover, id, false)
		g.later(time.Hour)
		g.told(ruleService, "/v1/restrictions", step.cited, contactJSON(somebody(1), citingRules), 1)
	}
	if said := g.says(rulesMaker, "/v1/rule-sets", "", "rule_sets"); strings.Count(said, `"taken_back"`) != 3 {
		t.Errorf("want three taken back: %s", said)
	}
}

func TestARuleServiceDoesNotUndoAnAppealByARepeat(t *testing.T) {
	const byRule = `,"operator":"rules-1","rule":"guizhou"`
	g, p := newGate(t), somebody(1)
	stated := contactJSON(p, byRule+g.cell("from", 0))
	g.told(ruleService, "/v1/restrictions", taken, "%s", stated)
	g.accepted(g.appealed(p, "")[0])
	g.later(wholeDay)
	for _, row := range []string{stated, contactJSON(p, byRule)} {
		g.told(ruleService, "/v1/restrictions", "reference_closed", "%s", row)
	}
	g.colours("green", p)
	g.told(ruleService, "/v1/restrictions", taken, "%s", contactJSON(p, byRule+g.cell("from", 0)))
	g.colours("red", p)
}
