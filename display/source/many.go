package source

import (
	"context"
	"errors"

	pb "qianma/middle-store/middlestorepb"
)

// Many asks about up to Batch people in one call: every tube sampled since a moment, and
// nothing is kept of the answer. It is for work about everybody, which must not drive
// out what phones ask for.
func (s *Source) Many(ctx context.Context, persons []pb.PersonID, since int64) (*pb.LookupResponse, Kind, error) {
	return s.ManyPromptly(ctx, persons, Window{Since: since})
}

// ManyPromptly is Many with a Window. Like a code's lookup, it soon gives up on a slow store.
func (s *Source) ManyPromptly(ctx context.Context, persons []pb.PersonID, w Window) (*pb.LookupResponse, Kind, error) {
	if err := ctx.Err(); err != nil {
		return nil, None, err
	}
	req := s.question(persons, w.Since)
	req.NegativeBy = w.negativeBy()
	return s.lanes.Load().any.ask(req)
}

// ManyPatiently is Many for a decision, which can wait longer than a code: where no store has
// answered in a code's time, they are asked once more.
func (s *Source) ManyPatiently(ctx context.Context, persons []pb.PersonID, since int64) (*pb.LookupResponse, Kind, error) {
	resp, kind, err := s.Many(ctx, persons, since)
	if err == nil {
		return resp, kind, nil
	}
	ctx, cancel := context.WithTimeout(ctx, peopleLimit)
	defer cancel()
	return s.ManyInTurn(ctx, persons, since)
}

// ManyInTurn is Many for background work, with up to pb.MaxPersons people. It waits for a slow
// store, because asking a second store would double the work when there is too much of it.
func (s *Source) ManyInTurn(ctx context.Context, persons []pb.PersonID, since int64) (resp *pb.LookupResponse, kind Kind, err error) {
	return s.ManyToDepth(ctx, persons, Window{Since: since})
}

// ManyToDepth is ManyInTurn with a Window. It waits for a slow store.
func (s *Source) ManyToDepth(ctx context.Context, persons []pb.PersonID, w Window) (resp *pb.LookupResponse, kind Kind, err error) {
	req := s.question(persons, w.Since)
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

// People asks who there is: up to limit people behind one, in the order of their ids, with
// every tube sampled since a moment. into holds the answer, and its memory is used again. Such
// a question can wait: no second store is asked while the first is slow, which would make the
// work twice as much where there is too much of it.
func (s *Source) People(ctx context.Context, after pb.PersonID, limit int, since int64, into *pb.LookupResponse) (Kind, error) {
	return s.PeopleToDepth(ctx, after, limit, Window{Since: since}, into)
}

// PeopleToDepth is People for a caller that may need fewer tubes.
func (s *Source) PeopleToDepth(ctx context.Context, after pb.PersonID, limit int, w Window, into *pb.LookupResponse) (Kind, error) {
	q := s.question(nil, w.Since)
	return askPeople(ctx, s, &pb.PeopleRequest{
		After: after, Limit: uint32(limit), Tubes: Tubes, Since: q.Since, NegativeBy: w.negativeBy(),
		Assays: q.Assays, Immunisations: q.Immunisations,
	}, into)
}

// AllSwabs is People for Batch people, with their swabs of any age and disease, also without an outbreak.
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

// inTurn asks one store after the other, until take accepts an answer.
func (s *Source) inTurn(ctx context.Context, what, method string, raw []byte, take func(answer []byte) error) (Kind, error) {
	faults, stores := []error{errNoStore}, s.lanes.Load().any
	for _, i := range stores.order() {
		peer := stores.peers[i]
		err := s.cfg.Guard.Do(ctx, peer, what, func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, peopleLimit)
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
		faults = append(faults, err)
	}
	return None, errors.Join(faults...)
}
