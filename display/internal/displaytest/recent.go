package displaytest

import (
	"time"

	pb "qianma/middle-store/middlestorepb"
)

// trim leaves out the tubes that a store leaves out for a request's negative_by. The source has another
// clock than the tests, so only the length of the request's window is used.
func (s *Stores) trim(p pb.Person, since, negativeBy int64, assays bool) pb.Person {
	if negativeBy == 0 || assays {
		return p
	}
	now := Now.UnixMilli()
	for _, f := range s.Fresh {
		now = max(now, f.AsOf)
	}
	oldest, hasNegative := now-time.Hour.Milliseconds()-(negativeBy-since), false
	for i, t := range p.Tubes {
		if hasNegative && t.SampledAt < oldest {
			p.Tubes, p.MoreTubes = p.Tubes[:i], true
			s.Trimmed.Add(1)
			break
		}
		hasNegative = hasNegative || t.Outcome == pb.OutcomeNegative
	}
	return p
}
