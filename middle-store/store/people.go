package store

import (
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
)

// People is Read of the next up to limit people from behind one, in the order of their ids;
// the zero id stands before all. emit is told who they are.
func (s *Store) People(after middlestorepb.PersonID, limit int, w fold.Window, emit func(id middlestorepb.PersonID, p *middlestorepb.Person)) (State, error) {
	return s.read(func(r *fold.Reader, it *rows) error {
		walk, err := it.table(fold.PersonRows())
		if err != nil {
			return err
		}
		r.People(walk, it, after[:], limit, w, emit)
		return walk.close()
	})
}
