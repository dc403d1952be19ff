package stored

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
)

// An arrival is a traveller's stay in this province. During the stay, peers (other provinces) send
// statements of the traveller's tests and restrictions, which are stored as Heard facts. The keys of this
// exchange are:
//
//	'X' person, id               -> time, and a Followed fact; the time alone for an arrival
//	'Y' 'h' handle               -> time and person of an arrival
//	'Y' 'q' peer, time, question -> time and person of a question
//
// and in shard 0:
//
//	'Y' 'e' question, time -> 1, for a FollowEnded
//	'Y' 'k' time, id       -> time and ExchangeKeyMade
//	'Y' 'p' peer           -> its rank, and the newest PeerDecided
//	'Y' 'n' peer, trust    -> time, and the newest PeerRenewed
//	'Y' 'r' peer           -> the newest time of PeerReached
//	'Y' 'd' peer, time     -> the day of a PeerReached
var (
	SpaceTraveller = keyspace.Declare('X', "travellers", keyspace.PersonInKey)
	SpaceExchange  = keyspace.Declare('Y', "exchange", keyspace.Custom)
)

// The second bytes of the keys of SpaceExchange that name a person.
const (
	TableHandles   = 'h'
	TableQuestions = 'q'
)

// Tags of a traveller's record.
const (
	TagArrived      = 32 // arrival -> time and Arrived fact
	TagArrivalEnded = 33 // arrival -> its time, and that of its first end
	TagHeard        = 34 // id -> time of the arrival, and a Heard fact that no later statement has replaced
	TagSetAside     = 35 // id -> time and SetAside fact
)

// MeasureTerm is the longest that a measure of another disease than COVID-19 lasts.
const MeasureTerm = 90 * retention.Day

const travelPeriod = retention.TravelDays * retention.Day

// Dated returns rest, prefixed with a time in 8 big-endian bytes.
func Dated(at int64, rest []byte) []byte {
	return append(binary.BigEndian.AppendUint64(make([]byte, 0, timeSize+len(rest)), uint64(at)), rest...)
}

// DateOf returns the time of a value from Dated, or 0 if the value is too short.
func DateOf(value []byte) int64 {
	if len(value) < timeSize {
		return 0
	}
	return int64(binary.BigEndian.Uint64(value))
}

// DatedFact decodes the fact in a value from Dated. It returns false unless the fact is an F.
func DatedFact[F displaypb.Body](value []byte) (f F, ok bool) {
	if len(value) > timeSize {
		body, _ := displaypb.Decode(value[timeSize:]) // it was decoded before it was stored
		f, ok = body.(F)
	}
	return f, ok
}

// EndOf returns when an arrival ends: at term, or earlier if the entries record an early end.
func EndOf(entries []Entry, arrival displaypb.ID, term int64) int64 {
	for _, e := range entries {
		if e.Tag == TagArrivalEnded && displaypb.ID(e.Key) == arrival {
			return min(term, DateOf(e.Value[timeSize:]))
		}
	}
	return term
}

// FollowedUntil returns when the retention period of an arrival and its statements starts. That is the arrival's term or,
// after an early end, its last statement. The period is extended to cover the received restrictions, and the local
// restrictions that received negatives may end. An early end therefore neither shortens nor revives a restriction.
func FollowedUntil(entries []Entry, arrival displaypb.ID, term int64) int64 {
	until := EndOf(entries, arrival, term)
	for _, e := range entries {
		if e.Tag != TagHeard || until >= term {
			continue
		}
		if f, ok := DatedFact[*displaypb.Heard](e.Value); ok && f.Arrival == arrival {
			until = max(until, f.MadeAt, max(receivedRestrictionsUntil(entries, f), reliedOnUntil(entries, f))-travelPeriod)
		}
	}
	return min(until, term)
}

// EndsByTests reports whether negatives can end a restriction.
func EndsByTests(f *displaypb.Restricted) bool { return f.Negatives > 0 || f.Met != "" }

// KeptUntil is FollowedUntil for a sweep, which sees only one record. A restriction under a linked document
// may rely on a received negative, so a linked record with such a negative keeps the full term.
func KeptUntil(rec Record, arrival displaypb.ID, term int64) int64 {
	entries := slices.Collect(rec.All())
	hasNegative := func(e Entry) bool {
		if e.Tag != TagHeard {
			return false
		}
		f, ok := DatedFact[*displaypb.Heard](e.Value)
		return ok && f.Arrival == arrival && lastSwab(f, colour.OutcomeNegative) != 0
	}
	if isJoined(entries) && slices.ContainsFunc(entries, hasNegative) {
		return term
	}
	return FollowedUntil(entries, arrival, term)
}

// RestartedUntil returns the latest end of the local restrictions whose count of negatives a received result has restarted.
// No received test expires before then, or the negatives before and after that result would count together.
func RestartedUntil(entries []Entry) int64 {
	return countedUntil(entries, lastNonNegativeSwab(entries), math.MaxInt64)
}

// TestsKeptUntil returns the earliest start of the retention period of a record's received tests. A sweep cannot see
// the restrictions of linked documents, so it assumes a restriction that ends two periods after the last non-negative result.
func TestsKeptUntil(rec Record) int64 {
	entries := slices.Collect(rec.All())
	until := RestartedUntil(entries) - travelPeriod
	if isJoined(entries) {
		until = max(until, lastNonNegativeSwab(entries)+travelPeriod)
	}
	return until
}

func isJoined(entries []Entry) bool {
	return slices.ContainsFunc(entries, func(e Entry) bool { return e.Tag == TagJoined })
}

// lastNonNegativeSwab returns the swab time of the newest received test that is positive, conflicting or
// inconclusive, or 0.
func lastNonNegativeSwab(entries []Entry) (sampled int64) {
	for _, e := range entries {
		if e.Tag != TagHeard {
			continue
		}
		if f, ok := DatedFact[*displaypb.Heard](e.Value); ok {
			sampled = max(sampled, lastSwab(f, colour.OutcomePositive, colour.OutcomeConflict, colour.OutcomeInconclusive))
		}
	}
	return sampled
}

func lastSwab(f *displaypb.Heard, outcomes ...colour.Outcome) (sampled int64) {
	for _, t := range f.Tests {
		if slices.Contains(outcomes, colour.Outcome(t.Outcome)) {
			sampled = max(sampled, t.SampledAt)
		}
	}
	return sampled
}

// reliedOnUntil returns the latest end of the local restrictions that a statement's negatives may end.
func reliedOnUntil(entries []Entry, f *displaypb.Heard) int64 {
	return countedUntil(entries, lastSwab(f, colour.OutcomeNegative), f.Until+travelPeriod)
}

// countedUntil returns the latest end of the local restrictions for which a swab taken at sampled counts.
// It ignores restrictions that end after latest, and returns 0 if sampled is 0.
func countedUntil(entries []Entry, sampled, latest int64) (until int64) {
	consider := func(f displaypb.Body) {
		restriction, ok := f.(*displaypb.Restricted)
		if !ok || !EndsByTests(restriction) || restriction.Until > latest {
			return
		}
		if restriction.Met != "" || sampled > cmp.Or(restriction.NegativesAfter, restriction.From) {
			until = max(until, restriction.Until)
		}
	}
	if sampled == 0 {
		return 0
	}
	for _, e := range entries {
		f := MeasureIn(e)
		if revised, ok := f.(*displaypb.RowsRevised); ok {
			for _, row := range revised.Rows {
				restriction, _ := displaypb.Decode(row.Restriction) // it was decoded before it was stored
				consider(restriction)
			}
		}
		consider(f)
	}
	return until
}

// receivedRestrictionsUntil returns the latest end of a statement's restrictions that are not set aside.
func receivedRestrictionsUntil(entries []Entry, f *displaypb.Heard) (until int64) {
	for _, m := range f.Measures {
		setsAside := func(e Entry) bool {
			if e.Tag != TagSetAside {
				return false
			}
			a, ok := DatedFact[*displaypb.SetAside](e.Value)
			if !ok || a.Person != f.Person {
				return false
			}
			sameRestriction := a.Province == f.Province && a.What == m.Cause && a.From == m.From
			return sameRestriction && a.Until >= m.Until
		}
		if !slices.ContainsFunc(entries, setsAside) {
			until = max(until, m.Until)
		}
	}
	return until
}
