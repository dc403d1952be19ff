package exchanger

import (
	"math"

	"qianma/display/internal/store/stored"
)

// While no outbreak is in force, the province neither sends questions nor accepts new questions. Statements for
// existing questions still go both ways, so that a release reaches the peer. Hellos continue too, so that peers
// do not report this province as unreachable.

// isStopped reports whether no outbreak is in force.
func (s *Service) isStopped() bool {
	now := s.Now()
	return s.declared.Period(now).IsOver(now)
}

// statementCutoff returns the latest date of the tests and restrictions that statements include. During an outbreak
// there is no limit. Afterwards the limit lies some days past the ending, because the other carrier may learn
// of the ending late and send more records meanwhile. Those records must stay in later statements, since a peer
// treats an omitted record as void.
func (s *Service) statementCutoff() int64 {
	if p := s.declared.Period(s.Now()); p.IsOver(s.Now()) {
		return p.Until + stored.ProposalLifetime.Milliseconds()
	}
	return math.MaxInt64
}
