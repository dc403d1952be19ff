package sheet_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// read is what a file comes to: its rows as JSON, or as "code: message".
func read(t testing.TB, kind, name string, content []byte, opt sheet.Options) (rows []string, s sheet.Summary, err error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	opt.TakesUnconfirmed = true // these tests are of the vocabulary, which also reads the columns that a profile leaves to it
	f, err := sheet.Open(path, sheet.Kinds[kind], opt)
	if err != nil {
		return nil, s, err
	}
	err = f.Each(func(r sheet.Row) error {
		if r.Reject != nil {
			rows = append(rows, r.Reject.Code+": "+r.Reject.Message)
			return nil
		}
		rows = append(rows, string(r.JSON))
		return nil
	})
	return rows, f.Summary(), err
}

// want compares the rows of a text with what they have to be.
func want(t testing.TB, kind, text string, rows ...string) sheet.Summary {
	t.Helper()
	got, s, err := read(t, kind, "f", []byte(text), sheet.Options{})
	if err != nil || !slices.Equal(got, rows) {
		t.Errorf("%s\nis read as\n%s\n%v\nwant\n%s", text, strings.Join(got, "\n"), err, strings.Join(rows, "\n"))
	}
	return s
}

const (
	resultHead = "试管编号,检测机构,结果,检测时间,报告时间\n"
	resultTail = ",2022-01-10 12:00:00,2022-01-10 13:00:00\n"
	resultEnd  = `"reported_at":"2022-01-10T13:00:00+08:00","tested_at":"2022-01-10T12:00:00+08:00","tube":`
)

func result(tube, lab, outcome string) string {
	return `{"lab":"` + lab + `","outcome":"` + outcome + `",` + resultEnd + `"` + tube + `"}`
}

// What stands around a table is told apart from its rows, and every line is in
// a count.
func TestWhatIsNoRow(t *testing.T) {
	s := want(t, "results", "贵阳市核酸检测结果,,,,\n日期：2022-01-10,,,,\n\n"+resultHead+
		"T100,第一实验室,阴性"+resultTail+
		",,,,\n"+
		resultHead+
		"T101,第一实验室,阳性"+resultTail+
		"合计,2,,,\n以下空白,,,,\n制表人：王,,审核人：李,,\n\x1a",
		result("T100", "第一实验室", "negative"), result("T101", "第一实验室", "positive"))
	if s.Lines != 9 || s.Rows != 2 || len(s.Notes) != 3 {
		t.Errorf("%+v, want 2 rows of 9 lines and 3 notes", s)
	}
}

// A form has more lines than people: those that nobody filled in are no rows, and they
// are told of. Whoever has a name is a row.
func TestUnusedLines(t *testing.T) {
	head := "序号,姓名,试管编号,混采方式,采样点,证件类型,证件号码,采样时间\n"
	s := want(t, "registrations", head+"1,甲,T100,10,S,身份证,110101199003070011,2022-01-10 08:30\n2,乙,T100,10,S,身份证,110101199003070011,2022-01-10 08:30\n3,,,10,S,身份证,,\n4,,,10,S,身份证,,2022-01-10 08:30\n5,丙,,10,S,,,\n",
		`{"document":{"kind":"resident","number":"110101199003070011"},"pool":"10","sampled_at":"2022-01-10T08:30:00+08:00","site":"S","tube":"T100"}`,
		`{"document":{"kind":"resident","number":"110101199003070011"},"pool":"10","sampled_at":"2022-01-10T08:30:00+08:00","site":"S","tube":"T100"}`,
		"invalid: tube (试管编号): the cell is empty")
	if len(s.Notes) != 1 || !strings.HasPrefix(s.Notes[0], "lines 4 to 5 ") {
		t.Errorf("%q", s.Notes)
	}
}

// A spreadsheet adds up whatever is a number; and some forms name their columns twice.
func TestSumsAndSecondHeaders(t *testing.T) {
	want(t, "results", "序号,"+resultHead+"No.,Sample ID,Laboratory,Result,Test time,Issued\n1,T100,L,阴性"+resultTail+"合计,1045402020000011,,2,,\n",
		result("T100", "L", "negative"))
	want(t, "doses", "姓名,证件号码,疫苗,批号,剂次,接种点,接种日期\nSumaya,110101199003070011,12,20210505,1,5227,2022-01-10\nTotal,1,,,1,,\n",
		`{"batch":"20210505","day":"2022-01-10","document":{"kind":"resident","number":"110101199003070011"},"dose":1,"product":"12","site":"5227"}`)
}

// Templates say below the header how to fill in the table.
func TestTemplates(t *testing.T) {
	want(t, "results", resultHead+"(10位),必填,必填,(年-月-日 时:分),选填\n示例,第一实验室,阴性"+resultTail+"-----,,,,\nT100,第一实验室,阴性"+resultTail,
		result("T100", "第一实验室", "negative"))
}

// A cell that says it is empty is empty, and an error of a spreadsheet is no
// value.
func TestCellsWithoutAValue(t *testing.T) {
	head, end := "接收时间,审核人,"+resultHead, ",L,阴性"+resultTail
	want(t, "results", head+"-,无,T100"+end+"NULL,/,T100"+end+",#N/A,T100"+end+"########,,T100"+end+"-,-,无"+end,
		result("T100", "L", "negative"), result("T100", "L", "negative"),
		"invalid: operator (审核人): the spreadsheet shows an error in place of the value", "invalid: received_at (接收时间): the spreadsheet shows an error in place of the value",
		"invalid: tube (试管编号): the cell is empty")
}

// A cell may be full in one row and empty in the next.
func TestOptionalCells(t *testing.T) {
	with := strings.Replace(result("T100", "L", "negative"), `"outcome"`, `"operator":"Li","outcome"`, 1)
	want(t, "results", "审核人,"+resultHead+",T100,L,阴性"+resultTail+"Li,T100,L,阴性"+resultTail+",T100,L,阴性"+resultTail+"Li,T100,L,阴性"+resultTail,
		result("T100", "L", "negative"), with, result("T100", "L", "negative"), with)
	want(t, "registrations", "试管编号,混采方式,采样点,人员编码,证件类型,证件号码,采样时间\nT100,10,S,p_1,身份证,,2022-01-10 08:30\n",
		`{"person":"p_1","pool":"10","sampled_at":"2022-01-10T08:30:00+08:00","site":"S","tube":"T100"}`)
}

// A row that lacks something is a row: nobody is dropped because a cell is
// empty.
func TestIncompleteRowsAreRejected(t *testing.T) {
	want(t, "results", resultHead+"T100,,"+resultTail+",第一实验室,阴性"+resultTail+"T102\n",
		"invalid: lab (检测机构): the cell is empty", "invalid: tube (试管编号): the cell is empty", "invalid: outcome (结果): the cell is empty")
	want(t, "registrations", "姓名,试管编号,混采方式,采样点,证件号码,采样时间\n王小,,,,,\n以下空白\n制表人：李,,,,,\n",
		"invalid: tube (试管编号): the cell is empty")
}

// Columns are known by any word that means them, in any order; what nobody
// asked for is named once.
func TestHeaders(t *testing.T) {
	s := want(t, "results", "序号,*检测结果（阴性/阳性）,检验机构,样本编号【必填】,检测日期,报告时间 ,,备注\n1,阴性,第一实验室,T100,2022-01-10 12:00:00,2022-01-10 13:00:00,,\n",
		result("T100", "第一实验室", "negative"))
	if got := strings.Join(s.Ignored, " "); got != "序号 备注" {
		t.Errorf("ignored %q", got)
	}
	want(t, "results", "基本信息,,检测信息,,\n试管编号,检测机构,结果,检测时间,报告时间\nT100,L,阴性"+resultTail, result("T100", "L", "negative"))
	want(t, "results", "试管编号,检测机构,\"结果\n(必填)\",检测日期,检测时间,报告时间\nT100,L,阴性,2022-01-10,12:00:00,2022-01-10 13:00\n", result("T100", "L", "negative"))
}

// A header may say in its own words what the kind's own say too. It counts where the table
// has no better column, and no second one that would do.
func TestHeadersInOtherWords(t *testing.T) {
	s := want(t, "results", "混检样本条码,承检公司,新冠病毒核酸检测结果判定,核酸检测完成日期,报告出具时间,患者姓名\nT100,L,阴性,2022-01-10 12:00,2022-01-10 13:00,王\n", result("T100", "L", "negative"))
	if len(s.Ignored) > 0 {
		t.Errorf("ignored %q", s.Ignored)
	}
	s = want(t, "results", resultHead[:len(resultHead)-1]+",结果判断,标本条形码编号\nT100,L,阳性,2022-01-10 12:00,2022-01-10 13:00,阴性,7\n", result("T100", "L", "positive"))
	if len(s.Ignored) != 2 {
		t.Errorf("ignored %q", s.Ignored)
	}
	_, _, err := read(t, "results", "f", []byte("标本条形码编号,样品编码,检测机构,结果,检测时间,报告时间\nT100,T101,L,阴性"+resultTail), sheet.Options{})
	if err == nil || !strings.Contains(err.Error(), "the column tube (试管编号) is missing") {
		t.Errorf("two columns that would do: %v", err)
	}
}

func TestHeadersThatAreRefused(t *testing.T) {
	for text, why := range map[string]string{
		"试管编号,条码号,检测机构,结果,检测时间,报告时间\nT100,1,L,阴性" + resultTail: `"试管编号" and "条码号"`,
		"试管编号,检测机构,结果,结果,检测时间,报告时间\nT100,L,阴性,阳性" + resultTail: `"结果" and "结果"`,
		"试管编号,结果,检测时间,报告时间,备注\nT100,阴性" + resultTail:           "the column lab (检测机构) is missing; the file has: 试管编号, 结果, 检测时间, 报告时间, 备注",
		"T100,L,王小明,阴性" + resultTail:                           "no row names the columns",
		"":                                                     "the file is empty",
		"\n\n":                                                 "the file is empty",
	} {
		_, _, err := read(t, "results", "f.csv", []byte(text), sheet.Options{})
		if err == nil || !strings.Contains(err.Error(), why) || strings.Contains(err.Error(), "王小明") {
			t.Errorf("%q: %v, want %q", text, err, why)
		}
	}
}

// A lab's own words are mapped once, and may settle which of two columns
// counts.
func TestSavedMapping(t *testing.T) {
	opt := sheet.Options{Columns: map[string]string{"流水号": "tube", "试管编号": "", "判读": "结果"}}
	got, _, err := read(t, "results", "f.csv", []byte("流水号,试管编号,检测机构,判读,检测时间,报告时间\nT100,7,L,阴性"+resultTail), opt)
	if err != nil || !slices.Equal(got, []string{result("T100", "L", "negative")}) {
		t.Errorf("%q, %v", got, err)
	}
	opt = sheet.Options{Columns: map[string]string{"检测机构": "=第一实验室"}}
	got, _, err = read(t, "results", "f.csv", []byte("试管编号,结果,检测时间,报告时间\nT100,阴性"+resultTail), opt)
	if err != nil || !slices.Equal(got, []string{result("T100", "第一实验室", "negative")}) {
		t.Errorf("%q, %v", got, err)
	}
	opt.Columns["判读"] = "colour"
	if _, _, err := read(t, "results", "f.csv", []byte(resultHead), opt); err == nil || !strings.Contains(err.Error(), `"colour"`) {
		t.Errorf("an unknown field: %v", err)
	}
}

// A quotation mark that nobody closes costs no other row.
func TestQuotationMarks(t *testing.T) {
	rows := []string{result("T100", "L", "negative"), result("T101", "M", "negative"), result("T102", "N", "negative")}
	tail := "阴性" + resultTail
	head := "试管编号,备注,检测机构,结果,检测时间,报告时间\n"
	for name, text := range map[string]string{
		"plain":          "T100,a,L," + tail + "T101,b,M," + tail + "T102,c,N," + tail,
		"never closed":   "T100,\"a,L," + tail + "T101,b,M," + tail + "T102,c,N," + tail,
		"closed later":   "T100,\"a,L," + tail + "T101,b,M," + tail + "T102,c\",N," + tail,
		"opened twice":   "T100,\"a,L," + tail + "T101,\"b,M," + tail + "T102,c,N," + tail,
		"inside":         "T100,a\"b\"c,L," + tail + "T101,\"a\"b,M," + tail + "T102,\"say \"\"c\"\"\",N," + tail,
		"behind blanks":  "T100, \"a, b\", \"L\"," + tail + "T101, b, M ," + tail + "T102,  \"c\" ,N," + tail,
		"over two lines": "T100,\"a\nb\",L," + tail + "T101,\"b, c\",M," + tail + "T102,\"\n\n\",N," + tail,
		"a formula":      "=\"T100\",a,L," + tail + "\"=\"\"T101\"\"\",b,M," + tail + "'T102,c,N," + tail,
	} {
		got, _, err := read(t, "results", "f.csv", []byte(head+text), sheet.Options{})
		if err != nil || !slices.Equal(got, rows) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	// Where the mark swallowed a separator too, its own row is lost, by name.
	got, _, err := read(t, "results", "f.csv", []byte(head+"T100,\"a,b,L,"+tail+"T101,b,M,"+tail), sheet.Options{})
	if err != nil || len(got) != 2 || !strings.HasPrefix(got[0], "malformed") || got[1] != rows[1] {
		t.Errorf("%q, %v", got, err)
	}
}

// A file that was cut off ends with a rejected row, not with half a time.
func TestCutOff(t *testing.T) {
	want(t, "results", resultHead+"T100,L,阴性"+resultTail+"T101,L,阴性,2022-01-10 12:00",
		result("T100", "L", "negative"), "malformed: the file ends in the middle of this row")
}

const registrationHead = "试管编号,混采方式,采样点,证件类型,证件号码,签发国家,采样时间\n"

// Where cells are merged, a tube is written once for all who share it. A tube
// that was forgotten is not taken from the row above.
func TestMergedCells(t *testing.T) {
	person := func(tube, pool, number string) string {
		return `{"document":{"kind":"resident","number":"` + number + `"},"pool":"` + pool + `","sampled_at":"2022-01-10T08:30:00+08:00","site":"S","tube":"` + tube + `"}`
	}
	const a, b, c, at = "110101199003070011", "110101199003070038", "110101199003070054", ",,2022-01-10 08:30:00\n"
	want(t, "registrations", registrationHead+"T100,10混1,S,身份证,"+a+at+",,,身份证,"+b+at+"T101,10混1,S,身份证,"+c+at,
		person("T100", "10", a), person("T100", "10", b), person("T101", "10", c))
	want(t, "registrations", registrationHead+"T100,10,S,身份证,"+a+at+"T100,10,S,身份证,"+b+at+",10,S,身份证,"+c+at,
		person("T100", "10", a), person("T100", "10", b), "invalid: tube (试管编号): the cell is empty")
	want(t, "registrations", registrationHead+"T100,10,S,身份证,"+a+at+"同上,同上,,身份证,"+b+",,同上\nT101,10,〃,身份证,"+c+at,
		person("T100", "10", a), person("T100", "10", b), person("T101", "10", c))
	want(t, "registrations", registrationHead+"T100,10,S,身份证,"+a+at+"T100,10,,身份证,"+b+at+"T101,10,,身份证,"+c+at, // the place goes over two tubes
		person("T100", "10", a), person("T100", "10", b), person("T101", "10", c))
	want(t, "registrations", registrationHead+"T100,单管,S,身份证,"+a+at+",单管,S,身份证,"+b+at,
		person("T100", "1", a), "invalid: tube (试管编号): the cell is empty")
}

// A kind without tubes has merged cells too, and columns without a name.
func TestMergedPlacesOfDoses(t *testing.T) {
	dose := func(number string) string {
		return `{"batch":"B","day":"2022-01-10","document":{"kind":"resident","number":"` + number + `"},"dose":1,"product":"P","site":"S"}`
	}
	want(t, "doses", "身份证号,疫苗,批号,剂次,接种单位,接种日期,\n110101199003070011,P,B,1,S,2022-01-10,\n110101199003070038,P,B,1,,2022-01-10,\n110101199003070054,P,B,1,,2022-01-10,\n",
		dose("110101199003070011"), dose("110101199003070038"), dose("110101199003070054"))
}

// FuzzRows: whatever a file holds, its rows are counted without a gap, each is
// JSON or a reject, and reading it again gives the same.
func FuzzRows(f *testing.F) {
	f.Add([]byte(registrationHead + "T1,10,s1,护照,E1234567,韩国,2022-01-10 08:30:00\n"))
	f.Add([]byte(registrationHead + ",\"\n\",\"\"a,,,,\n=\"1\",1混\n合计\n"))
	f.Add([]byte(`{"tube":"T1","document":{"number":1}}` + "\n{"))
	f.Add([]byte(`{"rows":[{"tube":"T1"},[],{}]}`))
	f.Add([]byte("MSH|^~\\&|A\rOBR|1||T1\rOBX|1|ST|||阴性"))
	f.Add([]byte("<table><tr><td rowspan=2>tube<td>pool<tr><td>1"))
	f.Add([]byte("\xff\xfe,\"\n"))
	f.Add([]byte("身份证号,疫苗,批号,剂次,接种单位,接种日期,\n1,P,B,1,,同上,\n,P,B,1,,,\n"))
	f.Add([]byte(resultHead + "1,L,阴性" + resultTail + ",,同上,,\n"))
	f.Add([]byte("sep=;\r\ntube;pool;site;sampled_at\r1;2;3;4"))
	f.Add(book(f, [][]string{{"tube", "pool", "site", "sampled_at"}, {"1", "2", "3", "4"}}))
	f.Add(oldBook([][]string{{"tube", "pool", "site", "sampled_at"}, {"1", "2", "3", "4"}}))
	path := filepath.Join(f.TempDir(), "f")
	f.Fuzz(func(t *testing.T, raw []byte) {
		if err := os.WriteFile(path, raw, 0o600); err != nil {
			t.Fatal(err)
		}
		for _, kind := range sheet.KindNames() {
			readTwice(t, path, sheet.Kinds[kind])
		}
	})
}

// readTwice holds a file that can be read against what is promised of every one.
func readTwice(t *testing.T, path string, kind sheet.Kind) {
	file, err := sheet.Open(path, kind, sheet.Options{})
	if err != nil {
		return
	}
	var first []string
	for again := range 2 {
		last := 0
		_ = file.Each(func(r sheet.Row) error {
			if r.Number != last+1 || (r.Reject == nil) == (r.JSON == nil) || len(r.Cells) < len(file.Summary().Header) && r.Reject == nil {
				t.Fatalf("row %+v behind %d", r, last)
			}
			last = r.Number
			if r.Reject == nil && (!json.Valid(r.JSON) || strings.ContainsRune(string(r.JSON), '\ufffd')) {
				t.Fatalf("row %d is not JSON: %q", r.Number, r.JSON)
			}
			if again == 0 {
				first = append(first, string(r.JSON))
			} else if first[last-1] != string(r.JSON) {
				t.Fatalf("row %d was %q, and is %q", last, first[last-1], r.JSON)
			}
			return nil
		})
		if last != len(first) {
			t.Fatalf("%d rows, then %d", len(first), last)
		}
	}
}
