package forget

import (
	"maps"
	"strings"
	"testing"

	"qianma/display/rules"
)

// Goal: stored facts keep their rows. The tests that need all kinds are in display/api.
func TestStoredSamples(t *testing.T) {
	list, id := strings.Repeat("l", 16), strings.Repeat("i", 16)
	for fact, want := range map[string]map[string]string{
		"\x82\x05\x28\x0a\x10" + list + "\x12\x10" + id + "\x18\x07\x20\x09": {"gn" + list + id: "\x00\x00\x00\x00\x00\x00\x00\x07"},
		"\x8a\x05\x16\x0a\x10" + id + "\x10\x07\x18\x01":                     {"x" + id + "true": "\x01"},
	} {
		got := New(rules.Table(Kinds), nil).rowsOf([]byte(fact))
		if !maps.EqualFunc(got, want, func(a []byte, b string) bool { return string(a) == b }) {
			t.Errorf("%q has the rows %q, want %q", fact, got, want)
		}
	}
}
