package code

import (
	"cmp"

	"qianma/display/colour"
	"qianma/display/internal/service/core"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// saveLastKnown writes a middle store's answer to the last-known copy, if it has changed or was last saved
// over resaveInterval ago. It records that in cached, along with whether the code is green.
func (h *Handler) saveLastKnown(c *Evaluation, p identity.Person, cached *cachedToken, now int64) {
	cached.green = c.Verdict.Level == colour.Green
	if !isFromStore(c.source) {
		return
	}
	if d := digest(c.source.Person); d != cached.savedDigest || now-cached.savedAt > resaveInterval {
		toSave := c.source
		if len(c.state.Held) == 0 && len(c.state.Joins) == 0 { // a restriction may need all negatives
			toSave.Person = withDecidingTubes(toSave.Person, &c.savedBuffer, now)
		}
		h.Source.Keep(pb.PersonID(p), &toSave)
		cached.savedDigest, cached.savedAt = d, now
	}
}

// UnaskedAt detects a last-known copy that lacks the results of other diseases than COVID-19, because they
// were not requested when it was saved. If the evaluation uses such a copy, UnaskedAt returns the copy's
// time, and otherwise 0. A middle store that is asked about other diseases always sets HasImmunisations.
func (c *Evaluation) UnaskedAt() int64 {
	copiedAt := func(a *source.Answer) int64 {
		if a.Kind != source.LastKnown || a.Person.HasImmunisations {
			return 0
		}
		return a.Batch.AnsweredAt
	}
	at := copiedAt(&c.source)
	for i := range c.joined {
		at = max(at, copiedAt(&c.joined[i]))
	}
	return at
}

// withDecidingTubes returns p with only the tubes that can decide a colour, stored in buffer. Of the swabs older than the
// newest negative, it drops those without a usable result, and the negatives that the newest outweighs. If any tube has
// another outcome, it returns p whole, because the rules decide which negative settles that tube.
func withDecidingTubes(p, buffer *pb.Person, now int64) *pb.Person {
	tubes := buffer.Tubes[:0]
	var newest *pb.Tube
	for i := range p.Tubes {
		switch t := &p.Tubes[i]; core.TestOf(t).Outcome {
		case colour.OutcomeNegative:
			if newest != nil && outweighs(newest, t) {
				continue
			}
			if newest == nil && t.SampledAt <= now {
				newest = t
			}
		case colour.OutcomeNone, colour.OutcomeInvalid:
			if newest != nil {
				continue
			}
		default:
			return p
		}
		tubes = append(tubes, p.Tubes[i])
	}
	*buffer = pb.Person{Status: p.Status, Tubes: tubes, MoreTubes: p.MoreTubes || len(tubes) < len(p.Tubes), Doses: p.Doses, HasDoses: p.HasDoses, Cut: p.Cut}
	buffer.Assays, buffer.AssaysCut = p.Assays, p.AssaysCut
	buffer.Immunisations, buffer.HasImmunisations = p.Immunisations, p.HasImmunisations
	return buffer
}

// outweighs reports whether the newer swab was also received and reported no earlier than the older swab. A
// rule set may count a test's age from any of these times.
func outweighs(newer, older *pb.Tube) bool {
	return cmp.Or(newer.ReceivedAt, newer.SampledAt) >= cmp.Or(older.ReceivedAt, older.SampledAt) &&
		cmp.Or(newer.ReportedAt, newer.ReceivedAt, newer.SampledAt) >= cmp.Or(older.ReportedAt, older.ReceivedAt, older.SampledAt)
}

// digest returns a hash of a person's tests and doses, to detect changes. It is based on FNV-1a, and is not
// cryptographic.
func digest(p *pb.Person) uint64 {
	const fnvOffset, fnvPrime = 14695981039346656037, 1099511628211
	h := uint64(fnvOffset)
	mix := func(v int64) { h = (h ^ uint64(v)) * fnvPrime }
	for i := range p.Tubes {
		t := &p.Tubes[i]
		mix(t.SampledAt)
		mix(t.ReceivedAt)
		mix(t.ReportedAt)
		mix(int64(t.Outcome) + 16*int64(t.Revision))
		if t.Conflict {
			mix(1)
		}
	}
	for i := range p.Assays {
		a := &p.Assays[i]
		mix(a.SampledAt)
		mix(a.ReportedAt)
		mix(int64(a.Outcome) + 16*int64(a.Pool))
	}
	for _, d := range p.Immunisations.Doses {
		mix(int64(d.Day))
		for _, letter := range d.Vaccine {
			mix(int64(letter))
		}
	}
	if p.HasImmunisations { // see UnaskedAt
		mix(1)
	}
	mix(int64(p.Doses.Count))
	mix(int64(p.Doses.LastDay))
	return h
}
