package upload

import (
	"bufio"
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

// spooled puts rows into a new spool as if a reader had handed them out.
func spooled(t *testing.T, rows ...sheet.Row) (spool string) {
	t.Helper()
	spool = t.TempDir()
	e := &entry{dir: filepath.Join(spool, "e"), meta: meta{
		Format: format, Kind: "results", Rows: len(rows), Header: []string{"tube"}, Beside: filepath.Join(t.TempDir(), "day.csv"),
	}}
	ring, err := openRing(spool)
	must(t, err)
	var raw bytes.Buffer
	w := blockWriter{out: bufio.NewWriter(&raw), ring: ring, entry: "e"}
	for i, row := range rows {
		row.Number, row.Line = i+1, i+1
		must(t, w.add(&row))
	}
	must(t, w.flush())
	must(t, w.out.Flush())
	must(t, os.Mkdir(e.dir, 0o700))
	put(t, e.dir, blocksFile, raw.String())
	must(t, e.saveMeta())
	return spool
}

// Goal: rows that are not meant for the province are counted, named by cause and
// listed, and are nothing to mend.
func TestOmittedRows(t *testing.T) {
	other := func(test string) sheet.Row {
		return sheet.Row{Cells: []string{"T2"}, Reject: &sheet.Reject{Code: "other_test", Message: "a result of " + test, Omitted: true}}
	}
	good := sheet.Row{Cells: []string{"T1"}, JSON: []byte(`{"tube":"T1"}`)}
	causes := "  omitted row 1, row 3: a result of 92142-9 (other_test)\n  omitted row 2: a result of 92141-1 (other_test)\n"
	rows := []sheet.Row{other("92142-9"), other("92141-1"), other("92142-9"), good}
	for n, want := range map[int]string{
		4: "accepted 1 + duplicate 0 + conflict 0 + rejected 0 + omitted 3 = 4 of 4 rows read; 1 at both carriers\n" + causes,
		3: "accepted 0 + duplicate 0 + conflict 0 + rejected 0 + omitted 3 = 3 of 3 rows read; 0 at both carriers\n" +
			"  nothing was sent: every row of this file is omitted\n" + causes,
	} {
		s := newSite(t)
		var out bytes.Buffer
		told := reportPrinter{out: term.New(&out, &out)}
		_, err := Resume(t.Context(), config(spooled(t, rows[:n]...)), func(string) []Carrier { return config("", s).Carriers }, func(r *Report, err error) {
			must(t, err)
			told.add(r, err)
			if r.RejectedFile != "" || !strings.HasSuffix(r.OmittedFile, "day.csv.omitted.csv") || len(shownIn(t, r.OmittedFile)) != 4 {
				t.Errorf("to mend: %q; omitted: %q", r.RejectedFile, r.OmittedFile)
			}
		})
		must(t, err)
		must(t, told.end())
		if !strings.HasPrefix(out.String(), want) || len(s.rows) != n-3 {
			t.Errorf("%d rows held; printed:\n%s", len(s.rows), out.String())
		}
	}
}
