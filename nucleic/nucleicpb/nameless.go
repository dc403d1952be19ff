package nucleicpb

import (
	"cmp"
	"math"
	"time"
)

// Results are matched to swabs by time only. So when a swab is deleted while other rows depend on its time, an
// anonymised ("nameless") copy is kept. middle-store/fold/doc.go has the rules.

// The placeholder persons of anonymised swabs. The API refuses them.
const (
	NamelessLive = "(nameless, live)"
	NamelessVoid = "(nameless, void)"
)

// IsNameless reports whether person is NamelessLive or NamelessVoid.
func IsNameless(person []byte) bool {
	return string(person) == NamelessLive || string(person) == NamelessVoid
}

// Nameless returns an anonymised copy of the swab.
func (m *Registered) Nameless(void bool) Registered {
	person := NamelessLive
	if void {
		person = NamelessVoid
	}
	return Registered{Tube: m.Tube, Person: []byte(person), Pool: m.Pool, Site: m.Site, SampledAt: m.SampledAt, Division: m.Division, Listed: m.Listed}
}

// Dated returns the time to compare with an erasure's cutoff.
func (m *Registered) Dated() int64 {
	if m.Outlives != 0 {
		return m.Outlives + 1
	}
	return m.SampledAt
}

// SaidAt returns the time from which a void expires. CorrectedAt is set by the sender, and may precede the voided row.
func (m *Corrected) SaidAt() int64 { return max(m.CorrectedAt, m.DoorAt) }

// Reaches reports whether a void can apply to a row with the given time. A row a month or more after the void was
// accepted by a carrier that had already deleted the void.
func (m *Corrected) Reaches(at int64) bool {
	const month = 30 * 24 * time.Hour
	return m.SaidAt() == 0 || at < m.SaidAt()+month.Milliseconds()
}

// Covers is like Voids, but a void without a testing time must also reach the result (see Reaches).
func (m *Corrected) Covers(r *Resulted) bool {
	return m.Voids(r) && (m.TestedAt != 0 || m.Reaches(r.ReportedAt))
}

// IsKeptBy reports whether the void must be kept as long as s, a swab of its person: either it voids s, or s is a
// higher revision that may hide a voided swab.
func (m *Corrected) IsKeptBy(s *Registered) bool {
	if s.Rev() > max(1, m.Revision) {
		return s.SampledAt <= m.SaidAt()
	}
	return m.Reaches(s.SampledAt)
}

// Reach returns the earliest time whose use the result may count in.
func (m *Resulted) Reach() int64 {
	if m.IsFirst() || m.ReceivedAt == 0 {
		return m.TestedAt
	}
	return min(m.TestedAt, m.ReceivedAt)
}

// Swabbed records that a swab was taken under a barcode during a span. A span may have several.
type Swabbed struct {
	Span            int64
	Void, Preserved bool
}

// Floor returns the time from which a barcode's facts without a person are kept. It is the retention horizon, or
// earlier: a day and one use before the swabs that are kept, and before the use of each result that may count for
// those swabs or was reported at least margin after the horizon. Deleting facts before the floor does not move it.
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

// lastUsed returns the last span before a time that cannot be a wrong scan, or else the first span.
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
