package decisions

import (
	"encoding/binary"

	"qianma/display/displaypb"
	"qianma/display/internal/store/territory"
)

// A release closes a reference, but must not end a new event that its author could not see. So it also
// stores a horizon: the time of the newest row that it saw under the reference. For example, a release is
// proposed after Monday's list and approved on Wednesday. Its horizon is Monday, so a new contact on
// Tuesday's list stays in force.
//
// The horizon is encoded as an id among Released.Restrictions, which release 0.2 keeps and ignores. A
// release without a horizon ends every row. These horizons are unrelated to those of package retention.

// NamedOnly is the horizon of a release that ends the events of the rows which it names, and no other.
const NamedOnly = 1

// horizonPrefixSize is how many bytes of a horizon's id identify the reference and level. The other six
// bytes are the time, in Unix ms.
const horizonPrefixSize = 10

// HorizonID encodes the time at as a horizon for f's reference, at the given level and below.
func HorizonID(f *displaypb.Restricted, level displaypb.Level, at int64) displaypb.ID {
	id := displaypb.ReferenceID("horizon "+territory.Office(f.Source), f.Reference, level)
	var when [8]byte
	binary.BigEndian.PutUint64(when[:], uint64(at))
	copy(id[horizonPrefixSize:], when[2:])
	return id
}

// HorizonOf returns the time that id encodes, if id is a horizon with the same reference and level as template. Otherwise
// it returns 0.
func HorizonOf(id, template displaypb.ID) int64 {
	if [horizonPrefixSize]byte(id[:]) != [horizonPrefixSize]byte(template[:]) {
		return 0
	}
	return int64(binary.BigEndian.Uint64(id[8:]) << 16 >> 16) // the last six bytes
}
