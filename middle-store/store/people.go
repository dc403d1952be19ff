package store

import (
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
)

// People is like Read for up to limit people after the given ID, in the order of their IDs. The zero ID
// starts at the first person.
func (s *Store) People(after middlestorepb.PersonID, limit int, w fold.Window, emit func(id middlestorepb.PersonID, p *middlestorepb.Person)) (State, error) {
	return s.read(func(r *fold.Reader, it *rows) error {
		walk, err := it.table(fold.PersonRows())
		if err != nil {
			return err
		}
		r.Tubes = r.Tubes.ForScan()
		r.People(walk, it, after[:], limit, w, emit)
		s.scanReads.add(r, it)
		return walk.close()
	})
}

// Positives calls fn with the tubes that were ever reported positive or inconclusive, until fn returns false.
// It goes in the order of report times, starting after the given report.
func (s *Store) Positives(afterAt int64, afterTube string, fn func(reportedAt int64, tube []byte) bool) error {
	return walkIndex(s, fold.PositiveRows, func(walk fold.Walker) { fold.Positives(walk, afterAt, afterTube, fn) })
}

// AssayPositives is like Store.Positives, for diseases other than COVID-19.
func AssayPositives(s *Store, afterAt int64, afterTube string, fn func(reportedAt int64, tube []byte) bool) error {
	return walkIndex(s, fold.AssayPositiveRows, func(walk fold.Walker) { fold.AssayPositives(walk, afterAt, afterTube, fn) })
}

func walkIndex(s *Store, bounds func() (first, end []byte), read func(fold.Walker)) error {
	_, err := s.read(func(_ *fold.Reader, it *rows) error {
		walk, err := it.table(bounds())
		if err != nil {
			return err
		}
		read(walk)
		return walk.close()
	})
	return err
}

// ScannedAgain runs fold.ScannedAgain on the current version of the store.
func (s *Store) ScannedAgain(person []byte, tube string, sampledAt int64) (again bool, err error) {
	_, err = s.read(func(_ *fold.Reader, it *rows) error {
		again = fold.ScannedAgain(it, person, []byte(tube), sampledAt)
		return nil
	})
	return again, err
}
