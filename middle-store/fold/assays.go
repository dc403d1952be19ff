package fold

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"qianma/cluster/retention"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
)

// Tests for diseases other than COVID-19 (assays) are few, so their facts are stored whole and evaluated by
// nucleicpb.Label. A lookup that does not ask for assays reads none of these rows.

func sampledKey(dst []byte, s *nucleicpb.Registered, tube []byte) []byte {
	dst = append(personKey(dst, s.Person), personSampled)
	return append(binary.BigEndian.AppendUint64(dst, ^ordered(s.Dated())), tube...)
}

// assayRows returns the keys for a Foldable fact of kind Listed, Found, Sampled or Counted. The fact's own key is last.
func assayRows(f *nucleicpb.Fact, raw []byte) (keys [][]byte) {
	switch res := &f.Found.Result; {
	case f.Kind == nucleicpb.KindListed && len(f.Listed.Outbreak) > 0:
		return [][]byte{append([]byte{tagOutbreak}, raw...)}
	case f.Kind == nucleicpb.KindListed, f.Kind == nucleicpb.KindCounted:
		return nil
	case f.Kind == nucleicpb.KindFound && res.Outcome.Known() && res.Outcome != nucleicpb.OutcomeNegative:
		keys = append(keys, indexKey(nil, tagAssayPositive, res.ReportedAt, res.Tube))
	case f.Kind == nucleicpb.KindSampled:
		if swab := f.Sampled.Swab.Registered(); swab.Person != nil && !nucleicpb.IsNameless(swab.Person) {
			keys = append(keys, sampledKey(nil, &swab, f.Tube()))
		}
	}
	return append(keys, append(nameKey(nil, tagAssay, f.Tube()), raw...))
}

func foldAssay(w Writer, f *nucleicpb.Fact, raw []byte) error {
	if !f.Foldable() {
		return notFolded(nucleicpb.ErrMalformed)
	}
	for _, key := range assayRows(f, raw) {
		w.Set(key, nil)
	}
	return nil
}

// AssayPositiveRows returns the key range of the index of non-negative results for other diseases.
func AssayPositiveRows() (first, end []byte) {
	return []byte{tagAssayPositive}, []byte{tagAssayPositive + 1}
}

// AssayPositives is like Positives, but walks the index for other diseases.
func AssayPositives(walk Walker, afterAt int64, afterTube string, fn func(reportedAt int64, tube []byte) bool) {
	walkIndex(walk, tagAssayPositive, afterAt, afterTube, fn)
}

// storedFact decodes a copy of the fact that is stored in a key.
func storedFact(raw []byte) *nucleicpb.Fact {
	f := new(nucleicpb.Fact)
	_, _ = f.Decode(bytes.Clone(raw)) // it was decoded before it was stored
	return f
}

// sampledTubes lists the tubes of a person's newest swabs for other diseases.
func (r *Reader) sampledTubes(it Iterator, p *person, id []byte) (tubes []string, cut bool) {
	if !p.sampled && !p.more { // the rows of these swabs sort last
		return nil, false
	}
	prefix := append(personKey(nil, id), personSampled)
	for ok, rows := it.Seek(prefix[:len(prefix)-1]), 0; ok; ok, rows = it.Next(), rows+1 {
		if !r.whole && (rows == maxTubeRows || len(tubes) == maxPersonRows) {
			return tubes, true
		}
		if key, found := bytes.CutPrefix(it.Key(), prefix); found {
			if rest := row(key); !p.hides(rest.newest()) {
				tubes = append(tubes, string(rest))
			}
		}
	}
	return tubes, false
}

// joinAssays adds to r.out the results for other diseases from all of a person's swabs. Call it after join.
func (r *Reader) joinAssays(it Iterator, p *person, id []byte, names string) {
	tubes, cut := r.sampledTubes(it, p, id)
	r.out.AssaysCut = cut || p.cut
	for _, s := range r.swabs[p.swab:p.swabEnd] {
		tubes = append(tubes, names[s.name.at:s.name.end])
	}
	slices.Sort(tubes)
	for _, code := range slices.Compact(tubes) {
		r.prefix = append(append(r.prefix[:0], tagAssay, byte(len(code))), code...)
		if r.out.Subjects = append(r.out.Subjects, Subject(r.prefix)); it.Seek(r.prefix) {
			r.addAssays(r.readLabel(it, p, id, code), p, id, code)
		}
	}
	slices.SortStableFunc(r.out.Assays, func(a, b middlestorepb.Assay) int { return cmp.Compare(b.SampledAt, a.SampledAt) })
}

// readLabel reads a barcode's assay rows, and then its COVID-19 rows. The iterator must be at the first assay row.
func (r *Reader) readLabel(it Iterator, p *person, id []byte, code string) *nucleicpb.Label {
	assayLabel, n := new(nucleicpb.Label), len(r.prefix)
	for ok, rows := true, 0; ok; ok, rows = it.Next(), rows+1 {
		if rows == maxTubeRows {
			r.out.AssaysCut = true
			break
		}
		assayLabel.Add(storedFact(it.Key()[n:]))
	}
	h, t := &r.held, r.readTube(it, []byte(code))
	r.out.Subjects, r.out.AssaysCut = append(r.out.Subjects, sliceOf(r.subjects, t.subjects)...), r.out.AssaysCut || t.cut
	assayLabel.Results = sliceOf(h.results, t.results)
	assayLabel.Unbound = func(person []byte, sampledAt int64) uint32 {
		var v void
		if i := slices.IndexFunc(h.gone, func(u unbound) bool { return bytes.Equal(u.person[:], person) }); i >= 0 {
			v.revision = h.gone[i].revision
		}
		if v.revision > 0 && bytes.Equal(person, id) {
			if r.dateVoid(it, id, []byte(code), &v); !v.reaches(p, sampledAt) {
				return 0
			}
		}
		return v.revision
	}
	add := func(s nucleicpb.Registered, void bool) {
		assayLabel.Swabs = append(assayLabel.Swabs, nucleicpb.Specimen{Registered: s, Void: void})
	}
	isVoid := func(at int64) bool { return t.unbound && slices.Contains(h.void, at) && !slices.Contains(h.given, at) }
	for _, at := range sliceOf(h.spans, t.spans) {
		add(nucleicpb.Registered{SampledAt: at}, isVoid(at))
	}
	for _, at := range h.void {
		if isVoid(at) {
			add(nucleicpb.Registered{SampledAt: at}, true)
		}
	}
	for _, o := range sliceOf(h.occupants, t.occupants) {
		s := nucleicpb.Registered{SampledAt: o.at, Pool: nucleicpb.Pool(o.pool)}
		if o.pool == 0 && !bytes.Equal(o.person[:], id) {
			s.Person = o.person[:]
		}
		add(s, false)
	}
	for _, s := range r.swabs[p.swab:p.swabEnd] {
		if string(r.text(s.name)) == code {
			add(nucleicpb.Registered{Person: id, SampledAt: s.sampledAt, Pool: nucleicpb.Pool(s.pool), Revision: s.revision, Outlives: s.outlives}, false)
		}
	}
	assayLabel.Settle()
	return assayLabel
}

// addAssays adds the person's results under one barcode. A swab registered twice, or as both kinds, counts once.
func (r *Reader) addAssays(l *nucleicpb.Label, p *person, id []byte, code string) {
	first := len(r.out.Assays)
	for i := range l.Swabs {
		s := &l.Swabs[i]
		if !bytes.Equal(s.Person, id) || p.erased > 0 && retention.Hidden(p.erased, s.SampledAt, s.Outlives) {
			continue
		}
		if s.Void {
			if r.whole && s.Disease != nil {
				r.voidSampled = append(r.voidSampled, middlestorepb.Tube{Tube: code, SampledAt: s.SampledAt, Outlives: s.Outlives})
			}
			continue
		}
		for _, a := range l.Assays(s) {
			shown := middlestorepb.Assay{
				Disease: string(a.Disease), Test: string(a.Test), Tube: code, Pool: uint32(a.Pool), Division: cmp.Or(string(s.Division), string(a.Division)), SampledAt: s.SampledAt,
				TestedAt: a.TestedAt, ReportedAt: a.ReportedAt, Conflict: a.Outcome == nucleicpb.OutcomeConflict, Value: string(a.Value), Outlives: s.Outlives,
			}
			if !shown.Conflict {
				shown.Outcome = middlestorepb.Outcome(a.Outcome)
			}
			duplicate := slices.IndexFunc(r.out.Assays[first:], func(o middlestorepb.Assay) bool {
				return o.Disease == shown.Disease && o.Test == shown.Test && o.TestedAt == shown.TestedAt && s.Near(id, o.SampledAt)
			})
			if duplicate < 0 {
				r.out.Assays = append(r.out.Assays, shown)
				continue
			}
			existing := &r.out.Assays[first+duplicate]
			existing.Division = cmp.Or(string(s.Division), existing.Division, shown.Division)
			if a.Grave() { // higher risk wins
				existing.Pool = min(existing.Pool, shown.Pool)
			}
		}
	}
}
