package rules

import (
	"testing"

	"qianma/cluster/machine/machinetest"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
)

// The facts and the row are spelt out as release 0.5 stores them.
func TestParticularsKeepTheirFormat(t *testing.T) {
	const (
		person        = "sixteen bytes..."
		tubeAndPerson = "\x0a\x04TUBE\x12\x10" + person
		field1000     = "\xc2\x3e\x0bsealed:tail"
		row           = "P\x04TUBE" + person + "\x00\x00\x00\x00\x00\x00\x00\x07" + "\x00\x01tail"
	)
	for kind, fact := range map[string]string{
		"Registered": "\x1a\x1c" + tubeAndPerson + "\x18\x01\x28\x07" + field1000,
		"Identified": "\x92\x01\x1a" + tubeAndPerson + "\x18\x07" + field1000,
	} {
		state := machinetest.FoldAll(New(1<<20), [][]byte{[]byte(fact)}, nil)
		if value, _ := state.Get([]byte(row)); string(value) != "sealed:tail" {
			t.Errorf("%s: the row is %q", kind, value)
		}
		found := ReadParticulars(state, particulars.Query{Person: identity.Person([]byte(person)), Barcode: "TUBE"})
		if len(found) != 1 || found[0].At != 7 {
			t.Errorf("%s: found %+v", kind, found)
		}
	}
}
