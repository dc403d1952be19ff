package store

import (
	"bytes"

	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
)

// Pseudonyms returns up to limit people from first to last, inclusive. It reads none of their tubes.
func (s *Store) Pseudonyms(first, last middlestorepb.PersonID, limit int) (found []middlestorepb.PersonID, err error) {
	table, _ := fold.PersonRows()
	next := append(table, first[:]...)
	err = walkIndex(s, fold.PersonRows, func(walk fold.Walker) {
		for len(found) < limit && walk.SeekGE(next) {
			person := middlestorepb.PersonID(fold.PersonOf(walk.Key()))
			if bytes.Compare(person[:], last[:]) > 0 {
				return
			}
			found, next = append(found, person), fold.BehindPerson(person[:])
		}
	})
	return found, err
}
