package nucleicpb

import (
	"time"

	"qianma/nucleic/nucleicpb/internal/tubeuse"
)

// Apart is the gap that separates two uses of a label: between the last swab of
// a use and the first swab of the next, or between two tests of the same revision.
const Apart = tubeuse.Apart

// Skew is how far the clocks of a booth and a lab may differ.
const Skew = tubeuse.Skew

// Span is the time bucket within which a tube's swabs count as simultaneous. A middle store keeps one row per
// span, so this value is part of a stored format.
const Span = 5 * time.Minute

// SpanOf rounds the time of a swab down to its span.
func SpanOf(sampledAt int64) int64 { return sampledAt - sampledAt%Span.Milliseconds() }

// AtLeastApart reports whether two times differ by Apart or more, as the swabs of different uses do.
func AtLeastApart(a, b int64) bool { return tubeuse.AtLeastApart(a, b) }

// MoreThanApart reports whether two times differ by more than Apart, as different tests do.
func MoreThanApart(a, b int64) bool { return tubeuse.MoreThanApart(a, b) }

// WithinSkew reports whether two times may be the same moment on different clocks.
func WithinSkew(a, b int64) bool { return tubeuse.WithinSkew(a, b) }

// Stale reports whether a test was more than Skew before a swab, and so cannot be about
// the swab: the label was reused, or a time is wrong. An unknown time is never stale.
func Stale(sampledAt, testedAt int64) bool { return tubeuse.Stale(sampledAt, testedAt) }

func midnight(at int64) int64 { return tubeuse.Midnight(at) }
