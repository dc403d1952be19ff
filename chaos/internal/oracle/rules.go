package oracle

import (
	"cmp"
	"time"
)

// Level is a risk level.
type Level int

// The risk levels, from the mildest.
const (
	Green Level = iota
	Yellow
	Orange
	Red
	Purple
)

// Levels are their names.
var Levels = []string{"green", "yellow", "orange", "red", "purple"}

func (l Level) String() string { return Levels[l] }

// Rule is what a reason gives.
type Rule struct {
	Level Level
	Hours int
}

// builtin is the table of docs/codes.md, as far as histories use it.
var builtin = map[string]Rule{
	"confirmed": {Purple, 28 * 24}, "close_contact": {Red, 21 * 24}, "secondary_contact": {Red, 7 * 24},
	"control_zone": {Orange, 14 * 24}, "spacetime": {Yellow, 14 * 24}, "missed_test": {Yellow, 5 * 24},
	"positive": {Red, 14 * 24}, "pool_positive": {Orange, 14 * 24}, "conflict": {Orange, 14 * 24}, "inconclusive": {Yellow, 3 * 24},
	"symptoms": {Yellow, 3 * 24}, "contact": {Yellow, 7 * 24},
}

// RuleSet is the built-in rules with some changes.
type RuleSet struct {
	Changes map[string]Rule
	Shorten map[string]int // hours after which earlier restrictions for a reason end
	Delay   int            // hours until it begins
}

type ruleSet struct {
	RuleSet
	begins               time.Time
	published, takenBack event
}

func (m *Model) published(s *ruleSet) bool { return m.knows(s.published) && !m.knows(s.takenBack) }

func (m *Model) begun(s *ruleSet) bool { return m.published(s) && !m.now.Before(s.begins) }

// RulesInForce is the step that proposed them; 0: the built-in ones.
func (m *Model) RulesInForce() (newest int) {
	for n, s := range m.ruleSets {
		if m.begun(s) && (newest == 0 || s.begins.After(m.ruleSets[newest].begins)) {
			newest = n
		}
	}
	return newest
}

// RuleFor is what the rules in force give a reason.
func (m *Model) RuleFor(reason string) Rule { return m.rule(reason) }

func (m *Model) rule(reason string) Rule {
	if s := m.ruleSets[m.RulesInForce()]; s != nil {
		return cmp.Or(s.Changes[reason], builtin[reason])
	}
	return builtin[reason]
}

// Publish proposes a rule set.
func (m *Model) Publish(by Hand, rules RuleSet) Answer {
	s, n := &ruleSet{RuleSet: rules, begins: m.now.Add(hours(rules.Delay))}, m.step
	overtaken := func() bool {
		in := m.ruleSets[m.RulesInForce()]
		return in != nil && in.begins.After(s.begins)
	}
	return m.changeRules(by, overtaken, func() {
		m.record(&s.published)
		m.ruleSets[n] = s
	})
}

// TakeBack proposes that a rule set was a mistake.
func (m *Model) TakeBack(by Hand, n int) Answer {
	s := m.ruleSets[n]
	if s == nil || !m.published(s) {
		return Unspecified
	}
	if m.begun(s) && m.RulesInForce() != n {
		return Refused // another has followed it
	}
	return m.changeRules(by, nil, func() { m.record(&s.takenBack) })
}

func (m *Model) changeRules(by Hand, outdated func() bool, change func()) Answer {
	if by.Is("operator", Province) && (m.pending("rules") || m.contested("rules")) {
		return Unspecified
	}
	return m.propose(by, "operator", proposal{offices: []Office{Province}, subject: "rules", outdated: outdated, commit: func() Answer {
		change()
		return Done
	}})
}

// RuleSets are all that were published.
func (m *Model) RuleSets() (out []Matter) {
	for n, s := range m.ruleSets {
		out = append(out, Matter{N: n, Office: Province, Current: m.published(s) && (!m.begun(s) || m.RulesInForce() == n)})
	}
	return sorted(out)
}
