package rules

import (
	"bytes"
	"encoding/binary"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

func numberKey(p displaypb.Person) []byte {
	return append(append(make([]byte, 0, 17), stored.SpaceNumber), p[:]...)
}

func foldDocument(c kinds.Change, f *displaypb.Documented) {
	tx, fact := c.Tx, c.Fact
	next := append(binary.BigEndian.AppendUint64(make([]byte, 0, 8+len(fact)), uint64(f.At)), fact...)
	if current, _ := tx.Get(numberKey(f.Person)); bytes.Compare(next, current) > 0 { // the newest counts
		tx.Set(numberKey(f.Person), next)
	}
}

func (j *judge) documented(f *displaypb.Documented) (machine.Status, string) {
	switch {
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	case !j.text(f.DocumentKind, 1, MaxText) || !j.text(f.KeyID, 1, MaxText):
		return machine.Rejected, CodeText
	case len(f.Sealed) < 28 || len(f.Sealed) > MaxSealed:
		return machine.Rejected, CodeSealed
	}
	if _, exists := j.r.Get(numberKey(f.Person)); exists {
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

// DocumentOf returns a person's encrypted document: from their newest application, or else from an office that restricted
// them.
func DocumentOf(r machine.Reader, p displaypb.Person) (kind, keyID string, sealed []byte, ok bool) {
	if c, _, ok := Citizen(r, p); ok {
		return c.DocumentKind, c.KeyID, c.Sealed, true
	}
	value, _ := r.Get(numberKey(p))
	if len(value) < 8 {
		return "", "", nil, false
	}
	f, err := displaypb.Decode(value[8:])
	if err != nil {
		return "", "", nil, false
	}
	d, ok := f.(*displaypb.Documented)
	if !ok {
		return "", "", nil, false
	}
	return d.DocumentKind, d.KeyID, d.Sealed, true
}
