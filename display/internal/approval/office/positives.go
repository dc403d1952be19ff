package office

import (
	"cmp"
	"slices"

	"qianma/cluster/problem"
	"qianma/display/internal/service/core"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Finding is one test of a person, either an individual swab or a pool.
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

// findingsOf returns one document's tests for which match is true. It looks back to since or as far as
// the rule set does, whichever is earlier. If no middle store is reachable it uses the last-known copy;
// readable is false if there is no such copy either.
func (s *Snapshot) findingsOf(document identity.Person, since int64, match func(*pb.Tube) bool) (out []Finding, readable bool) {
	tested, ok := s.Office.Source.Since(s.Context, pb.PersonID(document), min(since, s.At-s.RuleSet.Reach().Milliseconds()))
	if !ok {
		tested = s.Office.Source.Get(s.Context, pb.PersonID(document), nil).Person
		if tested == nil {
			return nil, false
		}
	}
	return matching(document, tested, match), true
}

// Outside returns the tests and doses from other provinces that count for one document.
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

// FindingsIn returns a person's tests in the given tube for which match is true, under all linked
// documents, newest first. A non-zero sampledAt selects one sampling of the barcode. If it finds nothing
// and some tests could not be read, it returns ErrTestsUnknown.
func (s *Snapshot) FindingsIn(p identity.Person, tube string, sampledAt int64, match func(*pb.Tube) bool) (found []Finding, err error) {
	for _, document := range s.Documents(p) {
		all, readable := s.findingsOf(document, cmp.Or(max(sampledAt, 0), s.At), match)
		if !readable {
			err = ErrTestsUnknown
		}
		if core.IsOutside(tube) {
			all = matching(document, s.Outside(document), match)
		}
		for _, t := range all {
			sameSampling := sampledAt == 0 || t.SampledAt == sampledAt
			if t.Tube == tube && sameSampling {
				found = append(found, t)
			}
		}
	}
	if len(found) == 0 {
		return nil, err
	}
	slices.SortStableFunc(found, func(a, b Finding) int { return cmp.Compare(b.SampledAt, a.SampledAt) })
	return found, nil
}

// Positives returns a person's positive tests under all linked documents, including those of other provinces.
// It returns ErrTestsUnknown if any could be missing.
func (s *Snapshot) Positives(p identity.Person) (found []Finding, err error) {
	isPositive := func(t *pb.Tube) bool { return t.Outcome == pb.OutcomePositive }
	for _, document := range s.Documents(p) {
		own, readable := s.findingsOf(document, s.At, isPositive)
		if !readable {
			return nil, ErrTestsUnknown
		}
		found = slices.Concat(found, own, matching(document, s.Outside(document), isPositive))
	}
	return found, nil
}

// Swabbed returns the divisions in which a person was swabbed for the given tests. A test with a
// SampledAt matches the swab that is nearest in time; a test without it matches every sampling of its
// barcode.
//
// Decisions must not wait for nucleic. If the swabs cannot be read, Swabbed sets s.SwabsUnknown instead
// of failing.
func (s *Snapshot) Swabbed(p identity.Person, tests ...Finding) (divisions []string) {
	tests = slices.DeleteFunc(slices.Clone(tests), func(t Finding) bool { return core.IsOutside(t.Tube) })
	if len(tests) == 0 {
		return nil
	}
	tubes := make([]pb.Positive, min(len(tests), pb.MaxSwabTubes))
	for i := range tubes {
		tubes[i].Tube = tests[i].Tube
	}
	swabs, err := s.Office.Source.Swabs(s.Context, tubes)
	s.SwabsUnknown = s.SwabsUnknown || err != nil
	documents := s.Documents(p)
	for _, t := range tests {
		own := slices.DeleteFunc(slices.Clone(swabs), func(swab pb.Swab) bool {
			return swab.Tube != t.Tube || !slices.Contains(documents, identity.Person(swab.Person))
		})
		for _, swab := range own {
			if t.SampledAt == 0 || isNearest(swab, own, t.SampledAt) {
				divisions = append(divisions, swab.Division)
			}
		}
	}
	return divisions
}

// isNearest reports whether no swab in all was taken closer to the given time than swab. An exact match would
// miss a swab whose time was corrected.
func isNearest(swab pb.Swab, all []pb.Swab, at int64) bool {
	distance := func(s pb.Swab) int64 { return max(s.SampledAt-at, at-s.SampledAt) }
	return !slices.ContainsFunc(all, func(other pb.Swab) bool { return distance(other) < distance(swab) })
}

// positiveDivisions returns the divisions in which a document's positive tests were swabbed.
func (s *Snapshot) positiveDivisions(document identity.Person) []string {
	positives, readable := s.findingsOf(document, s.At, func(t *pb.Tube) bool { return t.Outcome == pb.OutcomePositive })
	s.SwabsUnknown = s.SwabsUnknown || !readable
	return s.Swabbed(document, positives...)
}

// LastSwabbed returns the division of a document's newest swab. It sets s.SwabsUnknown if the tests are
// unavailable or come from a last-known copy, which may lack the newest swab.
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
