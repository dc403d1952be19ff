package api

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

var (
	orangeContacts  = []string{`"close_contact": {"level": "red"`, `"close_contact": {"level": "orange"`}
	contactsAreFree = []string{`"unproven":`, `"shorten":{"close_contact":0},"unproven":`}
)

func (g *gate) publishes(t *testing.T, version int, from time.Time, change ...string) {
	t.Helper()
	g.approveRules(g.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, version, from, change...)))
}

// Goal: of two rule sets with one version only the named one goes, also where it is taken back before the carriers meet.
func TestTakingBackAContestedVersionLeavesTheOther(t *testing.T) {
	for _, met := range []bool{true, false} {
		g, p := newGate(t), somebody(1)
		other := g.otherCarrier()
		g.restrict(p, "")
		g.later(time.Minute)
		tomorrow := g.clock.Now().Add(wholeDay)
		g.publishes(t, 1, g.clock.Now(), contactsAreFree...)
		other.publishes(t, 1, tomorrow, twoDaysValid...)
		which := `{"rule_set":"guizhou@1"}`
		if met {
			exchange(g, other)
			other.answers(rulesMaker, takeBackPath, which, `"cause":"contested"`)
			which = fmt.Sprintf(`{"rule_set":"guizhou@1","effective_from":%q}`, tomorrow.UTC().Format(time.RFC3339Nano))
		}
		other.approveRules(other.proposeAs(rulesMaker, takeBackPath, which))
		exchange(g, other)
		g.later(2 * wholeDay)
		g.wantRuleSets("@1 in_force, @1 taken_back")
		g.colours("green", p)
		g.told(ruleService, "/v1/restrictions", taken, contactJSON(somebody(2), citingRules), 1)
	}
}

// Goal: one carrier takes a mistake back, and the other publishes a draft of it under the same version.
func TestRulesThatMetATakingBackSaySoAndGoAlone(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.restrict(p, "")
	g.later(time.Minute)
	g.publishes(t, 1, g.clock.Now(), contactsAreFree...)
	g.publishes(t, 2, g.clock.Now(), twoDaysValid...)
	other := g.otherCarrier()
	exchange(g, other)
	g.approveRules(g.proposeTakingBack("guizhou@2"))
	other.publishes(t, 3, g.clock.Now(), append(twoDaysValid, eightDays...)...)
	exchange(g, other)
	g.later(time.Minute)
	g.says(rulesMaker, "/v1/rule-sets", "", `"without":"guizhou@2"`)
	g.approveRules(g.proposeTakingBack("guizhou@3"))
	g.wantRuleSets("@2 taken_back, @3 taken_back, @4 in_force")
	g.colours("green", p)
	if shown := g.says(rulesMaker, "/v1/rule-sets?changes=true", "", `"path":"shorten.close_contact"`); strings.Count(shown, `"path":"shorten`) != 1 || strings.Contains(shown, "revives") {
		t.Errorf("one rule set shortens, none undoes that, and none revives another: %s", shown)
	}
}

func TestARuleServiceCitesNoRulesThatWereNeverInForce(t *testing.T) {
	g, p := newGate(t), somebody(1)
	start := g.clock.Now().Add(time.Hour)
	g.publishes(t, 1, start, orangeContacts...)
	g.publishes(t, 2, start, eightDays...)
	g.later(2 * time.Hour)
	g.told(ruleService, "/v1/restrictions", "rule_unknown", contactJSON(p, citingRules), 1)
	g.told(ruleService, "/v1/restrictions", taken, contactJSON(p, citingRules), 2)
}

func TestACallOffThatComesLateIsShownAsATakingBack(t *testing.T) {
	g := newGate(t)
	g.publishes(t, 1, g.clock.Now().Add(time.Hour), contactsAreFree...)
	path := "/v1/approvals/" + g.proposeTakingBack("guizhou@1")
	g.says(rulesApprover, path, "", `"calls_off"`)
	g.later(2 * time.Hour)
	if shown := g.says(rulesApprover, path, "", `"path":"shorten`); strings.Contains(shown, "calls_off") {
		t.Errorf("the rules are in force: %s", shown)
	}
}

// Goal: the service has sent its row under a mistake to both carriers behind a cut, with or without a beginning.
func TestARuleServiceCorrectsARowWithoutAReference(t *testing.T) {
	for _, from := range []string{"", `,"from":"2022-03-01T12:00:00Z"`} {
		g, p := newGate(t), somebody(1)
		g.publishes(t, 1, g.clock.Now(), append(orangeContacts, eightDays...)...)
		g.publishes(t, 2, g.clock.Now())
		other := g.otherCarrier()
		exchange(g, other)
		g.byService(taken, p, from+`,"rule_version":2`)
		g.later(wholeDay)
		g.byService(duplicated, p, from+`,"rule_version":2`)
		other.byService(taken, p, from+`,"rule_version":2`)
		exchange(g, other)
		g.approveRules(g.proposeTakingBack("guizhou@2"))
		g.colours("red", p)
		g.byService(taken, p, from+`,"rule_version":3`)
		g.byService(duplicated, p, from+`,"rule_version":3`)
		g.later(6 * wholeDay)
		g.colours("orange", p)
		g.later(wholeDay)
		g.colours("green", p)
	}
}

// Goal: a rule service softens only what the mistake gave, and only to what is in force.
func TestATakingBackLetsARuleServiceSoftenNothingElse(t *testing.T) {
	for _, reference := range []string{"", `,"reference":"R1"`} {
		g, p := newGate(t), somebody(1)
		send := func(version int) {
			g.later(time.Minute)
			g.as(ruleService, "POST", "/v1/restrictions", contactJSON(p, fmt.Sprintf(`,"rule":"guizhou","rule_version":%d%s`, version, reference)))
			g.later(time.Minute)
		}
		g.publishes(t, 1, g.clock.Now(), orangeContacts...)
		g.publishes(t, 2, g.clock.Now())
		g.publishes(t, 3, g.clock.Now(), twoDaysValid...)
		send(3)
		g.approveRules(g.proposeTakingBack("guizhou@3"))
		send(1)
		g.publishes(t, 5, g.clock.Now(), orangeContacts...)
		send(5)
		g.colours("red", p)

		p = somebody(2)
		g.publishes(t, 6, g.clock.Now())
		send(6)
		g.approveRules(g.proposeTakingBack("guizhou@6"))
		send(1)
		g.colours("red", p)
		send(7)
		g.colours("orange", p)
		g.publishes(t, 8, g.clock.Now())
		send(8)
		g.colours("red", p)
	}
}

// Goal: of two rows of one batch the mistake gave one, and the batch is sent again.
func TestACorrectionLeavesThePersonsOtherRow(t *testing.T) {
	g, p := newGate(t), somebody(1)
	batch := func(version int) string {
		contact := fmt.Sprintf(contactJSON(p, citingRules), version)
		return `{"rows":[` + contact + "," + strings.Replace(contact, "close_contact", "control_zone", 1) + "]}"
	}
	g.publishes(t, 1, g.clock.Now(), `"control_zone": {"level": "orange", "hours": 336`, `"control_zone": {"level": "orange", "hours": 3360`)
	g.says(ruleService, "/v1/restrictions/batch", batch(1), `"accepted":2`)
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	g.says(ruleService, "/v1/restrictions/batch", batch(2), `"accepted":1`)
	g.later(20 * wholeDay)
	g.colours("red", p)
	g.later(wholeDay)
	g.colours("green", p)
}

// Goal: a row of another reason is made graver than the contact, and then corrected or shortened.
func TestARuleServicesRowReplacesNoOtherReason(t *testing.T) {
	for _, mistake := range []bool{true, false} {
		g, p := newGate(t), somebody(1)
		zone := strings.Replace(contactJSON(p, citingRules), "close_contact", "control_zone", 1)
		g.told(ruleService, "/v1/restrictions", taken, contactJSON(p, citingRules), 0)
		g.publishes(t, 1, g.clock.Now(), `"control_zone": {"level": "orange", "hours": 336`, `"control_zone": {"level": "red", "hours": 3360`)
		g.told(ruleService, "/v1/restrictions", taken, zone, 1)
		if mistake {
			g.approveRules(g.proposeTakingBack("guizhou@1"))
			g.told(ruleService, "/v1/restrictions", taken, zone, 2)
		} else {
			g.later(time.Minute)
			g.publishes(t, 2, g.clock.Now(), `"unproven":`, `"shorten":{"control_zone":0},"unproven":`)
		}
		g.later(20 * wholeDay)
		g.colours("red", p)
		g.later(wholeDay)
		g.colours("green", p)
	}
}

// Goal: a sound row is repeated under a mistake, and corrected under rules that have become shorter since.
func TestACorrectionLeavesWhatSoundRulesGave(t *testing.T) {
	for _, reference := range []string{"", `,"reference":"R1"`} {
		g, p := newGate(t), somebody(1)
		row := reference + `,"from":"2022-03-01T12:00:00Z","rule_version":`
		g.byService(taken, p, row+"0")
		g.publishes(t, 1, g.clock.Now(), `"hours": 504`, `"hours": 5040`)
		g.byService(taken, p, row+"1")
		g.approveRules(g.proposeTakingBack("guizhou@1"))
		g.publishes(t, 3, g.clock.Now(), eightDays...)
		g.byService(taken, p, row+"3")
		g.later(20 * wholeDay)
		g.colours("red", p)
		g.later(wholeDay)
		g.colours("green", p)
	}
}

func TestAReleaseBehindACutEndsTheCorrectionToo(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.publishes(t, 1, g.clock.Now(), `"hours": 504`, `"hours": 5040`)
	g.byService(taken, p, `,"rule_version":1`)
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	other := g.otherCarrier()
	exchange(g, other)
	g.byService(taken, p, `,"rule_version":2`)
	other.frees(p)
	exchange(g, other)
	g.later(time.Minute)
	g.colours("green", p)
}

func TestADraftOfACopyIsNoCopy(t *testing.T) {
	g := newGate(t)
	g.publishes(t, 1, g.clock.Now(), eightDays...)
	g.publishes(t, 2, g.clock.Now(), twoDaysValid...)
	g.approveRules(g.proposeTakingBack("guizhou@2"))
	g.publishes(t, 4, g.clock.Now(), append(eightDays, `"unproven":`, `"takes_back":"guizhou@2","shorten":{"risk_area":0},"unproven":`)...)
	g.approveRules(g.proposeTakingBack("guizhou@4"))
	g.wantRuleSets("@2 taken_back, @4 taken_back, @5 in_force")
}

func TestAnEarlierDateHidesNoMark(t *testing.T) {
	g, p := newGate(t), somebody(1)
	const long, dated = `,"until":"2022-03-20T00:00:00Z"`, `,"at":"2022-03-01T12:00:00Z"`
	g.later(time.Hour)
	g.publishes(t, 1, g.clock.Now(), eightDays...)
	g.answers(maker, "/v1/restrictions", contactJSON(p, long+dated), "dated before the rules in force")
	g.says(first, "/v1/approvals/"+g.propose("/v1/restrictions", contactJSON(p, long)), "", `"marks":["longer"]`)
	g.propose("/v1/restrictions", contactJSON(p, dated))
}

func TestATermIsMarkedFromTheLastContact(t *testing.T) {
	for stated, marked := range map[string]bool{
		`,"last_contact":"2022-02-20T16:00:00Z","until":"2022-03-20T16:00:00Z"`:                               true,
		`,"last_contact":"2022-02-20T16:00:00Z","until":"2022-03-13T16:00:00Z"`:                               false,
		`,"last_contact":"2022-02-20T16:00:00Z","from":"2022-03-01T00:00:00Z","until":"2022-03-22T00:00:00Z"`: true,
		`,"last_contact":"2022-03-01T16:00:00Z"`:                                                              false,
	} {
		g := newGate(t)
		list := g.sent("d1", stated, somebody(1))
		for path, mark := range map[string]string{"": `"marked":1`, "/rows": `"longer"`} {
			if shown := g.says(first, "/v1/lists/"+list+path, "", ""); strings.Contains(shown, mark) != marked {
				t.Errorf("%s: the list shows %s", stated, shown)
			}
		}
		if shown := g.says(first, "/v1/approvals/"+g.waiting()[0], "", `"last_contact"`); strings.Contains(shown, `"longer"`) != marked {
			t.Errorf("%s: the approver sees %s", stated, shown)
		}
	}
}

// Goal: whatever the other carrier has built on a mistake, its own change stays and the mistaken one goes.
func TestAMistakeDoesNotReturnAcrossACut(t *testing.T) {
	both := slices.Concat(orangeContacts, twoDaysValid)
	for name, c := range map[string]struct {
		there func(*gate)
		valid int
	}{
		"a draft of it": {func(g *gate) { g.publishes(t, 2, g.clock.Now(), both...) }, 48},
		"scheduled":     {func(g *gate) { g.publishes(t, 2, g.clock.Now().Add(time.Hour), both...) }, 48},
		"before it":     {func(g *gate) { g.publishes(t, 2, g.clock.Now().Add(-time.Minute), both...) }, 48},
		"two drafts": {func(g *gate) {
			g.publishes(t, 2, g.clock.Now(), orangeContacts...)
			g.publishes(t, 3, g.clock.Now(), both...)
		}, 48},
		"restored": {func(g *gate) {
			g.publishes(t, 2, g.clock.Now(), both...)
			g.approveRules(g.proposeTakingBack("guizhou@2"))
		}, 72},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			other := g.otherCarrier()
			g.publishes(t, 1, g.clock.Now(), orangeContacts...)
			exchange(g, other)
			g.later(time.Hour)
			g.approveRules(g.proposeTakingBack("guizhou@1"))
			c.there(other)
			exchange(g, other)
			g.later(2 * time.Hour)
			for i, side := range []*gate{g, other} {
				side.imposes(fmt.Sprint("list ", i), "", somebody(i+1))
				exchange(g, other)
				g.colours("red", somebody(i+1))
				var shown struct {
					Sets []struct {
						Active bool
						Rules  struct{ Validity struct{ Hours int } } `json:"rule_set"`
					} `json:"rule_sets"`
				}
				side.getAs(rulesMaker, "/v1/rule-sets", &shown)
				if last := shown.Sets[len(shown.Sets)-1]; !last.Active || last.Rules.Validity.Hours != c.valid {
					t.Errorf("the last rules are %+v, want %d hours in force", last, c.valid)
				}
			}
			g.publishes(t, 9, g.clock.Now(), orangeContacts...) // with open eyes
			g.imposes("anew", "", somebody(3))
			g.colours("orange", somebody(3))
		})
	}
}

func TestWhatRulesGaveBeforeTheyMetATakingBackIsPutRight(t *testing.T) {
	g, byRule, listed := newGate(t), somebody(1), somebody(2)
	other := g.otherCarrier()
	g.publishes(t, 1, g.clock.Now(), orangeContacts...)
	exchange(g, other)
	other.approveRules(other.proposeTakingBack("guizhou@1"))
	g.publishes(t, 2, g.clock.Now(), slices.Concat(orangeContacts, twoDaysValid)...)
	g.told(ruleService, "/v1/restrictions", taken, contactJSON(byRule, citingRules), 2)
	list, single := g.sent("waits", "", listed), g.propose("/v1/restrictions", contactJSON(somebody(3), ""))
	draft := g.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, 3, g.clock.Now().Add(time.Hour), orangeContacts...))
	exchange(g, other)
	g.later(time.Minute)
	g.told(ruleService, "/v1/restrictions", taken, contactJSON(byRule, citingRules), 2)
	g.told(ruleService, "/v1/restrictions", `"duplicate":1`, contactJSON(byRule, citingRules), 2)
	g.approveAsShown(list)
	g.colours("red", byRule, listed)
	g.approves(single, "proposal_outdated")
	if _, answer := g.decide(rulesApprover, draft, false); !strings.Contains(answer, "proposal_outdated") {
		t.Errorf("a draft of the mistake: %s", answer)
	}
}
