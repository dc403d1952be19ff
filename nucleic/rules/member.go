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
	revision  uint32 // of the registration that stands; 0: only voided so far
	voided    uint32 // the highest revision that a correction voids
	stored    bool   // the roster has the person
}

// live: the binding stands.
func (m *member) live() bool { return m.revision > m.voided }

func (m *member) set(reg *nucleicpb.Registered) {
	m.revision, m.sampledAt, m.pool = reg.Rev(), reg.SampledAt, reg.Pool
}

// A stored member is the voided revision and then the registration that stands;
// nothing follows when only its correction has come. A registration begins with
// its tube and its person, which are the key already and two bytes of five: if
// they stand there as this build writes them, inTheKey stands for both. No
// message begins with that byte, so that what stands there whole, because an
// older build or another encoder wrote it, is told apart.
const inTheKey = 0

// appendMember appends a member as it is stored.
func appendMember(dst []byte, tube, person []byte, voided uint32, body []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(voided))
	if rest, ok := cutLead(body, tube, person); ok {
		return append(append(dst, inTheKey), rest...)
	}
	return append(dst, body...)
}

// splitMember takes a stored member apart: the voided revision, and the
// registration that stands, byte for byte as it came (nil when only its
// correction has come).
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

// appendLead appends what a registration of the person in the tube begins with.
func appendLead(dst []byte, tube, person []byte) []byte {
	return (&nucleicpb.Registered{Tube: tube, Person: person}).Append(dst)
}

// cutLead returns what follows that lead, and reports whether the registration has it.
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

// readMember reads a stored member. What its registration begins with is in the key
// and not needed here, so it is not put together again: a result reads everybody in
// its tube.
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
