package sheet_test

import (
	"cmp"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// codesWithoutProfile returns the code of each row of a file, or ok.
func codesWithoutProfile(t *testing.T, kind sheet.Kind, text string) string {
	t.Helper()
	var codes []string
	f, err := sheet.OpenBytes([]byte(text), kind, sheet.Options{})
	if err == nil {
		err = f.Each(func(row sheet.Row) error {
			codes = append(codes, cmp.Or(row.Reject, &sheet.Reject{Code: "ok"}).Code)
			return nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(codes, " ")
}

func TestADoubtfulRowWaitsWithoutAProfile(t *testing.T) {
	const (
		results = "检测机构,检测时间,报告时间,试管编号,结果,备注\n"
		tested  = "L,2022-01-10 12:00,2022-01-10 13:00,"
		swabs   = "试管编号,混采方式,采样点,采样时间,身份证号"
		sampled = "T100,1,S,2022-01-10 08:00,"
	)
	for _, c := range []struct {
		kind       sheet.Kind
		text, want string
	}{
		{sheet.Kinds["results"], results + tested + "T100,阴性,管内无拭子\n" + tested + "T101,阴性,标本与标签不符\n", "unconfirmed_value unconfirmed_value"},
		{sheet.Kinds["results"], results + tested + "T100,阳性,管内无拭子\n" + tested + "T101,阴性,\n" + tested + "T102,阴性,已审核\n", "ok ok ok"},
		{sheet.Residents, "姓名,身份证号,区县,状态\n甲,11010519491231002X,520102,迁出\n", "unconfirmed_value"},
		{sheet.Residents, "姓名,身份证号,区县,死亡日期\n甲,11010519491231002X,520102,2021-05-01\n", "unconfirmed_value"},
		{sheet.Kinds["registrations"], swabs + "\n" + sampled + "110105194912310021\n" + sampled + "11010519491231002X\n", "id_doubtful ok"},
		{sheet.Kinds["registrations"], swabs + ",row,code,message,fix\n" + sampled + "110105194912310021,1,id_doubtful,m,f\n", "ok"},
	} {
		if got := codesWithoutProfile(t, c.kind, c.text); got != c.want {
			t.Errorf("%s%s, want %s", c.text, got, c.want)
		}
	}
}
