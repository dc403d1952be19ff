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

// Goal: after a cut no change is in force that either carrier took back, and no shortening is lost that neither did.
// Method: carriers a and b publish one change at a time (O, V, F, S), take back from the top (T) and meet (x).
func TestRulesAgreeWithWhatEachCarrierDecided(t *testing.T) {
	stories := []string{"aS aV x bO aT aT", "aF x bO bV bT bT aT", "aS aF x bV bT aT bT", "aO x bS aV aT aT", "aV x bO aT x bT aF", "aV x bO aT x aF bT"}
	for seed := range *ruleStories {
		r := rand.New(rand.NewPCG(seed, 1))
		changes, story := r.Perm(4), ""
		for step := -r.IntN(3); step < 7; step++ {
			side := "ab"[r.IntN(2)*min(1, max(0, step))]
			switch {
			case step == 0:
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
			stacks['a'] += strings.Trim(stacks['b'], gone+stacks['a'])
			stacks['b'] = stacks['a']
			continue
		}
		side, stack := sides[step[0]], stacks[step[0]]
		ref, draft := side.draftOfRules()
		if change, ok := changes[step[1]]; ok {
			if !strings.Contains(draft, change[0]) {
				t.Fatalf("the rules have no %s", change[0])
			}
			side.approveRules(side.proposeAs(rulesMaker, "/v1/rule-sets", strings.Replace(draft, change[0], change[1], 1)))
			stacks[step[0]] += step[1:]
		} else if top := len(stack) - 1; top >= 0 {
			side.approveRules(side.proposeTakingBack(ref))
			stacks[step[0]], gone = stack[:top], gone+stack[top:]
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
