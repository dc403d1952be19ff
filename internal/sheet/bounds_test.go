package sheet_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"qianma/internal/sheet"
)

// parts of a workbook with one worksheet.
var parts = map[string]string{
	"xl/workbook.xml":            `<workbook xmlns:r="r"><sheets><sheet name="A" sheetId="1" r:id="1"/></sheets></workbook>`,
	"xl/_rels/workbook.xml.rels": `<Relationships><Relationship Id="1" Target="worksheets/sheet1.xml"/></Relationships>`,
}

// largeBook writes a workbook whose worksheet is head, n times row, and tail.
func largeBook(t *testing.T, path, head, row, tail string, n int) {
	t.Helper()
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	z := zip.NewWriter(f)
	for name, content := range parts {
		w, err := z.Create(name)
		if err == nil {
			_, err = io.WriteString(w, content)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	w, err := z.Create("xl/worksheets/sheet1.xml")
	if err != nil {
		t.Fatal(err)
	}
	many := strings.Repeat(row, 1000)
	_, err = io.WriteString(w, head)
	for range n / 1000 {
		if _, err := io.WriteString(w, many); err != nil {
			t.Fatal(err)
		}
	}
	if _, tailErr := io.WriteString(w, tail); err != nil || tailErr != nil || z.Close() != nil || f.Close() != nil {
		t.Fatal("the workbook cannot be written")
	}
}

func cellsXML(cells ...string) string {
	var b strings.Builder
	b.WriteString("<row>")
	for _, cell := range cells {
		b.WriteString(`<c t="inlineStr"><is><t>` + cell + `</t></is></c>`)
	}
	return b.String() + "</row>"
}

// grown is how many bytes of the heap were in use more than before while fn
// ran, as far as the collector saw.
func grown(fn func(look func())) uint64 {
	var before, now runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	most := uint64(0)
	fn(func() {
		runtime.GC()
		runtime.ReadMemStats(&now)
		if now.HeapAlloc > before.HeapAlloc {
			most = max(most, now.HeapAlloc-before.HeapAlloc)
		}
	})
	return most
}

// A workbook is read as a stream: what is held does not grow with its rows.
func TestALargeWorkbookIsAStream(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f.xlsx")
	const n = 20_000
	largeBook(t, path, "<worksheet><sheetData>"+cellsXML("试管编号", "检测机构", "结果", "检测时间", "报告时间"),
		cellsXML("T100", strings.Repeat("L", 60), "阴性", "2022-01-10 12:00:00", "2022-01-10 13:00:00"), "</sheetData></worksheet>", n)
	rows := 0
	held := grown(func(look func()) {
		f, err := sheet.Open(path, sheet.Kinds["results"], sheet.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if err := f.Each(func(r sheet.Row) error {
			if rows++; rows%5000 == 0 {
				look()
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	})
	if rows != n || held > 2<<20 {
		t.Errorf("%d rows, %d bytes held", rows, held)
	}
}

// An archive that unpacks to far more than it is, is refused before it fills
// the memory.
func TestArchivesThatExplode(t *testing.T) {
	dir := t.TempDir()
	cell, line := filepath.Join(dir, "cell.xlsx"), filepath.Join(dir, "line.zip")
	largeBook(t, cell, "<worksheet><sheetData><row><c><v>", strings.Repeat("7", 1000), "", 100_000)
	raw := packed(t, map[string][]byte{"a.csv": bytes.Repeat([]byte{'7'}, 50<<20)})
	if err := os.WriteFile(line, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	for path, why := range map[string]string{cell: "a cell holds more than 256 KiB", line: "line 1 is longer"} {
		var err error
		var after runtime.MemStats
		var before runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err = sheet.Open(path, sheet.Kinds["results"], sheet.Options{})
		runtime.ReadMemStats(&after)
		if err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: %v, want %q", filepath.Base(path), err, why)
		}
		if took := after.TotalAlloc - before.TotalAlloc; took > 64<<20 {
			t.Errorf("%s: %d bytes were set aside", filepath.Base(path), took)
		}
	}
}

// Whatever stands in the cells of a table, it comes out alike from every text
// form, and no row takes another along.
func TestFormsAgree(t *testing.T) {
	n := 0
	dir := t.TempDir()
	rapid.Check(t, func(r *rapid.T) {
		cell := rapid.StringOfN(rapid.RuneFrom([]rune("ab 7,;|\"'=\n阴王（")), 0, 8, -1)
		rows := [][]string{{"试管编号", "检测机构", "结果", "检测时间", "报告时间", "备注"}}
		for i := range rapid.IntRange(1, 5).Draw(r, "rows") {
			rows = append(rows, []string{fmt.Sprintf("T%03d", i), "L" + cell.Draw(r, "lab"), "阴性", "2022-01-10 12:00", "2022-01-10 13:00", cell.Draw(r, "remark")})
		}
		var first []string
		for _, comma := range ",;\t|" {
			n++
			path := filepath.Join(dir, fmt.Sprint(n))
			if err := os.WriteFile(path, []byte(table(rows, comma, "\r\n")), 0o600); err != nil {
				r.Fatal(err)
			}
			f, err := sheet.Open(path, sheet.Kinds["results"], sheet.Options{TakesUnconfirmed: true})
			if err != nil {
				r.Fatalf("%q: %v", comma, err)
			}
			var got []string
			if err := f.Each(func(row sheet.Row) error { got = append(got, string(row.JSON)); return nil }); err != nil {
				r.Fatal(err)
			}
			if len(got) != len(rows)-1 {
				r.Fatalf("%q: %d of %d rows: %q", comma, len(got), len(rows)-1, rows)
			}
			for i := range got {
				if !strings.Contains(got[i], fmt.Sprintf(`"tube":"T%03d"`, i)) || first != nil && first[i] != got[i] {
					r.Fatalf("%q: row %d is %s, was %s", comma, i, got[i], first)
				}
			}
			first = got
		}
	})
}
