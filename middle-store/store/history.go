package store

import (
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
)

// History runs fold.Reader.History on the current version of the store.
func (s *Store) History(id middlestorepb.PersonID, before int64, limit int, emit func(page, voided *middlestorepb.Person)) (next int64, state State, err error) {
	state, err = s.read(func(r *fold.Reader, it *rows) error {
		next = r.History(it, id, before, limit, emit)
		return nil
	})
	return next, state, err
}
