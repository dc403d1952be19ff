package travel

import (
	"cmp"
	"slices"

	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
)

// resultWait is how long after a swab its result is expected.
const resultWait = 2 * retention.Day

// maxLag is how many milliseconds a final statement may lag. A longer lag means that a site of the sender is partitioned.
const maxLag = 30_000

// Following is an arrival's subscription to the traveller's records at one province.
type Following struct {
	Arrival
	Province string
	Handle   displaypb.ID
	Peer     *peers.Peer // receives the questions
	Senders  []string    // Peer, and any other trusted peer that has answered
	HeardAt  int64       // when the newest statement was made, or 0
	// Open is set if the arrival has ended but the province is still queried: its records may still
	// colour the code, or its final statement is missing. No colour therefore depends on a single message.
	Open bool

	// These fields are set only after the arrival has ended.
	statements          []statement
	known               Known // the merged statements
	negativeCountsUntil int64 // until when a received negative counts towards ending a local restriction
}

// Followings returns a Following for each origin that has a trusted peer, except the local province, which contains
// the division own. Each Following depends only on its own statements, so it stays correct when documents are
// unlinked or other arrivals expire.
func (a Arrival) Followings(entries []stored.Entry, trusted peers.List, rs *colour.RuleSet, own string, now int64) (all []Following) {
	for i, from := range a.From {
		f := Following{Arrival: a, Province: protocol.ProvinceOf(from.Division), Handle: from.Handle}
		f.Peer = trusted.For(f.Province)
		isLocal := f.Province == protocol.ProvinceOf(own)
		repeatsProvince := i > 0 && a.From[i-1].Handle == from.Handle
		if f.Peer == nil || isLocal || repeatsProvince {
			continue
		}
		statements := slices.DeleteFunc(statementsIn(entries), func(s statement) bool {
			return s.Arrival != a.Arrival || s.Province != f.Province || !s.isAuthorized(trusted.Find(s.Peer))
		})
		f.Senders = []string{f.Peer.Province}
		for _, s := range statements {
			f.HeardAt = max(f.HeardAt, s.MadeAt)
			if !slices.Contains(f.Senders, s.Peer) {
				f.Senders = append(f.Senders, s.Peer)
			}
		}
		if !a.Follows(now) {
			f.statements, f.known = statements, merge(statements, entries)
			f.negativeCountsUntil = lastEndHelpedByNegative(entries, f.known.Tests)
			f.Open = f.isOpen(statements, rs, now)
		}
		all = append(all, f)
	}
	return all
}

// isOpen computes Open as of the time up to which the province's statements are complete. The local clock alone
// closes nothing: when a restriction expires, the statement with its successor may still be in transit.
func (f Following) isOpen(statements []statement, rs *colour.RuleSet, now int64) bool {
	var completeUntil int64
	for _, s := range statements {
		completeUntil = max(completeUntil, s.complete())
	}
	if f.lacksFinalStatement(statements) || f.awaitsResult(completeUntil) {
		return true
	}
	negativeStillCounts := completeUntil < f.negativeCountsUntil
	return negativeStillCounts || f.mayColour(rs, min(now, max(f.End, completeUntil)))
}

// IsClosedBy reports whether a statement with unchanged content closes f by its newer timestamps.
func (f Following) IsClosedBy(repeat *displaypb.Heard, rs *colour.RuleSet, now int64) bool {
	return f.Open && !f.isOpen(append(slices.Clip(f.statements), statement{Heard: repeat}), rs, now)
}

// lacksFinalStatement reports whether the final statement is missing. A final statement is made after the arrival's end,
// and has the records of all the sender's sites up to the newest statement.
func (f Following) lacksFinalStatement(statements []statement) bool {
	if len(statements) == 0 && f.Peer.Since > f.End {
		return false // the province became a peer only after the end
	}
	isFinal := func(s statement) bool { return s.MadeAt > f.End && s.complete() > max(f.End, f.HeardAt)-maxLag }
	return !slices.ContainsFunc(statements, isFinal)
}

// lastEndHelpedByNegative returns the latest end of the local restrictions that a negative among the tests helps to end.
func lastEndHelpedByNegative(entries []stored.Entry, tests []Test) (until int64) {
	for _, entry := range entries {
		m, ok := stored.MeasureIn(entry).(*displaypb.Restricted)
		if !ok {
			continue
		}
		for e := new(core.EndingOf(m)); e != nil; e = e.Or {
			counts := func(t Test) bool {
				if !t.countsAs(colour.OutcomeNegative) {
					return false
				}
				poolAllowed := t.Pool == 1 || e.Pools
				outlastsRestriction := t.Lapses >= m.Until
				return t.SampledAt > e.After && poolAllowed && outlastsRestriction
			}
			if e.Negatives > 0 && slices.ContainsFunc(tests, counts) {
				until = max(until, m.Until)
			}
		}
	}
	return until
}

// awaitsResult reports whether a swab from before the arrival's end may still get a result.
func (f Following) awaitsResult(complete int64) bool {
	return slices.ContainsFunc(f.known.Tests, func(t Test) bool {
		return t.countsAs(colour.OutcomeNone) && t.SampledAt <= f.End && complete < t.SampledAt+resultWait
	})
}

// mayColour reports whether a received test or restriction can colour the code at the given time.
func (f Following) mayColour(rs *colour.RuleSet, at int64) bool {
	var tests []colour.Test
	for _, t := range f.known.Tests {
		if t.Aside == 0 {
			tests = append(tests, core.TestOf(new(t.Tube())))
		}
	}
	slices.SortStableFunc(tests, func(a, b colour.Test) int { return cmp.Compare(b.Sampled, a.Sampled) })
	for i, t := range tests {
		if rs.Colours(tests, i, max(at, t.Sampled)) {
			return true
		}
	}
	return slices.ContainsFunc(f.known.Measures, func(m Measure) bool { return protocol.IsNational(m.Cause) && m.Until > max(at, m.Aside) })
}

// MayBeAnswered reports whether the province may still send statements. Without a live connection,
// nothing confirms that the last check was cancelled, so that check must expire.
func (f Following) MayBeAnswered(live bool, now int64) bool {
	if f.Follows(now) || f.Open {
		return true
	}
	if live || f.HeardAt <= f.End {
		return false
	}
	lastCheckAt := f.At + (f.DayAt(f.HeardAt)+1)*retention.Day
	return now < lastCheckAt+protocol.CheckTerm
}

// DayAt returns the whole days between the declaration and at. Each day has its own check.
func (f Following) DayAt(at int64) int64 { return (at - f.At) / retention.Day }

// IsAnswered reports whether a statement answers the arrival's question or, if f is open, the check of the given day.
func (f Following) IsAnswered(at int64) bool {
	if f.Open {
		return f.HeardAt > f.End && f.DayAt(f.HeardAt) >= f.DayAt(at)
	}
	return f.HeardAt != 0
}

// Destination returns the destination of the first arrival for which the province has answered, or "" if there is no
// such arrival. The destination defaults to own. Arrivals need no approver, so a later arrival must not move the person.
func Destination(entries []stored.Entry, province, own string, now int64) string {
	for _, a := range slices.Backward(Arrivals(entries, now)) {
		if HeardAt(entries, a.Arrival, province) != 0 {
			return cmp.Or(a.To, own)
		}
	}
	return ""
}
