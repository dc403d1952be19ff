package code

import (
	"context"
	"slices"

	"qianma/display/colour"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// Presence is a person's current code, without a token.
type Presence struct {
	Instruction     string         `json:"instruction"`    // for a gate: pass, ask, stop, or register (an unknown person)
	Name            string         `json:"name,omitempty"` // masked, to compare with the card
	Known           bool           `json:"known"`          // the province has a record of the person
	Colour          string         `json:"colour"`
	Level           string         `json:"level"`
	Word            string         `json:"word"`
	UnderManagement bool           `json:"under_management"`
	NegativeWithin  int            `json:"negative_within_h"` // 0: no recent negative test
	TestValid       bool           `json:"test_valid"`        // under the rule set in force
	Stale           bool           `json:"stale"`
	AsOf            *string        `json:"as_of"`
	Reasons         []AnswerReason `json:"reasons"`
}

// Present returns a person's current code for a verifier. It omits everything that could reveal another disease.
func (h *Handler) Present(ctx context.Context, p identity.Person, place string) (*Presence, error) {
	c := evaluations.Get().(*Evaluation)
	defer evaluations.Put(c)
	return h.present(ctx, c, p, place)
}

// present implements Present, and leaves the evaluation in c for the caller.
func (h *Handler) present(ctx context.Context, c *Evaluation, p identity.Person, place string) (*Presence, error) {
	q := query{person: p, lang: colour.ZH, place: place}
	now := h.Now()
	h.find(ctx, c, &q, now)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	c.judgeShown(now, h.Division, place)
	if err := h.refuseWithoutData(c, &q); err != nil {
		return nil, err
	}
	cached, _ := h.cache.tokens.Get(p)
	h.saveLastKnown(c, p, &cached, now)
	h.cache.tokens.Put(p, cached, len(cached.text))
	c.Verdict.Conceal()
	return c.Presence(q.lang), nil
}

// Presence converts the verdict to a Presence. Call it after Judge.
func (c *Evaluation) Presence(l colour.Lang) *Presence {
	v := &c.Verdict
	out := &Presence{
		Known: c.known(), Instruction: c.instruction(),
		Colour: v.Colour.String(), Level: v.Level.String(), Word: string(c.Rules.AppendWord(nil, v, l)),
		UnderManagement: v.Managed, Stale: c.staleAtGate(), AsOf: rest.OptionalTime(v.AsOf),
	}
	out.NegativeWithin, _ = c.negative().NegativeWithin()
	out.TestValid = c.Input.Now < c.validUntil()
	for i := range v.Reasons {
		out.Reasons = append(out.Reasons, c.reason(&v.Reasons[i], l))
	}
	return out
}

// HideCause removes what would tell a case from a contact: the level, the reasons, and a recent negative test.
func (p *Presence) HideCause() {
	p.Level, p.Reasons = p.Colour, []AnswerReason{}
	if p.Colour != colour.ShowGreen.String() {
		p.NegativeWithin, p.TestValid = 0, false
	}
}

// instruction returns what a gate should do with the person. It returns "pass" only if no guard has to check.
func (c *Evaluation) instruction() string {
	switch {
	case c.Verdict.Colour == colour.ShowRed:
		return "stop"
	case c.Verdict.Colour != colour.ShowGreen:
		return "ask"
	case !c.known():
		return "register"
	case c.Verdict.Managed:
		return "ask"
	case c.staleAtGate() && !c.lacksOnlyACarrier():
		return "ask"
	}
	return "pass"
}

// lacksOnlyACarrier reports whether a stale code has the current tests and restrictions of a carrier. When
// the other carrier is lost, which can last for days, all new tests and restrictions arrive there.
func (c *Evaluation) lacksOnlyACarrier() bool {
	in := &c.Input
	freshFrom := in.Now - c.Rules.Data.FreshSeconds*1000
	if c.Unheard() || c.Verdict.Blind || in.Behind || in.RestrictionsAsOf < freshFrom {
		return false
	}
	return slices.ContainsFunc(in.Carriers, func(carrier colour.Carrier) bool { return carrier.AsOf >= freshFrom })
}

// reason converts a reason to its form in responses.
func (c *Evaluation) reason(r *colour.Reason, l colour.Lang) AnswerReason {
	out := AnswerReason{Code: string(r.Code), Text: string(c.Rules.AppendText(nil, r, l)), Source: r.Source, Rule: r.Rule, Scope: r.Scope}
	if r.Level != 0 {
		out.Level = r.Level.String()
	}
	if r.Since != 0 {
		out.Since = rest.FormatTime(r.Since)
	}
	if r.Until != 0 {
		out.Until = rest.FormatTime(r.Until)
	}
	if o, ok := c.Rules.OfficeFor(r); ok {
		out.Office = &AnswerOffice{o.Name.In(l), o.Telephone}
	}
	if r.Measure != nil {
		out.Order = r.Measure.Order.In(l)
	}
	if r.TestBy != 0 {
		out.TestBy = rest.FormatTime(r.TestBy)
	}
	if r.Other != nil {
		out.Disease, out.Cause = r.Other.Disease, r.Other.Cause
	}
	return out
}
