package api

import (
	"slices"
	"strings"
	"testing"
	"time"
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
