// Package rowset says which rows of a list an approval is for: it names them one by one, so a row
// that its approver did not see is never in force, whenever and wherever it was sent.
//
// It holds the sets, the revisions of rows and their keys, and does not know the state of a list.
package rowset

import (
	"encoding/binary"
	"slices"

	"qianma/display/displaypb"
)

// Set is a set of rows, identified by the first eight bytes of their ids. Call Sort before Has or Digest.
type Set []uint64

// Add adds a row.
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

// Digest names the set.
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
	ID          displaypb.ID // zero: any row of its time
	At          int64
	WithdrawnAt int64 // 0: it was not
	TakenOff    bool  // it was withdrawn, or another row of its person was after it had been sent
	Revises     bool  // it is a revision of rows, which only an approval that names it is for, and no withdrawal ends
}

// Lists is an optional extension of rules.Lists that decides row by row what is in force.
type Lists interface {
	// RowInForce reports whether a row is in force, and who approved it.
	RowInForce(Row) (approver string, ok bool)
	// Undone reports whether two people have withdrawn a list that was in force.
	Undone(list displaypb.ID) bool
	// Documents are a person's own, and those that are joined to it.
	Documents(displaypb.Person) []displaypb.Person
	// Opening is that of a list; nil: it is not known.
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
	exact, ok := lists.(Lists)
	return ok && a != displaypb.ID{} && b != displaypb.ID{} && SameUpload(exact.Opening(a), exact.Opening(b))
}

// ByTime is a rules.Lists.
type ByTime interface {
	InForce(list displaypb.ID, at int64) (approver string, ok bool)
}

// InForce reports whether a row is in force. If lists does not implement Lists, the row's times decide.
func InForce(lists ByTime, row Row) (approver string, ok bool) {
	if exact, ok := lists.(Lists); ok {
		return exact.RowInForce(row)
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
