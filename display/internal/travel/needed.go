package travel

import (
	"cmp"
	"slices"

	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/protocol"
	"qianma/display/internal/stored"
)

// awaited is for how long after a swab its result is waited for.
const awaited = 2 * retention.Day

// Needs reports whether the end of an arrival would cut a measure short, or keep the result of a swab away.
func (k Known) Needs(a Arrival, now int64) bool {
	follows := func(i Item) bool {
		return a.Follows(now) && slices.ContainsFunc(a.From, func(o displaypb.ArrivalOrigin) bool { return protocol.ProvinceOf(o.Division) == i.Province })
	}
	outlasts := func(m Measure) bool {
		return follows(m.Item) && protocol.IsNational(m.Cause) && m.Until > max(now+Kept, m.Aside)
	}
	waits := func(t Test) bool {
		return follows(t.Item) && t.Aside == 0 && colour.Outcome(t.Outcome) == colour.OutcomeNone && now < t.SampledAt+awaited
	}
	return slices.ContainsFunc(k.Measures, outlasts) || slices.ContainsFunc(k.Tests, waits)
}

// Destination is that of the first arrival for which a province has answered, or own if it names none; "": there is no such arrival.
// One hand declares an arrival, so a later one moves nobody.
func Destination(entries []stored.Entry, province, own string, now int64) string {
	for _, a := range slices.Backward(Arrivals(entries, now)) {
		if HeardAt(entries, a.Arrival, province) != 0 {
			return cmp.Or(a.To, own)
		}
	}
	return ""
}
