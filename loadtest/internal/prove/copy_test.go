package main

import (
	"os"
	"path/filepath"
	"testing"
)

// Goal: a run cannot change the kept province, and copies none of its tables.
func TestACopyOfAProvinceSharesOnlyTables(t *testing.T) {
	kept, copied := t.TempDir(), filepath.Join(t.TempDir(), "data")
	isShared := map[string]bool{"store/000004.sst": true, "store/000005.log": false, "secrets/person.key": false}
	for name := range isShared {
		path := filepath.Join(kept, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := copyProvince(t.Context(), kept, copied); err != nil {
		t.Fatal(err)
	}
	for name, want := range isShared {
		if content, err := os.ReadFile(filepath.Join(copied, name)); string(content) != name {
			t.Fatalf("%s holds %q: %v", name, content, err)
		}
		before, _ := os.Stat(filepath.Join(kept, name))
		after, _ := os.Stat(filepath.Join(copied, name))
		if shared := os.SameFile(before, after); shared != want || after.Mode() != before.Mode() {
			t.Errorf("%s: shared %t, want %t; mode %v, want %v", name, shared, want, after.Mode(), before.Mode())
		}
	}
}
