package stored

import (
	"bytes"
	"encoding/binary"
	"iter"
)

// Record has everything that a code needs about one document, apart from tests and doses. It is stored
// under one key, so that showing a code costs one read.
//
// A record is a list of entries, sorted by tag and key. Adding an entry is a set union, so replicas that
// apply the same facts in different orders get the same bytes.
//
//	entry = tag, key (16 or 24 bytes), length of the value as a uvarint, value
type Record []byte

// Tags of entries, each with its key -> value. The numbers are stored, and must never change.
const (
	TagRestricted = 1  // id -> the fact
	TagReleased   = 2  // id of a restriction -> time and id of its first release
	TagIll        = 3  // time, id -> flags; the newest few
	TagWell       = 4  // time, id -> flags; the newest few
	TagGuardian   = 5  // time, id -> guardian; the newest few
	TagWithdrawn  = 6  // id of a fact that does not count -> nothing
	TagJoined     = 7  // id -> the other document's person, and the source if the join is owned
	TagParted     = 8  // id of a join -> time and id of its first parting
	TagDischarged = 9  // id of a test -> time and id of its first discharge
	TagProposed   = 10 // id -> list, time, Restricted fact
	TagRetracted  = 11 // id of a row of a list -> when it was first withdrawn
	TagMatched    = 13 // id of a restriction without its approver -> the list of the lead that it came from, and the lead's division
	TagRelease    = 14 // id of a proposed release without its approver -> its time and id, and the ids that it names
	TagAccepted   = 15 // digest of the value -> id of an appeal's acceptance, and tag and key of the parting or discharge that it brings
	TagRevised    = 20 // id -> RowsRevised fact
	TagThrough    = 21 // id of a proposed release or of an acceptance -> the joined document that it was decided about, and the record's own
	TagAlone      = 22 // id of an event -> time and ReadAlone fact

	// Tags from here on belong to parts that contribute to a code. A value begins with its fact's time, in 8 bytes.
	TagExtra       = 32
	TagEntered     = 40 // id -> time and TestEntered fact
	TagEnteredVoid = 41 // id -> time and EnteredTestVoided fact

	TagImposed       = 50 // id -> time and MeasureImposed fact
	TagLifted        = 51 // id -> time and MeasureLifted fact
	TagLiftContested = 52 // id of a lift without its approver -> its time
)

// maxPerClass is how many entries of a class a record keeps, for the tags of KeepsNewest. Evicting the
// oldest entry gives the same result in any order of arrival. Declarations of illness have their own tag,
// so that healthy declarations cannot evict them; see also Entry.class.
const maxPerClass = 8

// KeepsNewest reports whether only the newest entries of a tag stay.
func KeepsNewest(tag byte) bool { return tag == TagIll || tag == TagWell || tag == TagGuardian }

func keyLen(tag byte) int {
	if KeepsNewest(tag) {
		return timeSize + idSize
	}
	return idSize
}

// Entry is one item of a record. Its tag defines the meaning of Key and Value.
type Entry struct {
	Tag   byte
	Key   []byte
	Value []byte
}

// Next returns the first entry and the rest of the record, which both alias r. ok is false if r is empty or
// malformed.
func (r Record) Next() (e Entry, rest Record, ok bool) {
	if len(r) == 0 {
		return e, nil, false
	}
	n := keyLen(r[0])
	if len(r) < 1+n {
		return e, nil, false
	}
	size, w := binary.Uvarint(r[1+n:])
	body := r[1+n+max(w, 0):]
	if w <= 0 || size > uint64(len(body)) {
		return e, nil, false
	}
	return Entry{r[0], r[1 : 1+n], body[:size:size]}, body[size:], true
}

func (e *Entry) append(dst []byte) []byte {
	dst = append(append(dst, e.Tag), e.Key...)
	dst = binary.AppendUvarint(dst, uint64(len(e.Value)))
	return append(dst, e.Value...)
}

func (e *Entry) compare(o *Entry) int {
	if e.Tag != o.Tag {
		return int(e.Tag) - int(o.Tag)
	}
	return bytes.Compare(e.Key, o.Key)
}

// With returns the record with an entry added, and whether that changed the record. It does not modify r.
func (r Record) With(add Entry) (Record, bool) {
	at, rest := 0, r
	for {
		e, after, ok := rest.Next()
		if !ok || e.compare(&add) > 0 {
			break
		}
		if e.compare(&add) == 0 {
			// Equal keys have equal values, except in entries that end something, such as two releases of
			// one restriction. Those values begin with a time, so keeping the lower value keeps the earlier
			// decision.
			if bytes.Compare(e.Value, add.Value) <= 0 {
				return r, false
			}
			rest = after
			break
		}
		at, rest = len(r)-len(after), after
	}
	out := make(Record, 0, len(r)+len(add.Key)+len(add.Value)+6)
	out = append(out, r[:at]...)
	out = append(add.append(out), rest...)
	if KeepsNewest(add.Tag) {
		out = out.trim(&add)
	}
	return out, !bytes.Equal(out, r)
}

// class divides the entries of a tag into groups that do not evict each other. For example, repeated
// declarations of a cough must not evict a declared contact. Declarations from release 0.2 lack FlagApart
// and form one class, as they do in that release's replicas.
func (e *Entry) class() byte {
	if e.Tag == TagIll && e.Value[0]&FlagApart != 0 {
		return e.Value[0]
	}
	return 0
}

// trim drops the oldest entry of a tag and class when there are too many.
func (r Record) trim(added *Entry) Record {
	var n, from, to, at int
	for e, rest, ok := r.Next(); ok; e, rest, ok = rest.Next() {
		end := len(r) - len(rest)
		if e.Tag == added.Tag && e.class() == added.class() {
			n++
			if n == 1 {
				from, to = at, end
			}
		}
		at = end
	}
	if n <= maxPerClass {
		return r
	}
	return append(r[:from:from], r[to:]...)
}

// Count returns the number of entries with a tag.
func (r Record) Count(tag byte) (n int) {
	for e, rest, ok := r.Next(); ok; e, rest, ok = rest.Next() {
		if e.Tag == tag {
			n++
		}
	}
	return n
}

// Has reports whether there is such an entry.
func (r Record) Has(tag byte, key []byte) bool { return r.Get(tag, key) != nil }

// Get returns the value of an entry, or nil if there is no such entry.
func (r Record) Get(tag byte, key []byte) []byte {
	for e, rest, ok := r.Next(); ok; e, rest, ok = rest.Next() {
		if e.Tag == tag && bytes.Equal(e.Key, key) {
			return e.Value
		}
	}
	return nil
}

// All yields the entries in order.
func (r Record) All() iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		for e, rest, ok := r.Next(); ok; e, rest, ok = rest.Next() {
			if !yield(e) {
				return
			}
		}
	}
}

// Without returns the record without the entries for which drop returns true. If there are none, it returns
// r itself.
func (r Record) Without(drop func(Entry) bool) Record {
	var out Record
	from, at := 0, 0 // r[from:at] is kept, and not yet copied to out
	for e, rest, ok := r.Next(); ok; e, rest, ok = rest.Next() {
		end := len(r) - len(rest)
		if drop(e) {
			out = append(out, r[from:at]...)
			from = end
		}
		at = end
	}
	if from == 0 {
		return r
	}
	return append(out, r[from:]...)
}
