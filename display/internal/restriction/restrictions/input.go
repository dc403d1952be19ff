package restrictions

import (
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Input is a row of POST /v1/restrictions. Level and end may be left
// out: then they are what the rule set in force says for the reason.
type Input struct {
	rest.Who
	Level       string    `json:"level"`
	Reason      string    `json:"reason"`
	Evidence    string    `json:"evidence"`
	Rule        string    `json:"rule"`
	RuleVersion uint32    `json:"rule_version"`
	Operator    string    `json:"operator"`
	Approver    string    `json:"approver"`
	Source      string    `json:"source"`
	Scope       string    `json:"scope"`
	From        web.Time  `json:"from"`
	Until       web.Time  `json:"until"`
	At          web.Time  `json:"at"`
	Reference   string    `json:"reference"`
	EndsWith    *endsWith `json:"ends_with"`
}

// endsWith is the test condition that ends a restriction early.
type endsWith struct {
	Negatives  uint32   `json:"negatives"`
	After      web.Time `json:"after"`
	HoursApart uint32   `json:"hours_apart"`
	Pools      bool     `json:"pools"`
}

// EndWith makes the restriction end after the given number of negative tests, pooled or single.
func (in *Input) EndWith(negatives, hoursApart uint32) {
	in.EndsWith = &endsWith{Negatives: negatives, HoursApart: hoursApart, Pools: true}
}

// Limits on the test condition in endsWith.
const (
	maxNegatives  = 10
	maxHoursApart = 14 * 24
)

// Parse validates an input, and returns its restriction. An omitted level or end comes from the cited
// rule set, or else from the current rule set.
func Parse(snap *office.Snapshot, in *Input) (f *displaypb.Restricted, person identity.Person, flags identity.Flags, bad *problem.Problem) {
	if person, flags, bad = snap.Office.Identify(&in.Who); bad != nil {
		return nil, person, 0, bad
	}
	if bad = snap.CheckSynthetic(person, in.Document, in.Source, in.Scope); bad != nil {
		return nil, person, 0, bad
	}
	cause, ok := displaypb.ParseCause(in.Reason)
	if !ok {
		return nil, person, 0, rest.Explain(rules.CodeCause)
	}
	f = &displaypb.Restricted{
		Person: displaypb.Person(person), Cause: cause, Evidence: in.Evidence, Rule: in.Rule, RuleVersion: in.RuleVersion,
		Operator: in.Operator, Approver: in.Approver, Source: in.Source, Scope: in.Scope,
		From: rest.TimeOr(in.From, snap.At), At: rest.TimeOr(in.At, snap.At), Reference: in.Reference,
	}
	rs := snap.RuleSet
	if in.Rule != "" {
		if named := snap.Office.RuleSets.Named(in.Rule, in.RuleVersion); named != nil {
			rs = named
		}
	}
	level, ruleTerm, hasTerm := rs.For(in.Reason)
	if in.Level != "" {
		if level, ok = colour.ParseLevel(in.Level); !ok {
			return nil, person, 0, rest.Explain(rules.CodeLevel)
		}
	}
	if in.Until.IsZero() && !hasTerm {
		return nil, person, 0, rest.Explain(rules.CodePeriod)
	}
	f.Level, f.Until = displaypb.Level(level), rest.TimeOr(in.Until, f.From+ruleTerm.Milliseconds())
	if f.Scope == "" {
		f.Scope = "province"
	}
	return f, person, flags, in.EndsWith.fill(f)
}

// fill validates the condition, and copies it into f. A nil condition does nothing.
func (e *endsWith) fill(f *displaypb.Restricted) *problem.Problem {
	if e == nil {
		return nil
	}
	if e.Negatives < 1 || e.Negatives > maxNegatives || e.HoursApart > maxHoursApart {
		return rest.Explain(rest.CodeEnding)
	}
	f.Negatives, f.NegativesAfter, f.HoursApart, f.PoolsCount = e.Negatives, rest.TimeOr(e.After, 0), e.HoursApart, e.Pools
	return nil
}
