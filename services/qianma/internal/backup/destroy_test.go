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

func TestSurveyTellsOfCopiesBesideTheBackups(t *testing.T) {
	buckets(t)
	const where = "s3://safe/province"
	owner := Owner{"guizhou", "1"}
	f, err := openFolder(t.Context(), where)
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range []string{tombstoneFile, pieceName(sum(nil)), "monday/" + pieceName(sum(nil))} {
		unwritten := f.Write(name, []byte(owner.tombstone()))
		if found, err := owner.Survey(t.Context(), where); errors.Join(unwritten, err) != nil || found.Foreign != (i == 2) {
			t.Errorf("with %s: %+v, %v, %v", name, found, unwritten, err)
		}
	}
}
