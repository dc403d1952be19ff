package tubeuse

import (
	"math"
	"slices"
)

// DropWrongScans is the rule Wrong scan. It filters a label's ascending spans in place, and keeps a
// span whose swabs are all void only if the span was a real use. A span is a rounded sampling time.
func DropWrongScans(spans []int64, live func(span int64) bool, results []Report) []int64 {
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
func wasUsed(earlier []int64, span int64, later []int64, live func(int64) bool, results []Report) bool {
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
