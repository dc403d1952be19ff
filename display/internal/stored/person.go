package stored

import (
	"qianma/cluster/machine"
	"qianma/display/displaypb"
)

// SpacePerson is the first byte of the key of a person's record.
const SpacePerson = 'p'

// PersonKey is that key.
func PersonKey(p displaypb.Person) []byte {
	return append(append(make([]byte, 0, 17), SpacePerson), p[:]...)
}

// RecordOf reads a person's record.
func RecordOf(r machine.Reader, p displaypb.Person) Record {
	raw, _ := r.Get(PersonKey(p))
	return raw
}
