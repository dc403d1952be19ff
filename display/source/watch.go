package source

import (
	"context"
	"time"

	pb "qianma/middle-store/middlestorepb"
)

// watchTimeout bounds a call of a Watch.
const watchTimeout = 3 * time.Second

// Watch reads both changes and data from the same store, so that no change is missed between the two. After a
// failure it moves to the next store. It is not safe for concurrent use.
type Watch struct {
	source *Source
	store  int
	asked  pb.ChangesRequest
}

// Watch returns a Watch that begins with the store that codes ask first.
func (s *Source) Watch() *Watch { return &Watch{source: s} }

func (w *Watch) call(ctx context.Context, method string, raw []byte, take func([]byte) error) error {
	stores := w.source.lanes.Load().any.peers
	if len(stores) == 0 {
		return errNoStore
	}
	ctx, cancel := context.WithTimeout(ctx, watchTimeout)
	defer cancel()
	answer, err := w.source.cfg.Caller.Call(ctx, stores[w.store%len(stores)], method, raw)
	if err == nil {
		err = take(answer)
	}
	if err != nil {
		w.store = (w.store + 1) % len(stores)
	}
	return err
}

// Changes returns the subjects that have changed since the last call. If all is true, anything may have changed.
func (w *Watch) Changes(ctx context.Context) (subjects []uint32, all bool, err error) {
	var resp pb.ChangesResponse
	if err := w.call(ctx, pb.MethodChanges, w.asked.Append(nil), resp.Decode); err != nil {
		return nil, false, err
	}
	all = resp.All(w.asked)
	w.asked = pb.ChangesRequest{Epoch: resp.Head.Epoch, After: resp.Head.Position}
	return resp.Changed, all, nil
}

// Lookup asks about up to pb.MaxPersons people, with the subjects that each answer rests on. Erased tests
// and doses are left out.
func (w *Watch) Lookup(ctx context.Context, persons []pb.PersonID, since int64) (*pb.LookupResponse, error) {
	resp := new(pb.LookupResponse)
	req := pb.LookupRequest{Persons: persons, Tubes: Tubes, Since: since, StaleOK: true, Subjects: true}
	return resp, w.call(ctx, pb.MethodLookup, req.Append(nil), func(answer []byte) error {
		if resp.Decode(answer) != nil || len(resp.Persons) != len(persons) {
			return pb.ErrMalformed
		}
		for i, p := range persons {
			subjects := resp.Persons[i].Subjects
			resp.Persons[i] = *w.source.hide(p, Answer{Kind: MiddleStore, Person: &resp.Persons[i], Batch: resp}).Person
			resp.Persons[i].Subjects = subjects
		}
		return w.source.cfg.checkFloor(resp)
	})
}

// Stores returns the number of stores that the Watch can use.
func (w *Watch) Stores() int { return len(w.source.lanes.Load().any.peers) }
