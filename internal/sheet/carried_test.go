package sheet_test

import (
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// rejectedWith is a file of rejected rows, each of which carries the options.
func rejectedWith(c sheet.Carried, head string, rows ...string) []byte {
	told := `,1,invalid,,"` + strings.ReplaceAll(c.String(), `"`, `""`) + "\"\n"
	return lines(head + ",row,code,message,fix\n" + strings.Join(rows, told) + told)
}

func TestTermsAreNotCarriedToAGraverReason(t *testing.T) {
	c := sheet.Carried{Set: map[string]string{"until": "2022-03-08", "level": "橙码", "negatives": "2"}, List: map[string]string{"reason": "secondary_contact"}}
	file, opt := rejectedWith(c, "身份证号,人员类别", "<A>,次密接", "<B>,确诊", "<C>,密接"), listOptions("reason", "=secondary_contact")
	got, notes := says(sheet.Restrictions, file, opt, "level", "level_at_least", "until", "ends_with")
	if want := "ok:orange:<nil>:2022-03-09T00:00:00+08:00:map[negatives:2]" + strings.Repeat(" ok:<nil>:orange:<nil>:<nil>", 2); got != want || !strings.Contains(notes, "term of the rules") {
		t.Errorf("%s, want %s\n%s", got, want, notes)
	}
	opt.Set = map[string]string{"until": "2022-03-08"}
	if got, _ := says(sheet.Restrictions, file, opt, "until"); strings.Contains(got, "nil") {
		t.Errorf("with the end named again: %s", got)
	}
}

func TestAReasonInAColumnThatWasIgnored(t *testing.T) {
	file := rejectedWith(sheet.Carried{Columns: map[string]string{"人员类别": ""}}, "身份证号,人员类别,赋码原因", "<A>,学生,", "<B>,确诊,", "<C>,确诊,确诊")
	if got, _ := says(sheet.Restrictions, file, listOptions(), "reason"); got != "ok:close_contact row_in_doubt ok:confirmed" {
		t.Error(got)
	}
	if got, _ := says(sheet.Restrictions, file, listOptions("人员类别", "")); got != "ok ok ok" {
		t.Errorf("ignored anew: %s", got)
	}
}

func TestRejectedRowsAreLeads(t *testing.T) {
	c := sheet.Carried{Set: map[string]string{"source": "520103", "reason": "close_contact", "until": "2022-03-08"}, List: map[string]string{"reason": "close_contact"}}
	if got, notes := says(sheet.Leads, rejectedWith(c, "姓名,身份证号,电话", "甲,,13800000000"), sheet.Options{Columns: map[string]string{"list": "=L"}}); got != "ok" {
		t.Error(got, notes)
	}
}

func TestALeadCarriesOnlyItsOwnReference(t *testing.T) {
	file := rejectedWith(sheet.Carried{Set: map[string]string{"reference": "G1"}}, "姓名,电话,协查函号", "甲,13800000000,", "乙,13800000001,H9")
	if got, notes := says(sheet.Leads, file, sheet.Options{Columns: map[string]string{"list": "=L"}}, "reference"); got != "ok:<nil> ok:H9" {
		t.Error(got, notes)
	}
}
