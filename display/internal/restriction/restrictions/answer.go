package restrictions

import (
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
)

// Answer is the JSON form of a restriction and its state.
type Answer struct {
	ID         string `json:"id"`
	State      string `json:"state"` // in_force, not_begun, ended, released
	Level      string `json:"level"`
	Reason     string `json:"reason"`
	Evidence   string `json:"evidence"`
	Rule       string `json:"rule,omitempty"`
	Operator   string `json:"operator"`
	Approver   string `json:"approver,omitempty"`
	Source     string `json:"source"`
	Scope      string `json:"scope"`
	From       string `json:"from"`
	Until      string `json:"until"`
	At         string `json:"at"`
	Reference  string `json:"reference,omitempty"`
	List       string `json:"list,omitempty"` // the list that has the restriction as a row
	ReleasedAt string `json:"released_at,omitempty"`
	ReleasedBy string `json:"released_by,omitempty"`
	// LastContact is the time of the last exposure. A date is represented by the midnight that ends it.
	LastContact string `json:"last_contact,omitempty"`
	// ReplacedAt is when a newer restriction with the same source and reference replaces this restriction.
	ReplacedAt  string        `json:"replaced_at,omitempty"`
	ShortenedTo string        `json:"shortened_to,omitempty"` // the earlier end that a later rule set gives the restriction
	EndsWith    *endingAnswer `json:"ends_with,omitempty"`
	Joined      string        `json:"joined,omitempty"` // the person's other document that it was imposed on
	// TestsUnknown says that tests may have ended it, and no middle store answers.
	TestsUnknown bool `json:"tests_unknown,omitempty"`
}

type endingAnswer struct {
	Negatives  uint32 `json:"negatives"`
	After      string `json:"after"`
	HoursApart uint32 `json:"hours_apart"`
	Pools      bool   `json:"pools"`
}

// AnswerOf returns h's JSON form. Its State ignores the person's tests.
func AnswerOf(h *rules.Held, now int64) Answer {
	f := &h.Fact
	out := Answer{
		ID: h.ID.String(), State: "in_force", Level: colour.Level(f.Level).String(), Reason: f.Cause.String(), Evidence: f.Evidence,
		Operator: f.Operator, Approver: f.Approver, Source: f.Source, Scope: f.Scope,
		From: rest.FormatTime(f.From), Until: rest.FormatTime(f.Until), At: rest.FormatTime(f.At), Reference: f.Reference,
	}
	if f.LastContact != 0 {
		out.LastContact = rest.FormatTime(f.LastContact)
	}
	switch {
	case h.ReleasedAt != 0:
		out.State, out.ReleasedAt, out.ReleasedBy = "released", rest.FormatTime(h.ReleasedAt), h.ReleasedBy.String()
	case now < core.Start(f, now):
		out.State = "not_begun"
	case now >= h.End():
		out.State = "ended"
	}
	if h.ReplacedAt != 0 {
		out.ReplacedAt = rest.FormatTime(h.ReplacedAt)
	}
	if h.ShortenedTo != 0 && h.ShortenedTo < f.Until {
		out.ShortenedTo = rest.FormatTime(h.ShortenedTo)
	}
	if f.Negatives > 0 {
		after := f.From
		if f.NegativesAfter != 0 {
			after = f.NegativesAfter
		}
		out.EndsWith = &endingAnswer{f.Negatives, rest.FormatTime(after), f.HoursApart, f.PoolsCount}
	}
	if f.Rule != "" {
		out.Rule = core.RuleRef(f.Rule, f.RuleVersion)
	}
	if h.List != (displaypb.ID{}) {
		out.List = h.List.String()
	}
	return out
}

// ShownFrom returns the answer for a caller who may see the person's history only since from (core.Core.HistoryFrom). An
// earlier restriction is shown only if it is in force or not begun, and then without its evidence and reference.
func (a Answer) ShownFrom(from int64, h *rules.Held) (_ Answer, isShown bool) {
	if h.Fact.At >= from {
		return a, true
	}
	a.Evidence, a.Reference = disclosure.Withheld, ""
	return a, a.State == "in_force" || a.State == "not_begun"
}

// AnswerWithTests is like AnswerOf, but also reports a restriction as ended if tests have ended it.
func AnswerWithTests(h *rules.Held, tests roster.Tested, now int64) Answer {
	out := AnswerOf(h, now)
	if out.State == "in_force" && roster.Freed(&h.Fact, tests.Tests, now) {
		out.State = "ended"
	}
	out.TestsUnknown = tests.TestsUnknown && out.State == "in_force" && out.EndsWith != nil
	return out
}
