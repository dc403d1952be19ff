package rules

import (
	"bytes"
	"encoding/binary"

	"qianma/nucleic/nucleicpb"
)

// member is one person of a tube.
type member struct {
	person    [nucleicpb.PersonSize]byte
	sampledAt int64
	pool      nucleicpb.Pool
	revision  uint32 // of the winning registration; 0: only a void has arrived
	voided    uint32 // the highest revision that a correction voids
	stored    bool   // the roster has the person
}

// live reports whether the member's registration is not void.
func (m *member) live() bool { return m.revision > m.voided }

func (m *member) set(reg *nucleicpb.Registered) {
	m.revision, m.sampledAt, m.pool = reg.Rev(), reg.SampledAt, reg.Pool
}

// A stored member is the voided revision followed by the winning registration, which is absent if only its
// correction has arrived. A registration begins with its tube and person, which are already in the key and make up
// two fifths of its bytes. If they are encoded as this build encodes them, the byte inTheKey replaces both. No
// protobuf message begins with that byte, which distinguishes a registration that an older build or another
// encoder stored in full.
const inTheKey = 0

// appendMember appends a member as it is stored.
func appendMember(dst []byte, tube, person []byte, voided uint32, body []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(voided))
	if rest, ok := cutLead(body, tube, person); ok {
		return append(append(dst, inTheKey), rest...)
	}
	return append(dst, body...)
}

// splitMember decodes a stored member into the voided revision and the winning registration, byte for byte as
// received. body is nil if only a correction has arrived.
func splitMember(tube, person, value []byte) (voided uint32, body []byte) {
	v, w := binary.Uvarint(value)
	if w <= 0 {
		return 0, nil
	}
	body = value[w:]
	switch {
	case len(body) == 0:
		body = nil
	case body[0] == inTheKey:
		lead := appendLead(make([]byte, 0, len(tube)+len(person)+len(body)+8), tube, person)
		body = append(lead, body[1:]...)
	}
	return uint32(v), body
}

// appendLead appends the prefix of an encoded registration: its tube and person.
func appendLead(dst []byte, tube, person []byte) []byte {
	return (&nucleicpb.Registered{Tube: tube, Person: person}).Append(dst)
}

// cutLead returns body without the prefix that appendLead writes, and reports whether body has that prefix.
func cutLead(body, tube, person []byte) (rest []byte, ok bool) {
	for i, field := range [...][]byte{tube, person} { // fields 1 and 2, whose lengths take one byte
		end := 2 + len(field)
		if len(body) < end || body[0] != byte(i+1)<<3|2 || int(body[1]) != len(field) || !bytes.Equal(body[2:end], field) {
			return nil, false
		}
		body = body[end:]
	}
	return body, true
}

// readMember decodes a stored member. It does not restore the registration's prefix, which is in the key and not
// needed here. That matters because a result reads every member of its tube.
func readMember(person, value []byte) member {
	var m member
	copy(m.person[:], person)
	voided, w := binary.Uvarint(value)
	if w <= 0 {
		return m
	}
	m.voided = uint32(voided)
	body := value[w:]
	if len(body) == 0 {
		return m
	}
	if body[0] == inTheKey {
		body = body[1:]
	}
	var reg nucleicpb.Registered
	if reg.Decode(body) == nil {
		m.set(&reg)
	}
	return m
}
