package token

import "time"

// Flags cannot prove that a test is valid if it is older than 124 hours, or if the rule set counts
// from the lab's report. The upper five bits of Claims.Level then state the remaining validity,
// subject to the rule set's validity_in_tokens.
const (
	validityShift    = 3
	validityStep     = 2 * time.Hour
	validityStepsMax = 31
	riskLevelMask    = 1<<validityShift - 1
)

// LevelWithValidity returns a Claims.Level which also states that the negative test stays valid for
// the remaining time. That time is rounded down to even hours, and to 60 hours at most.
func LevelWithValidity(riskLevel uint8, remaining time.Duration) uint8 {
	if remaining <= 0 {
		return riskLevel
	}
	steps := min(remaining/validityStep+1, validityStepsMax)
	return riskLevel | uint8(steps)<<validityShift
}

// RiskLevel returns the risk level behind the colour, from 1 (green) to 4 (red). Older tokens also have 5 (purple).
func (c *Claims) RiskLevel() uint8 { return c.Level & riskLevelMask }

// TestValidFor returns the least number of hours after the token's issue for which the negative test
// stays valid. If stated is false, compare Flags.NegativeWithin with the province's validity instead.
func (c *Claims) TestValidFor() (hours int, stated bool) {
	steps := int(c.Level >> validityShift)
	if steps == 0 {
		return 0, false
	}
	return (steps - 1) * int(validityStep/time.Hour), true
}
