package outbreak_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

func wantRuleSets(g *Enforced, want string) {
	g.T.Helper()
	var all struct {
		RuleSets []struct{ Ref, State string } `json:"rule_sets"`
	}
	g.GetAs(RulesMaker, "/v1/rule-sets", &all)
	var got []string
	for _, rs := range all.RuleSets {
		if rs.State != "past" {
			got = append(got, strings.TrimPrefix(rs.Ref, "guizhou")+" "+rs.State)
		}
	}
	if strings.Join(got, ", ") != want {
		g.T.Fatalf("rule sets: %v, want %s", got, want)
	}
}

// Goal: of three scheduled rule sets, the two that were drafted on a mistake go with it, whether that has begun or not.
func TestTakingBackCallsOffWhatWouldBringTheMistakeBack(t *testing.T) {
	for start, restored := range map[time.Duration]string{0: "@1 taken_back, @5 in_force", time.Hour: "@0 in_force, @1 taken_back"} {
		g := NewEnforced(t)
		t0 := g.Clock.Now()
		g.Accept("/v1/rule-sets", RulesJSON(t, 1, t0.Add(start), EightDays...))
		g.Accept("/v1/rule-sets", RulesJSON(t, 2, t0.Add(WholeDay), slices.Concat(EightDays, TwoDaysValid)...))
		g.Accept("/v1/rule-sets", RulesJSON(t, 3, t0.Add(2*WholeDay), EightDays...))
		g.Accept("/v1/rule-sets", RulesJSON(t, 4, t0.Add(30*WholeDay), FourWeeks...))
		id := g.ProposeTakingBack("guizhou@1")
		for _, want := range []string{`"calls_off":"guizhou@2, guizhou@3"`, "also calls off guizhou@2, guizhou@3"} {
			g.Says(RulesMaker, TakeBackPath, `{"rule_set":"guizhou@1"}`, want)
		}
		for _, want := range []string{`"calls_off":"guizhou@2"`, `"calls_off":"guizhou@3"`} {
			if said := g.Says(RulesApprover, "/v1/approvals/"+id, "", want); strings.Contains(said, `"replaced_by":"guizhou@2"`) {
				t.Errorf("what is called off replaces nothing: %s", said)
			}
		}
		g.ApproveRules(id)
		g.Later(3 * WholeDay)
		wantRuleSets(g, restored+", @2 taken_back, @3 taken_back, @4 scheduled")
	}
}

func TestTakingBackACopyCallsOffItsOriginalsShortening(t *testing.T) {
	g := NewEnforced(t)
	g.Shorten(1, 0, g.Clock.Now())
	g.Accept("/v1/rule-sets", RulesJSON(t, 2, g.Clock.Now(), EightDays...))
	g.ApproveRules(g.ProposeTakingBack("guizhou@2"))
	g.Shorten(4, 0, g.Clock.Now().Add(WholeDay))
	g.Says(RulesMaker, TakeBackPath, `{"rule_set":"guizhou@3"}`, `"calls_off":"guizhou@4"`)
}

func TestATakingBackThatIsRefusedCallsNothingOff(t *testing.T) {
	g := NewEnforced(t)
	g.Accept("/v1/rule-sets", RulesJSON(t, 1, g.Clock.Now(), EightDays...))
	g.Accept("/v1/rule-sets", RulesJSON(t, 2, g.Clock.Now().Add(WholeDay), EightDays...))
	id := g.ProposeTakingBack("guizhou@1")
	g.Accept("/v1/rule-sets", RulesJSON(t, 3, g.Clock.Now().Add(2*WholeDay), FourWeeks...)) // takes its version
	g.Told(RulesApprover, "/v1/approvals", "other_row_refused", `{"proposal":%q}`, id)
	wantRuleSets(g, "@1 in_force, @2 scheduled, @3 scheduled")
}

// Goal: rules that wait bring no mistake back, whether they came before its taking back or while that waited,
// and never hold that up. Afterwards people may decide on the same change.
func TestWaitingRulesBringNoMistakeBack(t *testing.T) {
	g := NewEnforced(t)
	g.Accept("/v1/rule-sets", RulesJSON(t, 1, g.Clock.Now(), EightDays...))
	propose := func(version int, change []string) string {
		return g.ProposeAs(RulesMaker, "/v1/rule-sets", RulesDraft(t, version, g.Clock.Now().Add(WholeDay), change...))
	}
	before, other := propose(10, EightDays), propose(11, FourWeeks)
	back := g.ProposeTakingBack("guizhou@1")
	g.Later(time.Minute)
	meanwhile := propose(12, slices.Concat(EightDays, TwoDaysValid))
	g.Told(RulesApprover, "/v1/approvals", "a proposal to take guizhou@1 back waits", `{"proposal":%q}`, before)
	g.ApproveRules(back)
	for _, id := range []string{before, meanwhile} {
		g.Told(RulesApprover, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	}
	g.ApproveRules(other)
	g.ApproveRules(propose(13, EightDays))
}

func TestATakingBackThatIsWithdrawnHoldsNoRulesUp(t *testing.T) {
	g := NewEnforced(t)
	g.Accept("/v1/rule-sets", RulesJSON(t, 1, g.Clock.Now(), EightDays...))
	g.MustDecide(RulesMaker, g.ProposeTakingBack("guizhou@1"), true)
	g.ApproveRules(g.ProposeAs(RulesMaker, "/v1/rule-sets", RulesDraft(t, 2, g.Clock.Now().Add(WholeDay), EightDays...)))
}

// Mistakes in what the rules give close contacts.
var mistakenContacts = map[string][]string{
	"level": {`"close_contact": {"level": "red"`, `"close_contact": {"level": "yellow"`},
	"term":  EightDays,
}

// mistake puts rules in force, and proposes to take them back.
func mistake(g *Enforced, t *testing.T, change ...string) (takingBack string) {
	g.T.Helper()
	g.Later(time.Minute)
	g.Accept("/v1/rule-sets", RulesJSON(t, 1, g.Clock.Now(), change...))
	takingBack = g.ProposeTakingBack("guizhou@1")
	g.Later(time.Minute)
	return takingBack
}

// Goal: a row that was sent under a mistake, even while its taking back waited, gets what today's rules give.
func TestALevelThatAMistakeLetThroughIsNotApproved(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	back := mistake(g, t, `"close_contact": {"level": "red"`, `"close_contact": {"level": "yellow"`)
	list := g.Sent("d1", `,"level_at_least":"orange"`, p)
	g.Says(First, "/v1/lists/"+list+"/rows", "", `"level":"orange"`)
	g.ApproveRules(back)
	g.ApproveList(First, list, 1, "rows_differ")
	g.Says(Maker, RowsPath, RowsJSON(list, `,"level_at_least":"orange"`, p), `"duplicate":1`)
	g.Says(First, "/v1/approvals/"+g.Waiting()[0], "", `"colour_to":"red"`)
	g.Says(First, "/v1/lists/"+list+"/rows", "", `"level":"red"`)
	g.ApproveList(First, list, 1, OneTaken)
	g.Colours("red", p)
}

func TestAnotherRowOfThePersonKeepsNoMistake(t *testing.T) {
	for _, other := range []string{`,"reason":"spacetime"`, `,"adds":true,"level":"orange"`} {
		g, p := NewEnforced(t), Somebody(1)
		back := mistake(g, t, mistakenContacts["level"]...)
		list := g.Sent("d1", "", p)
		g.ApproveRules(back)
		g.Sent("d1", other, p)
		g.ApproveList(First, list, 1, OneTaken)
		g.Colours("red", p)
	}
}

func TestAMistakeIsKnownInARowFromBehindACut(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	back := mistake(g, t, mistakenContacts["level"]...)
	other := g.OtherCarrier()
	Exchange(g, other)
	g.ApproveRules(back)
	g.Later(time.Hour)
	list := other.Sent("d1", "", p)
	Exchange(g, other)
	g.ApproveList(First, list, 1, OneTaken)
	Exchange(g, other)
	other.Colours("red", p)
}

func TestWhatMistakenRulesGaveIsNotApproved(t *testing.T) {
	for name, change := range mistakenContacts {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			leads := g.Imposes("d0", "", Somebody(9))
			back := mistake(g, t, change...)
			rows := map[int]string{1: "", 2: `,"last_contact":"2022-02-28T16:00:00Z"`}
			lists := map[int]string{1: g.Sent("d1", rows[1], Somebody(1)), 2: g.Sent("d2", rows[2], Somebody(2))}
			single, match := g.Propose("/v1/restrictions", ContactJSON(Somebody(3), "")), g.MatchLead(leads, 4)
			g.ApproveRules(back)

			for _, list := range lists {
				g.ApproveList(First, list, 1, OneTaken)
			}
			for _, id := range []string{single, match} {
				g.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
				g.Told(First, "/v1/approvals", `"rejected":0`, `{"proposal":%q,"refuse":true,"reason":"wrong rules"}`, id)
			}
			g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(Somebody(3), "")), false)
			var owed struct{ Tasks []struct{ Task string } }
			g.GetAs(Maker, "/v1/tasks?kind=lead", &owed)
			g.MustDecide(First, g.Propose("/v1/leads/match", fmt.Sprintf(`{"task":%q,"person":%q}`, owed.Tasks[0].Task, Somebody(4))), false)
			g.Later(10 * WholeDay)
			g.Colours("red", People(1, 5)...)
		})
	}
}

func TestAListWhoseMistakenTermHasRunOutGetsTheRightOne(t *testing.T) {
	g := NewEnforced(t)
	back := mistake(g, t, `"hours": 504`, `"hours": 5`)
	list := g.Sent("d1", "", Somebody(1))
	g.ApproveRules(back)
	g.Later(WholeDay)
	g.ApproveList(First, list, 1, OneTaken)
	g.Colours("red", Somebody(1))
}

func TestWhatAMistakeDidNotTouchIsApproved(t *testing.T) {
	for name, c := range map[string]struct {
		mistake []string
		row     string
		next    []string // rules that follow the taking back
	}{
		"another reason":               {EightDays, `,"reason":"spacetime"`, nil},
		"its own end":                  {EightDays, `,"until":"2022-03-20T00:00:00Z"`, nil},
		"its own level":                {mistakenContacts["level"], `,"level":"purple"`, nil},
		"changed by later rules alone": {TwoDaysValid, "", FourWeeks},
		"decided anew":                 {EightDays, "", EightDays},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			back := mistake(g, t, c.mistake...)
			list := g.Sent("d1", c.row, Somebody(1))
			g.ApproveRules(back)
			if c.next != nil {
				g.Accept("/v1/rule-sets", RulesJSON(t, 3, g.Clock.Now(), c.next...))
			}
			g.ApproveList(First, list, 1, OneTaken)
		})
	}
}

func TestRulesThatOnlyChangeOutdateNoRow(t *testing.T) {
	g := NewEnforced(t)
	g.Accept("/v1/rule-sets", RulesJSON(t, 1, g.Clock.Now(), EightDays...))
	list := g.Sent("d1", "", Somebody(1))
	g.Later(time.Minute)
	g.Accept("/v1/rule-sets", RulesJSON(t, 2, g.Clock.Now(), FourWeeks...))
	g.ApproveList(First, list, 1, OneTaken)
}

func TestAnEditionKeepsTheTermThatAMistakePutInForceAndNotTheLevel(t *testing.T) {
	for name, change := range mistakenContacts {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			back := mistake(g, t, change...)
			g.Imposes("d1", "", Somebody(1))
			list := g.Sent("d2", "", Somebody(1))
			g.Says(Maker, RowsPath, RowsJSON(list, `,"reason":"spacetime"`, Somebody(2)), OneTaken)
			g.ApproveRules(back)
			g.ApproveList(First, list, map[string]int{"term": 1, "level": 2}[name], OneTaken)
			g.Colours("red", Somebody(1))
		})
	}
}

// Goal: the advice that goes with a taking back can be followed, and asks for nothing needless.
func TestTakingBackSaysTheWay(t *testing.T) {
	g := NewEnforced(t)
	g.Shorten(1, 0, g.Clock.Now())
	g.Accept("/v1/rule-sets", RulesJSON(t, 2, g.Clock.Now(), EightDays...))
	g.Accept("/v1/rule-sets", RulesJSON(t, 3, g.Clock.Now().Add(WholeDay), TwoDaysValid...))
	g.Later(time.Minute)
	g.Says(RulesMaker, TakeBackPath, `{"rule_set":"guizhou@1"}`, "take back guizhou@2, and then each copy")
	if said := g.Says(RulesMaker, TakeBackPath, `{"rule_set":"guizhou@2"}`, "and can stay"); strings.Contains(said, "publish it again") {
		t.Error(said)
	}
}

// Goal: a list that waited under mistaken rules gets today's level and term, and is not marked for that. One that
// exceeds both is.
func TestRulesThatWereTakenBackMarkNobody(t *testing.T) {
	milder := []string{`"close_contact": {"level": "red", "hours": 504`, `"close_contact": {"level": "orange", "hours": 192`}
	for stated, marked := range map[string]bool{"": false, `,"level":"purple"`: true} {
		g := NewEnforced(t)
		g.Accept("/v1/rule-sets", RulesJSON(t, 1, g.Clock.Now(), milder...))
		g.Later(time.Hour)
		var people []identity.Person
		for i := range 11 {
			people = append(people, Somebody(i+1))
		}
		list := g.Sent("d1", stated, people[0])
		g.Says(Maker, RowsPath, RowsJSON(list, stated, people[1:]...), `"rejected":0`)
		g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
		if shown := g.Says(First, "/v1/approvals/"+g.Waiting()[0], "", `"facts"`); strings.Contains(shown, `"marks"`) != marked {
			t.Errorf("%q: the approver sees %s", stated, shown)
		}
		g.ApproveAsShown(list)
		g.Colours("red", people...)
		g.Surveyed(time.Minute)
		if public := g.Says(Maker, "/v1/reports/offices", "", `"people":10`); strings.Contains(public, `"marked":[]`) == marked {
			t.Errorf("%q: the public sees %s", stated, public)
		}
	}
}
