package rowset

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
)

// A row's stored start and term depend on the edition that was in force when the row was uploaded. Another
// edition may be approved or withdrawn afterwards, so that the row should have other values. A revision
// (RowsRevised) stores those values, and the approval names the revision along with the rows. A revised row
// keeps its id, so releases and appeals that name it stay valid.

// FoldRevised adds a revision to its person's record. A revision for an approval is also indexed under the
// list to be approved.
func FoldRevised(tx machine.Tx, f *displaypb.RowsRevised, id displaypb.ID, fact []byte) {
	stored.Add(tx, f.Person, stored.TagRevised, id[:], fact)
	if !f.Undoes {
		tx.Set(key('v', f.List, id[:]), []byte{1})
	}
}

// EachRevision calls fn with the revisions in a shard that were made for the approval of a list.
func EachRevision(r machine.Reader, list displaypb.ID, fn func(Row)) {
	scan(r, key('v', list), func(id, _ []byte) { fn(Row{List: list, ID: displaypb.ID(id), Revises: true}) })
}

// Revisions decodes a record's stored.TagRevised entries. effective has, for each revised list, the highest
// revision that has taken effect. A revision stays in effect after its list is withdrawn, until the
// revision made for that withdrawal replaces it.
func Revisions(entries []stored.Entry, joined *Joined) (all, effective []*displaypb.RowsRevised) {
	for _, e := range entries {
		body, _ := displaypb.Decode(e.Value)
		f, ok := body.(*displaypb.RowsRevised)
		if !ok {
			continue
		}
		all = append(all, f)
		if !isDecided(f, displaypb.ID(e.Key), joined.Lists) || !joined.Has(f.Person, f.Documents...) {
			continue
		}
		if i := slices.IndexFunc(effective, func(other *displaypb.RowsRevised) bool { return other.Of == f.Of }); i < 0 {
			effective = append(effective, f)
		} else if effective[i].Revision < f.Revision {
			effective[i] = f
		}
	}
	return all, effective
}

// isDecided reports whether the approval or withdrawal for which a revision was made has taken place.
func isDecided(f *displaypb.RowsRevised, id displaypb.ID, lists Lists) bool {
	if f.Undoes {
		return lists.Undone(f.List)
	}
	_, inForce := lists.RowInForce(Row{List: f.List, ID: id, Revises: true})
	return inForce
}
