package serve

import (
	"context"
	"slices"

	"qianma/middle-store/middlestorepb"
)

// historyTubes is the size of a page of MethodHistory.
const historyTubes = 200

// history handles MethodHistory.
func (s *Server) history(_ context.Context, raw []byte) ([]byte, error) {
	var req middlestorepb.HistoryRequest
	if req.Decode(raw) != nil {
		return nil, errMalformedRequest()
	}
	st, err := s.current()
	if err != nil {
		return nil, err
	}
	page := middlestorepb.LookupResponse{AnsweredAt: s.cfg.Clock.Now().UnixMilli(), ServedBy: s.cfg.Name, Freshness: s.freshness()}
	var voided middlestorepb.Person
	next, state, err := st.History(req.Person, req.Before, historyTubes, func(p, void *middlestorepb.Person) {
		voided = *void
		p.Tubes, p.Doses.Doses = slices.Clone(p.Tubes), slices.Clone(p.Doses.Doses)
		p.Immunisations.Doses = slices.Clone(p.Immunisations.Doses)
		page.Persons = append(page.Persons, *p)
	})
	if err != nil {
		return nil, unreadable(err)
	}
	page.Marks = state.Marks
	return (&middlestorepb.HistoryResponse{Page: page, Next: next, Voided: voided}).Append(nil), nil
}
