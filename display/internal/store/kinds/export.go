package kinds

import (
	"bytes"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
)

// InTable returns the Export of a kind whose facts are the values of a table, under keys that
// begin with the table's prefix and the person.
func InTable[F displaypb.Body](prefix byte) func(machine.Reader, displaypb.Person) []F {
	return func(r machine.Reader, p displaypb.Person) (facts []F) {
		from := append([]byte{prefix}, p[:]...)
		r.Scan(from, stored.After(from), func(_, value []byte) bool {
			body, _ := displaypb.Decode(bytes.Clone(value)) // the table may hold other rows too
			if f, ok := body.(F); ok {
				facts = append(facts, f)
			}
			return true
		})
		return facts
	}
}

// InRecord returns the Export of a kind whose facts are dated entries of the person's record.
func InRecord[F displaypb.Body](tag byte) func(machine.Reader, displaypb.Person) []F {
	return func(r machine.Reader, p displaypb.Person) (facts []F) {
		for entry := range stored.RecordOf(r, p).All() {
			if entry.Tag != tag {
				continue
			}
			if f, ok := stored.DatedFact[F](entry.Value); ok {
				facts = append(facts, f)
			}
		}
		return facts
	}
}

func (d *declared[F]) Export(r machine.Reader, p displaypb.Person) (facts []displaypb.Body, ok bool) {
	if d.of.Export == nil {
		return nil, false
	}
	for _, f := range d.of.Export(r, p) {
		facts = append(facts, f)
	}
	return facts, true
}
