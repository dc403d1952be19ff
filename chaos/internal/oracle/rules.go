package oracle

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Level is a risk level.
type Level int

// The risk levels, from lowest to highest.
const (
	Green Level = iota
	Yellow
	Orange
	Red
	Purple
)

// Levels holds the names of the risk levels.
var Levels = []string{"green", "yellow", "orange", "red", "purple"}

func (l Level) String() string { return Levels[l] }

// Rule is the level and the term of a reason.
type Rule struct {
	Level Level
	Hours int
}

// builtin is the table of docs/office/colours.md, as far as histories use it.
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
	published, retracted event
}

// rule returns a rule set's rule for a reason. A nil rule set stands for the built-in rules.
func (s *ruleSet) rule(reason string) Rule {
	if s == nil {
		return builtin[reason]
	}
	return cmp.Or(s.Changes[reason], builtin[reason])
}

// carries reports whether s shares a level, a term or a shortening in which mistake differs from restored.
func (s *ruleSet) carries(mistake, restored *ruleSet) bool {
	for reason := range builtin {
		is, wrong, right := s.rule(reason), mistake.rule(reason), restored.rule(reason)
		cut, shortens := s.Shorten[reason]
		wrongCut, shortened := mistake.Shorten[reason]
		hasWrongLevel := is.Level == wrong.Level && is.Level != right.Level
		hasWrongTerm := is.Hours == wrong.Hours && is.Hours != right.Hours
		hasWrongShortening := shortens && shortened && cut == wrongCut
		if hasWrongLevel || hasWrongTerm || hasWrongShortening {
			return true
		}
	}
	return false
}

// revert is a proposal to revert a rule set, with all rule sets that it cancels.
type revert struct {
	*proposal
	mistakes map[*ruleSet]*ruleSet // the rules that preceded each; nil: the built-in rules
}

func (m *Model) published(s *ruleSet) bool { return m.knows(s.published) && !m.knows(s.retracted) }

func (m *Model) begun(s *ruleSet) bool { return m.published(s) && !m.now.Before(s.begins) }

// RulesInForce returns the step that proposed the rules in force, or 0 for the built-in rules.
func (m *Model) RulesInForce() (newest int) {
	for n, s := range m.ruleSets {
		if m.begun(s) && (newest == 0 || s.begins.After(m.ruleSets[newest].begins)) {
			newest = n
		}
	}
	return newest
}

// RuleFor returns the rule in force for a reason.
func (m *Model) RuleFor(reason string) Rule { return m.rule(reason) }

func (m *Model) rule(reason string) Rule { return m.ruleSets[m.RulesInForce()].rule(reason) }

// rulesAt returns the rule set in force at a time, among the sets that counts accepts. nil means the built-in rules.
func (m *Model) rulesAt(at time.Time, counts func(*ruleSet) bool) (in *ruleSet) {
	for _, s := range m.ruleSets {
		if m.knows(s.published) && !m.first(s.published).After(at) && !s.begins.After(at) && counts(s) && (in == nil || s.begins.After(in.begins)) {
			in = s
		}
	}
	return in
}

// usesRevertedRule reports whether a pending row has a level or a term that comes only from a reverted rule set: neither the
// preceding rules nor the current rules give it, and the row's event does not have it already.
func (m *Model) usesRevertedRule(r *row, sent time.Time) bool {
	wrong := m.rulesAt(sent, func(s *ruleSet) bool { return m.published(s) || m.first(s.retracted).After(sent) }).rule(r.Reason)
	before, today := m.rulesAt(sent, m.published).rule(r.Reason), m.rule(r.Reason)
	level := r.Level == wrong.Level && wrong.Level != before.Level && wrong.Level != today.Level
	if r.Level > wrong.Level {
		level = r.Level < min(before.Level, today.Level)
	}
	term := r.until.Equal(r.from.Add(hours(wrong.Hours))) || r.Contact != 0 && r.until.Equal(m.EndOfDay(r.Contact).Add(hours(wrong.Hours)))
	term = term && wrong.Hours != before.Hours && wrong.Hours != today.Hours
	for _, e := range m.rows {
		if e.Reason == r.Reason && e.from.Equal(r.from) && slices.Contains(m.documents(r.person), e.person) && m.newest(e) {
			level, term = level && e.Level != r.Level, term && !e.until.Equal(r.until)
		}
	}
	return level || term
}

// Publish proposes a rule set.
func (m *Model) Publish(by Caller, rules RuleSet) Answer {
	s, n, made := &ruleSet{RuleSet: rules, begins: m.now.Add(hours(rules.Delay))}, m.step, m.now
	if by.Is("operator", Province) && (m.pending("rules") || m.contested("rules")) {
		return Unspecified
	}
	since := func() []revert {
		return where(m.reverts, func(t revert) bool {
			return t.at.After(made) && (m.waits(t.proposal) || m.knows(t.ended) && !m.knows(t.stopped))
		})
	}
	outdated := func() bool {
		for _, t := range since() {
			for mistake, restored := range t.mistakes {
				if s.carries(mistake, restored) {
					return true
				}
			}
		}
		in := m.ruleSets[m.RulesInForce()]
		return in != nil && in.begins.After(s.begins)
	}
	return m.propose(by, "operator", proposal{offices: []Office{Province}, subject: "rules", outdated: outdated, commit: func() Answer {
		if slices.ContainsFunc(since(), func(t revert) bool { return m.waits(t.proposal) || !s.begins.After(t.at) }) {
			return Unspecified // which of the two holds
		}
		m.record(&s.published)
		m.ruleSets[n] = s
		return Done
	}})
}

// TakeBack proposes to revert a rule set, and to cancel the later rule sets that would bring one of its changes back.
func (m *Model) TakeBack(by Caller, n int) Answer {
	s := m.ruleSets[n]
	if s == nil || !m.published(s) {
		return Unspecified
	}
	if m.begun(s) && m.RulesInForce() != n {
		return Refused // another rule set has followed it
	}
	if by.Is("operator", Province) && (slices.ContainsFunc(m.reverts, func(t revert) bool { return m.waits(t.proposal) }) || m.contested("rules")) {
		return Unspecified
	}
	mistakes := map[*ruleSet]*ruleSet{}
	var last *ruleSet
	for _, o := range slices.SortedFunc(maps.Values(m.ruleSets), func(a, b *ruleSet) int { return a.begins.Compare(b.begins) }) {
		switch {
		case !m.published(o):
		case o == s, o.begins.After(s.begins) && o.carries(s, mistakes[s]):
			mistakes[o] = last
		default:
			last = o
		}
	}
	answer := m.propose(by, "operator", proposal{offices: []Office{Province}, subject: "rules", commit: func() Answer {
		for o := range mistakes {
			m.record(&o.retracted)
		}
		return Done
	}})
	if answer == Waits {
		m.reverts = append(m.reverts, revert{m.proposals[m.step], mistakes})
	}
	return answer
}

// RuleSets returns all rule sets that were published.
func (m *Model) RuleSets() (out []Target) {
	for n, s := range m.ruleSets {
		out = append(out, Target{N: n, Office: Province, Current: m.published(s) && (!m.begun(s) || m.RulesInForce() == n)})
	}
	return sorted(out)
}
