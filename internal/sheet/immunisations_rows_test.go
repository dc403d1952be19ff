package sheet_test

import (
	"slices"
	"testing"

	"github.com/xuri/excelize/v2"

	"qianma/internal/sheet"
)

func TestAChildsRecordLosesAndInventsNoDose(t *testing.T) {
	const first = "身份证号,疫苗名称,接种日期,接种单位\n520103900101001,乙肝,2021-09-01,S\n"
	for rest, want := range map[string]string{
		",卡介苗,2021-09-01,S\n":                              "[hepb] invalid",
		",乙肝,2021-10-01,S\n":                               "[hepb] invalid",
		",乙肝,2021-09-01,S\n":                               "[hepb]", // printed on every line of a form
		"520103900101001,卡介苗,,S\n520103900101001,麻腮风,,S\n": "[hepb] invalid invalid",
	} {
		if got, err := vaccinesOf(first+rest, nil); got != want || err != nil {
			t.Errorf("%s: %s, %v", rest, got, err)
		}
	}
}

func TestAMergedNumberHasAllItsDoses(t *testing.T) {
	book := excelize.NewFile()
	defer book.Close()
	for at, row := range map[string][]string{
		"A1": {"身份证号", "疫苗名称", "接种日期", "接种单位"},
		"A2": {"520103900101001", "乙肝", "2021-09-01", "S"},
		"B3": {"卡介苗", "2021-09-02", "S"},
	} {
		if err := book.SetSheetRow("Sheet1", at, &row); err != nil {
			t.Fatal(err)
		}
	}
	if err := book.MergeCell("Sheet1", "A2", "A3"); err != nil {
		t.Fatal(err)
	}
	file, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	if got, err := vaccinesOf(file.String(), nil); got != "[hepb] [bcg]" {
		t.Error(got, err)
	}
}

func TestAChildsDoseIsNotItsParents(t *testing.T) {
	for born, want := range map[string]string{"2020-09-01": "invalid", "1990-03-07": "[mmr]", "1990-02-11": "[mmr]"} {
		if got, err := vaccinesOf("身份证号,疫苗名称,接种日期,接种单位,出生日期\n520103199003070010,麻腮风,2021-09-01,S,"+born+"\n", nil); got != want {
			t.Errorf("%s: %s, %v", born, got, err)
		}
	}
}

func TestEachMeasureHasItsOwnPersonAndDay(t *testing.T) {
	const file = "身份证号,最后接触日期\n520103199003070010,2022-03-01\n520103199003070029,\n520103199003070037,\n,2022-03-09\n"
	f, err := sheet.OpenBytes([]byte(file), sheet.Measures, sheet.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var sent []bool
	err = f.Each(func(r sheet.Row) error {
		sent = append(sent, r.Reject == nil)
		return nil
	})
	if err != nil || !slices.Equal(sent, []bool{true, false, false, false}) {
		t.Error(sent, err)
	}
}
