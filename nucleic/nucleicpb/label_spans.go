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

// DropWrongScans is the rule Wrong scan. It filters a label's ascending spans in place, and keeps a
// span whose swabs are all void only if the span was a real use.
func DropWrongScans(spans []int64, live func(span int64) bool, results []Resulted) []int64 {
	kept := spans[:0]
	for i, span := range spans {
		if live(span) || wasUsed(kept, span, spans[i+1:], live, results) {
			kept = append(kept, span)
		}
	}
	return kept
}

// wasUsed reports whether a span of void swabs was a real use: the previous span had been tested,
// and the span has a first result of its own before the next live span.
func wasUsed(earlier []int64, span int64, later []int64, live func(int64) bool, results []Resulted) bool {
	nextLive := int64(math.MaxInt64)
	if i := slices.IndexFunc(later, live); i >= 0 {
		nextLive = later[i]
	}
	previousTested, hasOwnResult := len(earlier) == 0, false
	for i := range results {
		r := &results[i]
		if !previousTested {
			previousTested = r.testedBetween(earlier[len(earlier)-1], span)
		}
		if r.IsFirst() && r.testedBetween(span, nextLive) {
			hasOwnResult = true
		}
	}
	return previousTested && hasOwnResult
}

func (m *Resulted) testedBetween(from, until int64) bool {
	return from <= m.TestedAt && m.TestedAt < until
}

// IsFirst reports whether a result is no higher revision, correction or withdrawal.
func (m *Resulted) IsFirst() bool { return m.Revision <= 1 && m.Status == StatusFinal }
