package sheet

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
)

// TestAListAsAnOfficeSendsIt: what the rows share is said beside the file, and a day
// lasts to its end.
func TestAListAsAnOfficeSendsIt(t *testing.T) {
	path := filepath.Join(t.TempDir(), "list.csv")
	file := "区域协查名单\n姓名,证件号,手机号,来源类型,应解除观察日期,行政区划\n王,11010519491231002X,13985550100,密接,2022-03-08,520103\n李,110101202311012000,139,密接,2022-03-08,520103\n张,11010519491231002X,139,灰名单,2022-03-08,520103\n"
	if err := os.WriteFile(path, []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(path, schema.Restrictions, Options{}); err == nil || !strings.Contains(err.Error(), "missing") {
		t.Fatalf("a list of nobody's: %v", err)
	}
	f, err := Open(path, schema.Restrictions, Options{Columns: map[string]string{"source": "=520100", "reference": "=G1", "list": "=f_1"}})
	if err != nil {
		t.Fatal(err)
	}
	var rows []string
	err = f.Each(func(r record.Row) error {
		if r.Reject != nil {
			rows = append(rows, r.Reject.Code)
			return nil
		}
		rows = append(rows, string(r.JSON))
		return nil
	})
	want := []string{`{"division":"520103","document":{"kind":"resident","number":"11010519491231002X"},"list":"f_1","name":"王","phone":"13985550100","reason":"close_contact","reference":"G1","source":"520100","until":"2022-03-09T00:00:00+08:00"}`, "rounded", "invalid"}
	if err != nil || strings.Join(rows, "\n") != strings.Join(want, "\n") {
		t.Errorf("%v\n%s", err, strings.Join(rows, "\n"))
	}
}

// TestALeadNeedsATelephoneAlone: the file of a list's rejected rows, with their numbers cut
// by a spreadsheet, says whom to ring.
func TestALeadNeedsATelephoneAlone(t *testing.T) {
	path := filepath.Join(t.TempDir(), "leads.csv")
	if err := os.WriteFile(path, []byte("姓名,证件号,手机号,紧急程度\n王,1.10105E+17,13985550123,特急\n,,13985550124,\n李,,,一般\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := Open(path, schema.Leads, Options{Columns: map[string]string{"list": "=f_1"}})
	if err != nil {
		t.Fatal(err)
	}
	var rows []string
	err = f.Each(func(r record.Row) error {
		if rows = append(rows, string(r.JSON)); r.Reject != nil {
			rows[len(rows)-1] = r.Reject.Code
		}
		return nil
	})
	want := `{"list":"f_1","name":"王","phone":"13985550123","urgency":"immediate"} {"list":"f_1","phone":"13985550124"} invalid`
	if got := strings.Join(rows, " "); err != nil || got != want {
		t.Errorf("%v\n%s\n%s", err, got, want)
	}
}

func TestTheStrictestOfARowsConditionsCounts(t *testing.T) {
	for _, cells := range []string{"一次阴性,,3,48", "三天两检,3次阴性(间隔48小时),,", "3次阴性(间隔48小时),,1,24"} {
		path := filepath.Join(t.TempDir(), "list.csv")
		if err := os.WriteFile(path, []byte("证件号,解除条件,解除日期,所需阴性次数,间隔小时数\n11010519491231002X,"+cells+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := Open(path, schema.Restrictions, Options{Columns: map[string]string{"source": "=520100", "reference": "=G1", "reason": "=密接"}})
		if err != nil {
			t.Fatal(err)
		}
		var got string
		if err := f.Each(func(r record.Row) error { got = string(r.JSON); return nil }); err != nil || !strings.Contains(got, `{"hours_apart":48,"negatives":3}`) {
			t.Errorf("%s: %s, %v", cells, got, err)
		}
	}
}

func TestAConditionThatIsNotReadGivesWayToNoMilderOne(t *testing.T) {
	for cells, want := range map[string]string{
		"一次阴性,3次以上,":        "rejected",
		"三天两检,,48小时":        "rejected",
		"满14天且两次阴性,2,24":    "no tests",
		"隔离期满且核酸阴性,2,":      "no tests",
		"两次阴性,无,无":          "tests",
		"两次阴性且经专家评估,2,":     "no tests",
		"满72小时且两次阴性,2,":     "no tests",
		",2,,满14天且两次阴性":     "no tests",
		"核酸阴性(间隔48小时),2,24": "no tests",
		"7+3，两次阴性,2,":       "no tests",
		"集中隔离结束后两次阴性,2,":    "no tests",
		"症状消失+两次阴性,2,":      "no tests",
		"三次鼻咽拭子阴性,2,":       "no tests",
		"解除隔离后两次阴性,,":       "no tests",
		"经疾控同意,2,":          "no tests",
		"14,2,":             "no tests",
		",2,,症状消失后":         "no tests",
		"7+3,,,两次阴性":        "no tests",
		"无,2,":              "tests",
		"暂无,2,":             "tests",
		"/,2,":              "tests",
		"两次阴性,,,待定":         "tests",
		"两次阴性后即可解除隔离,,":     "tests",
		",2,,3月8日":          "tests",
		"两次阴性(间隔1天),2,24":   "tests",
		"三天两检(间隔24小时),2,24": "tests",
		"两次阴性且间隔24小时,2,":    "tests",
		"核酸阴性当日解除,1,":       "tests",
		"核酸阴性,2,":           "tests",
	} {
		path := filepath.Join(t.TempDir(), "list.csv")
		if err := os.WriteFile(path, []byte("证件号,解除条件,所需阴性次数,间隔小时数,解除日期\n11010519491231002X,"+cells+strings.Repeat(",", 3-strings.Count(cells, ","))+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := Open(path, schema.Restrictions, Options{Columns: map[string]string{"source": "=520100", "reference": "=G1", "reason": "=密接"}})
		if err != nil {
			t.Fatal(err)
		}
		got := "no tests"
		err = f.Each(func(r record.Row) error {
			if r.Reject != nil {
				got = "rejected"
			} else if strings.Contains(string(r.JSON), schema.EndsWith) {
				got = "tests"
			}
			return nil
		})
		if err != nil || got != want {
			t.Errorf("%s: %s, %v; want %s", cells, got, err, want)
		}
	}
}

func TestAListsTableIsReadAsLeads(t *testing.T) {
	for table, want := range map[string]string{
		"身份证号,手机号码\n11010519491231002X,\n,13985550001\n": `{"list":"L","phone":"13985550001"}`,
		"姓名,手机号码,协查函号\n,13985550001,函9\n":                `{"list":"L","phone":"13985550001","reference":"函9"}`,
	} {
		var last string
		f, err := OpenBytes([]byte(table), schema.Leads, Options{Columns: map[string]string{"list": "=L"}})
		if err == nil {
			err = f.Each(func(r record.Row) error { last = string(r.JSON); return nil })
		}
		if err != nil || last != want {
			t.Errorf("%s: %s, %v", table, last, err)
		}
	}
}
