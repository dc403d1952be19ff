package office

import (
	"cmp"
	"slices"

	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/display/internal/service/core"
	"qianma/display/source"
	pb "qianma/middle-store/middlestorepb"
)

// Finding is a test of a person, their own or a pool's.
type Finding struct {
	Person    identity.Person // the document that was swabbed
	Tube      string
	SampledAt int64
	Test      pb.Tube
}

// ErrTestsUnknown refuses what cannot be decided without a person's tests.
var ErrTestsUnknown = problem.New(problem.Unavailable, "no middle store answers, so the person's tests are not known; nothing was done", "try again in a moment")

// ErrPlaceUnknown refuses a decision whose office depends on a swab that cannot be read.
var ErrPlaceUnknown = problem.New(problem.Unavailable, "it cannot be found out now where this person was swabbed, and so whose decision it is; nothing was done",
	"try again in a moment")

// findingsOf are the tests under one document that match, as far back as the rules look or to
// a moment before that. Where no middle store answers they are the last known ones.
func (s *Snapshot) findingsOf(document identity.Person, since int64, match func(*pb.Tube) bool) (out []Finding, known bool) {
	tested, ok := s.Office.Source.Since(s.Context, pb.PersonID(document), min(since, s.At-s.RuleSet.Reach().Milliseconds()))
	if !ok {
		tested = s.Office.Source.Get(s.Context, pb.PersonID(document), nil).Person
		if tested == nil {
			return nil, false
		}
	}
	return matching(document, tested, match), true
}

// Outside are the tests and doses of other provinces that count under one document.
func (s *Snapshot) Outside(document identity.Person) *pb.Person {
	return s.Office.Outside(document, s.StateAlone(document), s.At)
}

func matching(document identity.Person, tested *pb.Person, match func(*pb.Tube) bool) (out []Finding) {
	for _, t := range tested.Tubes {
		if match(&t) {
			out = append(out, Finding{document, t.Tube, t.SampledAt, t})
		}
	}
	return out
}

// FindingsIn are those in a tube under all of a person's documents, the newest first: those
// sampled at a moment, or for 0 at any. It fails if there is none and some tests are not known.
func (s *Snapshot) FindingsIn(p identity.Person, tube string, sampledAt int64, match func(*pb.Tube) bool) (found []Finding, err error) {
	for _, document := range s.Documents(p) {
		all, known := s.findingsOf(document, cmp.Or(max(sampledAt, 0), s.At), match)
		if !known {
			err = ErrTestsUnknown
		}
		if core.IsOutside(tube) {
			all = matching(document, s.Outside(document), match)
		}
		found = append(found, slices.DeleteFunc(all, func(t Finding) bool { return t.Tube != tube || sampledAt != 0 && t.SampledAt != sampledAt })...)
	}
	if len(found) == 0 {
		return nil, err
	}
	slices.SortStableFunc(found, func(a, b Finding) int { return cmp.Compare(b.SampledAt, a.SampledAt) })
	return found, nil
}

// Swabbed is where a person was swabbed for some tests; for one without a time, in any use of its label.
// A decision does not wait for nucleic: while that does not answer, no place is known, and SwabsUnknown is set.
func (s *Snapshot) Swabbed(p identity.Person, tests ...Finding) (divisions []string) {
	tests = slices.DeleteFunc(slices.Clone(tests), func(t Finding) bool { return core.IsOutside(t.Tube) })
	if len(tests) == 0 {
		return nil
	}
	asked := make([]pb.Positive, min(len(tests), pb.MaxSwabTubes))
	for i := range asked {
		asked[i].Tube = tests[i].Tube
	}
	swabs, err := s.Office.Source.Swabs(s.Context, asked)
	s.SwabsUnknown = s.SwabsUnknown || err != nil
	documents := s.Documents(p)
	for _, t := range tests {
		own := slices.DeleteFunc(slices.Clone(swabs), func(swab pb.Swab) bool {
			return swab.Tube != t.Tube || !slices.Contains(documents, identity.Person(swab.Person))
		})
		apart := func(swab pb.Swab) int64 { return max(swab.SampledAt-t.SampledAt, t.SampledAt-swab.SampledAt) } // a time may be corrected
		for _, swab := range own {
			if t.SampledAt == 0 || !slices.ContainsFunc(own, func(other pb.Swab) bool { return apart(other) < apart(swab) }) {
				divisions = append(divisions, swab.Division)
			}
		}
	}
	return divisions
}

// foundPositive is where the positives under one document were swabbed.
func (s *Snapshot) foundPositive(document identity.Person) []string {
	positives, known := s.findingsOf(document, s.At, func(t *pb.Tube) bool { return t.Outcome == pb.OutcomePositive })
	s.SwabsUnknown = s.SwabsUnknown || !known
	return s.Swabbed(document, positives...)
}

// LastSwabbed is where the newest swab under a document was taken. A last-known copy may lack that
// swab, so it leaves the place unknown.
func (s *Snapshot) LastSwabbed(document identity.Person) []string {
	answer := s.Office.Source.Get(s.Context, pb.PersonID(document), nil)
	s.SwabsUnknown = s.SwabsUnknown || answer.Kind == source.None || answer.Kind == source.LastKnown
	tested := answer.Person
	if tested == nil || len(tested.Tubes) == 0 {
		return nil
	}
	last := slices.MaxFunc(tested.Tubes, func(a, b pb.Tube) int { return cmp.Compare(a.SampledAt, b.SampledAt) })
	return s.Swabbed(document, Finding{Tube: last.Tube, SampledAt: last.SampledAt})
}
