package api

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/identity"
)

const takeBackPath = "/v1/rule-sets/withdrawal"

var twoDaysValid = []string{`"hours": 72, "counted_from"`, `"hours": 48, "counted_from"`}

func (g *gate) proposeTakingBack(ref string) string {
	g.t.Helper()
	g.later(time.Minute)
	return g.proposeAs(rulesMaker, takeBackPath, `{"rule_set":"`+ref+`"}`)
}

func (g *gate) approveRules(id string) {
	g.t.Helper()
	g.later(time.Minute)
	g.mustDecide(rulesApprover, id, false)
	g.later(time.Minute)
}

func (g *gate) wantRuleSets(want string) {
	g.t.Helper()
	var all struct {
		RuleSets []struct{ Ref, State string } `json:"rule_sets"`
	}
	g.getAs(rulesMaker, "/v1/rule-sets", &all)
	var got []string
	for _, rs := range all.RuleSets {
		if rs.State != "past" {
			got = append(got, strings.TrimPrefix(rs.Ref, "guizhou")+" "+rs.State)
		}
	}
	if strings.Join(got, ", ") != want {
		g.t.Fatalf("rule sets: %v, want %s", got, want)
	}
}

// Goal: of three scheduled rule sets, the two that were drafted on a mistake go with it, whether that has begun or not.
func TestTakingBackCallsOffWhatWouldBringTheMistakeBack(t *testing.T) {
	for start, restored := range map[time.Duration]string{0: "@1 taken_back, @5 in_force", time.Hour: "@0 in_force, @1 taken_back"} {
		g := newGate(t)
		t0 := g.clock.Now()
		g.accept("/v1/rule-sets", rulesJSON(t, 1, t0.Add(start), eightDays...))
		g.accept("/v1/rule-sets", rulesJSON(t, 2, t0.Add(wholeDay), slices.Concat(eightDays, twoDaysValid)...))
		g.accept("/v1/rule-sets", rulesJSON(t, 3, t0.Add(2*wholeDay), eightDays...))
		g.accept("/v1/rule-sets", rulesJSON(t, 4, t0.Add(30*wholeDay), fourWeeks...))
		id := g.proposeTakingBack("guizhou@1")
		for _, want := range []string{`"calls_off":"guizhou@2, guizhou@3"`, "also calls off guizhou@2, guizhou@3"} {
			g.says(rulesMaker, takeBackPath, `{"rule_set":"guizhou@1"}`, want)
		}
		for _, want := range []string{`"calls_off":"guizhou@2"`, `"calls_off":"guizhou@3"`} {
			if said := g.says(rulesApprover, "/v1/approvals/"+id, "", want); strings.Contains(said, `"replaced_by":"guizhou@2"`) {
				t.Errorf("what is called off replaces nothing: %s", said)
			}
		}
		g.approveRules(id)
		g.later(3 * wholeDay)
		g.wantRuleSets(restored + ", @2 taken_back, @3 taken_back, @4 scheduled")
	}
}

func TestTakingBackACopyCallsOffItsOriginalsShortening(t *testing.T) {
	g := newGate(t)
	g.shorten(1, 0, g.clock.Now())
	g.accept("/v1/rule-sets", rulesJSON(t, 2, g.clock.Now(), eightDays...))
	g.approveRules(g.proposeTakingBack("guizhou@2"))
	g.shorten(4, 0, g.clock.Now().Add(wholeDay))
	g.says(rulesMaker, takeBackPath, `{"rule_set":"guizhou@3"}`, `"calls_off":"guizhou@4"`)
}

func TestATakingBackThatIsRefusedCallsNothingOff(t *testing.T) {
	g := newGate(t)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), eightDays...))
	g.accept("/v1/rule-sets", rulesJSON(t, 2, g.clock.Now().Add(wholeDay), eightDays...))
	id := g.proposeTakingBack("guizhou@1")
	g.accept("/v1/rule-sets", rulesJSON(t, 3, g.clock.Now().Add(2*wholeDay), fourWeeks...)) // takes its version
	g.told(rulesApprover, "/v1/approvals", "other_row_refused", `{"proposal":%q}`, id)
	g.wantRuleSets("@1 in_force, @2 scheduled, @3 scheduled")
}

// Goal: rules that wait bring no mistake back, whether they came before its taking back or while that waited,
// and never hold that up. Afterwards people may decide on the same change.
func TestWaitingRulesBringNoMistakeBack(t *testing.T) {
	g := newGate(t)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), eightDays...))
	propose := func(version int, change []string) string {
		return g.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, version, g.clock.Now().Add(wholeDay), change...))
	}
	before, other := propose(10, eightDays), propose(11, fourWeeks)
	back := g.proposeTakingBack("guizhou@1")
	g.later(time.Minute)
	meanwhile := propose(12, slices.Concat(eightDays, twoDaysValid))
	g.told(rulesApprover, "/v1/approvals", "a proposal to take guizhou@1 back waits", `{"proposal":%q}`, before)
	g.approveRules(back)
	for _, id := range []string{before, meanwhile} {
		g.told(rulesApprover, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	}
	g.approveRules(other)
	g.approveRules(propose(13, eightDays))
}

func TestATakingBackThatIsWithdrawnHoldsNoRulesUp(t *testing.T) {
	g := newGate(t)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), eightDays...))
	g.mustDecide(rulesMaker, g.proposeTakingBack("guizhou@1"), true)
	g.approveRules(g.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, 2, g.clock.Now().Add(wholeDay), eightDays...)))
}

// Mistakes in what the rules give close contacts.
var mistakenContacts = map[string][]string{
	"level": {`"close_contact": {"level": "red"`, `"close_contact": {"level": "yellow"`},
	"term":  eightDays,
}

// mistake puts rules in force, and proposes to take them back.
func (g *gate) mistake(t *testing.T, change ...string) (takingBack string) {
	g.t.Helper()
	g.later(time.Minute)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), change...))
	takingBack = g.proposeTakingBack("guizhou@1")
	g.later(time.Minute)
	return takingBack
}

// Goal: a row that was sent under a mistake, even while its taking back waited, gets what today's rules give.
func TestALevelThatAMistakeLetThroughIsNotApproved(t *testing.T) {
	g, p := newGate(t), somebody(1)
	back := g.mistake(t, `"close_contact": {"level": "red"`, `"close_contact": {"level": "yellow"`)
	list := g.sent("d1", `,"level_at_least":"orange"`, p)
	g.says(first, "/v1/lists/"+list+"/rows", "", `"level":"orange"`)
	g.approveRules(back)
	g.approveList(first, list, 1, "rows_differ")
	g.says(maker, rowsPath, rowsJSON(list, `,"level_at_least":"orange"`, p), `"duplicate":1`)
	g.says(first, "/v1/approvals/"+g.waiting()[0], "", `"colour_to":"red"`)
	g.says(first, "/v1/lists/"+list+"/rows", "", `"level":"red"`)
	g.approveList(first, list, 1, oneTaken)
	g.colours("red", p)
}

func TestAnotherRowOfThePersonKeepsNoMistake(t *testing.T) {
	for _, other := range []string{`,"reason":"spacetime"`, `,"adds":true,"level":"orange"`} {
		g, p := newGate(t), somebody(1)
		back := g.mistake(t, mistakenContacts["level"]...)
		list := g.sent("d1", "", p)
		g.approveRules(back)
		g.sent("d1", other, p)
		g.approveList(first, list, 1, oneTaken)
		g.colours("red", p)
	}
}

func TestAMistakeIsKnownInARowFromBehindACut(t *testing.T) {
	g, p := newGate(t), somebody(1)
	back := g.mistake(t, mistakenContacts["level"]...)
	other := g.otherCarrier()
	exchange(g, other)
	g.approveRules(back)
	g.later(time.Hour)
	list := other.sent("d1", "", p)
	exchange(g, other)
	g.approveList(first, list, 1, oneTaken)
	exchange(g, other)
	other.colours("red", p)
}

func TestWhatMistakenRulesGaveIsNotApproved(t *testing.T) {
	for name, change := range mistakenContacts {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			leads := g.imposes("d0", "", somebody(9))
			back := g.mistake(t, change...)
			rows := map[int]string{1: "", 2: `,"last_contact":"2022-02-28T16:00:00Z"`}
			lists := map[int]string{1: g.sent("d1", rows[1], somebody(1)), 2: g.sent("d2", rows[2], somebody(2))}
			single, match := g.propose("/v1/restrictions", contactJSON(somebody(3), "")), g.matchLead(leads, 4)
			g.approveRules(back)

			for _, list := range lists {
				g.approveList(first, list, 1, oneTaken)
			}
			for _, id := range []string{single, match} {
				g.told(first, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
				g.told(first, "/v1/approvals", `"rejected":0`, `{"proposal":%q,"refuse":true,"reason":"wrong rules"}`, id)
			}
			g.mustDecide(first, g.propose("/v1/restrictions", contactJSON(somebody(3), "")), false)
			var owed struct{ Tasks []struct{ Task string } }
			g.getAs(maker, "/v1/tasks?kind=lead", &owed)
			g.mustDecide(first, g.propose("/v1/leads/match", fmt.Sprintf(`{"task":%q,"person":%q}`, owed.Tasks[0].Task, somebody(4))), false)
			g.later(10 * wholeDay)
			g.colours("red", people(1, 5)...)
		})
	}
}

func TestAListWhoseMistakenTermHasRunOutGetsTheRightOne(t *testing.T) {
	g := newGate(t)
	back := g.mistake(t, `"hours": 504`, `"hours": 5`)
	list := g.sent("d1", "", somebody(1))
	g.approveRules(back)
	g.later(wholeDay)
	g.approveList(first, list, 1, oneTaken)
	g.colours("red", somebody(1))
}

func TestWhatAMistakeDidNotTouchIsApproved(t *testing.T) {
	for name, c := range map[string]struct {
		mistake []string
		row     string
		next    []string // rules that follow the taking back
	}{
		"another reason":               {eightDays, `,"reason":"spacetime"`, nil},
		"its own end":                  {eightDays, `,"until":"2022-03-20T00:00:00Z"`, nil},
		"its own level":                {mistakenContacts["level"], `,"level":"purple"`, nil},
		"changed by later rules alone": {twoDaysValid, "", fourWeeks},
		"decided anew":                 {eightDays, "", eightDays},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			back := g.mistake(t, c.mistake...)
			list := g.sent("d1", c.row, somebody(1))
			g.approveRules(back)
			if c.next != nil {
				g.accept("/v1/rule-sets", rulesJSON(t, 3, g.clock.Now(), c.next...))
			}
			g.approveList(first, list, 1, oneTaken)
		})
	}
}

func TestRulesThatOnlyChangeOutdateNoRow(t *testing.T) {
	g := newGate(t)
	g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), eightDays...))
	list := g.sent("d1", "", somebody(1))
	g.later(time.Minute)
	g.accept("/v1/rule-sets", rulesJSON(t, 2, g.clock.Now(), fourWeeks...))
	g.approveList(first, list, 1, oneTaken)
}

func TestAnEditionKeepsTheTermThatAMistakePutInForceAndNotTheLevel(t *testing.T) {
	for name, change := range mistakenContacts {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			back := g.mistake(t, change...)
			g.imposes("d1", "", somebody(1))
			list := g.sent("d2", "", somebody(1))
			g.says(maker, rowsPath, rowsJSON(list, `,"reason":"spacetime"`, somebody(2)), oneTaken)
			g.approveRules(back)
			g.approveList(first, list, map[string]int{"term": 1, "level": 2}[name], oneTaken)
			g.colours("red", somebody(1))
		})
	}
}

// Goal: the advice that goes with a taking back can be followed, and asks for nothing needless.
func TestTakingBackSaysTheWay(t *testing.T) {
	g := newGate(t)
	g.shorten(1, 0, g.clock.Now())
	g.accept("/v1/rule-sets", rulesJSON(t, 2, g.clock.Now(), eightDays...))
	g.accept("/v1/rule-sets", rulesJSON(t, 3, g.clock.Now().Add(wholeDay), twoDaysValid...))
	g.later(time.Minute)
	g.says(rulesMaker, takeBackPath, `{"rule_set":"guizhou@1"}`, "take back guizhou@2, and then each copy")
	if said := g.says(rulesMaker, takeBackPath, `{"rule_set":"guizhou@2"}`, "and can stay"); strings.Contains(said, "publish it again") {
		t.Error(said)
	}
}

// Goal: a list that waited under mistaken rules gets today's level and term, and is not marked for that. One that
// exceeds both is.
func TestRulesThatWereTakenBackMarkNobody(t *testing.T) {
	milder := []string{`"close_contact": {"level": "red", "hours": 504`, `"close_contact": {"level": "orange", "hours": 192`}
	for stated, marked := range map[string]bool{"": false, `,"level":"purple"`: true} {
		g := newGate(t)
		g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), milder...))
		g.later(time.Hour)
		var people []identity.Person
		for i := range 11 {
			people = append(people, somebody(i+1))
		}
		list := g.sent("d1", stated, people[0])
		g.says(maker, rowsPath, rowsJSON(list, stated, people[1:]...), `"rejected":0`)
		g.approveRules(g.proposeTakingBack("guizhou@1"))
		if shown := g.says(first, "/v1/approvals/"+g.waiting()[0], "", `"facts"`); strings.Contains(shown, `"marks"`) != marked {
			t.Errorf("%q: the approver sees %s", stated, shown)
		}
		g.approveAsShown(list)
		g.colours("red", people...)
		g.surveyed(time.Minute)
		if public := g.says(maker, "/v1/reports/offices", "", `"people":10`); strings.Contains(public, `"marked":[]`) == marked {
			t.Errorf("%q: the public sees %s", stated, public)
		}
	}
}
