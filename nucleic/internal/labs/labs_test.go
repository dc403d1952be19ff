package labs

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"qianma/cluster/access"
)

// lab-1 has failed over to another process, lab-2 has stopped, and lab-3 never began. The process restarts in between.
func TestALabIsSilentIfNoProcessHasHeardIt(t *testing.T) {
	now, path := time.Date(2022, 9, 5, 8, 0, 0, 0, time.UTC), filepath.Join(t.TempDir(), "labs.json")
	var before, other Register
	before.Merge([]byte(`{"lab-1": {"at": "2022-09-03T08:00:00Z"}, "closed": {"at": "2022-07-01T08:00:00Z"}}`)) // the stored format
	before.Note("lab-2", Heard{At: now.Add(-25 * time.Hour), Division: "520103"})
	other.Note("lab-1", Heard{At: now.Add(-time.Hour)})
	if before.Save(filepath.Join(path, "\x00")) == nil { // a failed write is repeated by the next call
		t.Fatal("an impossible file was written")
	}
	if err := before.Save(path); err != nil {
		t.Fatal(err)
	}
	r := Register{
		Peers: func(context.Context) ([][]byte, bool) { return [][]byte{other.Encode()}, false },
	}
	until := now.Add(time.Hour)
	grants := []access.Grant{{Unit: "lab-3", State: access.Enrolled, Until: until}, {Unit: "lab-4", State: access.Revoked, Until: until}}
	saved, _ := os.ReadFile(path)
	r.Merge(saved)
	list, complete := r.List(t.Context(), grants, now, 24*time.Hour)
	got := ""
	for _, lab := range list {
		got += fmt.Sprintf("%s %s %t; ", lab.ID, lab.Division, lab.Silent)
	}
	if want := "lab-3  true; lab-2 520103 true; lab-1  false; "; got != want || complete {
		t.Errorf("%scomplete: %t", got, complete)
	}
}
