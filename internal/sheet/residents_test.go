package sheet_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
)

func TestAHouseholdRegister(t *testing.T) {
	const register = `云岩区常住人口花名册
序号,户号,户主姓名,户主身份证号,与户主关系,姓名,性别,公民身份号码,联系电话,区县,乡镇（街道）,户籍地址,监护人身份证号,户籍状态,备注
1,001,王示例,11010519491231002X,户主,王示例,女,11010519491231002X,19900000001,云岩区,黔灵镇,青禾路1号,,正常,配偶死亡
2,001,王示例,11010519491231002X,孙子,王小例,男,110101199003070011,无,云岩区,,青禾路1号,11010519491231002X,正常,外出务工
3,001,王示例,11010519491231002X,配偶,李示例,男,110101199003070038,,云岩区,黔灵镇,青禾路1号,,死亡,
4,002,赵示例,,户主,赵示例,男,1101011990030700,,云岩区,黔灵镇,青禾路2号,,正常,
`
	path := filepath.Join(t.TempDir(), "register.csv")
	if err := os.WriteFile(path, []byte(register), 0o600); err != nil {
		t.Fatal(err)
	}
	survey, err := sheet.Survey(path, sheet.Residents, sheet.Options{}, profile.Answers{"户籍状态:死亡": profile.Omit, "户籍状态:正常": profile.Take, "备注:配偶死亡": profile.Take, "备注:外出务工": profile.Take})
	if err != nil {
		t.Fatal(err)
	}
	file, err := sheet.Open(path, sheet.Residents, sheet.Options{Profile: survey.Profile})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	err = file.Each(func(row sheet.Row) error {
		if row.Reject != nil {
			got = append(got, row.Reject.Code)
		} else {
			got = append(got, string(row.JSON))
		}
		return nil
	})
	const head = `"document":{"kind":"resident","number":"11010519491231002X"}`
	want := []string{
		`{"division":"520103",` + head + `,"name":"王示例","phone":"19900000001","township":"黔灵镇"}`,
		`{"division":"520103","document":{"kind":"resident","number":"110101199003070011"},"name":"王小例","guardian":{` + head + `}}`,
		"row_excluded", "invalid",
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %s, %v\nwant %s", got, err, want)
	}
}
