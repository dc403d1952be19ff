package decisions

import (
	"encoding/binary"

	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// FoldReleased adds a release to the person's record. A release that has a ProposedAt gets one entry under
// its ReleaseID, so that it can be undone if it is contested. Any other release gets an entry for each
// restriction that it names.
func FoldReleased(c kinds.Change, f *displaypb.Released) {
	value := stored.OrderedKey(f.At, c.ID)
	if f.ProposedAt == 0 {
		for i := range f.Restrictions {
			stored.Add(c.Tx, f.Person, stored.TagReleased, f.Restrictions[i][:], value)
		}
		return
	}
	for i := range f.Restrictions {
		value = append(value, f.Restrictions[i][:]...)
	}
	id := ReleaseID(*f)
	stored.Add(c.Tx, f.Person, stored.TagRelease, id[:], value)
	foldThrough(c, f.Person, id, f.Through)
}

// FoldDischarged adds a discharge to the person's record, once for each result that it names.
func FoldDischarged(c kinds.Change, f *displaypb.Discharged) {
	for _, test := range stored.DischargedTests(f) {
		e := stored.Ending(stored.TagDischarged, test, f.Acceptance, stored.OrderedKey(f.At, c.ID))
		stored.Add(c.Tx, f.Person, e.Tag, e.Key, e.Value)
	}
	foldThrough(c, f.Person, f.Acceptance, f.Through)
}

// foldThrough records that a decision reached p through a linked document, if it did. The decision then
// applies to p only while the link exists (see rowset.Joined.Reaches).
func foldThrough(c kinds.Change, p displaypb.Person, decision displaypb.ID, document displaypb.Person) {
	if document != (displaypb.Person{}) && decision != (displaypb.ID{}) {
		stored.Add(c.Tx, p, stored.TagThrough, decision[:], append(document[:], p[:]...))
	}
}

// FoldJoined adds a link to the records of both documents. The fact is applied in the shards of both, so a
// reader finds the link from either document.
func FoldJoined(c kinds.Change, f *displaypb.Joined) {
	id, source := stored.JoinID(*f, c.ID), ""
	if f.Owned {
		source = f.Source
		c.Tx.Set(stored.JoinTimeKey(id), binary.BigEndian.AppendUint64(nil, uint64(f.At)))
	}
	stored.Add(c.Tx, f.Person, stored.TagJoined, id[:], append(f.Other[:], source...))
	stored.Add(c.Tx, f.Other, stored.TagJoined, id[:], append(f.Person[:], source...))
	c.Watcher.Touched(f.Other)
}

// FoldParted adds an unlinking to the records of both documents. Like a link, it is applied in both shards.
func FoldParted(c kinds.Change, f *displaypb.Parted) {
	for _, join := range f.Joins {
		e := stored.Ending(stored.TagParted, join, f.Acceptance, stored.OrderedKey(f.At, c.ID))
		stored.Add(c.Tx, f.Person, e.Tag, e.Key, e.Value)
		stored.Add(c.Tx, f.Other, e.Tag, e.Key, e.Value)
	}
	c.Watcher.Touched(f.Other)
}
