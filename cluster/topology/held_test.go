package topology

import (
	"path/filepath"
	"slices"
	"testing"
)

// Goal: what is noted now, and what release 0.3 noted, is read; a new province has nothing.
func TestHeldOrigins(t *testing.T) {
	const origin = "unicom/display/0/1f"
	fresh := HeldBeside(filepath.Join(t.TempDir(), "topology.json"))
	if got, err := fresh.Origins(); got != nil || err != nil {
		t.Fatalf("%q, %v", got, err)
	}
	if err := fresh.Note(origin, origin); err != nil {
		t.Fatal(err)
	}
	for _, h := range []Held{fresh, HeldBeside("testdata/topology.json")} {
		if got, err := h.Origins(); !slices.Equal(got, []string{origin}) || err != nil {
			t.Errorf("%s: %q, %v", h, got, err)
		}
	}
}
