package backup

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestDestroyTakesTheOwnersFilesAlone(t *testing.T) {
	owner, ctx := Owner{"guizhou", "1"}, t.Context()
	d, piece := directory(t.TempDir()), pieceName(sum(nil))
	list, err := folder{d}.save(&Backup{Format: format, Province: "guizhou", PersonKey: "1", Taken: time.Unix(1e9, 0)})
	ours, others := []string{list + ".json", piece}, []string{"XYZ.json", "pieces/notes"}
	linked := directory(t.TempDir())
	if err := errors.Join(err, os.Mkdir(d.path(pieces), 0o700), d.Write(piece, nil), d.Write(others[0], nil), d.Write(others[1], nil),
		os.Symlink(d.path(pieces), linked.path(pieces)), os.Link(d.path(ours[0]), linked.path(ours[0]))); err != nil {
		t.Fatal(err)
	}
	there := func(want bool, names []string) {
		t.Helper()
		for _, name := range names {
			if _, err := d.Read(name); (err == nil) != want {
				t.Errorf("%s is there: %t", name, !want)
			}
		}
	}
	for why, err := range map[string]error{
		"another province": Owner{"guizhou", "2"}.Destroy(ctx, d.String()),
		"not mounted":      owner.Destroy(ctx, t.TempDir()),
		"not there":        owner.Destroy(ctx, filepath.Join(t.TempDir(), "none")),
		"through a link":   owner.Destroy(ctx, linked.String()),
	} {
		if err == nil {
			t.Errorf("%s: not refused", why)
		}
	}
	there(true, ours)
	if err := errors.Join(owner.Destroy(ctx, d.String()), owner.Destroy(ctx, d.String())); err != nil {
		t.Fatal(err)
	}
	there(false, ours)
	there(true, others)
}
