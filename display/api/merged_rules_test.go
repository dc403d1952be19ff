package api

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var ruleStories = flag.Uint64("rule-stories", 30, "how many stories of rules across a cut")

// ruleChanges are the text before a value, and the value.
var ruleChanges = map[byte][2]string{
	'O': {contactLevel, `"orange"`}, 'Y': {contactLevel, `"yellow"`}, 'R': {contactLevel, `"red"`},
	'V': {`"counted_from":`, `"reported"`}, 'W': {`"counted_from":`, `"sampled"`},
	'F': {`"fresh_seconds":`, "600"}, 'G': {`"fresh_seconds":`, "900"},
}

const contactLevel = `"close_contact":{"hours":504,"level":`

// Goal: after a cut each value is that of its last change which neither carrier took back.
// Method: carriers a and b publish one of ruleChanges or a shortening (S), take back from the top (T) and meet (x).
// A change with + is scheduled for the next w, and ends the interim changes that knew of it.
func TestRulesAgreeWithWhatEachCarrierDecided(t *testing.T) {
	stories := []string{"aS aV x bO aT aT", "aF x bO bV bT bT aT", "aS aF x bV bT aT bT", "aO x bS aV aT aT", "aV x bO aT x bT aF", "aV x bO aT x aF bT",
		"aO bV", "aO bV aF", "aO bV aF aT x aT aT", "aO bV x aF bT", "aO bV aF x aT", "aY bO bF", "aY bY bR bF", "aY bF x aR bV", "aY bF x aR bT",
		"bO bY aS x aF aT bT x aT aT", "aF+ aY w aO x aT bV", "aF+ x aY w bV", "aF+ aY w x aT bV"}
	for seed := range *ruleStories {
		r, story := rand.New(rand.NewPCG(seed, 1)), ""
		planned := r.IntN(10)
		begins := planned + r.IntN(4)
		for i := range 4 + r.IntN(9) {
			if i == planned {
				story += fmt.Sprintf("a%c+ ", "OYVF"[r.IntN(4)])
			}
			if i == begins {
				story += "w "
			}
			if r.IntN(5) == 0 {
				story += "x "
			}
			story += fmt.Sprintf("%c%c ", "ab"[r.IntN(2)], "OYRVWFSTTTT"[r.IntN(11)])
		}
		stories = append(stories, story)
	}
	for _, story := range stories {
		t.Run(story, func(t *testing.T) { playRules(t, strings.Fields(story)) })
	}
}

func playRules(t *testing.T, steps []string) {
	g, contact := newGate(t), somebody(1)
	sides, stacks := map[byte]*gate{'a': g, 'b': g.otherCarrier()}, map[byte][]int{}
	var standing []int // steps, as in stacks
	g.restrict(contact, "")
	planned, knows, interim := -1, map[byte]bool{}, map[int]bool{}
	for i, step := range append(steps, "w") {
		if g.later(20 * time.Minute); step == "w" {
			if g.later(wholeDay); knows['a'] {
				standing = append(standing, planned)
			}
			for side := range knows {
				stacks[side] = append(stacks[side], planned)
			}
			clear(knows)
			continue
		} else if step == "x" {
			if exchange(g, sides['b']); knows['a'] {
				knows['b'] = true
			}
			stacks['a'], stacks['b'] = slices.Clone(standing), slices.Clone(standing)
			continue
		}
		side, stack := sides[step[0]], stacks[step[0]]
		ref, draft := side.draftOfRules()
		next := draft
		switch change, top := ruleChanges[step[1]], len(stack)-1; {
		case step[1] == 'S':
			next = strings.Replace(draft, `"unproven":`, `"shorten":{"close_contact":0},"unproven":`, 1)
		case step[1] != 'T':
			next = regexp.MustCompile(regexp.QuoteMeta(change[0])+`[^,}]+`).ReplaceAllLiteralString(draft, change[0]+change[1])
		case top >= 0 && (!knows[step[0]] || interim[stack[top]] && steps[stack[top]][1] != steps[planned][1]): // else it might call the scheduled change off
			side.approveRules(side.proposeTakingBack(ref))
			stacks[step[0]], standing = stack[:top], slices.DeleteFunc(standing, func(s int) bool { return s == stack[top] })
		}
		if strings.HasSuffix(step, "+") && next != draft {
			next = regexp.MustCompile(`,"effective_from":"[^"]*"`).ReplaceAllLiteralString(next, g.cell("effective_from", wholeDay))
			side.approveRules(side.proposeAs(rulesMaker, "/v1/rule-sets", next))
			planned, knows['a'] = i, true
		} else if next != draft {
			interim[i] = knows[step[0]] && step[1] != 'S'
			side.approveRules(side.proposeAs(rulesMaker, "/v1/rule-sets", next))
			stacks[step[0]], standing = append(stack, i), append(standing, i)
		}
	}
	exchange(g, sides['b'])
	g.later(time.Hour)
	changes, want := "RWG", map[string]string{} // as built in
	for _, i := range standing {
		if !interim[i] || !slices.Contains(standing, planned) {
			changes += steps[i][1:2]
		}
	}
	for _, c := range []byte(changes) {
		want[ruleChanges[c][0]] = ruleChanges[c][1]
	}
	_, rules := g.draftOfRules()
	for field, value := range want {
		if !strings.Contains(rules, field+value) {
			t.Errorf("%s is not %s", field, value)
		}
	}
	g.colours(map[bool]string{true: "green", false: "red"}[strings.Contains(changes, "S")], contact)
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

// Goal: a carrier's decisions about its rule set reach none of the other's with that version and start.
func TestRulesOutlastWhatBecomesOfTheirTwin(t *testing.T) {
	for _, wait := range []time.Duration{0, 2 * time.Hour} {
		g, p := newGate(t), somebody(1)
		other, start := g.otherCarrier(), g.clock.Now().Add(time.Hour)
		g.publishes(t, 1, start, twoDaysValid...)
		other.publishes(t, 1, start, orangeContacts...)
		g.later(wait)
		g.approveRules(g.proposeTakingBack("guizhou@1"))
		exchange(g, other)
		g.later(2 * time.Hour)
		g.imposes("list", "", p)
		g.colours("orange", p)
		if _, rules := g.draftOfRules(); !strings.Contains(rules, `"sampled","hours":72`) {
			t.Errorf("after %s the mistake has returned", wait)
		}
	}
}

func TestScheduledRulesLoseAnInterimMistakeThatTheyKept(t *testing.T) {
	g, p := newGate(t), somebody(1)
	other, now := g.otherCarrier(), g.clock.Now()
	g.publishes(t, 1, now.Add(wholeDay), twoDaysValid...)
	g.publishes(t, 2, now, orangeContacts...)
	exchange(g, other)
	g.later(time.Hour)
	other.publishes(t, 3, now.Add(2*wholeDay), slices.Concat(twoDaysValid, orangeContacts)...)
	g.approveRules(g.proposeTakingBack("guizhou@2"))
	exchange(g, other)
	g.later(3 * wholeDay)
	g.imposes("list", "", p)
	g.colours("red", p)
}

// Goal: values that are invalid together cost no other change.
func TestRulesThatDoNotFitKeepTheirOtherChanges(t *testing.T) {
	data := func(fresh, trusted int) []string {
		return []string{`"fresh_seconds":900,"trusted_seconds":86400`, fmt.Sprintf(`"fresh_seconds":%d,"trusted_seconds":%d`, fresh, trusted)}
	}
	for name, play := range map[string]func(g, other *gate){
		"gained": func(g, other *gate) {
			g.publishes(t, 1, g.clock.Now(), append(data(3000, 86400), orangeContacts...)...)
			other.publishes(t, 1, g.clock.Now().Add(time.Hour), data(900, 2000)...)
		},
		"resting on a mistake": func(g, other *gate) {
			g.publishes(t, 1, g.clock.Now(), data(900, 90000)...)
			exchange(g, other)
			g.later(time.Hour)
			g.approveRules(g.proposeTakingBack("guizhou@1"))
			other.publishes(t, 2, g.clock.Now().Add(time.Hour), append(data(88000, 90000), orangeContacts...)...)
		},
	} {
		g, p := newGate(t), somebody(1)
		other := g.otherCarrier()
		play(g, other)
		exchange(g, other)
		g.later(2 * time.Hour)
		if _, rules := g.draftOfRules(); !strings.Contains(rules, `"fresh_seconds":900,`) {
			t.Errorf("%s: fresh_seconds has changed", name)
		}
		g.imposes("list", "", p)
		g.colours("orange", p)
	}
}
