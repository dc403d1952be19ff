package api_test

import (
	"errors"
	"math"
	"reflect"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/store/kinds"
)

// Goal: every kind of the contract is declared, and none that names an approver goes by one
// person's word.
func TestEveryKindOfTheContractIsDeclared(t *testing.T) {
	for n := 1; n <= math.MaxUint8; n++ {
		f, err := displaypb.Decode(append(protowire.AppendTag(nil, protowire.Number(n), protowire.BytesType), 0))
		if errors.Is(err, displaypb.ErrUnknown) {
			continue
		}
		if err != nil {
			t.Fatal(n, err)
		}
		k, ok := Static.Kinds.Lookup(uint8(n))
		if !ok {
			t.Errorf("%s is in display.proto and not in codepath.Kinds", f.Kind())
		} else if _, has := reflect.TypeOf(f).Elem().FieldByName("Approver"); has && k.Signers == machine.OnePerson {
			t.Errorf("%s has an approver, and is declared to be signed by one person", f.Kind())
		}
	}
}

// A kind that is added later must not be missing from a person's export.
func TestNewKindsAboutAPersonDeclareTheirExport(t *testing.T) {
	const lastWithOwnSections = 7 // package export reads the kinds up to this rules version itself
	for k := range Static.Kinds.All() {
		if k.About != kinds.Person || k.Since <= lastWithOwnSections {
			continue
		}
		if _, ok := k.Export(machinetest.NewMem(), displaypb.Person{}); !ok {
			t.Errorf("%s is about a person: give its declaration an Export", k.Name)
		}
	}
}
