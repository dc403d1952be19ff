package sheet_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"qianma/internal/sheet"
)

// brief is a row in few words: its tube, outcome and status, or its code, which stands in
// brackets where the row is omitted.
func brief(t testing.TB, r sheet.Row) string {
	switch {
	case r.Reject != nil && r.Reject.Omitted:
		return "(" + r.Reject.Code + ")"
	case r.Reject != nil:
		return r.Reject.Code
	}
	var row struct{ Tube, Outcome, Status string }
	if err := json.Unmarshal(r.JSON, &row); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(row.Tube+" "+row.Outcome+" "+row.Status), " ")
}

// results are the rows of a file of results.
func results(t testing.TB, text string, columns map[string]string) (rows []sheet.Row, s sheet.Summary) {
	t.Helper()
	f, err := sheet.OpenBytes([]byte(text), sheet.Kinds["results"], sheet.Options{Columns: columns, TakesUnconfirmed: true})
	if err == nil {
		err = f.Each(func(r sheet.Row) error {
			r.Cells = append([]string(nil), r.Cells...)
			rows = append(rows, r)
			return nil
		})
	}
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return rows, f.Summary()
}

func means(t testing.TB, text string, columns map[string]string, want string) {
	t.Helper()
	rows, _ := results(t, text, columns)
	var got []string
	for i, r := range rows {
		if got = append(got, brief(t, r)); r.Number != i+1 || r.Reject != nil && r.Reject.Row != r.Number {
			t.Errorf("row %d is %+v", i+1, r)
		}
	}
	if strings.Join(got, ", ") != want {
		t.Errorf("%s\nmeans %s\nwant  %s", strings.ReplaceAll(text, "\r", "\n"), strings.Join(got, ", "), want)
	}
}

// labTable has a lab and times before the cells of each row.
func labTable(head string, rows ...string) string {
	text := "检测机构,检测时间,报告时间,试管编号," + head + "\n"
	for _, row := range rows {
		text += "L,2022-01-10 12:00,2022-01-10 13:00," + row + "\n"
	}
	return text
}

func TestOnlyNucleicAcidOfTheVirusCounts(t *testing.T) {
	for text, want := range map[string]string{
		labTable("检测项目,结果", "T1,新冠核酸,阴性", "T1,甲型流感病毒核酸,阳性", "T2,新冠抗原,阳性", "T3,新冠IgG抗体,阳性", "T4,某某核酸,阴性"):      "T1 negative, (other_test), (not_nucleic_acid), (not_nucleic_acid), unknown_test",
		labTable("项目代码,项目名称,结果", "T1,0417,新冠核酸,阳性", "T2,94500-6,,阴性", "T3,94558-4,新冠,阴性", "T4,94500-6,甲流,阴性"): "T1 positive, T2 negative, (not_nucleic_acid), unknown_test",
		labTable("检测项目,靶标,结果", "T1,新冠甲流联检,甲流,阴性", "T1,新冠甲流联检,新冠,阳性"):                                          "(other_test), T1 positive",
		labTable("检测项目,结果", "T1,新冠甲流联检,阴性", "T2,新冠甲流联检,阳性"):                                                   "T1 negative, no_conclusion",
		labTable("检测项目,结果", "T1,,阳性", "T2,新冠抗原,阴性", "T3,,阴性"):                                                 "T1 positive, (not_nucleic_acid), unknown_test",
		labTable("检测类型,结果", "T1,混检,阴性", "T2,抗原,阴性"):                                                           "T1 negative, (not_nucleic_acid)",
		labTable("检测方法,结果", "T1,RT-PCR,阳性", "T2,抗原自测(胶体金法),阴性", "T3,,阴性"):                                     "T1 positive, (not_nucleic_acid), T3 negative",
		labTable("检测项目,检测方法,结果", "T1,新冠核酸,胶体金法,阴性", "T2,新冠,胶体金法,阴性"):                                          "unknown_test, (not_nucleic_acid)",
		labTable("检测结果(IgG抗体),核酸检测", "T1,阳性,阴性", "T2,阴性,"):                                                    "T1 negative, (not_nucleic_acid)",
		labTable("检测结果（甲流）,检测结果（新冠）,检测时间（抗原）", "T1,阴性,阳性,2022-01-09 12:00"):                                   "T1 positive",
		"新冠抗原检测结果\n" + labTable("结果,项目", "T1,阴性,", "T2,阳性,核酸"):                                                "unknown_test, T2 positive",
		"抗原阳性人员复核\n" + labTable("核酸结果", "T1,阳性"):                                                              "T1 positive",
		labTable("检测结果(抗原)", "T1,阴性"):                                                                         "(not_nucleic_acid)",
		labTable("结果(核酸/抗原)", "T1,阴性"):                                                                        "unknown_test",
		labTable("结果(核酸/抗原),项目", "T1,阴性,核酸", "T2,阴性,抗原"):                                                      "T1 negative, (not_nucleic_acid)",
	} {
		means(t, text, nil, want)
	}
}

func TestTheRowsOfASpecimenAreWeighedTogether(t *testing.T) {
	long := func(rows ...string) string { return labTable("靶标,结果", rows...) }
	wide := func(rows ...string) string { return labTable("ORF1ab,N基因,内标,N基因Ct值,结果", rows...) }
	const part = "(part_of_result)"
	for text, want := range map[string]string{
		long("T1,ORF1ab,阴性", "T1,N,阴性", "T1,内标,阳性", "T2,ORF1ab,阳性", "T2,N,阳性"): "T1 negative, " + part + ", " + part + ", T2 positive, " + part,
		long("T1,ORF1ab,阴性", "T1,N基因,阳性"):                                      part + ", T1 inconclusive",
		long("T1,ORF1ab,阴性", ",N基因,阳性"):                                        part + ", invalid",
		long("T1,ORF1ab,阴性", "T1,N基因,阳性", "T1,新冠核酸,阳性"):                        part + ", " + part + ", T1 positive",
		long("T1,N基因,阳性", "T1,甲流,阴性", "T1,新冠核酸,阴性"):                            "results_differ, (other_test), results_differ",
		long("T1,ORF1ab,阴性", "T1,N基因,有信号"):                                     "invalid, invalid",
		long("T1,ORF1ab,阴性", "T1,N基因,37.2"):                                    "results_differ, results_differ",
		long("T1,ORF1ab,阴性", "T1,内标,未检出"):                                      "results_differ, results_differ",
		long("T1,ORF1ab,阳性", "T1,内标,未检出"):                                      "T1 positive, " + part,
		long("T1,CT,阴性"):                    "no_conclusion",
		long("T1,ORF1ab,22.1", "T1,N,23.0"): "no_conclusion, no_conclusion",
		long("T1,新冠核酸,阴性", "T1,新冠核酸,阴性", "T1,新冠核酸,阳性"):                                                                                                 "T1 negative, T1 negative, T1 positive",
		wide("T1,阴性,阴性,阳性,Undetermined,阴性", "T2,31.2,30.8,25.1,30.8,阳性", "T3,阴性,阳性,阳性,,阴性", "T4,-,-,24,21.5,阴性", "T5,-,-,24,38.5,阴性", "T6,阴性,阴性,阳性,,"): "T1 negative, T2 positive, results_differ, results_differ, T5 negative, invalid",
		labTable("检测结果(ORF1ab),检测结果(N)", "T1,阴性,阴性", "T2,阳性,阴性", "T3,阳性,阳性"):                                                                           "T1 negative, T2 inconclusive, T3 positive",
	} {
		means(t, text, nil, want)
	}
	rows, s := results(t, long("T1,ORF1ab,阴性", "T1,N基因,阳性"), nil)
	if cells := rows[1].Cells; cells[len(cells)-1] != "可疑" || len(s.Notes) != 1 {
		t.Errorf("the row for both genes is %q, and the notes are %q", cells, s.Notes)
	}
}

func TestAWorksheetNamedForAnotherTestIsInDoubt(t *testing.T) {
	f := excelize.NewFile()
	defer f.Close()
	for _, c := range [][2]string{{"抗原", "unknown_test"}, {"其余", "unknown_test, T1 negative"}} {
		_, err := f.NewSheet(c[0])
		for i, line := range strings.Split(labTable("结果", "T1,阴性"), "\n") {
			cells := strings.Split(line, ",")
			err = errors.Join(err, f.SetSheetRow(c[0], fmt.Sprintf("A%d", i+1), &cells))
		}
		raw, unwritten := f.WriteToBuffer()
		if err = errors.Join(err, unwritten); err != nil {
			t.Fatal(err)
		}
		means(t, raw.String(), nil, c[1])
	}
}

func TestTheStatusOfAResult(t *testing.T) {
	means(t, labTable("结果,报告状态,审核状态", "T1,阳性,正常,已审核", "T2,阳性,已作废,已审核", "T3,阴性,已更正,", "T4,阴性,正常,未审核", "T5,阳性,7,", "T6,阳性,测试数据,"), nil,
		"T1 positive, T2 positive withdrawn, T3 negative corrected, result_not_final, invalid, (not_production)")
	means(t, labTable("项目,结果,状态", "T1,核酸,阳性,已作废", "T1,核酸,阴性,已审核", "T2,核酸,阳性,已审核", "T2,核酸,阳性,已作废", "T3,核酸,待检,初步", "T3,核酸,阳性,已审核"), nil,
		"(part_of_result), T1 negative corrected, T2 positive, T2 positive withdrawn, result_not_final, T3 positive")
	want(t, "results", "tube,lab,outcome,tested_at,reported_at,status\nT100,L,,,,withdrawn\n", `{"lab":"L","status":"withdrawn","tube":"T100"}`)
}

func TestOrdinaryStatusesAreFinal(t *testing.T) {
	for word := range strings.FieldsSeq("已审 完成 已出具 已推送 未同步 上传失败 报告已发布 报告已出 已出检测结果 已发报告 审核完毕 检验完成 二审通过 已审核/未打印 已审核(已发布) Resulted") {
		means(t, labTable("结果,状态", "T1,阳性,"+word), nil, "T1 positive")
	}
	for word := range strings.FieldsSeq("审核不通过 审核失败 未出报告 取消审核 已审核已作废 检测 0") {
		means(t, labTable("结果,状态", "T1,阳性,"+word), nil, "invalid")
	}
}

func TestWithdrawalsNeedNoOtherColumns(t *testing.T) {
	means(t, "试管编号,检测机构,报告状态\nT1,L,已作废\nT2,L,已审核\n", nil, "T1 withdrawn, invalid")
	means(t, "试管编号,检测机构\nT1,L\n", map[string]string{"status": "=withdrawn"}, "T1 withdrawn")
}

func TestWhatMayBeAResultIsNotOmitted(t *testing.T) {
	means(t, labTable("检验目的,新冠核酸检测结果", "T1,流感样病例监测,阳性", "T2,入院,阳性"), nil, "unknown_test, T2 positive")
	means(t, labTable("项目,结果", "T1,新冠(有症状),阳性", "T2,是否有新冠症状,是"), nil, "unknown_test, (other_test)")
}

func TestFindingsThatStandApartKeepANegativeBack(t *testing.T) {
	means(t, labTable("靶标,结果", "T1,ORF1ab,阴性", "T2,ORF1ab,阴性", "T3,新冠核酸,阴性", "T4,ORF1ab,阴性", "T1,N,24.1", "T2,内标,未检出", "T3,N,有信号", "T4,N,阴性"), nil,
		"results_differ, results_differ, results_differ, T4 negative, no_conclusion, no_conclusion, invalid, T4 negative")
	means(t, labTable("靶标,结果", "T1,ORF1ab,阴性", "T1,内标,未检出")+"L,2022-01-10 15:00,2022-01-10 16:00,T1,ORF1ab,阴性\n", nil, "results_differ, results_differ, T1 negative")
}

func TestANegativeGeneDoesNotSpeakBesideAnUnknownPositive(t *testing.T) {
	means(t, labTable("靶标,结果", "T1,O基因,阳性", "T1,N基因,阴性", "T2,ORF1ab,阴性", "T2,VIC,27.5", "T3,ORF1ab,阴性", "T3,VIC,未检出", "T4,新冠核酸,阴性", "T4,某某核酸,阳性"), nil,
		"unknown_test, results_differ, results_differ, unknown_test, T3 negative, unknown_test, T4 negative, unknown_test")
	means(t, labTable("靶标,结果,状态", "T1,ORF1ab,阴性,", "T1,N,阳性,重做"), nil, "results_differ, invalid")
}

func TestAControlThatCameUpNeedsNoMending(t *testing.T) {
	const part = "(part_of_result)"
	means(t, labTable("靶标,结果", "T1,N,阴性", "T2,N,阳性", "T1,内标,阳性", "T2,内标,25.1"), nil, "T1 negative, T2 positive, "+part+", "+part)
	means(t, labTable("靶标,结果,Ct值", "T1,N,阴性,", "T1,内标,阳性,24.2", "T2,N,阴性,", "T2,内标,,Undetermined", "T3,N,阴性,24.2"), nil,
		"T1 negative, "+part+", results_differ, results_differ, results_differ")
	means(t, labTable("N基因,内标", "T1,,阳性"), nil, "no_conclusion")
}

func TestAPositiveAmongMeasurementsIsOfTheVirus(t *testing.T) {
	means(t, labTable("检验目的,检测项目,结果", "T1,血常规+新冠核酸,,阳性", "T2,血常规+新冠核酸,核酸检测,阳性", "T3,血常规+新冠核酸,CRP,阳性", "T4,尿常规+新冠核酸,,阳性"), nil,
		"T1 positive, T2 positive, unknown_test, no_conclusion")
}

func TestASecondColumnOfResultsKeepsANegativeBack(t *testing.T) {
	text := labTable("结果,复核结果", "T1,阴性,阳性", "T2,阳性,阴性", "T3,阴性,", "T4,阴性,通过")
	means(t, text, nil, "results_differ, T2 positive, T3 negative, T4 negative")
	means(t, text, map[string]string{"复核结果": ""}, "results_differ, T2 positive, T3 negative, T4 negative")
}

func TestALabThatIsGivenAndNotUsedIsPointedOut(t *testing.T) {
	for _, text := range []string{labTable("项目,结果", "T1,核酸,阴性", "T2,核酸,阴性"), msh() + obr("T1", covid) + obx(covid, found)} {
		if _, s := results(t, text, map[string]string{"lab": "=lab-17"}); len(s.Notes) != 1 || !strings.Contains(s.Notes[0], "--ignore") {
			t.Errorf("%q: the notes are %q", text, s.Notes)
		}
	}
}

func TestResultsInJSONNameTheirTestsToo(t *testing.T) {
	object := func(fields string) string {
		return `{"tube":"T1","lab":"L","tested_at":"2022-01-10 12:00","reported_at":"2022-01-10 13:00",` + fields + "}"
	}
	for fields, want := range map[string]string{
		`"outcome":"positive","loinc":"92142-9","test":"Flu A"`: "(other_test)",
		`"检测结果(IgG抗体)":"阳性","核酸检测":"阴性"`:                        "T1 negative",
		`"ORF1ab":"阳性","N基因":"阴性"`:                              "T1 inconclusive",
		`"outcome":"negative","status":"corrected"`:             "T1 negative corrected",
		`"outcome":"negative","method":"antigen"`:               "(not_nucleic_acid)",
	} {
		means(t, object(fields), nil, want)
		means(t, `{"status":"success","data":[`+object(fields)+`]}`, nil, want)
	}
}

func TestALabAddsItsOwnWords(t *testing.T) {
	text := labTable("项目,结果,状态", "T1,XG01,1,7", "T2,XG02,1,7", "T3,XG01,1,9")
	means(t, text, nil, "unknown_test, unknown_test, unknown_test")
	means(t, text, map[string]string{"xg01": "test=nucleic_acid", "XG02": "test=other", "1": "outcome=positive", "7": "status=final", "9": "status=withdrawn"}, "T1 positive, (other_test), T3 positive withdrawn")
	means(t, labTable("结果", "T1,阴性"), map[string]string{"status": "=corrected"}, "T1 negative corrected")
	means(t, labTable("检测结果(抗原),检测结果(N)", "T1,阳性,阳性"), map[string]string{"检测结果(抗原)": "outcome", "检测结果(N)": ""}, "T1 positive")
	if _, err := sheet.OpenBytes([]byte(text), sheet.Kinds["results"], sheet.Options{Columns: map[string]string{"XG01": "test=pcr"}}); err == nil || !strings.Contains(err.Error(), "nucleic_acid") {
		t.Errorf("a term that does not exist: %v", err)
	}
}

func TestZonesOfHeadersAndRows(t *testing.T) {
	for header, zone := range map[string]string{
		"检测时间(UTC)": "Z", "检测时间（北京时间）": "+08:00", "检测时间UTC+9": "+09:00", "tested_at_utc": "Z", "Test time (GMT-05:00)": "-05:00", "检测时间(+0530)": "+05:30", "检测时间(yyyy-MM-dd)": "+08:00",
	} {
		row := `{"lab":"L","outcome":"negative","reported_at":"2022-01-11T13:00:00+08:00","tested_at":"2022-01-10T12:00:00` + zone + `","tube":"T100"}`
		want(t, "results", "tube,lab,outcome,reported_at,"+header+"\nT100,L,阴性,2022-01-11 13:00,2022-01-10 12:00\n", row)
		want(t, "results", fmt.Sprintf(`{"tube":"T100","lab":"L","outcome":"阴性","reported_at":"2022-01-11 13:00",%q:"2022-01-10 12:00"}`, header), row)
	}
	want(t, "results", "tube,lab,outcome,tested_at,reported_at,时区\nT100,L,阴性,2022-01-10 04:00,2022-01-10T13:00+08:00,UTC\nT101,L,阴性,2022-01-10 04:00,2022-01-10 05:00,火星\n",
		strings.Replace(result("T100", "L", "negative"), "12:00:00+08:00", "04:00:00Z", 1), "invalid: time_zone (时区): this is not a known time zone")
	want(t, "registrations", "试管编号,混采方式,采样点,身份证号,采样时间(UTC)\nT100,10,S,110101199003070011,2022-01-10 00:30\n",
		`{"document":{"kind":"resident","number":"110101199003070011"},"pool":"10","sampled_at":"2022-01-10T00:30:00Z","site":"S","tube":"T100"}`)
}

func TestOneGeneDoesNotAmendATube(t *testing.T) {
	means(t, labTable("靶标,结果,状态", "T1,ORF1ab,阳性,", "T2,N,阳性,已更正", "T1,N,阴性,已更正", "T3,N,阳性,已作废", "T4,N,阴性,已作废", "T5,N,阴性,已更正", "T5,ORF1ab,阴性,"), nil,
		"T1 positive, T2 positive corrected, no_conclusion, no_conclusion, T4 negative withdrawn, T5 negative corrected, (part_of_result)")
	means(t, labTable("靶标,结果,状态", "T1,N,阴性,已更正"), map[string]string{"N": "test=nucleic_acid"}, "T1 negative corrected")
	means(t, msh()+obr("T1", "94533-7")+obx("94533-7", notFound, hl7Fields{11: "C"}), nil, "T1 negative corrected")
}

func TestControlsAndThingsColourNobody(t *testing.T) {
	means(t, labTable("样本类型,结果", "T1,阳性对照,阳性", "T2,环境样本,阳性", "T3,咽拭子,阳性", "T4,血清,阴性", "T5,环境(门把手),阳性", "T6,冷链食品从业人员,阳性"), nil,
		"(row_excluded), (row_excluded), T3 positive, row_in_doubt, row_in_doubt, T6 positive")
}

func TestARapidTestHasToSayItsMethod(t *testing.T) {
	means(t, labTable("项目,检测方法,结果", "T1,新冠快检,,阴性", "T2,新冠快检,RT-PCR,阴性", "T3,新冠快检,胶体金法,阴性", "T4,新冠核酸快检,,阴性", "T5,COVID-19 Rapid Test,,阳性"), nil,
		"unknown_test, T2 negative, (not_nucleic_acid), T4 negative, unknown_test")
}

func TestAnUnknownColumnKeepsANegativeBack(t *testing.T) {
	genes := labTable("N基因,O基因,FAM通道,判读,年龄", "T1,阴性,阳性,,,", "T2,阴性,,22.3,,", "T3,阴性,,,无效,", "T4,阴性,阴性,NoCt,阴性,31", "T5,阳性,阴性,,,")
	means(t, genes, nil, "results_differ, results_differ, results_differ, T4 negative, T5 positive")
	means(t, genes, map[string]string{"FAM通道": ""}, "results_differ, T2 negative, results_differ, T4 negative, T5 positive")
	means(t, labTable("靶标,结果,判读", "T1,N,阴性,", "T1,ORF1ab,阴性,可疑", "T2,N,阴性,", "T2,内标,阳性,阳性"), nil, "results_differ, results_differ, T2 negative, (part_of_result)")
	means(t, labTable("结果,O基因,上次结果,人员类型,备注", "T1,阴性,阳性,,,", "T2,阴性,,阳性,疑似,阳性复查", "T3,阴性,,,,复检阳性", "T4,阴性,,,,N基因单阳 待复查"), nil,
		"results_differ, T2 negative, results_differ, results_differ")
}

func TestNegativeGenesNeedAControlThatCameUp(t *testing.T) {
	means(t, labTable("N基因,内标", "T1,阴性,未起跳", "T2,阴性,0", "T3,阴性,45", "T4,阴性,正常", "T5,阴性,27.3", "T6,阳性,0"), nil,
		"results_differ, results_differ, results_differ, T4 negative, T5 negative, T6 positive")
}

func TestAReasonOrAnAdditionMakesNoOtherTest(t *testing.T) {
	means(t, labTable("检验目的,项目,结果", "T1,抗原阳性,,阳性", "T2,流感样病例监测,核酸检测,阳性", "T3,流感样病例监测,甲流,阳性", "T4,甲型流感,核酸检测,阳性", "T5,,新冠病毒核酸及分型,阳性", "T6,,呼吸道病原体核酸,阳性"), nil,
		"unknown_test, unknown_test, (other_test), (other_test), unknown_test, unknown_test")
}

func TestOneNegativeGeneOfTwoIsNoResult(t *testing.T) {
	text := labTable("N基因,ORF1ab,E基因,内标", "T1,阴性,,,", "T2,阴性,/,,", "T3,阴性,阴性,,", "T4,阳性,,,", "T5,阴性,阴性,,-", "T6,阴性,Undetermined,,Ct 27.3")
	means(t, text, nil, "no_conclusion, no_conclusion, T3 negative, T4 positive, no_conclusion, T6 negative")
	means(t, labTable("N基因,ORF1ab", "T1,阴性,"), map[string]string{"ORF1ab": ""}, "T1 negative")
	means(t, labTable("N基因,ORF1ab,内标,结果", "T1,阴性,,-,阴性"), nil, "T1 negative")
	means(t, labTable("靶标,结果", "T1,N,阴性", "T2,新冠核酸,阴性", "T1,ORF1ab,", "T2,ORF1ab,"), nil, "results_differ, T2 negative, invalid, invalid")
}

func TestANegativeInJSONIsHeldAgainstItsOtherFields(t *testing.T) {
	var text string
	for i, fields := range []string{
		`"outcome":"negative","retest_result":"positive"`, `"test":"核酸","结果":"阴性","备注":"复检阳性"`, `"test":"核酸","结果":"阴性","备注":"无"`,
		`"N基因":"阴性","FAM":22.3`, `"N基因":"阴性","ORF1ab":null`, `"outcome":"negative","previousResult":"positive","uploadResult":"failed","age":31`,
	} {
		text += fmt.Sprintf(`{"tube":"T%d","lab":"L","tested_at":"2022-01-10 12:00","reported_at":"2022-01-10 13:00",%s}`+"\n", i+1, fields)
	}
	means(t, text, nil, "results_differ, results_differ, T3 negative, results_differ, no_conclusion, T6 negative")
	means(t, text, map[string]string{"retest_result": "", "备注": "", "FAM": "", "ORF1ab": ""}, "results_differ, T2 negative, T3 negative, T4 negative, T5 negative, T6 negative")
}

func TestOrdinaryColumnsKeepNoNegativeBack(t *testing.T) {
	for column := range strings.FieldsSeq("参考值=阴性 是否发热=否 年龄=31 费用=16 既往阳性=否 上传结果=失败 短信发送结果=失败 第一次结果=阳性 临床诊断=疑似 人员类别=阳性 " +
		"Ct临界值=38 通道号=6 CT号=23 人源基因=阳性 β-actin基因=阳性 内控Ct值=25 内标=已检出") {
		header, cell, _ := strings.Cut(column, "=")
		means(t, labTable("结果,"+header, "T1,阴性,"+cell), nil, "T1 negative")
		means(t, labTable("ORF1ab,N基因,"+header, "T1,阴性,阴性,"+cell), nil, "T1 negative")
	}
}

func TestAControlUnderALabsOwnNameMakesNoPositive(t *testing.T) {
	const part = "(part_of_result)"
	genes := msh() + obr("T1", covid) + obx("^N基因", notFound) + obx("^ORF1ab", notFound)
	means(t, genes+obx("NK^内控", found), nil, "T1 negative, "+part+", "+part)
	means(t, genes+obx("X3", found), nil, "results_differ, results_differ, results_differ")
	means(t, genes+obx("^E基因", found)+obx("X3", found), nil, part+", "+part+", "+part+", T1 positive")
	means(t, genes+obx("X3", found), map[string]string{"X3": "test=control"}, "T1 negative, "+part+", "+part)
}

func TestHL7SaysWhatTheSpecimenIs(t *testing.T) {
	of := func(specimen string) string { return hl7Segment("SPM", hl7Fields{2: "T1", 4: specimen}) }
	positive := msh() + obr("T1", covid) + obx(covid, found)
	for text, want := range map[string]string{
		positive + of("258500001^Nasopharyngeal swab^SCT"):                             "T1 positive",
		positive + of("ENVIR"):                                                         "(row_excluded)",
		positive + of("07^环境样本"):                                                       "(row_excluded)",
		positive + of("^Positive control"):                                             "(row_excluded)",
		positive + of("119364003^^SCT"):                                                "row_in_doubt",
		msh() + obr("T1", covid, hl7Fields{15: "物表"}) + obx(covid, found):              "(row_excluded)",
		msh() + obr("T1", "94563-4") + obx("94563-4", found) + of("SER"):               "(not_nucleic_acid)",
		msh() + obr("T1", covid) + obx(covid, found, hl7Fields{11: "W"}) + of("ENVIR"): "T1 positive withdrawn",
	} {
		means(t, text, nil, want)
	}
	means(t, positive+of("SER"), map[string]string{"SPM-4": ""}, "T1 positive")
	rows, s := results(t, positive+of("SER"), nil)
	means(t, strings.Join(s.Header, ",")+"\n"+strings.Join(rows[0].Cells, ",")+"\n", nil, "row_in_doubt")
}

func TestAnotherTestIsSeenUnderAnyHeader(t *testing.T) {
	text := labTable("结果,某栏", "T1,阳性,甲型流感病毒核酸", "T2,阴性,新冠抗原检测试剂盒(胶体金法)", "T3,阳性,新冠核酸", "T4,阳性,抗原阳性", "T5,阳性,结核病防治所", "T6,阴性,已做抗原")
	const rest = "T3 positive, T4 positive, T5 positive, T6 negative"
	means(t, text, nil, "unknown_test, unknown_test, "+rest)
	means(t, text, map[string]string{"某栏": ""}, "T1 positive, T2 negative, "+rest)
	means(t, labTable("核酸结果,某栏", "T1,阳性,抗原"), nil, "T1 positive")
}

func TestAHeadingOfAnotherTestLeavesRowsInDoubt(t *testing.T) {
	_, row, _ := strings.Cut(labTable("结果", "T2,阴性"), "\n")
	means(t, "甲型流感病毒核酸检测结果\n"+labTable("结果", "T1,阳性"), nil, "unknown_test")
	means(t, labTable("结果", "T1,阴性")+"注：甲抗原阳性\n"+row, nil, "T1 negative, T2 negative")
	means(t, "结核病医院检验报告\n"+labTable("结果", "T1,阳性"), nil, "T1 positive")
	means(t, labTable("结果", "T1,阴性")+"以下为抗原检测结果\n"+row+"检测项目：新冠核酸\n"+row, nil, "T1 negative, unknown_test, T2 negative")
	means(t, string(worksheets(t, "一", labTable("结果", "T1,阴性"), "二", "抗原检测结果\n"+labTable("结果", "T2,阴性"))), nil, "T1 negative, unknown_test")
	means(t, labTable("结果,项目,row,code,message,fix", "T1,阴性,,1,unknown_test,the heading,", "T2,阴性,新冠核酸,2,unknown_test,the heading,"), nil, "unknown_test, T2 negative")
}

func TestRemarksBesideANegative(t *testing.T) {
	for want, remarks := range map[string][]string{
		"results_differ": {"阳性", "ORF1ab弱阳性，建议复查", "复查结果：阳性", "结果录错，应为阳性", "初筛阴性，经市疾控复核为阳性", "Repeat testing POSITIVE; report to follow",
			"漏液", "标本漏液 建议重采", "内标未出，待复检", "标本漏液，可能影响结果", "本批质控失控", "未审核", "Specimen leaked in transit"},
		"T1 negative": {"初筛阳性，复核阴性", "初筛结果阳性", "抗原复测阳性", "家人阳性", "无漏液", "首次标本漏液，已重采", "标本量不足可致假阴性", "标本无异常", "复查未见阳性", "贵阳", "若复检阳性，请联系疾控", "Positive results are reported to the state",
			"阴性结果不能排除感染，需结合临床表现及其他检查综合判断；单靶标阳性，需重新采样"},
	} {
		for _, remark := range remarks {
			means(t, labTable("结果,备注", "T1,阴性,"+remark), nil, want)
			means(t, msh()+obr("T1", covid)+obx(covid, notFound)+"NTE|1||"+remark+"\rNTE|2||仅对本样本负责\r", nil, want)
		}
	}
	means(t, labTable("结果,标本状态", "T1,阴性,不合格", "T2,阴性,合格"), nil, "results_differ, T2 negative")
	means(t, msh()+obr("T1", fluAndCovid)+obx(covid, notFound)+obx(flu, found)+"NTE|1||复检阳性\r", nil, "T1 negative, (other_test)")
	means(t, msh()+obr("T1", covid)+obx(covid, notFound)+obx("8251-1", "复检阳性"), nil, "results_differ")
}

func TestANegativeIsHeldAgainstFlagsAndQualityControl(t *testing.T) {
	table := labTable("结果,质控结果,是否阳性", "T1,阴性,在控,否", "T2,阴性,失控,否", "T3,阴性,在控,是", "T4,阳性,失控,是")
	means(t, table, nil, "T1 negative, results_differ, results_differ, T4 positive")
	means(t, table, map[string]string{"质控结果": "", "是否阳性": ""}, "T1 negative, T2 negative, T3 negative, T4 positive")
	order := msh() + obr("T1", covid)
	means(t, order+obx(covid, notFound, hl7Fields{8: "N"}), nil, "T1 negative")
	means(t, order+obx(covid, found, hl7Fields{8: "A"}), nil, "T1 positive")
	for _, text := range []string{order + obx(covid, notFound, hl7Fields{8: "POS"}), order + obx(covid, notFound) + hl7Segment("SPM", hl7Fields{2: "T1", 21: "RB"})} {
		means(t, text, nil, "results_differ")
		means(t, text, map[string]string{"hl7_comment": ""}, "T1 negative")
	}
}

func TestTitlesOfThingsAndDrills(t *testing.T) {
	for want, titles := range map[string][]string{
		"row_in_doubt": {"市一医环境样本核酸检测结果", "冷链食品核酸检测结果", "应急演练数据"},
		"T1 positive":  {"人员及环境核酸检测结果", "环境监测站核酸检测结果", "冷链食品从业人员核酸检测结果"},
	} {
		for _, title := range titles {
			means(t, title+"\n"+labTable("结果", "T1,阳性"), nil, want)
			means(t, title+"\n"+labTable("结果", "T1,阳性"), map[string]string{title: ""}, "T1 positive")
		}
	}
	means(t, labTable("结果,样本来源", "T1,阳性,食品厂", "T2,阳性,质控科"), nil, "T1 positive, T2 positive")
}

func TestAGeneWithoutASignalBesideAConclusion(t *testing.T) {
	means(t, labTable("结果,ORF1ab", "T1,阴性,NA", "T2,阴性,UND", "T3,阴性,***", "T4,阴性 Negative,(-)"), nil, "T1 negative, T2 negative, T3 negative, T4 negative")
}

func TestTheZoneOfATitle(t *testing.T) {
	for title, want := range map[string]string{"检测结果（时间均为UTC）": `12:00:00Z`, "Results, times in UTC+9": `12:00:00+09:00`, "检测结果-0110": `12:00:00+08:00`,
		"时区,UTC": `12:00:00Z`, "导出时间：2022-01-10 06:00 UTC": `12:00:00+08:00`} {
		rows, s := results(t, `"`+title+"\"\n"+labTable("结果", "T1,阴性"), nil)
		again, _ := results(t, strings.Join(s.Header, ",")+"\n"+strings.Join(rows[0].Cells, ",")+"\n", nil)
		if !strings.Contains(string(rows[0].JSON), want) || string(again[0].JSON) != string(rows[0].JSON) {
			t.Errorf("%s: %s, and without the title %s", title, rows[0].JSON, again[0].JSON)
		}
	}
}

// A column that decides nothing keeps a negative back, is known to fit the result, or is pointed out.
func TestFindingsBesideAConclusionAreWeighedOrPointedOut(t *testing.T) {
	for want, cases := range map[string][]string{
		"results_differ": {"阴性,复检结果,可疑", "阴性,复核结果,单基因阳性", "阴性,复检结果,无效", "阴性,复检结果,阳性，已上报",
			"阴性,Ct值,28.1/29.4", "阴性,Ct值,ORF1ab:32.1；N:31；内标:25", "阴性,Ct值,Ct=28", "阴性,Ct值,<35", "阴性,Ct值,Undet/31", "阴性,复核结果,待复核", "阴性,Ct值,有翘尾"},
		"pointed out": {"阳性,复核结果,阴性", "阴性,内标,>40", "阴性,CT,2022/1/10", "阴性,Ct值,玄"},
		"quiet":       {"阳性,复核结果,阳性", "阴性,复核结果,通过", "阳性,Ct值,28.1/29.4", "阴性,Ct值,N:> 30 内标:25", "阴性,Ct值,38.5/-", "阴性,Ct值,No Ct", "阴性,Ct值,0", "阴性,内标,27.3"},
	} {
		for _, c := range cases {
			cells := strings.Split(c, ",")
			rows, s := results(t, labTable("结果,"+cells[1], "T1,"+cells[0]+","+cells[2]), nil)
			got := "quiet"
			if rows[0].Reject != nil {
				got = rows[0].Reject.Code
			} else if s.Unread {
				got = "pointed out"
			}
			if got != want {
				t.Errorf("%s: %s, want %s; %q", c, got, want, s.Notes)
			}
		}
	}
}

func TestWhyAPositiveWasCorrectedDoesNotKeepItBack(t *testing.T) {
	means(t, labTable("结果,报告状态,更正原因", "T1,阳性,已更正,录入错误", "T2,阳性,已更正,原报告作废", "T3,阴性,已更正,录入错误", "T4,阳性,已审核,录入错误"), nil,
		"T1 positive corrected, T2 positive corrected, row_in_doubt, row_in_doubt")
}

func TestATitleSaysWhenAndWhoBesideWhat(t *testing.T) {
	for want, titles := range map[string]string{
		"T1 positive":  "流感季发热门诊核酸检测结果 流感高发期核酸检测结果 乙肝患者检测结果",
		"unknown_test": "流感季甲流核酸检测结果 流感季度核酸检测结果 住院患者乙肝检测结果 流感样病例甲型流感检测结果",
	} {
		for title := range strings.FieldsSeq(titles) {
			means(t, title+"\n"+labTable("结果", "T1,阳性"), nil, want)
		}
	}
}

func TestAPanelMayAbbreviateItsPathogens(t *testing.T) {
	for name := range strings.FieldsSeq("新冠+肺支核酸 新冠/MP核酸 新冠+ADV核酸 新冠/InfA/InfB核酸 新冠/副流核酸 新冠等六项核酸") {
		means(t, labTable("检测项目,结果", "T1,"+name+",阳性", "T2,"+name+",阴性"), nil, "no_conclusion, T2 negative")
	}
}

func TestAMethodLeavesAnOpenNameInDoubt(t *testing.T) {
	for method := range strings.FieldsSeq("免疫荧光法 金标法 酶免法 试纸条 CLIA 上转发光") {
		means(t, labTable("检测项目,检测方法,结果", "T1,新冠,"+method+",阴性", "T2,新冠,PCR试纸条法,阴性"), nil, "unknown_test, T2 negative")
	}
}
