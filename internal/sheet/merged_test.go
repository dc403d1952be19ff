package sheet_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"qianma/internal/sheet"
)

// A workbook says which cells are merged, and where it does nothing is guessed: a tube
// that was forgotten beside merged ones is missed. A remark beside the table that goes
// over its empty lines makes no rows of them.
func TestMergedCellsOfWorkbooks(t *testing.T) {
	f := excelize.NewFile()
	defer f.Close()
	for i, row := range [][]any{
		{"采样登记表"},
		{"序号", "试管编号", "混采方式", "采样点", "证件号码", "采样时间", "说明"},
		{1, "T100", 10, "S", "110101199003070011", "2022-01-10 08:30", "每管十人"},
		{2, nil, nil, nil, "110101199003070038", "2022-01-10 08:30"},
		{3, nil, 10, nil, "110101199003070054"},
		{4},
	} {
		if err := f.SetSheetRow("Sheet1", "A"+string(rune('1'+i)), &row); err != nil {
			t.Fatal(err)
		}
	}
	for _, cells := range [][2]string{{"A1", "G1"}, {"B3", "B4"}, {"C3", "C4"}, {"D3", "D6"}, {"G3", "G6"}} {
		if err := f.MergeCell("Sheet1", cells[0], cells[1]); err != nil {
			t.Fatal(err)
		}
	}
	if err := f.SetCellFormula("Sheet1", "F5", "F4"); err != nil {
		t.Fatal(err)
	}
	b, err := f.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	person := func(number string) string {
		return `{"document":{"kind":"resident","number":"` + number + `"},"pool":"10","sampled_at":"2022-01-10T08:30:00+08:00","site":"S","tube":"T100"}`
	}
	want := []string{person("110101199003070011"), person("110101199003070038"), "invalid: tube (试管编号): the cell is empty"}
	if got, _, err := read(t, "registrations", "f.xlsx", b.Bytes(), sheet.Options{}); err != nil || !slices.Equal(got, want) {
		t.Errorf("%v\n%s", err, strings.Join(got, "\n"))
	}
	if err := f.SetCellValue("Sheet1", "B5", "T101"); err != nil {
		t.Fatal(err)
	}
	if b, err = f.WriteToBuffer(); err != nil {
		t.Fatal(err)
	}
	want[2] = "invalid: sampled_at (采样时间): the cell holds a formula without its result"
	if got, _, err := read(t, "registrations", "f.xlsx", b.Bytes(), sheet.Options{}); err != nil || !slices.Equal(got, want) {
		t.Errorf("%v\n%s", err, strings.Join(got, "\n"))
	}
}

// A cell of a page may go over several rows, also the last one of a row.
func TestMergedCellsOfPages(t *testing.T) {
	want(t, "results", `<table><tr><th>试管编号<th>结果<th>检测时间<th>报告时间<th>检测机构</tr>
		<tr><td>T100<td>阴性<td rowspan=2>2022-01-10 12:00<td>2022-01-10 13:00<td rowspan=2>L</tr>
		<tr><td>T101<td>阳性<td>2022-01-10 13:00</tr></table>`,
		result("T100", "L", "negative"), result("T101", "L", "positive"))
}
