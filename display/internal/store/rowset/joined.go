package rowset

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
)

// A link between documents may be wrong. A decision that reaches a document through a link therefore counts only
// while the link exists, and the record also stores what the document would have without the link.

// Joined says which documents are one person's, for the reading of one record.
type Joined struct {
	Lists Lists // if nil, all documents count as linked
	Alone bool  // no documents count as linked

	all []displaypb.Person // the linked documents, read on first use
}

// Has reports whether a document is joined to all of some others.
func (j *Joined) Has(p displaypb.Person, others ...displaypb.ID) bool {
	switch {
	case len(others) == 0:
		return true
	case j.Alone:
		return false
	case j.Lists == nil:
		return true
	}
	if j.all == nil {
		j.all = j.Lists.Documents(p)
	}
	return !slices.ContainsFunc(others, func(other displaypb.ID) bool { return !slices.Contains(j.all, displaypb.Person(other)) })
}

// Reaches reports whether a release or the acceptance of an appeal counts for a record: it was decided
// about that document, or about one that is joined to it.
func (j *Joined) Reaches(rec stored.Record, decision []byte) bool {
	through := rec.Get(stored.TagThrough, decision)
	return through == nil || j.Has(displaypb.Person(through[idBytes:]), displaypb.ID(through))
}

const idBytes = len(displaypb.ID{})

// ReadAlone decodes an entry of stored.TagAlone, and reports whether its restriction counts.
func (j *Joined) ReadAlone(e stored.Entry) (f *displaypb.ReadAlone, r *displaypb.Restricted, counts bool) {
	body, _ := displaypb.Decode(e.Value[8:])
	f, counts = body.(*displaypb.ReadAlone)
	if counts {
		r, counts = stored.DecodeRestricted(f.Restriction)
	}
	return f, r, counts && !j.Has(f.Person, f.Documents...)
}
