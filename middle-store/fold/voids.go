package fold

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"qianma/nucleic/nucleicpb"
)

// The void of a swab names no day, and neither do some voids of results. Nucleic rejects anything that a void
// would cover, until it deletes the void. A store may sweep days later, so it uses the void's timestamp to
// recognise the swabs and results that nucleic has accepted since.

// resultVoids are the voids of one tube's results. CorrectedAt is the latest timestamp of each.
type resultVoids []nucleicpb.Corrected

// date applies a tubeDated row to the void that it belongs to.
func (all resultVoids) date(rest row) {
	if rest.byte() != tubeVoid || len(rest) < 8 {
		return
	}
	target, at := readResultVoid(rest[:len(rest)-8]), new(rest[len(rest)-8:]).time()
	if c := all.find(&target); c != nil {
		c.CorrectedAt = max(c.CorrectedAt, at)
	}
}

func (all resultVoids) find(target *nucleicpb.Corrected) *nucleicpb.Corrected {
	for i := range all {
		if c := &all[i]; c.Revision == target.Revision && c.Outcome == target.Outcome && c.Status == target.Status &&
			c.TestedAt == target.TestedAt && c.ReportedAt == target.ReportedAt && bytes.Equal(c.Lab, target.Lab) {
			return c
		}
	}
	return nil
}

// inferDates dates each void that release 0.2 applied by its target: the first result that no other void names.
func (all resultVoids) inferDates(results []nucleicpb.Resulted) {
	for i := range all {
		c := &all[i]
		if c.CorrectedAt != 0 || c.TestedAt != 0 {
			continue
		}
		for j := range results {
			if m := &results[j]; c.Voids(m) && !slices.ContainsFunc(all, func(o nucleicpb.Corrected) bool { return o.TestedAt != 0 && o.Voids(m) }) {
				c.CorrectedAt = min(cmp.Or(c.CorrectedAt, m.ReportedAt), m.ReportedAt)
			}
		}
	}
}

// restoreLateResults restores the current tube's voided results that are too late for their voids to cover.
func (h *tubeRows) restoreLateResults(first int) {
	h.voids.inferDates(h.voided[first:])
	for i := len(h.voided) - 1; i >= first; i-- {
		if !h.isVoid(&h.voided[i]) {
			h.results = append(h.results, h.voided[i])
			h.voided = slices.Delete(h.voided, i, i+1)
		}
	}
}

// restoreLateSwabs restores the current person's voided swabs that are too late for their voids to cover.
func (r *Reader) restoreLateSwabs(it Iterator, p *person, id []byte) {
	if len(r.voided) == 0 {
		return
	}
	for i := range r.voids {
		r.dateVoid(it, id, r.text(r.voids[i].name), &r.voids[i])
	}
	for _, voided := range r.voided {
		if !r.isVoid(p, &voided, r.text(voided.name)) {
			r.swabs = append(r.swabs, voided)
		}
	}
	slices.SortStableFunc(r.swabs[p.swab:], func(a, b swab) int { return cmp.Compare(b.sampledAt, a.sampledAt) })
}

func (r *Reader) dateVoid(it Iterator, id, tube []byte, v *void) {
	key := datedKey(nil, unboundKey(nil, id, v.revision, tube), 0)
	for ok, rows := it.Seek(key[:Split(key)]), 0; ok; ok, rows = it.Next(), rows+1 {
		if rows == maxTubeRows {
			v.voidedAt = 0
			return
		}
		if at, isDateRow := bytes.CutPrefix(it.Key(), key[:len(key)-8]); isDateRow {
			v.voidedAt = new(row(at)).time() // ascending
		}
	}
	if v.voidedAt == 0 && r.ForgetsSince != nil {
		v.before = r.ForgetsSince()
	}
}

func (r *Reader) isVoid(p *person, s *swab, tube []byte) bool {
	return slices.ContainsFunc(r.voids, func(v void) bool {
		return v.revision >= s.revision && bytes.Equal(r.text(v.name), tube) && v.reaches(p, s.sampledAt)
	})
}

// reaches reports whether the void can cover the person's swab that was sampled at the given time.
func (v *void) reaches(p *person, sampledAt int64) bool {
	if v.before != 0 && sampledAt > v.before {
		return false
	}
	sampledAfterVoid := sampledAt > v.voidedAt+time.Hour.Milliseconds() // a booth's clock may be ahead
	endedByErasure := v.voidedAt != 0 && p.hides(v.voidedAt) && sampledAfterVoid
	return !endedByErasure && (&nucleicpb.Corrected{CorrectedAt: v.voidedAt}).Reaches(sampledAt)
}
