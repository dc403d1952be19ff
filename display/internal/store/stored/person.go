package stored

import (
	"bytes"
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
)

// PersonKey is the key of a person's record.
func PersonKey(p displaypb.Person) []byte {
	return append(append(make([]byte, 0, 1+idSize), SpacePerson), p[:]...)
}

// RecordOf reads a person's record.
func RecordOf(r machine.Reader, p displaypb.Person) Record {
	raw, _ := r.Get(PersonKey(p))
	return raw
}

// ListedHome returns the address and the time of a person's newest row that has an address, if any.
func ListedHome(r machine.Reader, p displaypb.Person) (division string, at int64) {
	value, _ := r.Get(HomeKey(p))
	if len(value) < timeSize {
		return "", 0
	}
	return string(value[timeSize:]), int64(binary.BigEndian.Uint64(value))
}

// Add adds an entry to a person's record.
func Add(tx machine.Tx, p displaypb.Person, tag byte, key, value []byte) {
	if next, changed := RecordOf(tx, p).With(Entry{Tag: tag, Key: key, Value: value}); changed {
		tx.Set(PersonKey(p), next)
	}
}

// Names reports whether the record has a declaration or a guardian with the id.
func (r Record) Names(id displaypb.ID) bool { return r.tagOf(id) != 0 }

// IsDeclaration reports whether the person has a declaration with the id.
func IsDeclaration(r machine.Reader, p displaypb.Person, id displaypb.ID) bool {
	tag := RecordOf(r, p).tagOf(id)
	return tag == TagIll || tag == TagWell
}

// EmptiedBy reports whether withdrawing ids leaves no valid declaration in a class that is full.
// A record keeps only the newest declarations of each class, so a full class may have evicted valid declarations.
func (r Record) EmptiedBy(ids []displaypb.ID) bool {
	var withdrawnByClass [256]int
	var classes []byte
	for e, rest, ok := r.Next(); ok; e, rest, ok = rest.Next() {
		switch {
		case e.Tag != TagIll:
		case slices.Contains(ids, displaypb.ID(e.Key[timeSize:])):
			classes = append(classes, e.class())
			withdrawnByClass[e.class()]++
		case r.Has(TagWithdrawn, e.Key[timeSize:]):
			withdrawnByClass[e.class()]++
		}
	}
	return slices.ContainsFunc(classes, func(class byte) bool { return withdrawnByClass[class] == maxPerClass })
}

// MayHaveDisplaced reports whether the record has so many entries with the id's tag that older entries may have been evicted.
func (r Record) MayHaveDisplaced(id displaypb.ID) bool { return r.Count(r.tagOf(id)) >= maxPerClass }

// tagOf returns the tag of the declaration or guardian's binding with the id, or 0.
func (r Record) tagOf(id displaypb.ID) byte {
	for e, rest, ok := r.Next(); ok; e, rest, ok = rest.Next() {
		if KeepsNewest(e.Tag) && bytes.Equal(e.Key[timeSize:], id[:]) {
			return e.Tag
		}
	}
	return 0
}

// FoundIn returns the division of the list's lead that was matched with the person, or "".
// A refused match also leaves an entry, so the entry of the given restriction takes precedence.
func (r Record) FoundIn(list, restriction displaypb.ID) (division string) {
	for e, rest, ok := r.Next(); ok; e, rest, ok = rest.Next() {
		leadDivision, ofList := bytes.CutPrefix(e.Value, list[:])
		if e.Tag != TagMatched || !ofList {
			continue
		}
		if division == "" || bytes.Equal(e.Key, restriction[:]) {
			division = string(leadDivision)
		}
	}
	return division
}

// HoldsCitizen reports whether the person has an application with the id.
func HoldsCitizen(r machine.Reader, p displaypb.Person, id displaypb.ID) (found bool) {
	prefix := CitizenPrefix(p)
	r.Scan(prefix, After(prefix), func(key, _ []byte) bool {
		found = string(key[len(key)-idSize:]) == string(id[:])
		return !found
	})
	return found
}

// WasBound reports whether the record has a binding of a guardian, corrected or not.
func (r Record) WasBound(guardian displaypb.Person) bool {
	for e, rest, ok := r.Next(); ok; e, rest, ok = rest.Next() {
		if e.Tag == TagGuardian && bytes.Equal(e.Value, guardian[:]) {
			return true
		}
	}
	return false
}
