package vaccines

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
	"qianma/vaccine/schedule"
)

func write(t *testing.T, name string, content []byte) string {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestACaseIsJudgedWithoutAProvince(t *testing.T) {
	var said bytes.Buffer
	c := judge{queryFlags: queryFlags{AsOf: "2021-03-01"}, Born: "2020-01-10", Schedule: write(t, "us.json", schedule.Example), Doses: []string{"2021-01-10=21", "2021-02-06=03"}}
	if err := c.Run(term.New(&said, &said)); err != nil || !strings.Contains(said.String(), "live vaccine") || !strings.Contains(said.String(), "2021-03-06") {
		t.Errorf("%v\n%s", err, &said)
	}
	c.Doses = []string{"2020-01-09=03"}
	if err := c.Run(term.New(&said, &said)); err == nil || !strings.Contains(err.Error(), "before the birth date") {
		t.Error(err)
	}
}

func TestEveryChildOfAClassGetsItsOwnAnswer(t *testing.T) {
	mmr := []schedule.CheckedCourse{{Course: "mmr", Name: schedule.Name{ZH: "麻腮风疫苗"}, Status: schedule.Overdue, Dose: 2}}
	display := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Rows []json.RawMessage }
		if r.Method == http.MethodPost && (json.NewDecoder(r.Body).Decode(&in) != nil || len(in.Rows) != 3 || !bytes.Contains(in.Rows[0], []byte(`"born":"2019-03-04"`)) || bytes.Contains(in.Rows[0], []byte("520103198001"))) {
			t.Errorf("asked: %s", in.Rows)
		}
		_ = json.NewEncoder(w).Encode(schedule.Check{Rows: []schedule.Checked{
			{Result: schedule.Lacking, Courses: mmr}, {Result: schedule.Unknown, Remarks: []string{"no_record"}}, {Result: schedule.Unknown, Remarks: []string{"stale"}, Courses: mmr}}})
	}))
	defer display.Close()
	c := check{options: options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + display.URL}}}, Schedule: "cn", Lang: "zh", File: write(t, "class.csv", []byte(
		"一年级（2）班新生名册\n序号,学生姓名,出生日期,身份证件号,家长身份证号\n1,甲,2019.3.4,520103201903040011,520103198001010011\n2,乙,,待补,\n3,丙,,520103201905060022,\n4,丁,,520103201907080033,\n"+
			"5,戊,2019.9.1,520103201909010044,\n6,己,,520103201909010044,\n"))}
	var said bytes.Buffer
	if err := c.Run(t.Context(), term.New(&said, &said)); err != nil {
		t.Fatal(err)
	}
	book, err := excelize.OpenFile(c.File + ".vaccines.xlsx")
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	rows, _ := book.GetRows("Sheet1")
	if len(rows) != 7 {
		t.Fatalf("%v\n%s", rows, &said)
	}
	for i, want := range []string{"甲需补种或补录麻腮风疫苗（第 2 剂起）", "乙未查验", "丙无法判断", "丁无法判断", "戊未查验", "己未查验"} {
		row := rows[i+1]
		if strings.ContainsAny(row[7], "aeiou") {
			t.Errorf("the remark is not in Chinese: %s", row[7])
		}
		if got := row[1] + row[5] + row[6]; got != want || i > 0 && (row[7] == "" || strings.Contains(strings.Join(row, ""), "逾期")) {
			t.Errorf("%v; want %s", row, want)
		}
	}
}

func TestAScheduleIsReadAsWindowsSavesIt(t *testing.T) {
	wide := []byte{0xff, 0xfe} // UTF-16
	for _, r := range string(schedule.Example) {
		wide = append(wide, byte(r), byte(r>>8))
	}
	if _, err := readFile(write(t, "us.json", wide), schedule.Shipped()); err != nil {
		t.Error(err)
	}
}
