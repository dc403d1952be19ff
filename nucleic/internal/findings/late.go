package findings

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	pb "qianma/nucleic/nucleicpb"
)

// LateMost is how long before an erasure a swab may have been taken, and still be accepted after the erasure.
// No retention period is shorter.
const LateMost = 30 * retention.Day

// Outlives returns the time of an erasure that came after the swab was taken but before it was first uploaded, or 0.
// An erased swab stays in its tube, hidden or nameless. That distinguishes a resent file from the late upload of an offline booth.
func (x *Rules) Outlives(r machine.Reader, head *retention.Head, s *pb.Registered) int64 {
	if head.Erasures == 0 || len(s.Person) != pb.PersonSize {
		return 0
	}
	until := retention.ErasedUntil(r, retention.Person(s.Person))
	if s.SampledAt > until || s.SampledAt < until-LateMost {
		return 0
	}
	l := x.Label(r, s.Tube)
	grave := func(res pb.Resulted) bool { return res.Outcome != pb.OutcomeNegative && res.ReportedAt >= s.SampledAt }
	found := slices.ContainsFunc(l.Results, grave) || slices.ContainsFunc(l.Found, func(m pb.Found) bool { return grave(m.Result) })
	if s.SampledAt <= retention.TracelessUntil(r, retention.Person(s.Person)) && !found {
		// This erasure left no trace, so this may be an erased swab that was resent. A swab with a non-negative
		// result must be new, because such a result would have prevented the erasure.
		return 0
	}
	for _, existing := range l.Swabs {
		hidden := bytes.Equal(existing.Person, s.Person) && existing.Dated() <= until
		erased := hidden || pb.IsNameless(existing.Person)
		if erased && s.Near(s.Person, existing.SampledAt) {
			return 0
		}
	}
	return until
}

// TooLate returns the error code for a swab that has expired or is erased, or "".
func TooLate(r machine.Reader, head *retention.Head, s *pb.Registered) string {
	if head.Horizons.Passed(retention.Tests, s.SampledAt) {
		return retention.CodeExpired
	}
	return head.Refuses(r, retention.Tests, retention.Person(s.Person), s.Dated())
}

// Restate implements retention.Restater for a swab that is not void.
func (x *Rules) Restate(r machine.Reader, m *pb.Sampled, missed func(retention.Person) int64) []byte {
	s := m.Swab.Registered()
	if s.Person == nil {
		return nil
	}
	until := missed(retention.Person(s.Person))
	if s.Dated() > until || s.SampledAt < until-LateMost {
		return nil
	}
	voidOrRestated := func(existing pb.Specimen) bool {
		sameSwab := existing.Near(s.Person, s.SampledAt) && existing.Rev() == s.Rev()
		return sameSwab && (existing.Void || existing.Outlives >= until)
	}
	if slices.ContainsFunc(x.Label(r, m.Tube).Swabs, voidOrRestated) {
		return nil
	}
	s.Outlives = until
	return (&pb.Sampled{Tube: m.Tube, Disease: m.Disease, Swab: s.Append(nil)}).AppendFact(nil)
}
