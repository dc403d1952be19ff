package fold

import (
	"math"
	"slices"

	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
	"qianma/vaccine/vaccinepb"
)

// History is like Read for one person, without the limit on the person's rows. It emits the doses, and one page of
// tubes and assays sampled earlier than before (0: no bound). A page has the newest limit tubes, plus any sampled at
// the same time as the last. It returns the value of before for the next page, or 0 after the last page.
func (r *Reader) History(it Iterator, id middlestorepb.PersonID, before int64, limit int, emit func(page, voided *middlestorepb.Person)) (next int64) {
	r.begin(Window{All: true, Since: math.MinInt64, Assays: true, Immunisations: Whole})
	r.whole, r.voidSampled = true, nil
	r.people = append(r.people, person{})
	p := &r.people[0]
	r.open(p, id[:])
	for ok := it.Seek(r.prefix); ok && r.take(p, it, 0); ok = it.Next() {
	}
	r.restoreLateSwabs(it, p, id[:])
	isOutsidePage := func(at, margin int64) bool {
		tooNew := before != 0 && at >= before+margin
		tooOld := next != 0 && at < next-margin
		return tooNew || tooOld
	}
	if first := slices.IndexFunc(r.swabs, func(s swab) bool { return !isOutsidePage(s.sampledAt, 0) }); first >= 0 && first+limit < len(r.swabs) {
		next = r.swabs[first+limit-1].sampledAt
	}
	// A swab just outside the page may supersede a duplicate inside it.
	r.swabs = slices.DeleteFunc(r.swabs, func(s swab) bool { return isOutsidePage(s.sampledAt, nucleicpb.Apart.Milliseconds()) })
	r.closePerson(p)
	voided := &middlestorepb.Person{HasDoses: true}
	for _, s := range r.voided {
		if !isOutsidePage(s.sampledAt, 0) && r.isVoid(p, &s, r.text(s.name)) {
			voided.Tubes = append(voided.Tubes, middlestorepb.Tube{Tube: string(r.text(s.name)), SampledAt: s.sampledAt, Outlives: s.outlives})
		}
	}
	for _, x := range vaccinepb.HistoryOf(r.facts).Doses {
		if x.State == vaccinepb.Withdrawn {
			voided.Doses.Doses = append(voided.Doses.Doses, middlestorepb.Dose{Dose: x.Dose, Day: x.Day, Product: x.Product, Batch: x.Batch, Site: x.Site, Outlives: x.Outlives})
		}
	}
	r.finish(it, []middlestorepb.PersonID{id}, func(_ int, read *middlestorepb.Person) {
		isOnOtherPage := func(t middlestorepb.Tube) bool { return isOutsidePage(t.SampledAt, 0) }
		tubes := slices.DeleteFunc(read.Tubes, isOnOtherPage)
		voided.Tubes = append(voided.Tubes, slices.DeleteFunc(slices.Compact(r.voidSampled), isOnOtherPage)...)
		for i := range tubes {
			voided.Tubes = r.appendOtherResults(voided.Tubes, it, &tubes[i])
		}
		assays := slices.DeleteFunc(slices.Clone(read.Assays), func(a middlestorepb.Assay) bool { return isOutsidePage(a.SampledAt, 0) })
		emit(&middlestorepb.Person{Tubes: tubes, Assays: assays, AssaysCut: read.AssaysCut, Doses: read.Doses, HasDoses: read.HasDoses,
			Immunisations: read.Immunisations, HasImmunisations: len(read.Immunisations.Doses) > 0, Cut: read.Cut}, voided)
	})
	return next
}

// appendOtherResults appends a swab's results other than the shown one: void, replaced, repeated or contradicting.
func (r *Reader) appendOtherResults(dst []middlestorepb.Tube, it Iterator, shown *middlestorepb.Tube) []middlestorepb.Tube {
	t := r.readTube(it, []byte(shown.Tube)) // the cache holds only verdicts
	uses, live := r.held.usesFor(&t, shown.SampledAt), sliceOf(r.held.results, t.results)
	own := nucleicpb.UseAt(uses, shown.SampledAt)
	for i, m := range slices.Concat(live, sliceOf(r.held.voided, t.voided)) {
		outcome := middlestorepb.Outcome(m.Outcome)
		isShown := i < len(live) && m.ReportedAt == shown.ReportedAt && outcome == shown.Outcome
		if isShown || m.Outcome == nucleicpb.OutcomePending || m.Status == nucleicpb.StatusWithdrawn || own < 0 || nucleicpb.UseOf(uses, &m) != own {
			continue
		}
		dst = append(dst, middlestorepb.Tube{Tube: shown.Tube, SampledAt: shown.SampledAt, Outlives: shown.Outlives, ReportedAt: m.ReportedAt, Outcome: outcome, Revision: max(m.Revision, 1)})
	}
	return dst
}
