package api

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

var ruleStories = flag.Uint64("rule-stories", 30, "how many stories of rules across a cut")

// Goal: after a cut no change is in force that either carrier took back, and none is lost that neither did.
// Method: carriers a and b publish one change at a time (O, V, F, S), take back from the top (T) and meet (x).
func TestRulesAgreeWithWhatEachCarrierDecided(t *testing.T) {
	stories := []string{"aS aV x bO aT aT", "aF x bO bV bT bT aT", "aS aF x bV bT aT bT", "aO x bS aV aT aT", "aV x bO aT x bT aF", "aV x bO aT x aF bT",
		"aO bV", "aO bV aF", "aO bV aF aT x aT aT", "aO bV x aF bT", "aO bV aF x aT"}
	for seed := range *ruleStories {
		r := rand.New(rand.NewPCG(seed, 1))
		changes, story := r.Perm(4), ""
		for step := -r.IntN(3); step < 7; step++ {
			side := "ab"[r.IntN(2)*min(1, max(0, step))]
			switch {
			case step == 0 || step > 2 && r.IntN(5) == 0:
				story += "x "
			case step < 0 || len(changes) > 0 && r.IntN(5) < 2:
				story, changes = story+fmt.Sprintf("%c%c ", side, "OVFS"[changes[0]]), changes[1:]
			default:
				story += string(side) + "T "
			}
		}
		stories = append(stories, story)
	}
	for _, story := range stories {
		t.Run(story, func(t *testing.T) { playRules(t, story) })
	}
}

func playRules(t *testing.T, story string) {
	g, contact := newGate(t), somebody(1)
	sides, stacks, gone := map[byte]*gate{'a': g, 'b': g.otherCarrier()}, map[byte]string{}, ""
	standing := ""
	g.restrict(contact, "")
	changes := map[byte][2]string{
		'O': {`"close_contact":{"hours":504,"level":"red"`, `"close_contact":{"hours":504,"level":"orange"`},
		'V': {`"counted_from":"sampled"`, `"counted_from":"reported"`},
		'F': {`"fresh_seconds":900`, `"fresh_seconds":600`},
		'S': {`"unproven":`, `"shorten":{"close_contact":0},"unproven":`},
	}
	for step := range strings.FieldsSeq(story) {
		if g.later(20 * time.Minute); step == "x" {
			exchange(g, sides['b'])
			stacks['a'], stacks['b'] = standing, standing
			continue
		}
		side, stack := sides[step[0]], stacks[step[0]]
		ref, draft := side.draftOfRules()
		if change, ok := changes[step[1]]; ok {
			if !strings.Contains(draft, change[0]) {
				t.Fatalf("the rules have no %s", change[0])
			}
			side.approveRules(side.proposeAs(rulesMaker, "/v1/rule-sets", strings.Replace(draft, change[0], change[1], 1)))
			stacks[step[0]], standing = stack+step[1:], standing+step[1:]
		} else if top := len(stack) - 1; top >= 0 {
			side.approveRules(side.proposeTakingBack(ref))
			stacks[step[0]], gone, standing = stack[:top], gone+stack[top:], strings.ReplaceAll(standing, stack[top:], "")
		}
	}
	exchange(g, sides['b'])
	g.later(time.Hour)
	_, rules := g.draftOfRules()
	for _, change := range []byte(gone) {
		if strings.Contains(rules, changes[change][1]) {
			t.Errorf("%c has returned", change)
		}
	}
	for _, change := range []byte(standing) {
		if change != 'S' && !strings.Contains(rules, changes[change][1]) {
			t.Errorf("%c is lost", change)
		}
	}
	shortened := strings.Contains(story, "S") && !strings.Contains(gone, "S")
	g.colours(map[bool]string{true: "green", false: "red"}[shortened], contact)
}

// draftOfRules names the rules in force, and is a request that publishes them again.
func (g *gate) draftOfRules() (ref, request string) {
	var shown struct {
		Sets []struct {
			Ref    string
			Active bool
			Rules  map[string]any `json:"rule_set"`
		} `json:"rule_sets"`
	}
	g.getAs(rulesMaker, "/v1/rule-sets", &shown)
	for _, s := range shown.Sets {
		if s.Active {
			delete(s.Rules, "takes_back")
			delete(s.Rules, "shorten")
			s.Rules["version"], s.Rules["effective_from"] = len(shown.Sets), g.clock.Now()
			raw, _ := json.Marshal(map[string]any{"rule_set": s.Rules})
			ref, request = s.Ref, string(raw)
		}
	}
	return ref, request
}

func TestRulesWithOneStartStayTakenBack(t *testing.T) {
	g, p := newGate(t), somebody(1)
	start := g.clock.Now()
	g.publishes(t, 1, start, orangeContacts...)
	g.later(time.Hour)
	g.publishes(t, 2, start, twoDaysValid...)
	for _, ref := range []string{"guizhou@2", "guizhou@3"} {
		g.later(time.Hour)
		g.approveRules(g.proposeTakingBack(ref))
	}
	g.answers(rulesMaker, takeBackPath, `{"rule_set":"guizhou@4"}`, "no earlier rules")
	g.imposes("list", "", p)
	g.colours("red", p)
}

// Goal: two rule sets for one midnight both count, although only one of them begins.
func TestRulesWithOneStartAreMerged(t *testing.T) {
	for _, versions := range [][2]int{{1, 1}, {1, 2}, {2, 1}} {
		g, before, after := newGate(t), somebody(1), somebody(2)
		other, start := g.otherCarrier(), g.clock.Now().Add(time.Hour)
		g.restrict(before, "")
		g.publishes(t, versions[0], start, contactsAreFree...)
		other.publishes(t, versions[1], start, orangeContacts...)
		exchange(g, other)
		g.later(2 * time.Hour)
		g.imposes("list", "", after)
		g.colours("green", before)
		g.colours("orange", after)
	}
}

// Goal: without a cut nothing is merged, since the approver would sign something else than what applies.
func TestRulesThatWaitedSideBySideAreNotMerged(t *testing.T) {
	for i := range 2 {
		g := newGate(t)
		var ids []string
		for n, change := range [][]string{orangeContacts, twoDaysValid} {
			ids = append(ids, g.proposeAs(rulesMaker, "/v1/rule-sets", rulesDraft(t, n+1, g.clock.Now().Add(time.Duration(n+1)*time.Hour), change...)))
		}
		g.approveRules(ids[i])
		g.answers(rulesApprover, "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, ids[1-i]), "proposal_outdated")
	}
}
