package province

import (
	"errors"
	"slices"
	"testing"
)

// A host is replaced, then comes back in place of its successor.
func TestDisksThatLeftAreRemembered(t *testing.T) {
	l := Layout(t.TempDir())
	for _, step := range []struct {
		address string
		want    []string
	}{{"a", nil}, {"b", []string{"u1@a:/d"}}, {"b", []string{"u1@a:/d"}}, {"a", []string{"u1@b:/d"}}} {
		hosts := []Host{{Name: "u1", Address: step.address, Folder: "/d"}}
		if err := errors.Join(l.noteRemoved(hosts), replaceJSON(l.HostsFile(), hosts)); err != nil {
			t.Fatal(err)
		}
		if got, err := l.Removed(); err != nil || !slices.Equal(got, step.want) {
			t.Errorf("at %s: %q, %v", step.address, got, err)
		}
	}
}
