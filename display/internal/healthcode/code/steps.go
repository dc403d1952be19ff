package code

import (
	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/steps"
)

// AnswerStep is something that the person should do next.
type AnswerStep = steps.Step

// AddStep adds a next step. Call it from Contributor.Answer.
func (c *Evaluation) AddStep(s AnswerStep) { c.steps = append(c.steps, s) }

// planSteps sets c.steps, the most pressing first. It runs the contributors, which also sets c.members.
func (h *Handler) planSteps(c *Evaluation, v viewer, lang colour.Lang) {
	notices, bookings := h.remindersFor(v, c)
	c.steps = steps.AppendNotices(c.steps[:0], notices, &c.Input, c.Verdict.Level, lang)
	c.steps = append(c.steps, steps.Next(c.Rules, &c.Input, &c.Verdict, lang)...)
	h.answerContributed(c, lang)
	if c.Verdict.Level <= colour.Green && c.known() {
		tests := steps.Tests{ValidUntil: c.validUntil(), PendingSince: c.pendingSince()}
		c.steps = steps.AppendAdvice(c.steps, &c.Input, tests, lang)
	}
	c.steps = steps.AppendBookings(c.steps, bookings, c.Input.Now, lang)
	if c.mustApply {
		c.AddStep(steps.Apply(c.known(), lang))
	}
}

// applicationTTL is how long the check of a person's application is cached, unless their record changes.
const applicationTTL = 2 * 60 * 1000 // milliseconds

// checkApplication sets c.mustApply. An application is not in the person's record and costs a scan, so the
// result is cached beside the token.
func (h *Handler) checkApplication(c *Evaluation, cached *cachedToken, now int64) {
	switch {
	case c.applied || !c.known(): // find has just checked for an application
		cached.mustApply = !c.applied
	case now-cached.applicationReadAt >= applicationTTL:
		cached.mustApply, cached.applicationReadAt = h.lacksApplication(c), now
	}
	c.mustApply = cached.mustApply
}

// lacksApplication reports whether none of the person's documents has an application. It is false if that is unknown.
func (h *Handler) lacksApplication(c *Evaluation) bool {
	for document := range c.States() {
		applied := false
		err := h.ReadLocal(h.ShardOf(document), func(r machine.Reader) { applied = HasApplied(r, displaypb.Person(document)) })
		if applied || err != nil {
			return false
		}
	}
	return true
}

// appendSteps appends the members next_steps and later_steps, each with a comma before it, unless it is empty.
func (c *Evaluation) appendSteps(b []byte) []byte {
	b = c.appendStepsWhere(b, `,"next_steps":[`, func(s *AnswerStep) bool { return s.AppearsAt.IsZero() })
	return c.appendStepsWhere(b, `,"later_steps":[`, func(s *AnswerStep) bool { return !s.AppearsAt.IsZero() })
}

func (c *Evaluation) appendStepsWhere(b []byte, opening string, wanted func(*AnswerStep) bool) []byte {
	before, separator := len(b), opening
	for i := range c.steps {
		if s := &c.steps[i]; wanted(s) {
			b, separator = s.AppendJSON(append(b, separator...)), ","
		}
	}
	if len(b) == before {
		return b
	}
	return append(b, ']')
}
