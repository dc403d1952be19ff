package upload

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/problem"
)

const results = "tube,lab,outcome,tested_at,reported_at\n"

// watch is a watcher of a folder, and what it tells.
func watch(t *testing.T, dir string, s *site) (w *watcher, told *[]string) {
	told = new([]string)
	return &watcher{
		cfg: config(t.TempDir(), s), dir: dir, quiet: time.Millisecond, once: true, seen: map[string]*waiting{},
		find: func(string) []Carrier { return config("", s).Carriers },
		report: func(r *Report, err error) {
			if err != nil {
				*told = append(*told, err.Error())
				return
			}
			*told = append(*told, r.File)
		},
	}, told
}

func put(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// tree lists the files under a folder.
func tree(t *testing.T, dir string) (out []string) {
	t.Helper()
	if err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			rel, _ := filepath.Rel(dir, path)
			out = append(out, rel)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	slices.Sort(out)
	return out
}

// Goal: each file of a folder ends where people look for it, whatever it holds, and
// one that is being written stays.
func TestWatchSettlesAFolder(t *testing.T) {
	s, dir := newSite(t), t.TempDir()
	good := "T0001,L1,negative,2022-01-10 11:00:00,2022-01-10 12:00:00\n"
	put(t, dir, "a.csv", results+good)
	put(t, dir, "b.csv", results+strings.Replace(good, "T0001", "refuse-me", 1)+strings.Replace(good, "T0001", "T0002", 1))
	put(t, dir, "c.csv", results+strings.Replace(good, "T0001", "refuse-me", 1))
	put(t, dir, "d.csv", "colour,size\nred,2\n")
	put(t, dir, "e.csv", header+"T0001,10,s1,hk_macau_permit,H00000001,2022-01-10 08:30:00\n")
	put(t, dir, "f.csv.part", results)
	put(t, dir, "h.pdf", "%PDF-1.7")
	put(t, dir, "b.csv.rejected.csv", results+strings.Replace(good, "T0001", "T0003", 1)) // mended and put back
	open, err := os.OpenFile(filepath.Join(dir, "g.csv"), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := open.WriteString(results); err != nil {
		t.Fatal(err)
	}
	w, told := watch(t, dir, s)
	for len(*told) < 7 {
		if _, err := w.scan(t.Context()); errors.Is(err, os.ErrNotExist) {
			t.Fatal(err)
		}
		if err := errors.Join(os.MkdirAll(filepath.Join(dir, "done"), 0o700), os.MkdirAll(filepath.Join(dir, "failed"), 0o700)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := open.WriteString(good); err != nil {
		t.Fatal(err)
	}
	if err := open.Close(); err != nil {
		t.Fatal(err)
	}
	if err := w.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"done/a.csv", "done/b.csv", "done/b.csv.rejected.csv", "done/e.csv", "done/g.csv", "f.csv.part",
		"failed/b.csv.rejected.csv", "failed/c.csv", "failed/c.csv.rejected.csv", "failed/d.csv", "failed/d.csv.reason.txt", "failed/h.pdf", "failed/h.pdf.reason.txt",
	}
	slices.Sort(want)
	if got := tree(t, dir); !slices.Equal(got, want) {
		t.Errorf("the folder holds\n%q, want\n%q\ntold %q", got, want, *told)
	}
	if why := text(t, filepath.Join(dir, "failed", "h.pdf.reason.txt")); strings.Count(why, "PDF") != 1 {
		t.Errorf("the reason is %q", why)
	}
	if len(s.rows) != 4 {
		t.Errorf("%d rows held, want 4", len(s.rows))
	}
}

// Goal: a watcher that is killed while it uploads leaves nothing half done: the next
// one goes on with the file, and no row is lost or repeated.
func TestWatchSurvivesItsEnd(t *testing.T) {
	s, dir := newSite(t), t.TempDir()
	put(t, dir, "day.csv", text(t, file(t, 1700)))
	w, _ := watch(t, dir, s)
	ctx, kill := context.WithCancel(t.Context())
	s.after = func(n int) bool {
		if n == 2 {
			kill()
		}
		return n == 2
	}
	if err := w.run(ctx); err != nil {
		t.Fatal(err)
	}
	s.with(func() { s.after = nil })
	if got := tree(t, dir); !slices.Equal(got, []string{"day.csv"}) {
		t.Fatalf("the folder holds %q", got)
	}
	again, _ := watch(t, dir, s)
	again.cfg.Spool = w.cfg.Spool
	if err := again.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, want := tree(t, dir), []string{"done/day.csv", "failed/day.csv.rejected.csv"}; !slices.Equal(got, want) || len(s.rows) != 1700 {
		t.Errorf("the folder holds %q, want %q; %d rows held", got, want, len(s.rows))
	}
}

// Goal: a file that cannot be settled now stays, and keeps no other back.
func TestWatchKeepsWhatIsNotSettled(t *testing.T) {
	s, dir := newSite(t), t.TempDir()
	s.whole = func(body string) (int, string) {
		if strings.Contains(body, "T0001") {
			return http.StatusForbidden, `{"code":"forbidden","message":"not your site","fix":"ask"}`
		}
		return 0, ""
	}
	row := ",L1,negative,2022-01-10 11:00:00,2022-01-10 12:00:00\n"
	put(t, dir, "a.csv", results+"T0001"+row)
	put(t, dir, "b.csv", results+"T0002"+row)
	w, told := watch(t, dir, s)
	if err := w.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, want := tree(t, dir), []string{"a.csv", "done/b.csv"}; !slices.Equal(got, want) || !strings.Contains((*told)[0], "not your site") || !w.unsettled {
		t.Errorf("the folder holds %q, want %q; told %q", got, want, *told)
	}
}

func TestOneWatcherAFolder(t *testing.T) {
	dir := t.TempDir()
	lock, err := lockDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	w, _ := watch(t, dir, newSite(t))
	if err := w.run(t.Context()); !problem.Is(err, Busy) {
		t.Errorf("%v, want %s", err, Busy)
	}
}

func result(tube string) string {
	return tube + ",L1,negative,2022-01-10 11:00:00,2022-01-10 12:00:00\n"
}

// Goal: whatever is done to a file while its rows are under way, and whether or not the
// watcher survives it, every row that was ever in it arrives.
func TestWatchMovesOnlyWhatItRead(t *testing.T) {
	for name, change := range map[string]func(dir, path string) error{
		"replaced": func(dir, path string) error {
			return errors.Join(os.WriteFile(path+".tmp", []byte(results+result("T0002")), 0o600), os.Rename(path+".tmp", path))
		},
		"added to": func(_, path string) error {
			return os.WriteFile(path, []byte(results+result("T0001")+result("T0002")), 0o600)
		},
		"rewritten with its size and time": func(_, path string) error {
			info, err := os.Stat(path)
			if err != nil {
				return err
			}
			return errors.Join(os.WriteFile(path, []byte(results+result("T0002")), 0o600), os.Chtimes(path, info.ModTime(), info.ModTime()))
		},
	} {
		for _, killed := range []bool{false, true} {
			s, dir := newSite(t), t.TempDir()
			put(t, dir, "export.csv", results+result("T0001"))
			ctx, kill := context.WithCancel(t.Context())
			s.before = func(n int, w http.ResponseWriter) bool {
				if n > 1 {
					return false
				}
				if err := change(dir, filepath.Join(dir, "export.csv")); err != nil {
					t.Error(err)
				}
				if killed {
					kill()
				}
				return killed && down(0)(n, w)
			}
			w, told := watch(t, dir, s)
			must(t, w.run(ctx))
			kill()
			if killed {
				spool := w.cfg.Spool
				w, told = watch(t, dir, s)
				w.cfg.Spool = spool
				must(t, w.run(t.Context()))
			}
			left, err := pending(w.cfg.Spool)
			if got := tree(t, dir); len(s.rows) != 2 || !slices.Equal(got, []string{"done/export.csv"}) || len(left) > 0 || err != nil || w.unsettled {
				t.Errorf("%s, killed %t: %d rows held, the folder holds %q, the spool %q; told %q", name, killed, len(s.rows), got, left, *told)
			}
		}
	}
}

// Goal: a file that was on its way out when the watcher was killed is uploaded, and so is
// the next one of its name.
func TestWatchPutsBackWhatWasOnItsWay(t *testing.T) {
	s, dir := newSite(t), t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, movingDir), 0o700))
	put(t, dir, movingDir+"/export.csv", results+result("T0001"))
	put(t, dir, "export.csv", results+result("T0002"))
	w, _ := watch(t, dir, s)
	must(t, w.run(t.Context()))
	if got := tree(t, dir); len(s.rows) != 2 || !slices.Equal(got, []string{"done/export-2.csv", "done/export.csv"}) || exists(filepath.Join(dir, movingDir)) {
		t.Errorf("%d rows held, the folder holds %q", len(s.rows), got)
	}
}

// Goal: of many files with one name each is kept, with its own reason or rejects; and
// what is not uploaded is named, once.
func TestWatchOverwritesNothing(t *testing.T) {
	s, dir := newSite(t), t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, "monday"), 0o700))
	put(t, dir, "a.csv.omitted.csv", results+result("T0009"))
	w, told := watch(t, dir, s)
	for _, content := range []string{
		"%PDF-1.7", "colour,size\nred,2\n",
		results + result("T0001") + result("refuse-me-1"), results + result("T0002") + result("refuse-me-2"),
	} {
		put(t, dir, "export.csv", content)
		must(t, w.run(t.Context()))
	}
	failed := filepath.Join(dir, "failed")
	reasons, err := filepath.Glob(filepath.Join(failed, "*.reason.txt"))
	if err != nil || len(reasons) != 2 || len(tree(t, failed)) != 6 || len(tree(t, filepath.Join(dir, "done"))) != 2 || len(s.rows) != 2 {
		t.Fatalf("%d rows held, the folder holds %q", len(s.rows), tree(t, dir))
	}
	for _, reason := range reasons {
		if strings.Contains(text(t, reason), "PDF") != strings.Contains(text(t, strings.TrimSuffix(reason, ".reason.txt")), "PDF") {
			t.Errorf("%s is another file's", reason)
		}
	}
	if all := strings.Join(*told, "\n"); strings.Count(all, "is left alone") != 2 || !strings.Contains(all, `"monday" is left alone: files in subfolders`) {
		t.Errorf("told:\n%s", all)
	}
}

func TestWatchSendsSwabsBeforeTheirResults(t *testing.T) {
	dir := t.TempDir()
	put(t, dir, "结果.csv", results+result("T0001")) // the first by name
	put(t, dir, "采样.csv", header+"T0001,10,s1,hk_macau_permit,H00000001,2022-01-10 08:30:00\n")
	w, told := watch(t, dir, newSite(t))
	if err := w.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(*told, " "); got != "采样.csv 结果.csv" {
		t.Errorf("uploaded %s, want the swabs first", got)
	}
}

func TestAPartitionedWatcherCommitsWithoutWaiting(t *testing.T) {
	w, _ := watch(t, t.TempDir(), newSite(t))
	for partitioned, want := range map[bool]string{false: "ack=replicated", true: "ack=committed"} {
		w.partitioned = partitioned
		if got := newRun(w.config(), new(entry)).sender.query(false); !strings.HasPrefix(got, want) {
			t.Errorf("partitioned %t: the first request has %s, want %s", partitioned, got, want)
		}
	}
}
