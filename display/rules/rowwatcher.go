package rules

import (
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// RowWatcher is an optional extension of Watcher. For the usual facts of an uploaded list, its methods are
// called instead of Touched. They say what has changed, so the watcher need not read the person's record.
type RowWatcher interface {
	// FirstRow names a row of a person who has no other restriction, decision or linked document.
	FirstRow(row *displaypb.Proposed)
	// DetailsStored names a person whose document number or contact details were stored.
	DetailsStored(p displaypb.Person)
}

// notifyPerson tells the watcher of a folded fact about a person.
func notifyPerson(c kinds.Change, f displaypb.Body) {
	if w, ok := c.Watcher.(RowWatcher); ok {
		switch f := f.(type) {
		case *displaypb.Documented, *displaypb.ContactListed:
			w.DetailsStored(displaypb.PersonOf(f))
			return
		case *displaypb.Proposed:
			if hasOnlyRow(stored.RecordOf(c.Tx, f.Person), c.ID) {
				w.FirstRow(f)
				return
			}
		}
	}
	c.Watcher.Touched(displaypb.PersonOf(f))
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
