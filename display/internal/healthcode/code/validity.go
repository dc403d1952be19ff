package code

import (
	"time"

	"qianma/display/colour"
	"qianma/display/token"
)

// validUntil returns when the person's negative test expires, or 0 if their status is not negative.
func (c *Evaluation) validUntil() int64 {
	if c.Verdict.Status != colour.StatusNegative {
		return 0
	}
	return c.Rules.ValidUntil(c.Verdict.Decided)
}

// pendingSince returns when the newest swab was taken if it awaits its result, and otherwise 0.
func (c *Evaluation) pendingSince() int64 {
	for i := range c.Verdict.Reasons {
		if r := &c.Verdict.Reasons[i]; r.Code == colour.ResultPending && r.Other == nil {
			return r.Since
		}
	}
	return 0
}

// statesValidity reports whether the person's tokens must state the test's remaining validity,
// because a gate that goes by the swab's age would call a valid test expired.
func (c *Evaluation) statesValidity() bool {
	validUntil := c.validUntil()
	if c.Verdict.Colour != colour.ShowGreen || validUntil <= c.Input.Now {
		return false
	}
	tooOldForFlags := c.negative() == token.NoNegative
	if c.Rules.ValidityInTokens == nil {
		return tooOldForFlags
	}
	validUntilByAge := c.Rules.ValidUntil(&colour.Test{Sampled: c.negativeSampled()})
	return *c.Rules.ValidityInTokens && (tooOldForFlags || validUntilByAge < validUntil)
}

// levelClaim returns the claim Level of the person's tokens. It is never purple, which would tell any scanner who is a case.
func (c *Evaluation) levelClaim() uint8 {
	level := uint8(min(c.Verdict.Level, colour.Red))
	if !c.statesValidity() {
		return level
	}
	return token.LevelWithValidity(level, time.Duration(c.validUntil()-c.Input.Now)*time.Millisecond)
}
