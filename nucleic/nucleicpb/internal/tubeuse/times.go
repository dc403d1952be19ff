package tubeuse

import "time"

// Apart is the gap that separates two uses of a label: between the last swab of
// a use and the first swab of the next, or between two tests of the same revision.
const Apart = 12 * time.Hour

// Skew is how far the clocks of a booth and a lab may differ.
const Skew = time.Hour

// AtLeastApart reports whether two times differ by Apart or more, as the swabs of different uses do.
func AtLeastApart(a, b int64) bool { return Distance(a, b) >= Apart.Milliseconds() }

// MoreThanApart reports whether two times differ by more than Apart, as different tests do.
func MoreThanApart(a, b int64) bool { return Distance(a, b) > Apart.Milliseconds() }

// WithinSkew reports whether two times may be the same moment on different clocks.
func WithinSkew(a, b int64) bool { return Distance(a, b) <= Skew.Milliseconds() }

// Stale reports whether a test was more than Skew before a swab, and so cannot be about
// the swab: the label was reused, or a time is wrong. An unknown time is never stale.
func Stale(sampledAt, testedAt int64) bool {
	return testedAt != 0 && testedAt < sampledAt-Skew.Milliseconds()
}

// Distance returns how far apart two times are.
func Distance(a, b int64) int64 { return max(a, b) - min(a, b) }

// Midnight returns the start of a time's day in China.
func Midnight(at int64) int64 {
	const day, china = 24 * time.Hour, 8 * time.Hour
	return at - (at+china.Milliseconds())%day.Milliseconds()
}
