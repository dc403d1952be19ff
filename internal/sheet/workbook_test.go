package sheet_test

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"golang.org/x/text/encoding/simplifiedchinese"

	"qianma/internal/sheet"
)

// The workbooks here are written by hand, so that each says one thing in the way of one
// format. Their table is one of results.

var resultColumns = strings.Split(strings.TrimSpace(resultHead), ",")

func resultCells(tube string) []string {
	return []string{tube, "L", "阴性", "2022-01-10 12:00", "2022-01-10 13:00"}
}

func wrap(before, behind string, cells []string) string {
	return before + strings.Join(cells, behind+before) + behind
}

func inline(cells ...string) string { return wrap(`<c t="inlineStr"><is><t>`, `</t></is></c>`, cells) }

func odsCells(cells ...string) string {
	return wrap(`<table:table-cell><text:p>`, `</text:p></table:table-cell>`, cells)
}

func odsRow(cells ...string) string {
	return "<table:table-row>" + odsCells(cells...) + "</table:table-row>"
}

func tds(cells ...string) string { return wrap("<td>", "</td>", cells) }

// xlsxParts are those of a workbook whose one worksheet has the header and some rows.
func xlsxParts(rows string, more map[string]string) map[string][]byte {
	all := maps.Clone(parts)
	all["xl/worksheets/sheet1.xml"] = worksheetXML("", rows, "")
	maps.Copy(all, more)
	out := map[string][]byte{}
	for name, content := range all {
		out[name] = []byte(content)
	}
	return out
}

func worksheetXML(before, rows, behind string) string {
	return "<worksheet>" + before + "<sheetData>" + cellsXML(resultColumns...) + rows + "</sheetData>" + behind + "</worksheet>"
}

func odsXML(styles, tables string) string {
	return `<office:document><office:automatic-styles>` + styles + `</office:automatic-styles><office:body><office:spreadsheet>` + tables + `</office:spreadsheet></office:body></office:document>`
}

func odsTable(rows string) string {
	return `<table:table table:name="A">` + odsRow(resultColumns...) + rows + `</table:table>`
}

// rec is a record of BIFF8, whose numbers have two bytes each.
func rec(kind uint16, fields ...any) []byte {
	le := binary.LittleEndian
	var data []byte
	for _, f := range fields {
		switch f := f.(type) {
		case int:
			data = le.AppendUint16(data, uint16(f))
		case float64:
			data = le.AppendUint64(data, math.Float64bits(f))
		case []byte:
			data = append(data, f...)
		case string:
			units := utf16.Encode([]rune(f))
			data = append(le.AppendUint16(data, uint16(len(units))), 1)
			for _, u := range units {
				data = le.AppendUint16(data, u)
			}
		}
	}
	return append(le.AppendUint16(le.AppendUint16(nil, kind), uint16(len(data))), data...)
}

func labels(row, style int, cells ...string) (out []byte) {
	for i, cell := range cells {
		out = append(out, rec(0x204, row, i, style, cell)...)
	}
	return out
}

// xlsStream is a workbook whose worksheets have the header and some records. All but the
// first are hidden.
func xlsStream(globals []byte, sheets ...[]byte) []byte {
	out, bodies := slices.Concat(rec(0x809, 0x600, 5), globals), []byte(nil)
	at := len(out) + 13*len(sheets) + 4
	for i, records := range sheets {
		out = append(out, rec(0x85, at+len(bodies), 0, min(i, 1), []byte{1, 0, byte('A' + i)})...)
		bodies = slices.Concat(bodies, rec(0x809, 0x600, 0x10), labels(0, 0, resultColumns...), records, rec(0xa))
	}
	return slices.Concat(out, rec(0xa), bodies)
}

// concealing are files that say the same: T001 is plain, T002 hidden, T003 without a
// height, T004 struck through, T005 struck through in a part of its outcome, T006 has a
// remark that is struck through, and T007 is on a hidden worksheet. The lab's column is hidden.
func concealing(t testing.TB) map[string][]byte {
	c := func(n int) []string { return resultCells(fmt.Sprintf("T%03d", n)) }
	xlsx := xlsxParts("", map[string]string{
		"xl/workbook.xml":            `<workbook><sheets><sheet name="A" r:id="1"/><sheet name="B" state="veryHidden" r:id="2"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels": `<Relationships><Relationship Id="1" Target="worksheets/sheet1.xml"/><Relationship Id="2" Target="b.xml"/></Relationships>`,
		"xl/styles.xml":              `<styleSheet><fonts><font><strike val="0"/></font><font><strike/></font></fonts><cellXfs><xf/><xf fontId="1"/></cellXfs><dxfs><dxf><font><strike/></font></dxf></dxfs></styleSheet>`,
		"xl/sharedStrings.xml":       `<sst><si><r><t>阴</t></r><r><rPr><strike/></rPr><t>性</t></r></si></sst>`,
		"xl/b.xml":                   worksheetXML("", cellsXML(c(7)...), ""),
		"xl/worksheets/sheet1.xml": worksheetXML(`<cols><col min="2" max="2" hidden="1"/></cols>`,
			`<row hidden="0" ht="0.5">`+inline(c(1)...)+`</row><row hidden="true">`+inline(c(2)...)+`</row><row ht="0" customHeight="1">`+inline(c(3)...)+`</row>`+
				strings.ReplaceAll(cellsXML(c(4)...), "<c ", `<c s="1" `)+
				`<row>`+inline(c(5)[:2]...)+`<c t="s"><v>0</v></c>`+inline(c(5)[3:]...)+`</row><row>`+inline(c(6)...)+`<c s="1" t="str"><v>复核</v></c></row>`, ""),
	})
	fonts := slices.Concat(slices.Repeat(rec(0x31, 200, 0), 4), rec(0x31, 200, 8), rec(0xe0, 0, 0), rec(0xe0, 5, 0))
	xls := xlsStream(slices.Concat(fonts, rec(0xfc, 1, 0, 1, 0, 2, []byte{9}, 1, int('阴')), rec(0x3c, []byte{1}, int('性'), 1, 5)),
		slices.Concat(rec(0x7d, 1, 1, 2000, 0, 1), rec(0x208, 1, 0, 5, 0, 0, 0, 0), rec(0x208, 2, 0, 5, 255, 0, 0, 0x20), rec(0x208, 3, 0, 5, 0, 0, 0, 0x40),
			labels(1, 0, c(1)...), labels(2, 0, c(2)...), labels(3, 0, c(3)...), labels(4, 1, c(4)...), labels(5, 0, c(5)...), labels(6, 0, c(6)...),
			rec(0xfd, 5, 2, 0, 0, 0), rec(0x204, 6, 5, 1, "复核")),
		labels(1, 0, c(7)...))
	row := func(attributes, cells string) string {
		return "<table:table-row " + attributes + ">" + cells + "</table:table-row>"
	}
	ods := odsXML(`<style:style style:name="off"><style:table-properties table:display="false"/></style:style>
		<style:style style:name="flat"><style:table-row-properties style:row-height="0cm"/></style:style>
		<style:style style:name="ce" style:parent-style-name="Void"/>`,
		`<table:table table:name="A"><table:table-column/><table:table-column table:visibility="collapse"/>`+odsRow(resultColumns...)+odsRow(c(1)...)+
			row(`table:visibility="filter"`, odsCells(c(2)...))+row(`table:style-name="flat"`, odsCells(c(3)...))+
			strings.ReplaceAll(odsRow(c(4)...), "<table:table-cell>", `<table:table-cell table:style-name="ce">`)+
			strings.Replace(odsRow(c(5)...), "性", `<text:span text:style-name="Void">性</text:span>`, 1)+
			odsRow(append(c(6), `<text:span text:style-name="Void">复核</text:span>`)...)+`</table:table>`+
			`<table:table table:name="B" table:style-name="off">`+odsRow(resultColumns...)+odsRow(c(7)...)+`</table:table>`)
	odsStyles := `<office:document-styles><office:styles><style:style style:name="Void"><style:text-properties style:text-line-through-style="solid"/></style:style></office:styles></office:document-styles>`
	page := `<html><style><!-- .a, td.xl65 {color:red; text-decoration: line-through} @media print { .b {display:none} } --></style><input hidden>
		<table><col><col style="display:none"><tr>` + tds(resultColumns...) + `<tr class=b>` + tds(c(1)...) + `<tr style="DISPLAY: none !important">` + tds(c(2)...) +
		`<tr height=0>` + tds(c(3)...) + `<tr class="b xl65">` + tds(c(4)...) + `<tr>` + strings.Replace(tds(c(5)...), "性", "<del>性", 1) +
		`<tr>` + tds(append(c(6), "<s>复核</s>")...) + `</table><div hidden><div></div><table><tr>` + tds(c(7)...) + `</table></div>`
	data := func(cells ...string) string { return wrap("<Cell><Data>", "</Data></Cell>", cells) + "</Row>" }
	excel := `<?xml version="1.0"?><Workbook><Styles><Style ss:ID="s1"><Font ss:StrikeThrough="1"/></Style></Styles><Worksheet><Table><Column ss:Index="2" ss:Hidden="1"/><Row>` +
		data(resultColumns...) + `<Row ss:Hidden="0">` + data(c(1)...) + `<Row ss:Hidden="1">` + data(c(2)...) + `<Row ss:Height="0">` + data(c(3)...) +
		`<Row>` + strings.ReplaceAll(data(c(4)...), "<Cell>", `<Cell ss:StyleID="s1">`) + `<Row>` + strings.Replace(data(c(5)...), "性", "<S>性</S>", 1) +
		`<Row>` + data(append(c(6), "<S>复核</S>")...) + `</Table></Worksheet><Worksheet><Table><Row>` + data(c(7)...) +
		`</Table><WorksheetOptions><Visible>SheetHidden</Visible></WorksheetOptions></Worksheet></Workbook>`
	return map[string][]byte{
		"xlsx": packed(t, xlsx), "xls": compound("Workbook", xls), "html": []byte(page), "Excel 2003": []byte(excel),
		"ods": packed(t, map[string][]byte{"content.xml": []byte(ods), "styles.xml": []byte(odsStyles)}),
	}
}

// A row that its sender does not see, or has struck through, is neither taken nor dropped
// until the sender has said which.
func TestHiddenRows(t *testing.T) {
	const hidden, struck, onSheet = "hidden or filtered out", "struck through", "hidden"
	why := []string{"", hidden, hidden, struck, struck, "", onSheet}
	for format, content := range concealing(t) {
		for _, option := range []sheet.Hidden{sheet.HiddenReject, sheet.HiddenSkip, sheet.HiddenRead} {
			f, err := sheet.OpenBytes(content, sheet.Kinds["results"], sheet.Options{Hidden: option})
			if err != nil {
				t.Fatalf("%s: %v", format, err)
			}
			err = f.Each(func(r sheet.Row) error {
				tube, bad := fmt.Sprintf("T%03d", r.Number), r.Reject
				right := string(r.JSON) == result(tube, "L", "negative") && bad == nil
				if why := why[r.Number-1]; why != "" && option != sheet.HiddenRead {
					right = r.JSON == nil && r.Cells[0] == tube && bad.Code == "hidden" && bad.Row == r.Number && strings.Contains(bad.Message, why) &&
						strings.Contains(bad.Fix, "--hidden read") && bad.Omitted == (option == sheet.HiddenSkip)
				}
				if !right {
					t.Errorf("%s, hidden %q: row %d is %s %+v", format, option, r.Number, r.JSON, bad)
				}
				return nil
			})
			if s := f.Summary(); err != nil || s.Rows != len(why) || strings.Count(strings.Join(s.Notes, "\n"), "is hidden") != 1 ||
				!strings.Contains(s.Notes[0], `"检测机构" is hidden`) || !strings.HasPrefix(s.Notes[len(s.Notes)-1], "column 6 is not read") {
				t.Errorf("%s, hidden %q: %v, %+v", format, option, err, s)
			}
		}
	}
}

// A merged cell that is struck through is so in all its rows.
func TestAStruckMergedCell(t *testing.T) {
	content := packed(t, xlsxParts("", map[string]string{
		"xl/styles.xml": `<styleSheet><fonts><font/><font><strike/></font></fonts><cellXfs><xf/><xf fontId="1"/></cellXfs></styleSheet>`,
		"xl/worksheets/sheet1.xml": worksheetXML("", strings.Replace(cellsXML(resultCells("T001")...), "<c ", `<c s="1" `, 1)+cellsXML(resultCells("")...)+cellsXML(resultCells("T002")...),
			`<mergeCells><mergeCell ref='$A$2:$A$3'/></mergeCells>`),
	}))
	const struck = "hidden: the row is struck through, in whole or in part"
	want(t, "results", string(content), struck, struck, result("T002", "L", "negative"))
}

// A cell whose format shows a time of day has one, also at midnight, and one that shows a
// day has none. Both hold whichever day a workbook counts from.
func TestMidnight(t *testing.T) {
	const stamp, clock, day = 1, 2, 3 // styles
	head := []string{"试管编号", "检测机构", "结果", "检测日期", "检测时间", "报告时间"}
	rows := []string{
		`{"lab":"L","outcome":"negative","reported_at":"2022-01-10T00:00:00+08:00","tested_at":"2022-01-09T23:30:00+08:00","tube":"T001"}`,
		`{"lab":"L","outcome":"negative","reported_at":"2022-01-10T00:00:00+08:00","tested_at":"2022-01-09T00:00:00+08:00","tube":"T001"}`,
		"invalid: reported_at (报告时间): this is a day without a time of day",
	}
	for from1904, tenth := range []float64{44571, 44571 - 1462} {
		xlsx, xls := "", labels(0, 0, head...)
		for i, cells := range [][3][2]float64{
			{{tenth - 1, day}, {23.5 / 24, clock}, {tenth, stamp}},
			{{tenth - 1, stamp}, {0, clock}, {tenth - 1e-10, stamp}},
			{{tenth - 1, day}, {0.5, clock}, {tenth, day}},
		} {
			xlsx += "<row>" + inline("T001", "L", "阴性")
			xls = append(xls, labels(i+1, 0, "T001", "L", "阴性")...)
			for j, c := range cells {
				xlsx += fmt.Sprintf(`<c s="%v"><v>%v</v></c>`, c[1], c[0])
				xls = append(xls, rec(0x203, i+1, j+3, int(c[1]), c[0])...)
			}
			xlsx += "</row>"
		}
		want(t, "results", string(packed(t, xlsxParts("", map[string]string{
			"xl/workbook.xml":          fmt.Sprintf(`<workbook><workbookPr date1904="%d"/><sheets><sheet name="A" r:id="1"/></sheets><extLst><ext><x15:workbookPr/></ext></extLst></workbook>`, from1904),
			"xl/styles.xml":            `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="yyyy-mm-dd;@"/><numFmt numFmtId="165" formatCode="[$-804]yyyy/m/d\ h:mm"/></numFmts><cellXfs><xf/><xf numFmtId="165"/><xf numFmtId="21"/><xf numFmtId="164"/></cellXfs></styleSheet>`,
			"xl/worksheets/sheet1.xml": "<worksheet><sheetData>" + cellsXML(head...) + xlsx + "</sheetData></worksheet>",
		}))), rows...)
		globals := slices.Concat(rec(0x22, from1904), rec(0x41e, 164, "[h]:mm"), rec(0xe0, 0, 0), rec(0xe0, 0, 22), rec(0xe0, 0, 164), rec(0xe0, 0, 14))
		want(t, "results", string(compound("Workbook", xlsStream(globals, xls))), rows...)
	}
	row := func(clock, reported, shown string) string {
		date := `<table:table-cell office:value-type="date" office:date-value="%s"><text:p>%s</text:p></table:table-cell>`
		return "<table:table-row>" + odsCells("T001", "L", "阴性") + fmt.Sprintf(date, "2022-01-09", "22-1-9") +
			`<table:table-cell office:value-type="time" office:time-value="` + clock + `"/>` + fmt.Sprintf(date, reported, shown) + "</table:table-row>"
	}
	want(t, "results", odsXML("", "<table:table>"+odsRow(head...)+row("PT23H30M00S", "2022-01-10", "22-1-10 0:00")+row("PT00H00M00S", "2022-01-10T00:00:00", "1月10日 0时00分")+
		row("PT12H00M00S", "2022-01-10T00:00:00", "22-1-10")+"</table:table>"), rows...)
}

// Each program writes a workbook in its own way.
func TestWorkbooksOfOtherWriters(t *testing.T) {
	c := resultCells("T001")
	plain, rest := cellsXML(c...), inline(c[1:]...)+"</row>"
	const rels = `<Relationships><Relationship Id="1" Type="http://purl.oclc.org/ooxml/officeDocument/relationships/%s" Target="%s"/></Relationships>`
	elsewhere := func(book, links, target, part string) map[string][]byte {
		return map[string][]byte{"_rels/.rels": fmt.Appendf(nil, rels, "officeDocument", "/"+strings.ToLower(book)), book: []byte(parts["xl/workbook.xml"]),
			links: fmt.Appendf(nil, rels, "worksheet", target), part: []byte(worksheetXML("", plain, ""))}
	}
	worksheet := func(content string) map[string][]byte {
		return xlsxParts("", map[string]string{"xl/worksheets/sheet1.xml": content})
	}
	for name, files := range map[string]map[string][]byte{
		"a value beside the text": xlsxParts(`<row><c t="inlineStr"><v>T001</v><is><t>T001</t></is></c>`+rest, nil),
		"escapes":                 xlsxParts(cellsXML("T_x0030_01", "L", "阴性_x000D_", c[3], c[4]), nil),
		"phonetic runs":           xlsxParts(`<row><c t="s"><v>1</v></c>`+rest, map[string]string{"xl/sharedStrings.xml": `<sst><si/><si><r><t>T0</t></r><r><t>01</t></r><rPh><t>ti</t></rPh></si></sst>`}),
		"cells in any order":      xlsxParts(`<row><c r="$b$2" t="str"><v>L</v></c>`+inline(c[2:]...)+`<c r="XFD2" s="-1" t="s"/><c r="A2" s="" t="str"><v>T001</v></c></row>`, nil),
		"times as ISO 8601":       xlsxParts(`<row>`+inline(c[:3]...)+`<c t="d"><v>2022-01-10T12:00:00</v></c><c t="d"><v>2022-01-10T13:00:00.000</v></c></row>`, nil),
		"prefixes":                worksheet(strings.NewReplacer("</", "</x:", "<", "<x:").Replace(worksheetXML("", plain, ""))),
		"GBK":                     worksheet(`<?xml version="1.0" encoding="GBK"?>` + string(encoded(t, simplifiedchinese.GBK, worksheetXML("", plain, "")))),
		"parts outside xl":        elsewhere("book.xml", "_rels/book.xml.rels", "my%20sheet.xml", "my sheet.xml"),
		"absolute targets":        elsewhere("a/book.xml", "a/_rels/book.xml.rels", "/b/s.xml", "b/s.xml"),
		"names in another case":   elsewhere("XL/Workbook.xml", `XL\_rels\Workbook.xml.rels`, "../xl/sheet.xml", `XL\Sheet.XML`),
	} {
		if got, _, err := read(t, "results", "f", packed(t, files), sheet.Options{}); err != nil || !slices.Equal(got, []string{result("T001", "L", "negative")}) {
			t.Errorf("%s: %v, %q", name, err, got)
		}
	}
	var byColumns []byte // and the last row first
	for i, cell := range c {
		byColumns = slices.Concat(byColumns, rec(0x204, 2, i, 0, strings.Replace(cell, "T001", "T002", 1)), rec(0x204, 1, i, 0, cell))
	}
	chart := slices.Concat(rec(0x809, 0x600, 0x20), rec(0x204, 1, 0, 0, "T999"), rec(0xa))
	want(t, "results", string(compound("WORKBOOK", xlsStream(nil, append(byColumns, chart...)))), result("T001", "L", "negative"), result("T002", "L", "negative"))
}

// Neither an error nor TRUE passes for an empty cell or for 1.
func TestErrorAndBooleanCells(t *testing.T) {
	c := resultCells("T001")
	formula := func(row int, kind, value byte) []byte {
		return rec(0x06, row, 5, 0, []byte{kind, 0, value, 0, 0, 0, 0xff, 0xff})
	}
	xls := slices.Concat(rec(0x204, 0, 5, 0, "revision"), labels(1, 0, c...), rec(0x205, 1, 5, 0, []byte{0x2a, 1}), labels(2, 0, c...), rec(0x205, 2, 5, 0, []byte{1, 0}),
		labels(3, 0, c...), formula(3, 2, 7), labels(4, 0, c...), formula(4, 1, 1))
	pair := "<row>" + inline(c...) + `<c t="e"><v>#N/A</v></c></row><row>` + inline(c...) + `<c t="b"><v>1</v></c></row>`
	xlsx := xlsxParts("", map[string]string{"xl/worksheets/sheet1.xml": "<worksheet><sheetData>" + cellsXML(append(slices.Clone(resultColumns), "revision")...) + pair + pair + "</sheetData></worksheet>"})
	for format, content := range map[string][]byte{"xls": compound("Workbook", xlsStream(nil, xls)), "xlsx": packed(t, xlsx)} {
		got, _, err := read(t, "results", "f", content, sheet.Options{})
		if err != nil || len(got) != 4 {
			t.Fatalf("%s: %v, %q", format, err, got)
		}
		for i, row := range got {
			if !strings.HasPrefix(row, "invalid: revision") || strings.Contains(row, "shows an error") != (i%2 == 0) {
				t.Errorf("%s: row %d is %s", format, i+1, row)
			}
		}
	}
}

func TestWorkbooksThatCannotBeRead(t *testing.T) {
	whole := worksheetXML("", cellsXML(resultCells("T001")...), "")
	for _, c := range []struct {
		why     string
		content []byte
	}{
		{"locked with a password", packed(t, map[string][]byte{"content.xml": {0x93, 0}, "META-INF/manifest.xml": []byte(`<m:manifest><m:file-entry><m:encryption-data/></m:file-entry></m:manifest>`)})},
		{"locked with a password", packed(t, map[string][]byte{"encrypted-package": {0x93, 0}, "META-INF/manifest.xml": []byte(`<m:manifest><m:encryption-data/></m:manifest>`)})},
		{"damaged", packed(t, xlsxParts("", map[string]string{"xl/worksheets/sheet1.xml": whole[:strings.LastIndex(whole, "</row>")]}))},
		{"damaged", packed(t, xlsxParts(`<row><c t="s"><v>7</v></c></row>`, nil))},
		{"damaged", compound("Workbook", xlsStream(nil, rec(0xfd, 1, 0, 0, 7, 0)))},
	} {
		if _, _, err := read(t, "results", "f", c.content, sheet.Options{}); err == nil || !strings.Contains(err.Error(), c.why) {
			t.Errorf("%v, want %q", err, c.why)
		}
	}
}
