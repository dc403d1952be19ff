package services_test

import (
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// classedFields reads the names in testdata/fields.txt.
func classedFields(t *testing.T) map[string]bool {
	t.Helper()
	raw, err := os.ReadFile("testdata/fields.txt")
	if err != nil {
		t.Fatal(err)
	}
	classed, classes := map[string]bool{}, strings.Fields("person redacted counted stays sealed nested staff code")
	for line := range strings.Lines(string(raw)) {
		message, groups, _ := strings.Cut(line, " ")
		for _, group := range strings.Fields(groups) {
			if class, names, _ := strings.Cut(group, ":"); message != "#" && slices.Contains(classes, class) {
				for name := range strings.SplitSeq(names, ",") {
					classed[message+"."+name] = true
				}
			}
		}
	}
	return classed
}

// Goal: no field that can name somebody is stored before its author has decided what an erasure does with it.
func TestEveryStoredTextIsClassed(t *testing.T) {
	classed := classedFields(t)
	for part, file := range map[string]string{
		"display": "../display/displaypb/display.proto",
		"nucleic": "../nucleic/nucleicpb/nucleic.proto",
		"booking": "../nucleic/internal/appointments/bookingpb/booking.proto",
		"vaccine": "../vaccine/vaccinepb/vaccine.proto",
		"places":  "../internal/places/factpb/fact.proto",
	} {
		c := protocompile.Compiler{Resolver: &protocompile.SourceResolver{ImportPaths: []string{path.Dir(file)}}}
		files, err := c.Compile(t.Context(), path.Base(file))
		if err != nil {
			t.Fatal(err)
		}
		for i := range files[0].Messages().Len() {
			m := files[0].Messages().Get(i)
			for j := range m.Fields().Len() {
				f := m.Fields().Get(j)
				name := part + "." + string(m.Name()) + "." + string(f.Name())
				if (f.Kind() == protoreflect.StringKind || f.Kind() == protoreflect.BytesKind) && !classed[name] {
					t.Errorf("%s has no class in testdata/fields.txt: see that an erasure, a person's copy and qianma scan cover it, and add it", name)
				}
				delete(classed, name)
			}
		}
	}
	for name := range classed {
		t.Errorf("testdata/fields.txt has %s, and no contract does", name)
	}
}
