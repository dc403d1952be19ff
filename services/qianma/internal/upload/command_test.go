package upload

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/services/qianma/internal/cli/term"
)

// Goal: a folder gives what people put there, and nothing that programs left.
func TestSourcesOfAFolder(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"b.xlsx", "a.csv", "a.csv.rejected.csv", "a.csv.rejected-2.csv", "a.csv.doubtful.csv", ".hidden.csv", "~$b.xlsx", "c.csv.part", "lab.rejected-samples.csv"} {
		put(t, dir, name, "")
	}
	must(t, os.Mkdir(filepath.Join(dir, "monday"), 0o700))
	var skipped strings.Builder
	got, err := sourcesOf([]string{filepath.Join(dir, "a.csv.rejected.csv"), dir, "-"}, &skipped)
	if said := skipped.String(); strings.Count(said, "is not uploaded") != 6 || !strings.Contains(said, `monday" is not uploaded: it is a subfolder`) {
		t.Errorf("of what is left out it says:\n%s", said)
	}
	var names []string
	for _, s := range got {
		names = append(names, s.Name)
	}
	if want := "a.csv.rejected.csv a.csv b.xlsx lab.rejected-samples.csv standard input"; err != nil || strings.Join(names, " ") != want {
		t.Errorf("%q, %v; want %s", names, err, want)
	}
	if _, err := sourcesOf([]string{t.TempDir()}, &skipped); err == nil {
		t.Error("an empty folder is uploaded")
	}
}

// Goal: scripts find the sum where it has always stood, and people find their rows.
func TestWhatIsPrinted(t *testing.T) {
	s := newSite(t)
	s.judge = func(row string) string {
		if strings.Contains(row, "H00000001") {
			return "conflict result_conflict"
		}
		return ""
	}
	r := upload(t, config(t.TempDir(), s), file(t, 40))
	var out bytes.Buffer
	told := reportPrinter{out: term.New(&out, &out)}
	told.add(r, nil)
	err := told.end()
	var coded interface{ ExitCode() int }
	if !errors.As(err, &coded) || coded.ExitCode() != 3 {
		t.Errorf("the upload ends with %v", err)
	}
	want := "accepted 39 + duplicate 0 + conflict 2 + rejected 1 = 42 of 42 rows read; 41 at both carriers\n" +
		"  rejected row 42 (line 43): sampled_at (采样时间): "
	if !strings.HasPrefix(out.String(), want) || !strings.Contains(out.String(), "  conflict row 2 (line 3, tube T00000000), row 41 (line 42, tube refuse-me): why (result_conflict)\n    what to do: how\n") ||
		!strings.HasSuffix(out.String(), "the rejected rows, each with its reason and fix: "+r.RejectedFile+"\n") {
		t.Errorf("printed:\n%s", out.String())
	}
}

// Goal: only --strict-notes fails on a column that is pointed out, and --ignore settles it.
func TestStrictNotes(t *testing.T) {
	dir := t.TempDir()
	put(t, dir, "a.csv", "tube,pool,site,sampled_at,document,remark\nT0001,1,S,2022-01-10 08:30,110101199003070011,unheard of\n")
	for _, ignored := range []string{"other", "remark"} {
		cfg := config(t.TempDir(), newSite(t))
		cfg.Reading.Columns = map[string]string{ignored: ""}
		r := upload(t, cfg, filepath.Join(dir, "a.csv"))
		for _, notes := range []bool{false, true} {
			var out bytes.Buffer
			told := reportPrinter{out: term.New(&out, &out), strictNotes: notes}
			told.add(r, nil)
			if err := told.end(); r.Accepted != 1 || errors.Is(err, refusedRows{unread: true}) != (notes && ignored == "other") {
				t.Errorf("%q ignored, notes %t: %v after\n%s", ignored, notes, err, out.String())
			}
		}
	}
}
