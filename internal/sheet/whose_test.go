package sheet_test

import (
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

func TestBesideAnotherDiseaseCovidHasToBeNamed(t *testing.T) {
	const long = "检测项目,结果"
	measles, gene := observed("ST", "48508-6", "阳性", "", ""), observed("ST", "^N基因", "阳性", "", "")
	finds(t, published(t), map[string]string{
		oru("", measles, gene): "T1 positive measles rna, unknown_test",
		oru("", gene, measles): "unknown_test, T1 positive measles rna",
		labTable(long, "T1,N基因,阳性", "T2,核酸,阴性", "T3,麻疹核酸,阳性"):     "T1 positive, T2 negative, T3 positive measles rna",
		labTable(long, "T1,麻疹核酸,阴性", "T1,N基因,阳性"):                 "results_differ, unknown_test",
		labTable(long, "T1,ORF1ab,阴性", "T1,麻疹核酸,阳性", "T1,N基因,阳性"): "unknown_test, T1 positive measles rna, unknown_test",
		labTable(long, "T1,ORF1ab,阳性", "T1,N基因,阳性", "T1,麻疹核酸,阴性"): "T1 positive, (part_of_result), T1 negative measles rna",
		labTable("医嘱项目,"+long, "T1,新冠核酸,N基因,阳性", "T2,,麻疹核酸,阳性"):   "T1 positive, T2 positive measles rna",
		labTable("麻疹核酸,N基因", "T1,阳性,阳性"):                          "unknown_test, T1 positive measles rna",
		labTable(long, "T1,核酸,阳性"):                                "T1 positive",
	})
	finds(t, sheet.Options{}, map[string]string{
		labTable(long, "T1,麻疹核酸,阳性", "T1,N基因,阳性", "T2,核酸,阳性"):      "(other_test), unknown_test, T2 positive",
		labTable("甲流核酸,结论", "T1,阳性,阳性", "T2,阳性,阴性"):                "unknown_test, T2 negative",
		"麻疹病毒核酸检测结果\n" + labTable(long, "T1,N基因,阳性", "T2,新冠核酸,阳性"): "unknown_test, T2 positive",
	})
}

func TestARejectedRowRemembersTheOtherDisease(t *testing.T) {
	rows, s := rowsOf(t, "results", labTable("检测项目,结果", "T1,甲流核酸,阳性", "T1,结论,阳性"), published(t))
	bad := rows[1].Reject
	if bad == nil {
		t.Fatal(briefly(t, rows))
	}
	var text strings.Builder
	if err := csv.NewWriter(&text).WriteAll([][]string{
		slices.Concat(s.Header, []string{"row", "code", "message", "fix"}), slices.Concat(rows[1].Cells, []string{"2", bad.Code, bad.Message, ""}),
	}); err != nil {
		t.Fatal(err)
	}
	finds(t, published(t), map[string]string{text.String(): "unknown_test", strings.Replace(text.String(), "结论", "新冠核酸", 1): "T1 positive"})
}

func TestADiseaseOfOneMessageIsNoneOfTheNext(t *testing.T) {
	m, err := sheet.NewMessages(published(t), "")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []string{"48508-6", "^N基因"} {
		if rows, err := m.Read([]byte(oru("", observed("ST", test, "阳性", "", "")))); err != nil || len(rows) != 1 || rows[0].Reject != nil {
			t.Error(test, briefly(t, rows), err)
		}
	}
}

func TestWhatResemblesAPublishedTestIsNotOmitted(t *testing.T) {
	const long = "检测项目,结果"
	finds(t, published(t), map[string]string{
		labTable(long, "T1,甲型流感核酸复检,阳性", "T2,麻疹IgM,阳性", "T3,副流感病毒核酸,阳性"):                               "unknown_test, unknown_test, (other_test)",
		labTable(long, "T1,甲型流感核酸,阴性", "T1,甲型流感核酸复检,阳性"):                                               "results_differ, unknown_test",
		labTable("新冠核酸结果,乙流核酸", "T1,阴性,阳性"):                                                            "T1 negative, unknown_test",
		oru("", observed("ST", "94500-6", "阴性", "", ""), observed("ST", "^乙流核酸", "阳性(Ct:21)", "", "")): "T1 negative, unknown_test",
	})
	own := published(t)
	own.Columns = map[string]string{"甲型流感核酸复检": "test=influenza/a", "麻疹IgM": "test=other"}
	finds(t, own, map[string]string{labTable(long, "T1,甲型流感核酸复检,阳性", "T2,麻疹IgM,阳性"): "T1 positive influenza a, (other_test)"})
}

func TestACancelledPanelHasToListItsTests(t *testing.T) {
	cancelled := func(order string) string {
		return strings.Replace(strings.TrimRight(oru(""), "\r"), "95941-1^panel", order, 1) + "|||X\r"
	}
	finds(t, published(t), map[string]string{
		cancelled("95941-1"): "T1 withdrawn, unknown_test",
		cancelled("85476-0"): "unknown_test",
		cancelled("^甲乙流感核酸"): "unknown_test",
		cancelled("85477-8"): "T1 withdrawn influenza a",
		cancelled("94500-6"): "T1 withdrawn",
		cancelled("^血常规"):    "(other_test)",
	})
	finds(t, sheet.Options{}, map[string]string{cancelled("95941-1"): "T1 withdrawn"})
}

func TestACancelledPanelSaysThatUnlistedResultsStand(t *testing.T) {
	listed := oru("", observed("ST", "85477-8", "", "", ""))
	cancelled := strings.Replace(listed, "\rOBX", "|||X\rOBX", 1)
	finds(t, published(t), map[string]string{
		cancelled: "T1 withdrawn influenza a, unknown_test",
		strings.Replace(cancelled, "95941-1^panel", "85477-8", 1): "T1 withdrawn influenza a",
		strings.Replace(listed, "|F|", "|W|", 1):                  "T1 withdrawn influenza a",
	})
}
