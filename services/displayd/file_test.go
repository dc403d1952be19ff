package main

import (
	"encoding/hex"
	"strings"
	"testing"

	"qianma/cluster/problem"
	"qianma/display/api"
	"qianma/internal/sheet"
	"qianma/internal/sheet/listrows"
)

var contacts = api.ListOptions{Source: "520103", Reference: "G1", Reason: "close_contact"}

func TestEveryRowOfAListIsTakenOrNamed(t *testing.T) {
	got, err := readList([]byte("姓名\t证件号码\t手机号\t备注\n"+
		"甲\t110101199003070855\t\t\n乙\t\t13985550123\t\n丙\t1.10101E+17\t13985550124\t\n丁\t110101199003072519\t\t已排除\n"), contacts)
	if err != nil || len(got.Rows) != 4 {
		t.Fatalf("%+v, %v", got, err)
	}
	for _, want := range []string{"110101199003070855", "close_contact", "G1", "甲"} {
		if r := got.Rows[0]; r.Line != 2 || !strings.Contains(string(r.Row), want) {
			t.Errorf("line %d is %s, without %s", r.Line, r.Row, want)
		}
	}
	if r := got.Rows[1]; r.Lead == nil || *r.Lead != (api.ListLead{Name: "乙", Phone: "13985550123"}) || r.Code != "" {
		t.Errorf("a telephone alone is no lead: %+v", r)
	}
	for _, r := range got.Rows[2:] {
		if r.Row != nil || r.Lead != nil || r.Code == "" {
			t.Errorf("line %d is not named: %+v", r.Line, r)
		}
	}
}

// Goal: a lead gets the reason of its list, so what else its row says is never dropped unsaid.
func TestALeadLosesNothingUnsaid(t *testing.T) {
	const head = "姓名,证件号码,手机号,人员类别,赋码颜色,应解除观察日期\n甲,110101199003070855,,,,\n"
	for rows, want := range map[string]string{
		"乙,,13985550123,,,\n":               "",
		"乙,,13985550123,密接,红码,/\n":          "",
		"乙,,13985550123,时空伴随,,\n":           "lead_reason",
		"乙,,13985550123,一般接触者,,\n":          "lead_reason",
		"二、次密接人员,,,,,\n乙,,13985550123,,,\n": "lead_reason",
		"乙,,13985550123,,黄码,\n":             "lead_terms",
		"乙,,13985550123,,,2022-03-09\n":     "lead_terms",
	} {
		got, err := readList([]byte(head+rows), contacts)
		if err != nil || len(got.Rows) != 2 {
			t.Fatalf("%s: %+v, %v", rows, got, err)
		}
		if r := got.Rows[1]; r.Code != want || (r.Lead == nil) != (want == "lead_reason") {
			t.Errorf("%s: %+v, want %q", rows, r, want)
		}
	}
}

func TestALongListIsRefused(t *testing.T) {
	_, err := readList([]byte("证件号码\n"+strings.Repeat("110101199003070855\n", maxRows+1)), contacts)
	if !problem.Is(err, problem.TooLarge) {
		t.Fatal(err)
	}
}

func TestALeadKeepsTheDivisionOfItsRow(t *testing.T) {
	for cell, want := range map[string]string{"520102": "520102", "520102.0": "520102", "": "", "/": ""} {
		got, err := readList([]byte("证件号码,手机号,行政区划代码\n110101199003070855,,\n,13985550123,"+cell+"\n"), contacts)
		if err != nil || len(got.Rows) != 2 || got.Rows[1].Lead == nil || got.Rows[1].Lead.Division != want {
			t.Errorf("%q: %+v, %v", cell, got, err)
		}
	}
}

func TestALeadMayHaveTwoTelephones(t *testing.T) {
	const both = "13800000044/13800000045"
	got, err := readList([]byte("证件号码,手机号\n110101199003070855,\n,"+both+"\n"), contacts)
	if err != nil || got.Rows[1].Lead.Phone != "13800000044" || got.Rows[1].Lead.Note != both {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestAMendedRowNamesItsList(t *testing.T) {
	got, err := readList([]byte("证件号码,row,code,message,fix\n110101199003070855,2,invalid,,type it again (a row of list f_1)\n"), contacts)
	if err != nil || !strings.Contains(string(got.Rows[0].Row), `"mends":"f_1"`) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestAnOfficerSaysWhatAFileMeans(t *testing.T) {
	file := []byte("身份证号,密接身份证号,reason,日期(甲),日期(乙)\n110101199003070855,110101199003072519,次密接,2022-03-01,2022-03-14\n")
	if got, err := readList(file, contacts); err == nil || got == nil || len(got.Columns) != 5 || got.Rows != nil {
		t.Fatalf("a refusal has to come with the columns: %+v, %v", got, err)
	}
	meant := contacts
	meant.Columns = map[string]string{"密接身份证号": "document_number", "reason": "", "日期(甲)": "last_contact", "日期(乙)": "until"}
	got, err := readList(file, meant)
	if err != nil || len(got.Columns) != 5 || !got.Columns[2].Ignored {
		t.Fatalf("%+v, %v", got, err)
	}
	for _, want := range []string{"110101199003072519", "close_contact", `"last_contact":"2022-03-02`, `"until":"2022-03-15`} {
		if !strings.Contains(string(got.Rows[0].Row), want) {
			t.Errorf("%s lacks %s", got.Rows[0].Row, want)
		}
	}
}

func TestAllCellsOfALeadCount(t *testing.T) {
	got, err := readList([]byte("姓名,证件号码,手机,电话,解除日期,赋码颜色,备注\n甲,无,13985550123,13985550124,,,玄\n乙,,13985550125,,已解除,,\n丙,,13985550126,,,绿码,\n"), contacts)
	if err != nil {
		t.Fatal(err)
	}
	if lead := got.Rows[0].Lead; lead == nil || lead.Phone != "13985550123" || !strings.Contains(lead.Note, "13985550124") {
		t.Errorf("a telephone is lost: %+v", lead)
	}
	if got.Rows[1].Lead != nil || got.Rows[2].Lead != nil || !strings.Contains(strings.Join(got.Notes, ""), `"备注" is not read`) {
		t.Errorf("%+v", got)
	}
}

func TestWordsInPlaceOfANumberMakeALead(t *testing.T) {
	for _, header := range []string{"证件号码", "身份证号"} {
		for cell, isLead := range map[string]bool{"不详": true, "待核实": true, "拒绝提供": true, "5201031990": false} {
			got, err := readList([]byte("姓名,"+header+",手机\n甲,"+cell+",13985550123\n"), contacts)
			if err != nil || (got.Rows[0].Lead != nil) != isLead {
				t.Errorf("%s %s: %+v, %v", header, cell, got, err)
			}
		}
	}
}

// The command's tests want the same name.
func TestAFileHasTheNameThatTheCommandGivesIt(t *testing.T) {
	got, err := readList([]byte("身份证号,人员类别\n110101199003070011,密接\n"), contacts)
	if err != nil || got.Upload != "9d3043acb4f372538e03e18f60a3919fe6d3a951c0d9adf85efe0119571c8bd9" {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestMendedRowsDescribeTheirList(t *testing.T) {
	fix := `"(read with {""set"":{""territory"":""520103""},""list"":{""title"":""G1""}})"`
	file := []byte("身份证号,row,code,message,fix\n110101199003070011,1,invalid,wrong," + fix + "\n")
	name := listrows.UploadDigest(sheet.Options{Columns: map[string]string{"source": "=520103", "reference": "=G1", "territory": "=520103"}})
	name.Write(file)
	got, err := readList(file, contacts)
	if err != nil || got.Mends["title"] != "G1" || got.Mends["territory"] != "520103" || got.Upload != hex.EncodeToString(name.Sum(nil)) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestALeadKeepsTheReferenceOfItsRow(t *testing.T) {
	for cell, want := range map[string]string{"函9": "函9", " Ｇ９ ": "G9", "": "", "/": ""} {
		got, err := readList([]byte("证件号码,手机号,协查函号\n110101199003070855,,函1\n,13985550123,"+cell+"\n"), contacts)
		if err != nil || len(got.Rows) != 2 || got.Rows[1].Lead == nil || got.Rows[1].Lead.Reference != want {
			t.Errorf("%q: %+v, %v", cell, got, err)
		}
	}
}

func TestARowNamesItsUnreadCells(t *testing.T) {
	got, err := readList([]byte("证件号码,解除日期\n110101199003070855,3月8日\n11010519491231002X,\n"), contacts)
	if err != nil || !strings.Contains(string(got.Rows[0].Row), `"unread":["until"]`) || strings.Contains(string(got.Rows[1].Row), "unread") {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestARowNamesItsPersonsOtherContacts(t *testing.T) {
	const head = "身份证号,关联病例,最后接触日期,赋码颜色,备注\n110101199003070011,B,,,\n"
	const caseA = `{"other_contacts":[{"reason":"close_contact","evidence":"A","last_contact":"2022-03-02T00:00:00+08:00"}],`
	for file, named := range map[string]bool{
		head + "110101199003070011,A,2022-03-01,,":    true,
		head + "110101199003070011,A,2022-03-01,,已排除": true,
		head + "110101199003070011,A,2022-03-01,灰,":   true,
		head + "110101900307001,A,2022-03-01,,":       true,
		head + "110101199003070038,A,2022-03-01,,":    false,
		head + "110101199003070011,B,,,":              false,
		`[{"身份证号":"110101199003070011","关联病例":"B"},{"身份证号":"110101199003070011","关联病例":"A","最后接触日期":"2022-03-01","备注":"已排除"}]`: true,
	} {
		got, err := readList([]byte(file+"\n"), contacts)
		if err != nil {
			t.Fatal(err)
		}
		if row := string(got.Rows[0].Row); strings.HasPrefix(row, caseA) != named || strings.Contains(row, "other_contacts") != named {
			t.Errorf("%s: %s", file, row)
		}
	}
}

func TestAColumnThatRulesRowsOutIsRead(t *testing.T) {
	for _, c := range []struct {
		header, first, second   string
		ignored, screens, noted bool
	}{
		{header: "是否排除密接", first: "是", second: "否", screens: true},
		{header: "是否作废", first: "否", second: "N", screens: true},
		{header: "是否作废", first: "否", second: "再议", screens: true, noted: true},
		{header: "排除原因", screens: true},
		{header: "备注", first: "已排除", screens: true},
		{header: "去向", first: "取消", screens: true},
		{header: "备注", first: "玄", noted: true},
		{header: "是否排除密接", first: "是", second: "否", ignored: true},
	} {
		meant := contacts
		if c.ignored {
			meant.Columns = map[string]string{c.header: ""}
		}
		got, err := readList([]byte("身份证号,"+c.header+"\n110101199003070855,"+c.first+"\n110101199003072519,"+c.second+"\n"), meant)
		if err != nil {
			t.Fatal(err)
		}
		if noted := strings.Contains(strings.Join(got.Notes, " "), "not read"); got.Columns[1].Screens != c.screens || noted != c.noted {
			t.Errorf("%+v: %+v, %q", c, got.Columns[1], got.Notes)
		}
	}
}
