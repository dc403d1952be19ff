package token

import "time"

// The upper six bits of Flags say how recent the person's negative test was at the time of
// issue. Verifiers that do not know them accept the token and ignore them.
const (
	negativeShift = 2
	negativeStep  = 2 * time.Hour
	noNegative    = 63 // 0 is an issuer that says nothing; 1 to 62 count steps
)

// NoNegative states that the person has no negative test of the last 124 hours.
const NoNegative Flags = noNegative << negativeShift

// NegativeFlags states a negative test of the given age. The age is rounded up to
// the next even hour, so a token never makes a test look newer than it is.
func NegativeFlags(age time.Duration) Flags {
	return Flags(min(max(age, 0)/negativeStep+1, noNegative)) << negativeShift
}

// NegativeWithin returns the hours within which, at the time of issue, a negative test was
// sampled: 0 if there is none. stated is false if the issuer says nothing about tests.
func (f Flags) NegativeWithin() (hours int, stated bool) {
	steps := int(f >> negativeShift)
	if steps == noNegative {
		return 0, true
	}
	return steps * int(negativeStep/time.Hour), steps != 0
}
