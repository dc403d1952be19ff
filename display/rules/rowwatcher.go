package rules

import (
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// RowWatcher is a Watcher that is told enough about the facts of a list's upload to need no read of
// the store. Its methods are called in place of Touched.
type RowWatcher interface {
	// FirstRow names a row of a person who has no other restriction, decision or linked document.
	FirstRow(row *displaypb.Proposed)
	// Described names a person whose document number or contact details were stored.
	Described(p displaypb.Person)
}

// tellPerson tells the watcher of a folded fact about a person.
func tellPerson(c kinds.Change, f displaypb.Body) {
	if w, ok := c.Watcher.(RowWatcher); ok {
		switch f := f.(type) {
		case *displaypb.Documented, *displaypb.ContactListed:
			w.Described(f.PersonOf())
			return
		case *displaypb.Proposed:
			if hasOnlyRow(stored.RecordOf(c.Tx, f.Person), c.ID) {
				w.FirstRow(f)
				return
			}
		}
	}
	c.Watcher.Touched(f.PersonOf())
}

// hasOnlyRow reports whether a record has a row, and otherwise only declarations and guardians.
func hasOnlyRow(rec stored.Record, row displaypb.ID) (found bool) {
	for e := range rec.All() {
		if e.Tag == stored.TagProposed && displaypb.ID(e.Key) == row {
			found = true
		} else if !stored.KeepsNewest(e.Tag) {
			return false
		}
	}
	return found
}
