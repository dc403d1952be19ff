package forget

import (
	"maps"
	"strings"
	"testing"

	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

// Goal: stored facts keep their rows. The tests that need all kinds are in display/internal/privacy.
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

func TestAMeasureOutlivesAnErasureThatNeverSawIt(t *testing.T) {
	f := &displaypb.MeasureImposed{Person: displaypb.Person{1}, At: 5, Until: 20}
	if term := termOf(stored.Entry{Tag: stored.TagImposed, Value: stored.Dated(f.At, displaypb.Append(nil, f))}); term != f.Until {
		t.Errorf("its entry ends at %d", term)
	}
	for measured, want := range map[int64]bool{1: true, 5: false} {
		h := hidingReader{erased: func(displaypb.Person) retention.Erasure { return retention.Erasure{Until: 10, Measured: measured} }}
		_, listed := h.row(append([]byte{stored.SpaceMeasure}, f.Person[:]...), stored.Dated(f.At, stored.Dated(f.Until, nil)))
		if kept := !h.erased.covers(kinds.LifetimeOf(f)); kept != want || listed != want {
			t.Errorf("seen up to %d: kept %v, listed %v", measured, kept, listed)
		}
	}
}
