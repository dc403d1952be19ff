package services_test

import (
	"encoding/hex"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

// factOf is the message Fact of a subsystem's contract.
func factOf(t *testing.T, subsystem string) protoreflect.MessageDescriptor {
	t.Helper()
	c := protocompile.Compiler{Resolver: &protocompile.SourceResolver{ImportPaths: []string{"../" + subsystem + "/" + subsystem + "pb"}}}
	files, err := c.Compile(t.Context(), subsystem+".proto")
	if err != nil {
		t.Fatal(err)
	}
	return files[0].Messages().ByName("Fact")
}

// Each line of a sample is a stored fact with every field set, and its meaning. A field that is
// renumbered, retyped or removed fails here; each contract's own tests hold its decoder to it.
func TestFactsOfRelease03KeepTheirMeaning(t *testing.T) {
	for _, subsystem := range []string{"display", "nucleic"} {
		contract := factOf(t, subsystem)
		sample, err := os.ReadFile("testdata/" + subsystem + "-facts-0.3.txt")
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(sample)) {
			stored, meaning, _ := strings.Cut(line, " ")
			raw, _ := hex.DecodeString(stored)
			got, want := dynamicpb.NewMessage(contract), dynamicpb.NewMessage(contract)
			if proto.Unmarshal(raw, got) != nil || protojson.Unmarshal([]byte(meaning), want) != nil || !proto.Equal(got, want) {
				t.Errorf("the contract reads %v, and not %s", got, meaning)
			}
		}
	}
}

func TestTheGuidesKindOfFactHasAFreeNumber(t *testing.T) {
	page, err := os.ReadFile("../docs/reference/extending.md")
	if err != nil {
		t.Fatal(err)
	}
	_, after, _ := strings.Cut(string(page), "note_taken = ")
	text, _, _ := strings.Cut(after, ";")
	number, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	if f := factOf(t, "display").Fields().ByNumber(protoreflect.FieldNumber(number)); f != nil && f.Name() != "note_taken" {
		t.Errorf("docs/reference/extending.md calls %d free, and it is %s", number, f.Name())
	}
}
