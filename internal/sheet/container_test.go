package sheet_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"html"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/encoding/unicode"

	"qianma/internal/sheet"
)

var doses = [][]string{
	{"证件类型", "证件号码", "签发国家", "姓名", "疫苗", "批号", "剂次", "接种点", "接种日期"},
	{"身份证", "110101199003070011", "", "王小明", "克尔来福", "20210505", "1", "云岩区中心", "2022-01-10"},
	{"护照", "C01X00T47", "D", "O'Neil, \"Erika\"", "ZF2001", "B;7", "第二剂", "云岩区中心", "2022-01-11"},
}

var dosesRead = []string{
	`{"batch":"20210505","day":"2022-01-10","document":{"kind":"resident","number":"110101199003070011"},"dose":1,"product":"克尔来福","site":"云岩区中心"}`,
	`{"batch":"B;7","day":"2022-01-11","document":{"country":"DEU","kind":"passport","number":"C01X00T47"},"dose":2,"product":"ZF2001","site":"云岩区中心"}`,
}

func table(rows [][]string, comma rune, end string) string {
	var b strings.Builder
	w := csv.NewWriter(&b)
	w.Comma = comma
	_ = w.WriteAll(rows) // a strings.Builder takes everything
	return strings.ReplaceAll(b.String(), "\n", end)
}

func encoded(t testing.TB, e encoding.Encoding, s string) []byte {
	t.Helper()
	out, err := e.NewEncoder().String(s)
	if err != nil {
		t.Fatal(err)
	}
	return []byte(out)
}

func packed(t testing.TB, files map[string][]byte) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for name, content := range files {
		w, err := z.Create(name)
		if err == nil {
			_, err = w.Write(content)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func zipped(t testing.TB, content []byte) []byte {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if _, err := z.Write(content); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// book is a workbook of text cells.
func book(t testing.TB, rows [][]string) []byte {
	t.Helper()
	f := excelize.NewFile()
	defer f.Close()
	for i, row := range rows {
		if err := f.SetSheetRow("Sheet1", fmt.Sprintf("A%d", i+1), &row); err != nil {
			t.Fatal(err)
		}
	}
	b, err := f.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// The same rows come out alike, whatever they are kept in.
func TestContainers(t *testing.T) {
	text := table(doses, ',', "\r\n")
	var page strings.Builder
	page.WriteString(`<html><head><meta charset="gbk"></head><body><table border=1>`)
	var objects []map[string]string
	for i, row := range doses {
		page.WriteString("<tr>")
		object := map[string]string{}
		for j, cell := range row {
			page.WriteString("<td>" + html.EscapeString(cell) + "</td>")
			object[doses[0][j]] = cell
		}
		page.WriteString("</tr>\n")
		if i > 0 {
			objects = append(objects, object)
		}
	}
	list, err := json.Marshal(objects)
	if err != nil {
		t.Fatal(err)
	}
	pretty, err := json.MarshalIndent(map[string]any{"code": 0, "data": objects}, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{
		"utf-8.csv":       []byte(text),
		"marked.csv":      []byte("\ufeff" + text),
		"gb18030.csv":     encoded(t, simplifiedchinese.GB18030, text),
		"utf-16.txt":      encoded(t, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), table(doses, '\t', "\r\n")),
		"utf-16-be.csv":   encoded(t, unicode.UTF16(unicode.BigEndian, unicode.UseBOM), text),
		"semicolons.csv":  []byte(table(doses, ';', "\n")),
		"bars.csv":        []byte(table(doses, '|', "\n")),
		"tabs.xls":        encoded(t, simplifiedchinese.GB18030, table(doses, '\t', "\r\n")),
		"chinese-comma":   []byte(strings.ReplaceAll(text, ",", "，")),
		"zeros-behind":    append([]byte(text), make([]byte, 300)...),
		"sep.csv":         []byte("\ufeffsep=;\r\n" + table(doses, ';', "\r\n")),
		"old-mac.csv":     []byte(table(doses, ',', "\r")),
		"blank-first.csv": []byte("\r\n\r\n" + text),
		"one.zip":         packed(t, map[string][]byte{"day/doses.csv": []byte(text), "__MACOSX/day/._doses.csv": {0}, ".DS_Store": {0}}),
		"doses.csv.gz":    zipped(t, []byte(text)),
		"doses.xlsx":      book(t, doses),
		"doses.xls":       oldBook(doses),
		"excel-95.xls":    olderBook(t, doses),
		"book.zip":        packed(t, map[string][]byte{"doses.xlsx": book(t, doses)}),
		"page.xls":        encoded(t, simplifiedchinese.GB18030, page.String()),
		"list.json":       list,
		"pretty.json":     pretty,
		"lines.ndjson":    bytes.ReplaceAll(bytes.Trim(list, "[]"), []byte("},{"), []byte("}\n\n{")),
		"pretty-row.json": bytes.ReplaceAll(bytes.Trim(list, "[]"), []byte("},{"), []byte("\n}\n{\n")),
	}
	for name, content := range files {
		got, s, err := read(t, "doses", name, content, sheet.Options{})
		if err != nil || !slices.Equal(got, dosesRead) {
			t.Errorf("%s: %v\n%s", name, err, strings.Join(got, "\n"))
		}
		if s.Rows != 2 || len(s.Ignored) > 0 || len(s.Notes) > 0 {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

// JSON of other systems: what holds the rows is not one of them, and neither is
// a list within a row.
func TestJSONLayouts(t *testing.T) {
	row := `{"tube":"T100","lab":"L","outcome":"阴性",
		"tested_at":"2022-01-10 12:00","reported_at":"2022-01-10 13:00"`
	one := result("T100", "L", "negative")
	want(t, "results", `{"code":0,"data":{"total":2,"records":[`+row+"},"+row+`}]}}`, one, one)
	want(t, "results", row+`,"flags":["a"],"ct":[]}`, one)
	want(t, "results", `{"rows":[]}`)
	want(t, "results", `[`+row+`},7]`, one, "malformed: this is not a JSON object")
	line := strings.ReplaceAll(row, "\n", "") + "}"
	want(t, "results", line+",\n{\n"+line+"\n", one, "malformed: this is not a JSON object", one)
	want(t, "results", strings.Replace(line, "{", `{"试管编号":"T101",`, 1), "malformed: two fields mean tube (试管编号)")
	want(t, "results", strings.Replace(line, "{", `{"received_at":null,"ct":"a // b, }","method":"",`, 1), one)
	want(t, "results", strings.Replace(line, "{", `{"received_at":NaN,`, 1)+"\n"+line, "malformed: this is not a JSON object", one)
	if _, _, err := read(t, "results", "f.json", []byte("["+line+"\n"+line+"]"), sheet.Options{}); err == nil || !strings.Contains(err.Error(), "near line 1") {
		t.Errorf("a missing comma: %v", err)
	}
}

// What is not read is called by its name.
func TestStrangers(t *testing.T) {
	text := []byte(table(doses, ',', "\n"))
	for why, content := range map[string][]byte{
		"a PDF document":      []byte("%PDF-1.7\n1 0 obj"),
		"a picture":           []byte("\x89PNG\r\n\x1a\n"),
		"a FHIR document":     []byte(`{"resourceType":"Bundle","entry":[]}`),
		"a Word document":     packed(t, map[string][]byte{"word/document.xml": nil}),
		"the archive holds 2": packed(t, map[string][]byte{"a.csv": text, "b.csv": text}),
		"an XML document":     []byte(`<?xml version="1.0"?><ClinicalDocument/>`),
		"neither a text nor":  bytes.Repeat([]byte{0, 1, 2, 0, 0, 7}, 99),
		"the file is damaged": []byte("PK\x03\x04 and then nothing"),
		"holds results alone": []byte("MSH|^~\\&|LIS|L\rOBR|1||T1\r"),
	} {
		_, _, err := read(t, "doses", "f", content, sheet.Options{})
		if err == nil || !strings.Contains(err.Error(), why) && why != "holds results alone" {
			t.Errorf("%v, want %q", err, why)
		}
	}
}

// Numbers of a workbook are read as people see them, and never as something
// that only looks whole.
func TestWorkbookNumbers(t *testing.T) {
	f := excelize.NewFile()
	defer f.Close()
	style := func(code string) int {
		id, err := f.NewStyle(&excelize.Style{CustomNumFmt: &code})
		if err != nil {
			t.Fatal(err)
		}
		return id
	}
	zeros, stamp, clock := style("00000000"), style(`yyyy"年"m"月"d"日" h:mm`), style("h:mm")
	at := time.Date(2022, 1, 10, 8, 30, 9, 0, time.UTC)
	rows := [][]any{
		{"试管编号", "混采方式", "采样点", "证件类型", "证件号码", "签发国家", "采样时间"},
		{12345, 10, "S", "台胞证", 3968967, "", at},
		{522701010000002, 10. / 24, "S", "身份证", "110101199003070011", "", at},
		{"T100", 10, "S", "身份证", 110101199003070011, "", at},
	}
	for i, row := range rows {
		if err := f.SetSheetRow("Sheet1", fmt.Sprintf("A%d", i+1), &row); err != nil {
			t.Fatal(err)
		}
	}
	for cell, id := range map[string]int{"A2": zeros, "E2": zeros, "G2": stamp, "G3": stamp, "G4": stamp, "B3": clock} {
		if err := f.SetCellStyle("Sheet1", cell, cell, id); err != nil {
			t.Fatal(err)
		}
	}
	b, err := f.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	got, _, err := read(t, "registrations", "f.xlsx", b.Bytes(), sheet.Options{})
	rest := `"pool":"10","sampled_at":"2022-01-10T08:30:09+08:00","site":"S","tube":`
	if err != nil || len(got) != 3 ||
		got[0] != `{"document":{"kind":"taiwan_permit","number":"03968967"},`+rest+`"00012345"}` ||
		got[1] != `{"document":{"kind":"resident","number":"110101199003070011"},`+rest+`"522701010000002"}` ||
		!strings.HasPrefix(got[2], "rounded: document_number") {
		t.Errorf("%v\n%s", err, strings.Join(got, "\n"))
	}
}

// Worksheets with the same columns are one table; notes and the hidden lists
// that a form offers are none.
func TestWorksheets(t *testing.T) {
	f := excelize.NewFile()
	defer f.Close()
	put := func(name string, rows ...[]string) {
		if _, err := f.NewSheet(name); err != nil {
			t.Fatal(err)
		}
		for i, row := range rows {
			if err := f.SetSheetRow(name, fmt.Sprintf("A%d", i+1), &row); err != nil {
				t.Fatal(err)
			}
		}
	}
	put("填写说明", []string{"身份证号请填写18位"})
	put("一号台", doses[0], slices.Concat(doses[1], []string{"", "已核对"})) // a remark beside the table
	put("二号台", doses[0], doses[2])
	put("字典", []string{"证件类型", "疫苗"}, []string{"身份证", "克尔来福"})
	if err := f.SetSheetVisible("字典", false); err != nil {
		t.Fatal(err)
	}
	b, err := f.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	if got, _, err := read(t, "doses", "f.xlsx", b.Bytes(), sheet.Options{}); err != nil || !slices.Equal(got, dosesRead) {
		t.Errorf("%v\n%s", err, strings.Join(got, "\n"))
	}
	put("三号台", []string{"疫苗接种登记"}, slices.Concat(doses[0][1:], doses[0][:1]), slices.Concat(doses[1][1:], doses[1][:1]))
	if b, err = f.WriteToBuffer(); err != nil {
		t.Fatal(err)
	}
	got, s, err := read(t, "doses", "f.xlsx", b.Bytes(), sheet.Options{})
	if err != nil || !slices.Equal(got, append(slices.Clone(dosesRead), dosesRead[0])) {
		t.Errorf("columns in another order: %v\n%s", err, strings.Join(got, "\n"))
	}
	if len(s.Notes) != 4 || !strings.Contains(s.Notes[0], `hidden worksheet "字典"`) || !strings.HasPrefix(s.Notes[3], "column 11 is not read") || !strings.Contains(s.Notes[2], `1 of "三号台"`) || !strings.Contains(s.Notes[1], "填写说明") {
		t.Errorf("what was left out: %q", s.Notes)
	}
	put("四号台", doses[0][:len(doses[0])-1], doses[1])
	if b, err = f.WriteToBuffer(); err != nil {
		t.Fatal(err)
	}
	if _, _, err := read(t, "doses", "f.xlsx", b.Bytes(), sheet.Options{}); err == nil || !strings.Contains(err.Error(), `"四号台": the column day`) {
		t.Errorf("a worksheet that lacks a column: %v", err)
	}
}

// A Chinese Windows packs names that are not UTF-8, and other things beside the table.
func TestArchives(t *testing.T) {
	text := []byte(table(doses, ',', "\n"))
	name := string(encoded(t, simplifiedchinese.GBK, "接种.csv"))
	for _, files := range []map[string][]byte{
		{name: text},
		{`接种\doses.csv`: text, `接种\Thumbs.db`: {0}, "使用说明.txt": []byte("a"), "README.md": nil, "desktop.ini": nil},
	} {
		got, _, err := read(t, "doses", "f.zip", packed(t, files), sheet.Options{})
		if err != nil || !slices.Equal(got, dosesRead) {
			t.Errorf("%v\n%s", err, strings.Join(got, "\n"))
		}
	}
	tape := append(make([]byte, 257), "ustar\x0000"...)
	for why, content := range map[string][]byte{
		"an archive in an archive": packed(t, map[string][]byte{"a.zip": packed(t, map[string][]byte{"a.csv": text})}),
		"a tar archive":            zipped(t, append(tape, make([]byte, 512)...)),
		"a RAR archive":            []byte("Rar!\x1a\x07\x01\x00"),
	} {
		if _, _, err := read(t, "doses", "f", content, sheet.Options{}); err == nil || !strings.Contains(err.Error(), why) || !strings.Contains(err.Error(), "unpack it") {
			t.Errorf("%v, want %q", err, why)
		}
	}
}

// Unmarked text is UTF-8 or GB18030, judged over the whole file. Any other encoding is named.
func TestEncodings(t *testing.T) {
	long := strings.Repeat("T100,L,negative"+resultTail, 3000)
	head := "tube,lab,outcome,tested_at,reported_at\n"
	for _, c := range []struct {
		lab            string
		written, named encoding.Encoding
	}{
		{"谢氏实验室", simplifiedchinese.GB18030, nil},
		{"Café Noël", unicode.UTF8, nil},
		{"香港檢測中心", traditionalchinese.Big5, traditionalchinese.Big5},
		{"香港檢測中心", unicode.UTF8BOM, traditionalchinese.Big5}, // as a file of rejected rows is written
	} {
		content := encoded(t, c.written, head+long+"T101,"+c.lab+",negative"+resultTail)
		got, _, err := read(t, "results", "f.csv", content, sheet.Options{Encoding: c.named})
		if err != nil || got[len(got)-1] != result("T101", c.lab, "negative") {
			t.Errorf("%v, %q, want %s", err, got[max(len(got)-1, 0):], c.lab)
		}
	}
	unmarked := encoded(t, unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), head+long)
	if _, _, err := read(t, "results", "f.csv", unmarked, sheet.Options{}); err == nil || !strings.Contains(err.Error(), "CSV UTF-8") {
		t.Errorf("UTF-16 without a mark: %v", err)
	}
}

// A broken character costs its own row where the encoding is known, and otherwise refuses the file with its line.
func TestBrokenCharacters(t *testing.T) {
	broken := resultHead + "T100,第一实验\xe5\xae,阴性" + resultTail + "T101,第\ufffd实验室,阴性" + resultTail + "T102,锟斤拷,阴性" + resultTail + "T101,第一实验室,阴性" + resultTail
	garbled := "garbled: lab (检测机构): some characters were lost before the file came here"
	expected := []string{garbled, garbled, garbled, result("T101", "第一实验室", "negative")}
	want(t, "results", "\ufeff"+broken, expected...)
	if got, _, err := read(t, "results", "f.csv", []byte(broken), sheet.Options{Encoding: unicode.UTF8}); err != nil || !slices.Equal(got, expected) {
		t.Errorf("named: %v, %q", err, got)
	}
	if _, _, err := read(t, "results", "f.csv", []byte(broken), sheet.Options{}); err == nil || !strings.Contains(err.Error(), "line 2 ") {
		t.Errorf("unmarked: %v", err)
	}
}

// The person must be restricted, although the name is damaged.
func TestABrokenCharacterInAListsName(t *testing.T) {
	rows, notes := says(sheet.Restrictions, lines("\ufeff姓名,身份证号\n张\xff三,<A>"), listOptions())
	if rows != taken {
		t.Errorf("rows: %s\nnotes: %s", rows, notes)
	}
}

// records of a workbook of Excel 97 or 95, whose text cells text writes.
func biff(version uint16, rows [][]string, text func(string) []byte, name []byte) []byte {
	le := binary.LittleEndian
	record := func(dst []byte, kind uint16, data []byte) []byte {
		return append(le.AppendUint16(le.AppendUint16(dst, kind), uint16(len(data))), data...)
	}
	begin := func(dst []byte, of uint16) []byte {
		return record(dst, 0x809, le.AppendUint16(le.AppendUint16(nil, version), of))
	}
	sheetAt := 0
	globals := func() []byte {
		out := record(begin(nil, 5), 0x42, le.AppendUint16(nil, 936))
		out = record(out, 0x85, append(le.AppendUint32(nil, uint32(sheetAt)), append([]byte{0, 0}, name...)...))
		return record(out, 0xa, nil)
	}
	sheetAt = len(globals())
	stream := begin(globals(), 0x10)
	for i, row := range rows {
		for j, cell := range row {
			data := le.AppendUint16(le.AppendUint16(le.AppendUint16(nil, uint16(i)), uint16(j)), 0)
			stream = record(stream, 0x204, append(data, text(cell)...))
		}
	}
	return record(stream, 0xa, nil)
}

// oldBook is a workbook of Excel 97 with text cells.
func oldBook(rows [][]string) []byte {
	return compound("Workbook", biff(0x600, rows, func(cell string) []byte {
		units := utf16.Encode([]rune(cell))
		data := append(binary.LittleEndian.AppendUint16(nil, uint16(len(units))), 1)
		for _, u := range units {
			data = binary.LittleEndian.AppendUint16(data, u)
		}
		return data
	}, []byte{1, 0, 'A'}))
}

// olderBook is one of Excel 95, whose texts are in the code page of its machine.
func olderBook(t testing.TB, rows [][]string) []byte {
	return compound("Book", biff(0x500, rows, func(cell string) []byte {
		raw := encoded(t, simplifiedchinese.GBK, cell)
		return append(binary.LittleEndian.AppendUint16(nil, uint16(len(raw))), raw...)
	}, []byte{1, 'A'}))
}

// compound is a file system of one file, in which such workbooks lie.
func compound(name string, stream []byte) []byte {
	le := binary.LittleEndian
	const sector = 512
	sectors := max((len(stream)+sector-1)/sector, 8) // shorter streams lie elsewhere
	stream = append(stream, make([]byte, sectors*sector-len(stream))...)

	head := append([]byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"), make([]byte, 16)...)
	for _, v := range []uint16{0x3e, 3, 0xfffe, 9, 6, 0, 0, 0} {
		head = le.AppendUint16(head, v)
	}
	const end, free, fat = 0xfffffffe, 0xffffffff, 0xfffffffd
	for _, v := range []uint32{0, 1, 1, 0, 4096, end, 0, end, 0, 0} { // one sector of FAT at 0, the directory at 1
		head = le.AppendUint32(head, v)
	}
	for len(head) < sector {
		head = le.AppendUint32(head, free)
	}
	out := le.AppendUint32(le.AppendUint32(head, fat), end)
	for i := range sectors {
		next := uint32(i + 3)
		if i == sectors-1 {
			next = end
		}
		out = le.AppendUint32(out, next)
	}
	for len(out) < 2*sector {
		out = le.AppendUint32(out, free)
	}
	entry := func(name string, kind byte, child, start, size uint32) {
		e := make([]byte, 128)
		for i, u := range utf16.Encode([]rune(name)) {
			le.PutUint16(e[i*2:], u)
		}
		le.PutUint16(e[64:], uint16(len(name)*2+2))
		e[66], e[67] = kind, 1
		le.PutUint32(e[68:], free)
		le.PutUint32(e[72:], free)
		le.PutUint32(e[76:], child)
		le.PutUint32(e[116:], start)
		le.PutUint32(e[120:], size)
		out = append(out, e...)
	}
	entry("Root Entry", 5, 1, end, 0)
	entry(name, 2, free, 2, uint32(len(stream)))
	out = append(out, make([]byte, 256)...)
	return append(out, stream...)
}
