// Package stored defines the ids, keys and flags under which display stores facts.
// They are part of the on-disk format, and must never change.
package stored

import (
	"bytes"
	"encoding/binary"

	"qianma/display/displaypb"
)

// Sizes of the parts of keys and values, in bytes.
const (
	timeSize = 8                   // Unix ms, big-endian
	idSize   = len(displaypb.ID{}) // also the size of a person's pseudonym
)

// JoinID returns the id under which a link is stored. A link that both carriers approved gets a single id.
func JoinID(f displaypb.Joined, fact displaypb.ID) displaypb.ID {
	if !f.Owned {
		return fact
	}
	f.Approver = ""
	return displaypb.FactID(displaypb.Append(nil, &f))
}

// A doubt is the number by which appeals and discharges name a kind of result: 0 for an individual
// positive, the colour.Outcome of an inconclusive or conflicting result, or one of these for a pool.
const (
	DoubtPool         = 6 // positive
	DoubtPoolConflict = 7
)

// ByResult is a flag on a doubt. It means that the test is identified by the time of its result, not of its swab.
const ByResult = 0x80

// TestID returns the id under which a discharge is stored. doubt encodes the kind of result,
// so that discharging a pool does not discharge an individual positive.
func TestID(tube string, sampledAt int64, doubt uint32) displaypb.ID {
	id := displaypb.TestID(tube, sampledAt)
	id[0] ^= byte(doubt)
	return id
}

// FindingOf returns the tube argument of TestID for a single named result. Such an id has the time 0.
func FindingOf(tube, name string) string { return tube + "\x00" + name }

// Flags of a declaration as the record keeps it.
const (
	FlagSymptoms = 1
	FlagContact  = 2
	FlagApart    = 4 // the declaration is evicted only by others with the same flags
)

// DeclaredFlags encodes a declaration as flags.
func DeclaredFlags(f *displaypb.Declared) (flags byte) {
	if f.Symptoms != 0 || f.Temperature >= displaypb.FeverFrom {
		flags |= FlagSymptoms
	}
	if f.Contact {
		flags |= FlagContact
	}
	if f.Apart {
		flags |= FlagApart
	}
	return flags
}

// DecodeRestricted decodes a fact. It returns false unless the fact is a restriction.
func DecodeRestricted(fact []byte) (*displaypb.Restricted, bool) {
	f, err := displaypb.Decode(fact)
	if err != nil {
		return nil, false
	}
	r, ok := f.(*displaypb.Restricted)
	return r, ok
}

// OrderedKey encodes a time and an id so that keys sort by time, then by id.
func OrderedKey(at int64, id displaypb.ID) []byte {
	return append(binary.BigEndian.AppendUint64(make([]byte, 0, timeSize+idSize), uint64(at)), id[:]...)
}

// After returns the lowest key above all keys with the prefix, for use as the end of a scan. It returns nil
// if there is no such key.
func After(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		end[i]++
		if end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}

// Ascending reports whether the ids are strictly ascending, and their number is in [1, maxCount].
func Ascending(ids []displaypb.ID, maxCount int) bool {
	for i := 1; i < len(ids); i++ {
		if bytes.Compare(ids[i-1][:], ids[i][:]) >= 0 {
			return false
		}
	}
	return len(ids) > 0 && len(ids) <= maxCount
}

// Ordered reports whether two documents are in the order in which a link stores them.
func Ordered(a, b displaypb.Person) bool { return bytes.Compare(a[:], b[:]) < 0 }

// Ending returns the entry for an unlinking or a discharge. If an accepted appeal caused it, the entry has its own key,
// so that contesting the acceptance undoes no other decision.
func Ending(tag byte, target, acceptance displaypb.ID, firstDecision []byte) Entry {
	if acceptance == (displaypb.ID{}) {
		return Entry{Tag: tag, Key: target[:], Value: firstDecision}
	}
	value := append(append(acceptance[:], tag), target[:]...)
	key := displaypb.IDOf(value)
	return Entry{Tag: TagAccepted, Key: key[:], Value: value}
}

// Brought decodes the unlinking or discharge in a TagAccepted entry. counts is false if the acceptance was withdrawn.
func (r Record) Brought(e Entry) (_ Entry, counts bool) {
	const n = len(displaypb.ID{})
	return Entry{Tag: e.Value[n], Key: e.Value[n+1:]}, !r.Has(TagWithdrawn, e.Value[:n])
}

// HasEnding reports whether the record already has an unlinking or a discharge.
func (r Record) HasEnding(tag byte, target, acceptance displaypb.ID) bool {
	e := Ending(tag, target, acceptance, nil)
	return r.Has(tag, target[:]) || r.Has(e.Tag, e.Key)
}
