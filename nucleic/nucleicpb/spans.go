package nucleicpb

import (
	"math"
	"slices"
	"time"
)

// Span is the time within which the swabs of a tube count as taken at once. A middle store keeps
// one row for each, so it is part of a stored format.
const Span = 5 * time.Minute

// SpanOf rounds the time of a swab down to its span.
func SpanOf(sampledAt int64) int64 { return sampledAt - sampledAt%Span.Milliseconds() }

// DropWrongScans filters the ascending spans of a tube in place. One without a live swab stays only if it was a
// real use: it has a first result before the next live span, and the span before it had been tested.
func DropWrongScans(spans []int64, live func(span int64) bool, results []Resulted) []int64 {
	kept := spans[:0]
	for i, span := range spans {
		if live(span) || wasUsed(kept, span, spans[i+1:], live, results) {
			kept = append(kept, span)
		}
	}
	return kept
}

func wasUsed(earlier []int64, span int64, later []int64, live func(int64) bool, results []Resulted) bool {
	next, ended, own := int64(math.MaxInt64), len(earlier) == 0, false
	if i := slices.IndexFunc(later, live); i >= 0 {
		next = later[i]
	}
	for i := range results {
		r := &results[i]
		ended = ended || earlier[len(earlier)-1] <= r.TestedAt && r.TestedAt < span
		own = own || span <= r.TestedAt && r.TestedAt < next && r.IsFirst()
	}
	return ended && own
}

// IsFirst reports whether a result is no higher revision, correction or withdrawal.
func (m *Resulted) IsFirst() bool { return m.Revision <= 1 && m.Status == StatusFinal }
