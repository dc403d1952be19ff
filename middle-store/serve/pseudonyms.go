package serve

import (
	"context"

	"qianma/cluster/problem"
	"qianma/middle-store/middlestorepb"
)

// pseudonyms handles MethodPseudonyms. The two persons of a LookupRequest are the ends of a range, and the
// LookupResponse has only Who.
func (s *Server) pseudonyms(_ context.Context, raw []byte) ([]byte, error) {
	var req middlestorepb.LookupRequest
	if req.Decode(raw) != nil || len(req.Persons) != 2 {
		return nil, problem.New(problem.Malformed, "not a LookupRequest with two persons", "check that both processes run versions that belong together")
	}
	st, err := s.current()
	if err != nil {
		return nil, err
	}
	var out middlestorepb.LookupResponse
	if out.Who, err = st.Pseudonyms(req.Persons[0], req.Persons[1], middlestorepb.MaxPersons); err != nil {
		return nil, unreadable(err)
	}
	return out.Append(nil), nil
}
