package source

import (
	"context"
	"errors"

	pb "qianma/middle-store/middlestorepb"
)

// Many looks up at most Batch people in one call, with every tube sampled since the given time. It keeps
// nothing of the answer: it is for bulk work, which must not evict the data that phones ask for.
func (s *Source) Many(ctx context.Context, persons []pb.PersonID, since int64) (*pb.LookupResponse, Kind, error) {
	return s.ManyPromptly(ctx, persons, Window{Since: since})
}

// ManyPromptly is like Many, with a Window. Like a code's lookup, it soon gives up on a slow store.
func (s *Source) ManyPromptly(ctx context.Context, persons []pb.PersonID, w Window) (*pb.LookupResponse, Kind, error) {
	if err := ctx.Err(); err != nil {
		return nil, None, err
	}
	req := s.newRequest(persons, w.Since)
	req.NegativeBy = w.negativeBy()
	return s.lanes.Load().any.ask(req)
}

// ManyPatiently is like Many, for a decision, which can wait longer than a code. If no store answers within a
// code's timeout, it asks the stores once more.
func (s *Source) ManyPatiently(ctx context.Context, persons []pb.PersonID, since int64) (*pb.LookupResponse, Kind, error) {
	resp, kind, err := s.Many(ctx, persons, since)
	if err == nil {
		return resp, kind, nil
	}
	ctx, cancel := context.WithTimeout(ctx, backgroundTimeout)
	defer cancel()
	return s.ManyInTurn(ctx, persons, since)
}

// ManyInTurn is like Many, for background work, with up to pb.MaxPersons people. It waits for a slow
// store, because asking a second store would double the work when there is too much of it.
func (s *Source) ManyInTurn(ctx context.Context, persons []pb.PersonID, since int64) (resp *pb.LookupResponse, kind Kind, err error) {
	return s.ManyToDepth(ctx, persons, Window{Since: since})
}

// ManyToDepth is like ManyInTurn, with a Window. It waits for a slow store.
func (s *Source) ManyToDepth(ctx context.Context, persons []pb.PersonID, w Window) (resp *pb.LookupResponse, kind Kind, err error) {
	req := s.newRequest(persons, w.Since)
	req.NegativeBy = w.negativeBy()
	kind, err = s.inTurn(ctx, "people", pb.MethodLookup, req.Append(nil), func(answer []byte) error {
		resp = new(pb.LookupResponse)
		if resp.Decode(answer) != nil || len(resp.Persons) != len(persons) {
			return pb.ErrMalformed
		}
		return s.cfg.checkFloor(resp)
	})
	return resp, kind, err
}

// People lists up to limit people after the given ID, in the order of their IDs, with every tube sampled
// since the given time. It decodes the answer into into, reusing its memory. It does not hedge: the call can
// wait, and asking a second store would double the work of stores that are already overloaded.
func (s *Source) People(ctx context.Context, after pb.PersonID, limit int, since int64, into *pb.LookupResponse) (Kind, error) {
	return s.PeopleToDepth(ctx, after, limit, Window{Since: since}, into)
}

// PeopleToDepth is like People, for a caller that may need fewer tubes.
func (s *Source) PeopleToDepth(ctx context.Context, after pb.PersonID, limit int, w Window, into *pb.LookupResponse) (Kind, error) {
	q := s.newRequest(nil, w.Since)
	return askPeople(ctx, s, &pb.PeopleRequest{
		After: after, Limit: uint32(limit), Tubes: Tubes, Since: q.Since, NegativeBy: w.negativeBy(),
		Assays: q.Assays, Immunisations: q.Immunisations,
	}, into)
}

// AllSwabs is like People, for Batch people, with their swabs of any age and disease, also without an outbreak.
func AllSwabs(ctx context.Context, s *Source, after pb.PersonID, into *pb.LookupResponse) (Kind, error) {
	return askPeople(ctx, s, &pb.PeopleRequest{After: after, Limit: uint32(Batch), Tubes: Tubes, Since: 1, Assays: true}, into)
}

func askPeople(ctx context.Context, s *Source, req *pb.PeopleRequest, into *pb.LookupResponse) (Kind, error) {
	return s.inTurn(ctx, "people", pb.MethodPeople, req.Append(nil), func(answer []byte) error {
		if err := into.Decode(answer); err != nil {
			return err
		}
		if len(into.Who) != len(into.Persons) {
			return pb.ErrMalformed
		}
		return s.cfg.checkFloor(into)
	})
}

// inTurn tries the stores one at a time, until take accepts an answer.
func (s *Source) inTurn(ctx context.Context, breakerKind, method string, raw []byte, take func(answer []byte) error) (Kind, error) {
	errs, stores := []error{errNoStore}, s.lanes.Load().any
	for _, i := range stores.order() {
		peer := stores.peers[i]
		err := s.cfg.Guard.Do(ctx, peer, breakerKind, func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, backgroundTimeout)
			defer cancel()
			answer, err := s.cfg.Caller.Call(ctx, peer, method, raw)
			if err != nil {
				return err
			}
			return take(answer)
		})
		if err == nil {
			return stores.kind(i), nil
		}
		if ctx.Err() != nil {
			return None, ctx.Err()
		}
		errs = append(errs, err)
	}
	return None, errors.Join(errs...)
}
