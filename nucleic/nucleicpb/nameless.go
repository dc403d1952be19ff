package nucleicpb

import (
	"cmp"
	"math"
	"time"
)

// A result names no swab: times tell whose it is. So a swab that is forgotten while others depend on
// its time stays as a nameless one. middle-store/fold/doc.go has the rules.

// The persons of nameless swabs. The API refuses them.
const (
	NamelessLive = "(nameless, live)"
	NamelessVoid = "(nameless, void)"
)

// IsNameless reports whether a person is one of those two.
func IsNameless(person []byte) bool {
	return string(person) == NamelessLive || string(person) == NamelessVoid
}

// Nameless is what stays of a swab without its person.
func (m *Registered) Nameless(void bool) Registered {
	person := NamelessLive
	if void {
		person = NamelessVoid
	}
	return Registered{Tube: m.Tube, Person: []byte(person), Pool: m.Pool, Site: m.Site, SampledAt: m.SampledAt, Division: m.Division, Listed: m.Listed}
}

// Dated is the time that an erasure goes by.
func (m *Registered) Dated() int64 {
	if m.Outlives != 0 {
		return m.Outlives + 1
	}
	return m.SampledAt
}

// SaidAt is the time by which a void is forgotten. CorrectedAt alone is the sender's word, and may lie before what it voids.
func (m *Corrected) SaidAt() int64 { return max(m.CorrectedAt, m.DoorAt) }

// Reaches reports whether a void may be about something of a time. What is a month later was taken by a carrier
// that had forgotten the void.
func (m *Corrected) Reaches(at int64) bool {
	const month = 30 * 24 * time.Hour
	return m.SaidAt() == 0 || at < m.SaidAt()+month.Milliseconds()
}

// Covers is Voids, within the reach of a void that names no time of testing.
func (m *Corrected) Covers(r *Resulted) bool {
	return m.Voids(r) && (m.TestedAt != 0 || m.Reaches(r.ReportedAt))
}

// IsKeptBy reports whether a void must not go before a swab of its person: one that it voids, or a higher revision
// that may hide such a one.
func (m *Corrected) IsKeptBy(s *Registered) bool {
	if s.Rev() > max(1, m.Revision) {
		return s.SampledAt <= m.SaidAt()
	}
	return m.Reaches(s.SampledAt)
}

// Reach is the earliest time in whose use a result may count.
func (m *Resulted) Reach() int64 {
	if m.IsFirst() || m.ReceivedAt == 0 {
		return m.TestedAt
	}
	return min(m.TestedAt, m.ReceivedAt)
}

// Swabbed says that a label was swabbed into during a span. A span may have several.
type Swabbed struct {
	Span            int64
	Void, Preserved bool
}

// Floor is the time from which a label keeps what names nobody. It is the horizon, or lies a day and a use
// before the swabs that stay, and before the use of each result that may count for them or was
// reported a margin after the horizon. Deleting what is before it does not move it.
func Floor(horizon, margin int64, swabs []Swabbed, results []Resulted) int64 {
	floor := SpanOf(horizon)
	from, reach := floor+margin, int64(math.MaxInt64)
	for _, s := range swabs {
		if s.Preserved || s.Span >= floor {
			from = min(from, floor, midnight(midnight(s.Span)-1))
			reach = from
		}
	}
	for i := range results {
		if r := &results[i]; r.ReportedAt >= from {
			reach = min(reach, cmp.Or(r.Reach(), r.ReportedAt))
		}
	}
	if reach == math.MaxInt64 || len(swabs) == 0 {
		return floor
	}
	return min(floor, from, midnight(lastUsed(swabs, reach)))
}

// lastUsed is the last span before a time that cannot be a wrong scan, or else the first of all.
func lastUsed(swabs []Swabbed, before int64) int64 {
	last, void := swabs[0].Span, map[int64]bool{}
	for _, s := range swabs {
		if last = min(last, s.Span); s.Void {
			void[s.Span] = true
		}
	}
	for _, s := range swabs {
		if s.Span < before && !void[s.Span] {
			last = max(last, s.Span)
		}
	}
	return last
}
