package rules

import (
	"bytes"
	"encoding/binary"
	"iter"
	"math/bits"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// roster lists a tube's members in any order. Each entry is the person, a length, and the stored member
// (member.go). Its bytes are append-only, because a transaction may hold them (machine.SetPacked).
type roster []byte

const personSize = nucleicpb.PersonSize

// add appends a person who is not yet in the roster.
func (r roster) add(person, member []byte) roster {
	return append(binary.AppendUvarint(append(r, person...), uint64(len(member))), member...)
}

// first splits off the first entry. The roster must not be empty.
func (r roster) first() (person, member []byte, rest roster) {
	size, n := binary.Uvarint(r[personSize:])
	end := personSize + n + int(size)
	return r[:personSize:personSize], r[personSize+n : end : end], r[end:]
}

// all yields each person and the stored member.
func (r roster) all() iter.Seq2[[]byte, []byte] {
	return func(yield func(person, member []byte) bool) {
		for len(r) > 0 {
			person, member, rest := r.first()
			if r = rest; !yield(person, member) {
				return
			}
		}
	}
}

// find returns a person's stored member, or nil.
func (r roster) find(person []byte) []byte {
	for p, member := range r.all() {
		if bytes.Equal(p, person) {
			return member
		}
	}
	return nil
}

// without returns a copy that lacks one person.
func (r roster) without(person []byte) roster {
	for from := r; len(from) > 0; {
		p, _, rest := from.first()
		if bytes.Equal(p, person) {
			return append(append(make(roster, 0, len(r)), r[:len(r)-len(from)]...), rest...)
		}
		from = rest
	}
	return slices.Clone(r)
}

// packRoster is the machine.Pack of a roster. Entries are sorted by person, so that the row does not
// reveal their order of arrival. A tube's members differ in little more than their times, so a member
// with the same length as the previous member is delta-encoded:
//
//	person(16) length member
//	person(16) 0 difference
func packRoster(dst, value []byte) []byte {
	var room [MaxMembers]uint64
	var before []byte
	for _, place := range roster(value).appendOrder(room[:0]) {
		person, member, _ := roster(value[uint32(place):]).first()
		if len(member) == len(before) {
			dst = appendDifference(append(append(dst, person...), 0), before, member)
		} else {
			dst = roster(dst).add(person, member)
		}
		before = member
	}
	return dst
}

// appendOrder appends one number per entry, sorted by person. The high half is the person's first four bytes,
// which nearly always decide the order, and the low half is the entry's offset.
func (r roster) appendOrder(order []uint64) []uint64 {
	for rest := r; len(rest) > 0; _, _, rest = rest.first() {
		order = append(order, uint64(binary.BigEndian.Uint32(rest))<<32|uint64(len(r)-len(rest)))
	}
	slices.Sort(order)
	for i := 1; i < len(order); i++ {
		if order[i]>>32 == order[i-1]>>32 {
			slices.SortFunc(order, func(a, b uint64) int { return bytes.Compare(r[uint32(a):][:personSize], r[uint32(b):][:personSize]) })
			break
		}
	}
	return order
}

// appendDifference delta-encodes member against before, which has the same length. For every eight bytes it
// appends a mask of the differing bytes (first byte in the lowest bit), followed by those bytes.
func appendDifference(dst, before, member []byte) []byte {
	for at := 0; at < len(member); at += 8 {
		mask := len(dst)
		dst = append(dst, 0)
		for differs := word(member[at:]) ^ word(before[at:]); differs != 0; {
			i := bits.TrailingZeros64(differs) / 8
			dst[mask] |= 1 << i
			dst = append(dst, member[at+i])
			differs &^= 0xff << (8 * i)
		}
	}
	return dst
}

// word reads up to eight bytes as a little-endian number.
func word(p []byte) (w uint64) {
	if len(p) >= 8 {
		return binary.LittleEndian.Uint64(p)
	}
	for i, b := range p {
		w |= uint64(b) << (8 * i)
	}
	return w
}

// unpackRoster is the inverse of packRoster. It does not validate row, which the store's checksums protect.
func unpackRoster(row []byte) roster { return unpackRosterInto(nil, row) }

// unpackRosterInto is unpackRoster that uses room if it is large enough.
func unpackRosterInto(room, row []byte) roster {
	out := roster(room[:0])
	if cap(out) < 3*len(row) {
		out = make(roster, 0, 3*len(row))
	}
	var before []byte
	for len(row) > 0 {
		var person, member []byte
		if person, member, row = roster(row).first(); len(member) > 0 {
			out, before = out.add(person, member), member
			continue
		}
		out = out.add(person, before)
		before = out[len(out)-len(before):]
		for at := 0; at < len(before); at += 8 {
			mask := row[0]
			for row = row[1:]; mask != 0; mask &= mask - 1 {
				before[at+bits.TrailingZeros8(mask)], row = row[0], row[1:]
			}
		}
	}
	return out
}

// readRoster reads a tube's members from its packed row, or else from one row per member.
func readRoster(r machine.Reader, code []byte) (out roster, packed bool) {
	if row, ok := r.Get(idKey(nil, tableRoster, code)); ok {
		return unpackRoster(row), true
	}
	prefix := pairKey(nil, tableMember, code, nil)
	r.Scan(prefix, prefixEnd(prefix), func(key, member []byte) bool {
		out = out.add(key[len(prefix):], member)
		return true
	})
	return out, false
}

// storeMember writes a new or changed member, and deletes a member with neither a registration nor a void. If
// packing is enabled, a tube with one row per member is converted to a packed row on its first change.
func (m *Machine) storeMember(tx machine.Tx, t *tube, held *member, body []byte) {
	person := held.person[:]
	m.value = appendMember(m.value[:0], t.code, person, held.voided, body)
	if m.packed && !t.packed {
		for p := range t.roster.all() {
			tx.Delete(pairKey(m.key[:], tableMember, t.code, p))
		}
		t.packed = true
	}
	if held.stored {
		t.roster = t.roster.without(person)
		t.recount()
	} else {
		t.liveMembers.add(held)
	}
	if held.revision == 0 && held.voided == 0 {
		m.dropMember(tx, t, held.person)
		return
	}
	if t.roster == nil {
		t.roster = slices.Grow(t.roster, held.pool.Cap()*(personSize+1+len(m.value)))
	}
	t.roster, held.stored = t.roster.add(person, m.value), true
	t.tally = nil
	m.cache.resize(t)
	if t.packed {
		machine.SetPacked(tx, idKey(m.key[:], tableRoster, t.code), t.roster, packRoster)
	} else {
		tx.Set(pairKey(m.key[:], tableMember, t.code, person), m.value)
	}
}

// dropMember deletes a person who was removed from the roster.
func (m *Machine) dropMember(tx machine.Tx, t *tube, person [personSize]byte) {
	t.members = slices.DeleteFunc(t.members, func(m member) bool { return m.person == person })
	switch {
	case !t.packed:
		tx.Delete(pairKey(m.key[:], tableMember, t.code, person[:]))
	case len(t.roster) == 0:
		tx.Delete(idKey(m.key[:], tableRoster, t.code))
	default:
		machine.SetPacked(tx, idKey(m.key[:], tableRoster, t.code), t.roster, packRoster)
	}
}
