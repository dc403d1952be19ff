package rowset

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
)

// A link between documents may be wrong. A decision that reaches a document through a link therefore counts only
// while the link exists, and the record also stores what the document would have without the link.

// Joined answers which documents are linked to the document whose record is being read. It caches them, so
// use a new Joined for each record.
type Joined struct {
	Lists Lists // if nil, all documents count as linked
	Alone bool  // no documents count as linked

	all []displaypb.Person // the linked documents, read on first use
}

// Has reports whether p is linked to every document in others.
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

// Reaches reports whether a release or an accepted appeal applies to a record. It applies if it was decided
// about the record's own document, or about a document that is still linked to it.
func (j *Joined) Reaches(rec stored.Record, decision []byte) bool {
	through := rec.Get(stored.TagThrough, decision)
	return through == nil || j.Has(displaypb.Person(through[idBytes:]), displaypb.ID(through))
}

const idBytes = len(displaypb.ID{})

// ReadAlone decodes a stored.TagAlone entry, which has the restriction that a document would have without
// its links. applies is true if that restriction applies now, because one of those links no longer exists.
func (j *Joined) ReadAlone(e stored.Entry) (f *displaypb.ReadAlone, r *displaypb.Restricted, applies bool) {
	body, _ := displaypb.Decode(e.Value[numberBytes:])
	f, applies = body.(*displaypb.ReadAlone)
	if applies {
		r, applies = stored.DecodeRestricted(f.Restriction)
	}
	return f, r, applies && !j.Has(f.Person, f.Documents...)
}
