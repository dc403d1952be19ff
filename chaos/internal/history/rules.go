package history

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/chaos/internal/oracle"
	"qianma/cluster/catalog"
)

// rules holds a history's knowledge of the province's rule sets.
type rules struct {
	name    string
	builtin json.RawMessage
	first   int // the version in force when the history began
}

// version returns the version of the rule set that a step proposed. It leaves gaps for the versions that the province
// publishes when a rule set is reverted.
func (r rules) version(step int) int { return r.first + 100*step }

type published struct {
	Ref      string
	Active   bool
	Document json.RawMessage `json:"rule_set"`
}

func (c *client) ruleSets() []published {
	var all struct {
		RuleSets []published `json:"rule_sets"`
	}
	c.lookUp("/v1/rule-sets", &all)
	return all.RuleSets
}

// ref names the rule set of a step. A rule set that is back in force after a revert has a new version.
func (c *client) ref(step int) string {
	for _, s := range c.ruleSets() {
		if s.Active && step == c.model.RulesInForce() {
			return s.Ref
		}
	}
	return fmt.Sprint(c.rules.name, "@", c.rules.version(step))
}

// resetRules reads the built-in rules, and publishes them again if other rule sets have followed them.
func (c *client) resetRules() {
	for _, s := range c.ruleSets() {
		name, number, _ := strings.Cut(s.Ref, "@")
		if version, _ := strconv.Atoi(number); version == 0 {
			c.rules.name, c.rules.builtin = name, s.Document
		} else {
			c.rules.first = max(c.rules.first, version+1)
		}
	}
	if c.err == nil && c.rules.builtin == nil {
		c.err = errors.New("GET /v1/rule-sets lacks the built-in rules")
	}
	if c.rules.first > 0 {
		proposed := c.must(c.send(callers["operator-1"], catalog.Display, "/v1/rule-sets", c.ruleSet(0, oracle.RuleSet{})))
		c.must(c.send(callers["operator-2"], catalog.Display, "/v1/approvals", object{"proposal": proposed.proposal()}))
	}
}

// ruleSet returns the body of the request that publishes a rule set.
func (c *client) ruleSet(step int, s oracle.RuleSet) object {
	document := object{}
	reply{text: c.rules.builtin}.into(c, &document)
	document["version"] = c.rules.version(step)
	document["effective_from"] = c.province.Now().Add(time.Duration(s.Delay) * time.Hour)
	for reason, rule := range s.Changes {
		sectionOf(document, reason)[reason] = object{"level": rule.Level.String(), "hours": rule.Hours}
	}
	if s.Shorten != nil {
		document["shorten"] = s.Shorten
	}
	return object{"rule_set": document}
}

// sectionOf is the part of a rule set that has the rule for a reason.
func sectionOf(document object, reason string) object {
	if restrictions, _ := document["restrictions"].(object); restrictions[reason] != nil {
		return restrictions
	}
	return document
}

// ruleReasons lists the reasons whose rules histories change.
var ruleReasons = []any{"close_contact", "close_contact", "missed_test", "positive", "pool_positive", "symptoms", "contact"}

// compareRules checks the rules in force at a carrier against the model's. Colours alone would reveal wrong rules only
// while a person has a reason in which the rules differ.
func (c *client) compareRules(carrier int) error {
	r, err := c.request(carrier, clerk, catalog.Display, "/v1/rule-sets", nil)
	var all struct {
		RuleSets []published `json:"rule_sets"`
	}
	if err != nil || json.Unmarshal(r.text, &all) != nil {
		return cmp.Or(err, fmt.Errorf("there are no rule sets: %s", r.text))
	}
	var document object
	at := slices.IndexFunc(all.RuleSets, func(s published) bool { return s.Active })
	if at < 0 || json.Unmarshal(all.RuleSets[at].Document, &document) != nil {
		return fmt.Errorf("no rule set is in force at %s", Carriers[carrier])
	}
	for _, name := range ruleReasons {
		reason := name.(string)
		got, _ := sectionOf(document, reason)[reason].(object)
		if want := c.model.RuleFor(reason); got["level"] != want.Level.String() || got["hours"] != float64(want.Hours) {
			return fmt.Errorf("%s is in force at %s, and gives %s %v for %v h\n  the model has %s for %d h", all.RuleSets[at].Ref, Carriers[carrier], reason, got["level"], got["hours"], want.Level, want.Hours)
		}
	}
	return nil
}

func (a Args) ruleSet() oracle.RuleSet {
	s := oracle.RuleSet{Delay: a.number("delay"), Changes: map[string]oracle.Rule{a["reason"]: {Level: levelOf(a["level"]), Hours: a.number("hours")}}}
	if a["shorten"] != "" {
		s.Shorten = map[string]int{"close_contact": a.number("shorten")}
	}
	return s
}

var ruleVerbs = []verb{{
	name: "publish", weight: 2, needs: "reason level hours",
	draw: func(d *generator, a Args) string {
		d.sometimes(1, a, "reason", ruleReasons...)
		d.sometimes(1, a, "level", oracle.Orange, oracle.Red, oracle.Purple)
		d.sometimes(1, a, "hours", 48, 120, 480)
		d.sometimes(3, a, "shorten", 0, 48)
		d.sometimes(2, a, "delay", 72, 168)
		return d.caller("operator", oracle.Province)
	},
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer { return m.Publish(by, a.ruleSet()) },
	send:  func(c *client, a Args) reply { return c.display("/v1/rule-sets", c.ruleSet(c.step.N, a.ruleSet())) },
}, {
	name: "take-back", weight: 3, needs: "rules",
	draw: onTarget("rules", (*oracle.Model).RuleSets, func(d *generator, _ Args, s oracle.Target) string { return d.caller("operator", s.Office) }),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.TakeBack(by, a.number("rules"))
	},
	send: func(c *client, a Args) reply {
		return c.display("/v1/rule-sets/withdrawal", object{"rule_set": c.ref(a.number("rules"))})
	},
}}
