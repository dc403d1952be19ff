package upload

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	storeformat "qianma/cluster/format"
	"qianma/cluster/problem"
	"qianma/cluster/seal"
)

// home is a new data directory with secrets; the spool in it and its key.
func home(t *testing.T) (spool, key string) {
	t.Helper()
	data := t.TempDir()
	secrets := filepath.Join(data, "secrets")
	if err := os.Mkdir(secrets, 0o700); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(data, "spool"), filepath.Join(secrets, KeyFile)
}

// tells lists the files of a spool in which rows can be read, also where they are packed:
// of each field the first name stays as it is.
func tells(t *testing.T, spool string) (files []string) {
	t.Helper()
	err := filepath.WalkDir(spool, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() && strings.Contains(text(t, path), `"number"`) {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Goal: what waits in a spool can be read without its key by nobody, whichever build left
// it, and what has been sent is gone.
func TestTheSpoolIsPrivate(t *testing.T) {
	s := newSite(t)
	path := file(t, 900)
	spool, _ := home(t)
	cutShort(t, s, path, spool)
	if err := filepath.WalkDir(spool, func(path string, d os.DirEntry, err error) error {
		if info, _ := d.Info(); info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has mode %s", path, info.Mode())
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if files := tells(t, spool); len(files) > 0 {
		t.Errorf("rows stand in %q", files)
	}
	left := filepath.Join(spool, workPrefix+"1")
	if err := errors.Join(os.Mkdir(left, 0o700), os.WriteFile(filepath.Join(left, "file"), []byte("a number"), 0o600), os.Chtimes(left, time.Time{}, time.Now().Add(-time.Hour))); err != nil {
		t.Fatal(err)
	}
	upload(t, config(spool, s), path)
	if left, err := filepath.Glob(filepath.Join(spool, "*", "[^jm]*")); err != nil || len(left) > 0 {
		t.Errorf("left: %q, %v", left, err)
	}
	if left, err := filepath.Glob(filepath.Join(spool, ".*")); err != nil || len(left) > 0 {
		t.Errorf("left: %q, %v", left, err)
	}
}

// Goal: rows that a build of format 2 left open are sealed by the first look at them.
func TestOpenRowsAreSealed(t *testing.T) {
	spool, _ := home(t)
	if err := os.CopyFS(spool, os.DirFS("testdata/format2")); err != nil {
		t.Fatal(err)
	}
	if len(tells(t, spool)) == 0 {
		t.Fatal("the sample holds no open row")
	}
	left, err := pending(spool)
	if err != nil || len(left) != 1 {
		t.Fatal(left, err)
	}
	for range 2 {
		e, err := openEntry(left[0])
		if err != nil || len(e.blocks.at) != 2 {
			t.Fatalf("%v: not every row is there", err)
		}
		for n := range e.blocks.at {
			_, err := e.blocks.rows(n)
			must(t, err)
		}
		if err := e.close(); err != nil {
			t.Fatal(err)
		}
	}
	if files := tells(t, spool); len(files) > 0 {
		t.Errorf("rows stand in %q", files)
	}
}

// Goal: an upload that was killed goes on after its key was rotated. Without the key, or
// with rows that are damaged, it says what to do, and doing it ends with the same totals.
func TestAKilledUploadAndItsKey(t *testing.T) {
	flip := func(t *testing.T, spool, _ string) {
		files, err := filepath.Glob(filepath.Join(spool, "*", blocksFile))
		if err != nil || len(files) != 1 {
			t.Fatal(files, err)
		}
		raw := []byte(text(t, files[0]))
		raw[len(raw)-1] ^= 1
		put(t, filepath.Dir(files[0]), blocksFile, string(raw))
	}
	for _, c := range []struct {
		name  string
		after func(t *testing.T, spool, key string)
		says  string // what resume says; "": it goes on
	}{
		{"rotated", func(t *testing.T, _, key string) { must(t, seal.Rotate(key)) }, ""},
		{"lost", func(t *testing.T, _, key string) { must(t, os.Remove(key)) }, "put secrets/spool.key back from a copy, or upload the same file again"},
		{"damaged", flip, "upload the file again"},
		{"without its last block", func(t *testing.T, spool, _ string) {
			homes, err := pending(spool)
			must(t, err)
			b, err := openBlocks(homes[0])
			must(t, err)
			must(t, errors.Join(os.Truncate(b.file.Name(), b.at[1]), b.close()))
		}, "upload the file again"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSite(t)
			path := file(t, 900)
			spool, key := home(t)
			cutShort(t, s, path, spool)
			c.after(t, spool, key)
			find := func(string) []Carrier { return config("", s).Carriers }
			_, err := Resume(t.Context(), config(spool), find, func(got *Report, err error) {
				if c.says == "" {
					must(t, err)
					check(t, got, 900)
				} else if err == nil || !strings.Contains(err.Error()+problem.From(err).Fix, c.says) {
					t.Errorf("said %v, want %q", err, c.says)
				}
			})
			must(t, err)
			if c.says == "" {
				return
			}
			got := upload(t, config(spool, s), path)
			check(t, got, 900)
			if got.Accepted != 900 || len(s.rows) != 900 {
				t.Errorf("%+v; %d rows held", got.Totals, len(s.rows))
			}
		})
	}
}

// Goal: a key file with something else in it is told, and so is the entry of a later build.
func TestASpoolThatCannotBeOpened(t *testing.T) {
	s := newSite(t)
	path := file(t, 900)
	spool, key := home(t)
	cutShort(t, s, path, spool)
	good := text(t, key)
	put(t, filepath.Dir(key), KeyFile, "something else")
	if _, err := Run(t.Context(), config(spool, s), source(path)); !problem.Is(err, Sealed) {
		t.Errorf("%v, want %s", err, Sealed)
	}
	put(t, filepath.Dir(key), KeyFile, good)
	left, err := pending(spool)
	if err != nil || len(left) != 1 {
		t.Fatal(left, err)
	}
	put(t, left[0], "meta.json", strings.Replace(text(t, filepath.Join(left[0], "meta.json")), `"format":6`, `"format":7`, 1))
	if _, err := Run(t.Context(), config(spool, s), source(path)); !problem.Is(err, storeformat.Newer) {
		t.Errorf("%v, want %s", err, storeformat.Newer)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Goal: a text that is ignored, which may name somebody, is sealed, and a resumed upload still has it.
func TestWhatIsIgnoredIsSealed(t *testing.T) {
	const private = "张三13800000000"
	s := newSite(t)
	spool, _ := home(t)
	s.before = down(0)
	cfg := config(spool, s)
	cfg.GiveUp, cfg.Reading.Columns = time.Nanosecond, map[string]string{private: ""}
	header, rows, _ := strings.Cut(strings.ReplaceAll(text(t, file(t, 2)), "\r", ""), "\n")
	path := write(t, "a.csv", header+","+private+"\n"+rows)
	if _, err := Run(t.Context(), cfg, source(path)); !errors.Is(err, ErrSpooled) {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(spool, "*", "*"))
	must(t, err)
	for _, name := range files {
		if strings.Contains(text(t, name), private) {
			t.Errorf("it stands in %s", name)
		}
	}
	s.with(func() { s.before = nil })
	n, err := Resume(t.Context(), config(spool), func(string) []Carrier { return cfg.Carriers }, func(got *Report, err error) {
		must(t, err)
		if mend := text(t, got.RejectedFile); strings.Count(mend, private) != 3 { // the header, and the options of two rows
			t.Errorf("to mend: %s", mend)
		}
	})
	if err != nil || n != 1 {
		t.Error(n, err)
	}
}
