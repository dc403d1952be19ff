package demo

import (
	"context"
	"encoding/json"

	"qianma/cluster/access"
	"qianma/internal/api/displayapi"
)

var rulesPart = part{
	name:    "rules",
	summary: "the built-in ones, with an office to ring and an order for close contacts",
	send:    sendRules,
	links: func(*week) []link {
		return []link{{title: "operator", hint: "as " + operator.Principal + ": rules and accounts", chinese: "规则和账号", page: "/office", as: operator}}
	},
}

var operator, secondOperator = caller("demo-operator-1", access.Operator, ""), caller("demo-operator-2", access.Operator, "")

func sendRules(ctx context.Context, s *session) error {
	first, second := operator, secondOperator
	held, err := displayapi.ShowRuleSets(displayapi.ShowRuleSetsParams{}).Do(ctx, s.as(first).Client)
	if err != nil {
		return err
	}
	if len(held.RuleSets) != 1 { // beside the built-in ones: these are published already
		return nil
	}
	type object = map[string]any
	var rules object
	if err := json.Unmarshal(held.RuleSets[0].RuleSet, &rules); err != nil {
		return err
	}
	rules["name"], rules["version"], rules["effective_from"] = provinceName, 1, s.end
	rules["offices"] = object{guiyang: object{"name": object{"zh": "市疾控中心" + invented, "en": "City CDC (invented)"}, "telephone": phone(9_000_000)}}
	rules["measures"] = object{
		"close_contact": object{"order": object{"zh": "居家隔离，每天单人单管检测", "en": "stay at home, and have a single test every day"}},
		"spacetime":     object{"order": object{"zh": "做好健康监测", "en": "monitor your health"}, "hours_apart": 24},
	}
	rules["trips"] = object{"from_high": object{"zh": "居家健康监测三天，三天两检", "en": "stay at home for three days, with two tests"}}
	body := displayapi.PublishRuleSetRequest{Source: guizhou, At: timestamp(s.end), Approver: second.Principal}
	if body.RuleSet, err = json.Marshal(rules); err != nil {
		return err
	}
	return s.decide(ctx, first, second, displayapi.PublishRuleSet(body))
}
