package topology

import (
	"errors"
	"maps"
	"path/filepath"
	"testing"
)

// Goal: what is noted now, and what release 0.3 noted, is read; a new province has nothing.
func TestHeldOrigins(t *testing.T) {
	const origin = "unicom/display/0/1f"
	fresh := HeldBeside(filepath.Join(t.TempDir(), "topology.json"))
	if got, err := fresh.Facts(); got != nil || err != nil {
		t.Fatalf("%v, %v", got, err)
	}
	if err := errors.Join(fresh.Note(origin, origin), fresh.Replace("nucleic", map[string]uint64{"unicom/nucleic/0/2a": 300})); err != nil {
		t.Fatal(err)
	}
	for _, h := range []Held{fresh, HeldBeside("testdata/topology.json")} {
		if got, err := h.Facts(); !maps.Equal(got, map[string]uint64{origin: 1, "unicom/nucleic/0/2a": 300}) || err != nil {
			t.Errorf("%s: %v, %v", h, got, err)
		}
	}
}

// Goal: a backup's numbers take the place of what was noted of one subsystem, and outlast a note.
func TestHeldTakesTheNumbersOfABackup(t *testing.T) {
	h := Held(t.TempDir())
	backup := map[string]uint64{"a/display/0/1": 7, "a/display/0/2": 0, "a/vaccine/0/1": 3}
	if err := errors.Join(h.Note("a/display/0/2", "b/display/0/3", "a/nucleic/0/1"), h.Replace("display", backup), h.Note("a/display/0/1")); err != nil {
		t.Fatal(err)
	}
	if got, err := h.Facts(); !maps.Equal(got, map[string]uint64{"a/display/0/1": 7, "a/nucleic/0/1": 1}) || err != nil {
		t.Errorf("%v, %v", got, err)
	}
}
