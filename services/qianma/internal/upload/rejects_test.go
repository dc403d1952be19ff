package upload

import (
	"encoding/csv"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

// odd are cells that a spreadsheet makes something else of.
var odd = []string{"=1+1", "@SUM(A1)", "-3+5", "+86 13800000000", "520199197903011044", "0052700031", "1E5", "3-4", "03/12/2022 08:30", `="0012"`}

// Goal: a file of rejected rows shows in a spreadsheet what the input held, to the
// last digit, and nobody else reads it.
func TestRejectedRowsStayText(t *testing.T) {
	path := filepath.Join(t.TempDir(), "booth.csv")
	put(t, filepath.Dir(path), "booth.csv.rejected.csv", "an old one that others may read")
	if err := os.Chmod(path+".rejected.csv", 0o644); err != nil {
		t.Fatal(err)
	}
	e := &entry{dir: t.TempDir(), meta: meta{Header: append(slices.Clone(odd), "姓名"), Beside: path}}
	told := &Notice{Code: "invalid", Message: "why", Fix: "how"}
	for _, kind := range []string{"CSV", "XLSX"} {
		e.meta.Type = kind
		r := e.rejects("", e.meta.Header)
		cells := append(slices.Clone(odd), `王"小"䶮`, "one too many")
		if err := r.add(&sheet.Row{Number: 7, Cells: cells}, told); err != nil {
			t.Fatal(err)
		}
		if err := r.add(&sheet.Row{Number: 9, Cells: cells[:2]}, told); err != nil {
			t.Fatal(err)
		}
		saved, err := r.save()
		if err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(saved)
		if err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v, %v", saved, info.Mode(), err)
		}
		rows := shownIn(t, saved)
		want := append(append(slices.Clone(odd), `王"小"䶮`), "7", "invalid", "why", "how", "one too many")
		want[len(odd)-1] = "0012" // it was marked already
		if kind == "XLSX" {
			want[len(odd)-1] = odd[len(odd)-1]
		}
		if !slices.Equal(rows[1], want) || len(rows) != 3 || rows[2][len(odd)+1] != "9" {
			t.Errorf("%s shows\n%q, want\n%q", kind, rows, want)
		}
	}
}

// shownIn is what a spreadsheet shows of a file.
func shownIn(t *testing.T, path string) [][]string {
	t.Helper()
	if filepath.Ext(path) == ".xlsx" {
		f, err := excelize.OpenFile(path)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		rows, err := f.GetRows("Sheet1")
		if err != nil {
			t.Fatal(err)
		}
		return rows
	}
	raw, marked := strings.CutPrefix(text(t, path), "\ufeff")
	if !marked {
		t.Errorf("%s has no byte-order mark", path)
	}
	r := csv.NewReader(strings.NewReader(raw))
	r.FieldsPerRecord = -1
	rows, err := r.ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows {
		for i, cell := range row {
			if in, ok := strings.CutPrefix(cell, `="`); ok {
				row[i] = strings.ReplaceAll(strings.TrimSuffix(in, `"`), `""`, `"`)
			} else if strings.ContainsAny(cell[:min(1, len(cell))], "=+-@") || strings.HasPrefix(cell, "03/12") {
				t.Errorf("%q would be calculated", cell)
			}
		}
	}
	return rows
}

// Goal: where the file cannot be written the rows stay, no file is named, and the
// same command with another place ends it.
func TestRejectedRowsNeedAPlace(t *testing.T) {
	s, spool := newSite(t), t.TempDir()
	path := file(t, 600)
	cfg := config(spool, s)
	cfg.Rejected = filepath.Join(t.TempDir(), "nowhere", "rejected.csv")
	got, err := Run(t.Context(), cfg, source(path))
	if !problem.Is(err, "rejected_unwritten") || got.RejectedFile != "" {
		t.Fatalf("%+v, %v", got, err)
	}
	cfg.Rejected = filepath.Join(t.TempDir(), "rejected.csv")
	if got := upload(t, cfg, path); got.RejectedFile != cfg.Rejected || len(shownIn(t, got.RejectedFile)) != 3 {
		t.Errorf("%+v", got)
	}
}

// Goal: a check tells what an upload would, and nothing is anywhere afterwards.
func TestCheckChangesNothing(t *testing.T) {
	s, spool := newSite(t), filepath.Join(t.TempDir(), "spool")
	path := file(t, 1100)
	check := func() *Report {
		got, err := Check(t.Context(), config(spool, s), source(path))
		if err != nil {
			t.Fatal(err)
		}
		if exists(spool) || len(tree(t, filepath.Dir(path))) != 1 {
			t.Error("a check left something")
		}
		return got
	}
	if got := check(); got.Accepted != 1100 || got.Rejected != 2 || got.Rows != 1102 || len(s.rows) != 0 || len(s.keys) != 0 {
		t.Errorf("%+v; %d rows held", got.Totals, len(s.rows))
	} else if want := []string{"rejected invalid 1", "rejected tube_full 1"}; !slices.Equal(said(got), want) {
		t.Errorf("said %q, want %q", said(got), want)
	}
	s.with(func() {
		s.whole = func(string) (int, string) { return 404, `{"code":"not_found","message":"m","fix":"f"}` }
	})
	if got := check(); got.Rejected != 1 || got.Rows != 1102 || !strings.Contains(got.Unjudged, "no carrier validated 1101 rows of this file: the province is of an earlier build") {
		t.Errorf("an earlier build: %+v", got)
	}
	var printed strings.Builder
	printer := reportPrinter{out: term.New(&printed, &printed), check: true}
	if printer.add(check(), nil); printer.end() == nil || !strings.HasPrefix(printed.String(), "not checked: ") {
		t.Errorf("a check that nobody judged passes: %s", &printed)
	}
}

// Goal: no file of rows to see to is replaced or removed, whoever wrote it; and the same
// rows again make no further one.
func TestRejectsAreNeverOverwritten(t *testing.T) {
	for _, named := range []string{"", "mine.csv", "mine.xlsx"} {
		dir := t.TempDir()
		cfg, first := config(t.TempDir(), newSite(t)), filepath.Join(dir, "export.csv.rejected.csv")
		if named != "" {
			first = filepath.Join(dir, named)
			cfg.Rejected = first
		}
		put(t, dir, filepath.Base(first), "somebody's work")
		for _, c := range []struct {
			tube string
			want string
		}{{"refuse-me-1", numbered(first, 2)}, {"refuse-me-2", numbered(first, 3)}, {"refuse-me-1", numbered(first, 2)}, {"T0001", ""}} {
			put(t, dir, "export.csv", header+c.tube+",10,s1,hk_macau_permit,H00000001,2022-01-10 08:30:00\n")
			if got := upload(t, cfg, filepath.Join(dir, "export.csv")); got.RejectedFile != c.want {
				t.Errorf("%s is in %q, want %q", c.tube, got.RejectedFile, c.want)
			}
		}
		if text(t, first) != "somebody's work" || shownIn(t, numbered(first, 2))[1][0] != "refuse-me-1" || shownIn(t, numbered(first, 3))[1][0] != "refuse-me-2" || len(tree(t, dir)) != 4 {
			t.Errorf("the folder holds %q", tree(t, dir))
		}
	}
}

// Goal: a script may make the file that it names, and a source's own column keeps its
// cells though it is named as an added one.
func TestRejectsIntoAnEmptyFile(t *testing.T) {
	cfg := config(t.TempDir(), newSite(t))
	cfg.Rejected, cfg.Reading.Columns = write(t, "made.csv", ""), map[string]string{"code": "tube"}
	got := upload(t, cfg, write(t, "day.csv", strings.Replace(header, "tube", "code", 1)+"refuse-me,10,s1,hk_macau_permit,H00000001,2022-01-10 08:30:00\n"))
	if got.RejectedFile != cfg.Rejected || shownIn(t, got.RejectedFile)[1][0] != "refuse-me" {
		t.Errorf("%s holds %q", got.RejectedFile, shownIn(t, got.RejectedFile))
	}
}
