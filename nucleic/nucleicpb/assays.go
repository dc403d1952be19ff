package nucleicpb

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"time"
)

// Reach is the longest time between a swab and a test for another disease that can still belong to the swab.
const Reach = 30 * 24 * time.Hour

// DigestSize is the length of the digest of a Counted.
const DigestSize = 16

// Specimen is a swab for COVID-19 or for another disease.
type Specimen struct {
	Registered        // a middle store holds most COVID-19 swabs without their person
	Disease    []byte // nil: COVID-19
	Void       bool   // voided, or replaced by a later revision
}

// Label computes the results for diseases other than COVID-19 in each use of one barcode. Each test is evaluated separately,
// by the rules for COVID-19 results (AppendUses), so the order and repetition of facts do not matter.
//
// The caller sets the exported fields, adds the barcode's facts, and calls Settle before querying. Label keeps their bytes.
type Label struct {
	Swabs   []Specimen                                  // the caller sets the COVID-19 swabs; Add adds the others
	Results []Resulted                                  // the COVID-19 results that are not void
	Unbound func(person []byte, sampledAt int64) uint32 // the revision up to which a Corrected voids a person's swab

	Found []Found
	voids []Registered
	spans []int64
	tests []labelTest
}

// labelTest is one test across all uses. results holds its reports in the order of found, then the times of other tests.
type labelTest struct {
	found   []Found
	results []Resulted
	uses    []Use
}

// Assay is one test's result for a swab. An Assay without a Test means that the swab's disease has no result yet.
type Assay struct {
	Disease, Test, Value []byte
	Division             []byte // as in Found
	Pool                 Pool
	Outcome              Outcome
	TestedAt, ReportedAt int64
}

// Foldable reports whether a Listed, Found, Sampled or Counted has every field that stores need to apply it.
func (f *Fact) Foldable() bool {
	name := func(p []byte) bool { return len(p) > 0 && len(p) <= 64 }
	swab := func(e Encoded) bool {
		s := e.Registered()
		return e == nil || len(s.Person) == PersonSize && s.Pool.Known()
	}
	switch f.Kind {
	case KindListed:
		return name(f.Listed.Disease) && (name(f.Listed.Outbreak) || len(f.Listed.Outbreak) == 0 && len(f.Listed.Document) > 0)
	case KindFound:
		return name(f.Tube()) && name(f.Found.Disease) && name(f.Found.Test) && f.Found.Result.Foldable() && len(f.Found.Digest) == DigestSize
	case KindSampled:
		return name(f.Tube()) && name(f.Sampled.Disease) && swab(f.Sampled.Swab) && swab(f.Sampled.Void)
	}
	return f.Kind == KindCounted && len(f.Counted.Digest) == DigestSize
}

// Add adds a Found or a Sampled, which must be Foldable.
func (l *Label) Add(f *Fact) {
	if f.Kind == KindFound {
		l.Found = append(l.Found, f.Found)
		return
	}
	if m := &f.Sampled; m.Swab != nil {
		l.Swabs = append(l.Swabs, Specimen{Registered: m.Swab.Registered(), Disease: m.Disease})
	}
	if m := &f.Sampled; m.Void != nil {
		l.voids = append(l.voids, m.Void.Registered())
	}
}

// VoidedAt returns the revision up to which a person's non-COVID-19 swabs taken around sampledAt are void.
func (l *Label) VoidedAt(person []byte, sampledAt int64) (revision uint32) {
	if string(person) == NamelessVoid {
		return math.MaxUint32
	}
	for i := range l.voids {
		if v := &l.voids[i]; v.Near(person, sampledAt) {
			revision = max(revision, v.Rev())
		}
	}
	if l.Unbound != nil {
		revision = max(revision, l.Unbound(person, sampledAt))
	}
	return revision
}

// Near reports whether the swab is the person's, and less than Apart from a time. A nameless swab
// must have exactly that time, since nothing else identifies it.
func (m *Registered) Near(person []byte, at int64) bool {
	if !bytes.Equal(m.Person, person) {
		return false
	}
	if IsNameless(person) {
		return m.SampledAt == at
	}
	return !AtLeastApart(m.SampledAt, at)
}

// Settle computes which swabs are void, and the barcode's uses. It may be called again after Add.
func (l *Label) Settle() {
	slices.SortFunc(l.Swabs, func(a, b Specimen) int {
		return cmp.Or(bytes.Compare(a.Person, b.Person), cmp.Compare(b.Rev(), a.Rev()), cmp.Compare(a.SampledAt, b.SampledAt),
			bytes.Compare(a.Disease, b.Disease), cmp.Compare(a.Pool, b.Pool), bytes.Compare(a.Division, b.Division))
	})
	live, tests := map[int64]bool{}, slices.Clone(l.Results)
	l.spans = l.spans[:0]
	for i := range l.Swabs {
		s := &l.Swabs[i]
		if s.Disease != nil {
			s.Void = s.Rev() <= l.VoidedAt(s.Person, s.SampledAt)
			for j := i - 1; j >= 0 && bytes.Equal(l.Swabs[j].Person, s.Person); j-- {
				s.Void = s.Void || l.Swabs[j].Rev() > s.Rev() && l.Swabs[j].Near(s.Person, s.SampledAt)
			}
		}
		span := SpanOf(s.SampledAt)
		l.spans, live[span] = append(l.spans, span), live[span] || !s.Void
	}
	slices.SortFunc(l.Found, func(a, b Found) int {
		return cmp.Or(bytes.Compare(a.Disease, b.Disease), bytes.Compare(a.Test, b.Test), cmp.Compare(b.Result.Status, a.Result.Status), bytes.Compare(a.Value, b.Value))
	})
	for i := range l.Found {
		tests = append(tests, l.Found[i].Result)
	}
	slices.Sort(l.spans)
	l.spans = DropWrongScans(slices.Compact(l.spans), func(span int64) bool { return live[span] }, tests)
	l.tests = l.tests[:0]
	for from, to := 0, 0; from < len(l.Found); from = to {
		for to < len(l.Found) && l.Found[to].SameTest(&l.Found[from]) {
			to++
		}
		l.computeTestUses(l.Found[from:to], slices.Concat(tests[:len(l.Results)+from], tests[len(l.Results)+to:]))
	}
}

// SameTest reports whether two findings are of one test of one disease.
func (m *Found) SameTest(o *Found) bool {
	return bytes.Equal(m.Disease, o.Disease) && bytes.Equal(m.Test, o.Test)
}

// computeTestUses computes the uses for one test. Reports of other tests matter only because each ends a use.
func (l *Label) computeTestUses(found []Found, others []Resulted) {
	var t labelTest
	for _, m := range found {
		if i, _ := slices.BinarySearch(l.spans, m.Result.TestedAt+1); i == 0 || m.Result.TestedAt-l.spans[i-1] <= Reach.Milliseconds() {
			t.found, t.results = append(t.found, m), append(t.results, m.withRevision())
		}
	}
	for _, r := range others {
		if r.Status != StatusWithdrawn {
			t.results = append(t.results, Resulted{Revision: 1, TestedAt: r.TestedAt, ReportedAt: r.ReportedAt})
		}
	}
	if len(t.found) > 0 {
		t.uses = AppendUses(nil, l.spans, t.results)
		l.tests = append(l.tests, t)
	}
}

// withRevision returns the report with a revision, which a Found lacks, so that a valid run outranks an invalid run.
func (m *Found) withRevision() Resulted {
	r := m.Result
	if r.Outcome != OutcomeInvalid {
		r.Revision = 1
	}
	return r
}

// Assays returns the current results of a swab that is not void, ordered by disease and test.
func (l *Label) Assays(s *Specimen) (out []Assay) {
	for i := range l.tests {
		t := &l.tests[i]
		k := UseAt(t.uses, s.SampledAt)
		if k < 0 {
			continue
		}
		v := &t.uses[k].Verdict
		if v.Outcome == OutcomePending || v.Outcome == OutcomeNegative && MayBeNext(t.uses, k) {
			continue
		}
		a := Assay{Disease: t.found[0].Disease, Test: t.found[0].Test, Pool: s.Pool, TestedAt: v.TestedAt, ReportedAt: v.ReportedAt}
		a.Outcome = (&Test{SampledAt: s.SampledAt, TestedAt: v.TestedAt, Outcome: v.Outcome}).Counts()
		if j := slices.IndexFunc(t.found, func(m Found) bool {
			r := &m.Result
			return r.isResult() && r.Outcome == a.Outcome && r.TestedAt == v.TestedAt && r.ReportedAt == v.ReportedAt
		}); j >= 0 {
			a.Value = t.found[j].Value
		}
		for _, m := range t.found {
			if m.Result.TestedAt == v.TestedAt && bytes.Compare(m.Division, a.Division) > 0 {
				a.Division = m.Division
			}
		}
		if a.Outcome == OutcomeNegative && s.Pool.Single() {
			a.Pool = l.effectivePool(s, t.uses, k)
		}
		out = append(out, a)
	}
	if s.Disease != nil && !slices.ContainsFunc(out, func(a Assay) bool { return bytes.Equal(a.Disease, s.Disease) }) {
		out = append(out, Assay{Disease: s.Disease, Pool: s.Pool})
	}
	return out
}

// effectivePool returns the pool that a single swab's negative counts as: partitioned carriers may each add to the tube.
func (l *Label) effectivePool(s *Specimen, uses []Use, k int) Pool {
	pool := s.Pool
	for i := range l.Swabs {
		o := &l.Swabs[i]
		if o.Void || UseAt(uses, o.SampledAt) != k {
			continue
		}
		if pool = max(pool, o.Pool); o.Person != nil && !bytes.Equal(o.Person, s.Person) {
			pool = max(pool, PoolFive) // the smallest pool
		}
	}
	return pool
}

// Standing lists the reports of m's test that their labs have not corrected or withdrawn.
func (l *Label) Standing(m *Found) (out []Resulted) {
	if t := l.testOf(m); t != nil {
		for i, r := range Amend(l.spans, t.results)[:len(t.found)] {
			if r.isResult() {
				out = append(out, t.found[i].Result)
			}
		}
	}
	return out
}

// VerdictOf returns the outcome of the report's use, or OutcomePending if the report counts for no swab.
func (l *Label) VerdictOf(m *Found) Outcome {
	t, r := l.testOf(m), m.withRevision()
	if t == nil || !slices.ContainsFunc(t.found, func(o Found) bool { return o.Result.TestedAt == r.TestedAt }) {
		return OutcomePending
	}
	k := claimant(t.uses, &r)
	switch {
	case k < 0:
		return OutcomePending
	case t.uses[k].Verdict.Outcome == OutcomeConflict || Stale(t.uses[k].Opened, r.TestedAt):
		return OutcomeConflict
	case UseOf(t.uses, &r) < 0:
		return OutcomePending
	}
	return t.uses[k].Verdict.Outcome
}

func (l *Label) testOf(m *Found) *labelTest {
	if i := slices.IndexFunc(l.tests, func(t labelTest) bool { return t.found[0].SameTest(m) }); i >= 0 {
		return &l.tests[i]
	}
	return nil
}

// Grave reports whether the assay may restrict its person.
func (a Assay) Grave() bool { return a.Outcome.Gravity() > OutcomeInvalid.Gravity() }

// Unclaimed lists the positives that their labs have not retracted, and that count for no swab.
func (l *Label) Unclaimed() (out []Resulted) {
	for from, to := 0, 0; from < len(l.Found); from = to {
		var reports []Resulted
		for ; to < len(l.Found) && l.Found[to].SameTest(&l.Found[from]); to++ {
			reports = append(reports, l.Found[to].withRevision())
		}
		for i, r := range Amend(l.spans, reports) {
			if r.Outcome == OutcomePositive && l.VerdictOf(&l.Found[from+i]) == OutcomePending {
				out = append(out, r)
			}
		}
	}
	return out
}

// Orphans reports whether a positive was tested after the given void swab, and belongs to no live swab.
func (l *Label) Orphans(void *Specimen) bool {
	return slices.ContainsFunc(l.tests, func(t labelTest) bool {
		return slices.ContainsFunc(l.Standing(&t.found[0]), func(r Resulted) bool {
			k := claimant(t.uses, &r)
			fitsVoidSwab := !Stale(void.SampledAt, r.TestedAt) && UseAt(t.uses, void.SampledAt) == k
			if r.Outcome != OutcomePositive || !fitsVoidSwab {
				return false
			}
			liveInUse := func(s Specimen) bool { return !s.Void && UseAt(t.uses, s.SampledAt) == k }
			return k < 0 || !slices.ContainsFunc(l.Swabs, liveInUse)
		})
	})
}
