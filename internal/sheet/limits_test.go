package sheet_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/internal/sheet"
)

// readerHeap is the most that reading any file may add to the heap, garbage included.
const readerHeap = 64 << 20

// peakHeap is how far the heap rose above what it was while fn ran.
func peakHeap(fn func()) int64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	heap := func() int64 { metrics.Read(sample); return int64(sample[0].Value.Uint64()) }
	before, peak, done := heap(), int64(0), make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for tick := time.Tick(time.Millisecond); ; {
			select {
			case <-tick:
				peak = max(peak, heap())
			case <-done:
				return
			}
		}
	})
	fn()
	close(done)
	watcher.Wait()
	return max(peak, heap()) - before
}

var errEnough = errors.New("enough")

// readBounded reads as many rows of a file in memory as a lab may send, and fails the test
// where that takes too much of it.
func readBounded(t testing.TB, content []byte) (err error) {
	t.Helper()
	took := peakHeap(func() {
		var f *sheet.File
		if f, err = sheet.OpenBytes(content, sheet.Kinds["results"], sheet.Options{}); err != nil {
			return
		}
		err = f.Each(func(r sheet.Row) error {
			if (r.JSON == nil) == (r.Reject == nil) {
				t.Errorf("row %d is %s and %+v", r.Number, r.JSON, r.Reject)
			}
			if r.Number == 10_000 {
				return errEnough
			}
			return nil
		})
	})
	if took > readerHeap {
		t.Errorf("a file of %d KiB took %d MiB", len(content)>>10, took>>20)
	}
	return err
}

func numbered(format string, n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format, i)
	}
	return b.String()
}

// Each limit refuses a small file that stands for too much, by name and in bounded memory.
func TestLimits(t *testing.T) {
	many := strings.Repeat
	long := many("x", 30_000)
	xlsx := func(rows string, more ...string) []byte {
		files := map[string]string{}
		for pair := range slices.Chunk(more, 2) {
			files[pair[0]] = pair[1]
		}
		return packed(t, xlsxParts(rows, files))
	}
	shared := func(rows string) []byte {
		return xlsx(rows, "xl/sharedStrings.xml", "<sst><si><t>"+long+"</t></si></sst>")
	}
	ods := func(rows string) []byte { return []byte(odsXML("", odsTable(rows))) }
	page := func(rows string) []byte { return []byte("<table><tr>" + tds(resultColumns...) + rows) }
	repeated := func(attribute, cell string) string {
		return `<table:table-row table:number-rows-repeated="` + attribute + `">` + cell + `</table:table-row>`
	}
	const sharedCell = `<c t="s"><v>0</v></c>`
	for name, c := range map[string]struct {
		why     string
		content func() []byte
	}{
		"xlsx: a cell far out":       {"1024 columns", func() []byte { return xlsx(`<row><c r="XFD2"><v>1</v></c></row>`) }},
		"xlsx: one text in a row":    {"256 KiB of text", func() []byte { return shared("<row>" + many(sharedCell, 1000) + "</row>") }},
		"xlsx: one text in all rows": {"more than 4 MiB", func() []byte { return shared(many("<row>"+many(sharedCell, 5)+"</row>", 1000)) }},
		"xlsx: a cell of many runs":  {"256 KiB of text", func() []byte { return xlsx("<row><c><is>" + many("<t>"+long+"</t>", 100) + "</is></c></row>") }},
		"xlsx: a long tag":           {"an element is larger", func() []byte { return xlsx("<row" + many(` a=""`, 1<<18) + "/>") }},
		"xlsx: nesting":              {"64 elements", func() []byte { return xlsx(many("<a>", 100)) }},
		"xlsx: shared strings": {"shared strings of the workbook: more than 8 MiB", func() []byte {
			return xlsx(`<row><c t="s"><v>299</v></c></row>`, "xl/sharedStrings.xml", "<sst>"+many("<si><t>"+long+"</t></si>", 300)+"</sst>")
		}},
		"xlsx: styles": {"131072 styles", func() []byte {
			return xlsx("", "xl/styles.xml", "<styleSheet><cellXfs>"+many("<xf/>", 1<<17+1)+"</cellXfs></styleSheet>")
		}},
		"xlsx: worksheets": {"1024 worksheets", func() []byte {
			return xlsx("", "xl/workbook.xml", "<workbook><sheets>"+numbered(`<sheet name="%d"/>`, 1025)+"</sheets></workbook>")
		}},
		"xlsx: one part for all worksheets": {"two worksheets lie in one place", func() []byte {
			return xlsx("", "xl/workbook.xml", "<workbook><sheets>"+numbered(`<sheet r:id="%d"/>`, 9)+"</sheets></workbook>",
				"xl/_rels/workbook.xml.rels", "<Relationships>"+numbered(`<Relationship Id="%d" Target="worksheets/sheet1.xml"/>`, 9)+"</Relationships>")
		}},
		"xlsx: merged ranges": {"1048576 merged ranges", func() []byte {
			return xlsx("", "xl/worksheets/sheet1.xml", worksheetXML("", "", many(`<mergeCell ref="A2:A9"/>`, 1<<20+1)))
		}},
		"xlsx: ranges that overlap": {"rows come to more than 128 MiB", func() []byte {
			return xlsx("", "xl/worksheets/sheet1.xml", worksheetXML("", cellsXML("-")+many("<row/>", 9000), many(`<mergeCell ref="A2:A999999"/>`, 9000)))
		}},
		"xls: a cell beyond the sheet": {"beyond the 256 columns", func() []byte { return compound("Workbook", xlsStream(nil, rec(0x204, 9, 65535, 0, ""))) }},
		"xls: numbers that run over":   {"beyond the 256 columns", func() []byte { return compound("Workbook", xlsStream(nil, rec(0xbd, 9, 250, make([]byte, 62)))) }},
		"xls: one place for all worksheets": {"has an invalid offset", func() []byte {
			return compound("Workbook", xlsStream(slices.Repeat(rec(0x85, 0, 0, 0, 0), 9)))
		}},
		"xls: sectors in a circle": {"damaged", func() []byte {
			file := compound("Workbook", slices.Concat(rec(0x809, 0x600, 5), make([]byte, 4000)))
			binary.LittleEndian.PutUint32(file[512+4*4:], 3)
			binary.LittleEndian.PutUint32(file[1024+128+120:], 1<<31) // the size of the stream
			return file
		}},
		"ods: repeated rows": {"rows that repeat", func() []byte { return ods(repeated("99999999999999999999", odsCells("T001"))) }},
		"ods: repeated cells": {"1024 columns", func() []byte {
			return ods(repeated("1", `<table:table-cell table:number-columns-repeated="999999999"><text:p>1</text:p></table:table-cell>`))
		}},
		"ods: repeated lines": {"rows come to more than 128 MiB", func() []byte {
			return ods(repeated("1000000", `<table:table-cell table:number-columns-repeated="1000"><text:p>-</text:p></table:table-cell>`))
		}},
		"ods: worksheets":   {"1024 worksheets", func() []byte { return []byte(odsXML("", many("<table:table/>", 1025))) }},
		"HTML: spans":       {"1024 columns", func() []byte { return page("<tr>" + many("<td colspan=16000>x", 10_000)) }},
		"HTML: tall spans":  {"rows come to more than 128 MiB", func() []byte { return page("<tr><td colspan=999999999 rowspan=999999999>" + many("<tr>", 10_000)) }},
		"HTML: a long cell": {"256 KiB of text", func() []byte { return page("<tr><td>" + many(long+"<b>", 10)) }},
		"HTML: classes":     {"131072 styles", func() []byte { return []byte("<html>" + numbered("<style>.c%d{height:0}</style>", 1<<17+1)) }},
		"CSV: columns":      {"1024 columns", func() []byte { return []byte(resultHead + many(",", 2000) + "\n") }},
		"CSV: a wide header": {"more than 4 MiB", func() []byte {
			return []byte(strings.TrimSpace(resultHead) + many(",x", 1000) + "\n" + many("T001,L\n", 500))
		}},
		"CSV: a long line":  {"line 2 is longer", func() []byte { return []byte(resultHead + many(long, 9)) }},
		"JSON: a long text": {"longer than 256 KiB", func() []byte { return zipped(t, []byte(`[{"tube":"`+many(long, 1000)+`"}]`)) }},
		"JSON: a long row":  {"longer than 256 KiB", func() []byte { return []byte("[[" + many("1,", 1<<19) + "1]]") }},
		"JSON: a wide wrap": {"longer than 256 KiB", func() []byte { return []byte("{\n" + many(`"a":[1],`, 1<<16) + `"b":1}`) }},
		"JSON: nesting":     {"64 objects", func() []byte { return []byte(many("{\"a\":\n", 9000)) }},
		"zip: entries": {"too many parts", func() []byte {
			files := map[string][]byte{}
			for i := range 100 {
				files[fmt.Sprint(long, i)] = nil
			}
			return packed(t, files)
		}},
		"zip: a workbook in it": {"the workbook in the archive: more than 8 MiB", func() []byte {
			return packed(t, map[string][]byte{"a.xls": append(oldBook(doses), make([]byte, 8<<20)...)})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			content := c.content()
			runtime.GC()
			if err := readBounded(t, content); err == nil || !strings.Contains(err.Error(), c.why) {
				t.Errorf("%v, want %q", err, c.why)
			}
		})
	}
}

// Shared strings beyond a few MiB lie in a file that has no name, and come back in any order.
func TestSharedStringsAreNotHeld(t *testing.T) {
	const n = 4000
	remark := func(i int) string { return fmt.Sprint(i, strings.Repeat("注", 1000)) }
	var shared, rows strings.Builder
	for i := range n {
		shared.WriteString("<si><t>" + remark(i) + "</t></si>")
		fmt.Fprintf(&rows, `<row>%s<c t="s"><v>%d</v></c></row>`, inline(resultCells("T001")...), i*37%n)
	}
	path, temporary := t.TempDir()+"/f.xlsx", t.TempDir()
	if err := os.WriteFile(path, packed(t, xlsxParts(rows.String(), map[string]string{"xl/sharedStrings.xml": "<sst>" + shared.String() + "</sst>"})), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", temporary)
	f, err := sheet.Open(path, sheet.Kinds["results"], sheet.Options{})
	if err != nil {
		t.Fatal(err)
	}
	held := grown(func(look func()) {
		err = f.Each(func(r sheet.Row) error {
			if r.Cells[5] != remark((r.Number-1)*37%n) {
				return fmt.Errorf("row %d has %.20q", r.Number, r.Cells[5])
			}
			if r.Number < n {
				return nil
			}
			look()
			if names, err := os.ReadDir(temporary); len(names) > 0 || err != nil {
				return fmt.Errorf("files with names: %v, %v", names, err)
			}
			return nil
		})
	})
	if err != nil || f.Summary().Rows != n || held > 4<<20 {
		t.Errorf("%v; %d rows, %d bytes held", err, f.Summary().Rows, held)
	}
	t.Setenv("TMPDIR", temporary+"/none")
	if err := f.Each(func(sheet.Row) error { return nil }); err == nil || !strings.HasPrefix(err.Error(), "no room for a temporary file") {
		t.Errorf("without a folder for it: %v", err)
	}
}

// The fuzz tests want no more of any input than rows or an error, in bounded memory. All
// but the first change what lies within a container, which its checksums would refuse.

func FuzzFile(f *testing.F) {
	text := []byte(resultHead + "T001,\"L\n1\",阴性" + resultTail)
	for _, content := range concealing(f) {
		f.Add(content)
	}
	f.Add(text)
	f.Add(zipped(f, text))
	f.Add(packed(f, map[string][]byte{"a.csv": text}))
	f.Add([]byte("<table><tr>" + tds(resultColumns...) + "<tr><td rowspan=9 colspan=2>T001<td>阴性<tr><td>阳性"))
	f.Add([]byte(`/* a */ {"data":{"rows":[{"tube":"T001","a":{"b":NaN},"input":"{\"lab\":1}"},]}}`))
	f.Fuzz(func(t *testing.T, content []byte) { _ = readBounded(t, content) })
}

func FuzzXLSX(f *testing.F) {
	f.Add(`<row r="2" ht="0"><c r="A2" t="s"><v>0</v></c><c s="1"><v>44571.5</v></c><c><f/></c><c r="ZZ2" t="b"><v>1</v></c></row><row r="3"/>`, `<mergeCell ref="A2:A3"/>`,
		`<si><r><rPr><strike/></rPr><t>T_x0030_01</t></r></si>`, `<numFmts><numFmt numFmtId="1" formatCode="[h]:mm"/></numFmts><cellXfs><xf/><xf numFmtId="1" fontId="1"/></cellXfs>`)
	f.Fuzz(func(t *testing.T, rows, behind, shared, styles string) {
		_ = readBounded(t, packed(t, xlsxParts("", map[string]string{"xl/worksheets/sheet1.xml": worksheetXML("", rows, behind),
			"xl/sharedStrings.xml": "<sst>" + shared + "</sst>", "xl/styles.xml": "<styleSheet>" + styles + "</styleSheet>"})))
	})
}

func FuzzXLS(f *testing.F) {
	f.Add(slices.Concat(rec(0x31, 200, 8), rec(0x41e, 164, "0000"), rec(0xe0, 0, 164), rec(0xfc, 1, 0, 1, 0, "T001"), rec(0x3c, 1, []byte{12}, 1, 1, 0, 65)),
		slices.Concat(rec(0x7d, 1, 9, 0, 0, 1), rec(0x208, 1, 0, 5, 0, 0, 0, 0x20), rec(0xfd, 1, 0, 0, 0, 0), rec(0xbd, 1, 1, 0, 6, 0, 0, 7, 0, 2), rec(0x205, 1, 3, 0, 1),
			rec(0x06, 2, 0, 0, 0, 0, 0, 0xffff), rec(0x207, "T002"), rec(0x203, 2, 1, 0, 1.5), rec(0xe5, 1, 1, 2, 0, 0)))
	f.Fuzz(func(t *testing.T, globals, records []byte) {
		if stream := xlsStream(globals, records); len(stream) < 120*512 { // what one sector of the file's table can name
			_ = readBounded(t, compound("Workbook", stream))
		}
	})
}

func FuzzODS(f *testing.F) {
	f.Add(`<style:style style:name="a"><style:text-properties style:text-line-through-style="solid"/></style:style>`,
		`<table-column number-columns-repeated="99" visibility="collapse"/><table-row number-rows-repeated="99"><table-cell number-rows-spanned="99" number-columns-repeated="99" style-name="a">`+
			`<p>T001<s/></p></table-cell><table-cell value-type="date" date-value="2022-01-10"><p>0:00</p></table-cell><table-cell value-type="time" time-value="PT1H"/></table-row>`)
	f.Fuzz(func(t *testing.T, styles, rows string) {
		_ = readBounded(t, []byte(odsXML(styles, odsTable(rows))))
	})
}
