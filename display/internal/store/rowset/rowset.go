// Package rowset records which rows of a list an approval covers. An approval names a set of row ids by its
// digest, so a row that the approver did not see never comes into force. For example, an approver signs
// rows A and B during a partition, after row C was added at the other carrier. When the partition heals, C
// is not in the set and restricts nobody, although it is older than the approval.
//
// The package stores these sets and the revisions of rows. It does not know the state of a list.
package rowset

import (
	"encoding/binary"
	"slices"

	"qianma/display/displaypb"
)

// Set is a set of rows, identified by the first eight bytes of their ids. Call Sort before Has or Digest.
type Set []uint64

func (s *Set) Add(row displaypb.ID) { *s = append(*s, binary.BigEndian.Uint64(row[:])) }

// Sort sorts the set and removes duplicates.
func (s *Set) Sort() {
	slices.Sort(*s)
	*s = slices.Compact(*s)
}

// Has reports whether a row is in the set.
func (s Set) Has(row displaypb.ID) bool {
	_, found := slices.BinarySearch(s, binary.BigEndian.Uint64(row[:]))
	return found
}

// Digest returns the id by which an approval names the set.
func (s Set) Digest() displaypb.ID { return displaypb.IDOf(s.bytes()) }

func (s Set) bytes() []byte {
	out := make([]byte, 0, rowBytes*len(s))
	for _, row := range s {
		out = binary.BigEndian.AppendUint64(out, row)
	}
	return out
}

// Row is a row of a list. Times are Unix ms.
type Row struct {
	List        displaypb.ID
	ID          displaypb.ID // if zero, At alone decides whether an approval covers the row
	At          int64
	WithdrawnAt int64 // 0 unless the row was withdrawn
	TakenOff    bool  // the row was withdrawn, or another row of its person was withdrawn after At
	Revises     bool  // a revision: it needs an approval that names it, and survives the list's withdrawal
}

// Lists is an optional extension of rules.Lists that decides row by row what is in force.
type Lists interface {
	// RowInForce reports whether a row is in force, and who approved it.
	RowInForce(Row) (approver string, ok bool)
	// Undone reports whether two people have withdrawn a list that was in force.
	Undone(list displaypb.ID) bool
	// Documents returns a document together with the documents that are linked to it.
	Documents(displaypb.Person) []displaypb.Person
	// Opening returns the fact that opened a list, or nil if the list is unknown.
	Opening(list displaypb.ID) *displaypb.ListOpened
}

// SameUpload reports whether two editions were opened for one upload, whoever sent it and whenever.
func SameUpload(a, b *displaypb.ListOpened) bool {
	if a == nil || b == nil {
		return false
	}
	return a.Upload != displaypb.ID{} && a.Upload == b.Upload && a.Cause == b.Cause
}

// SameFile is SameUpload by the ids of the editions.
func SameFile(lists ByTime, a, b displaypb.ID) bool {
	rowLists, ok := lists.(Lists)
	return ok && a != displaypb.ID{} && b != displaypb.ID{} && SameUpload(rowLists.Opening(a), rowLists.Opening(b))
}

// ByTime has the method of rules.Lists, which decides by a row's time alone whether it is in force.
type ByTime interface {
	InForce(list displaypb.ID, at int64) (approver string, ok bool)
}

// InForce reports whether a row is in force. If lists does not implement Lists, the row's times decide.
func InForce(lists ByTime, row Row) (approver string, ok bool) {
	if rowLists, ok := lists.(Lists); ok {
		return rowLists.RowInForce(row)
	}
	if row.WithdrawnAt != 0 {
		if _, inTime := lists.InForce(row.List, row.WithdrawnAt); inTime {
			return "", false
		}
	}
	return lists.InForce(row.List, row.At)
}

// Unsigned returns an id of a restriction that does not depend on its approver.
func Unsigned(f displaypb.Restricted) displaypb.ID {
	f.Approver = ""
	return displaypb.FactID(displaypb.Append(nil, &f))
}
