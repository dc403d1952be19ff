package sheet_test

import (
	"encoding/csv"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

const publishedTests = `{"diseases":[
{"id":"influenza","name":{"zh":"流感","en":"Influenza"},"tests":[
 {"id":"a","name":{"zh":"甲型核酸","en":"A RNA"},"codes":["85477-8","FA01","X17"],"words":["甲型流感核酸","甲流核酸","Flu A"],"number":{"unit":"Ct","units":["{Ct_value}"],"min":0,"max":50}},
 {"id":"b","name":{"zh":"乙型核酸","en":"B RNA"},"codes":["85478-6"],"words":["乙型流感核酸","Flu B","核酸"]}]},
{"id":"measles","name":{"zh":"麻疹","en":"Measles"},"tests":[
 {"id":"rna","name":{"zh":"核酸","en":"RNA"},"codes":["48508-6"],"words":["麻疹核酸"]},
 {"id":"igg","name":{"zh":"IgG抗体","en":"IgG"},"codes":["5244-9"],"words":["麻疹IgG抗体"],"number":{"unit":"mIU/mL","units":["m[IU]/mL"],"min":0,"max":100000}},
 {"id":"nt","name":{"zh":"中和抗体","en":"neutralising antibody"},"words":["麻疹中和抗体"],"number":{"unit":"titre"}}]}]}`

func published(t testing.TB) sheet.Options {
	p, err := sheet.ParsePublished([]byte(publishedTests))
	if err != nil {
		t.Fatal(err)
	}
	return sheet.Options{Published: func() *sheet.Published { return p }}
}

// briefly is brief with what a finding has besides.
func briefly(t testing.TB, rows []sheet.Row) string {
	var all []string
	for _, r := range rows {
		var row struct{ Disease, Test, Value, Unit string }
		_ = json.Unmarshal(r.JSON, &row) // a rejected row has none
		if r.JSON != nil && (row.Test != "") != (r.Path == sheet.FindingsPath) {
			t.Errorf("%s goes to %q", r.JSON, r.Path)
		}
		all = append(all, strings.Join(strings.Fields(strings.Join([]string{brief(t, r), row.Disease, row.Test, row.Value, row.Unit}, " ")), " "))
	}
	return strings.Join(all, ", ")
}

func rowsOf(t testing.TB, kind, text string, opt sheet.Options) (rows []sheet.Row, s sheet.Summary) {
	t.Helper()
	opt.TakesUnconfirmed = true // these tests are of the vocabulary, which also reads the columns that a profile leaves to it
	f, err := sheet.OpenBytes([]byte(text), sheet.Kinds[kind], opt)
	if err == nil {
		err = f.Each(func(r sheet.Row) error {
			r.Cells = slices.Clone(r.Cells)
			if rows = append(rows, r); r.Number != len(rows) || r.Reject != nil && r.Reject.Row != r.Number {
				t.Errorf("row %d is %+v", len(rows), r)
			}
			return nil
		})
	}
	if err != nil || f.Summary().Rows != len(rows) {
		t.Fatalf("%q: %v, %d rows", text, err, len(rows))
	}
	return rows, f.Summary()
}

func finds(t *testing.T, opt sheet.Options, cases map[string]string) {
	t.Helper()
	for text, want := range cases {
		if rows, _ := rowsOf(t, "results", text, opt); briefly(t, rows) != want {
			t.Errorf("%s\nmeans %s\nwant  %s", strings.ReplaceAll(text, "\r", "\n"), briefly(t, rows), want)
		}
	}
}

func TestPublishedTestsAreTakenAndNoOthers(t *testing.T) {
	const long = "检测项目,结果"
	finds(t, published(t), map[string]string{
		labTable(long, "T1,新冠核酸,阴性", "T1,甲型流感病毒核酸检测,阳性", "T1,85478-6,未检出", "T1,HIV抗体,阳性", "T1,RSV核酸,阳性"):                                                                         "T1 negative, T1 positive influenza a, T1 negative influenza b, (not_nucleic_acid), (other_test)",
		labTable(long, "T1,ＦＬＵ－Ａ,阳性", "T2,fa01,阴性", "T3,measles/rna,阳性", "T4,核酸,阳性", "T5,甲流抗原,阳性"):                                                                               "T1 positive influenza a, T2 negative influenza a, T3 positive measles rna, T4 positive, (not_nucleic_acid)",
		labTable(long+",方法", "T1,Flu A,阴性,胶体金法", "T2,麻疹IgG抗体,阳性,ELISA"):                                                                                                          "unknown_test, T2 positive measles igg",
		labTable("医嘱项目,"+long, "T1,新冠核酸,X17,阳性", "T2,麻疹核酸,,阳性", "T3,麻疹核酸,Q9,阳性", "T4,麻疹核酸,新冠核酸,阴性"):                                                                              "unknown_test, T2 positive measles rna, unknown_test, T4 negative",
		labTable(long+",样本类型", "T1,麻疹IgG抗体,阳性,血清", "T2,新冠核酸,阴性,血清", "T3,麻疹核酸,阳性,阳性对照"):                                                                                           "T1 positive measles igg, row_in_doubt, (row_excluded)",
		labTable("disease,test,outcome", "T1,measles,rna,positive", "T2,麻疹,核酸,阴性", "T3,hiv,rna,positive", "T4,zika,rna,positive", "T5,covid-19,rna,positive"):                    "T1 positive measles rna, T2 negative measles rna, (other_test), unknown_test, T5 positive",
		labTable("新冠核酸结果,甲流核酸结果,检测结果(乙型流感核酸),HIV抗体", "T1,阴性,阳性,阴性,阳性", "T2,,阴性,,", "T3,阳性,好,,"):                                                                                  "T1 negative, T1 positive influenza a, T1 negative influenza b, T2 negative influenza a, T3 positive, invalid",
		labTable("甲流核酸,Ct值,乙型流感核酸,Ct值", "T1,阳性,28.1,阴性,", "T2,阳性,400,阴性,"):                                                                                                       "T1 positive influenza a 28.1 Ct, T1 negative influenza b, value_out_of_range, results_differ",
		`{"tube":"T1","lab":"L","disease":"influenza","test":"a","outcome":"positive","value":28.1,"unit":"Ct","tested_at":"2022-01-10 12:00","reported_at":"2022-01-10 13:00"}`: "T1 positive influenza a 28.1 Ct",
		`{"tube":"T1","lab":"L","outcome":"negative","Flu B":"positive","tested_at":"2022-01-10 12:00","reported_at":"2022-01-10 13:00"}`:                                        "T1 negative, T1 positive influenza b",
	})
	own := published(t)
	own.Columns = map[string]string{"Q9": "test=measles/rna", "FA01": "test=other", "Q8": "test=mumps/rna"}
	finds(t, own, map[string]string{labTable(long, "T1,Q9,阳性", "T2,FA01,阳性", "T3,Q8,阳性"): "T1 positive measles rna, (other_test), (other_test)"})
	finds(t, sheet.Options{}, map[string]string{labTable("disease,test,outcome", "T1,measles,rna,positive"): "(other_test)"})
}

func TestNumbersOfFindings(t *testing.T) {
	const long = "检测项目,结果"
	finds(t, published(t), map[string]string{
		labTable(long, "T1,甲流核酸,阳性(Ct 28.1)", "T2,甲流核酸,阴性 Ct≥40", "T3,甲流核酸,阴性 Ct 22", "T4,甲流核酸,28.1", "T5,甲流核酸,"):                   "T1 positive influenza a 28.1 Ct, T2 negative influenza a >=40 Ct, results_differ, no_conclusion, invalid",
		labTable(long, "T1,甲流核酸,阳性", "T1,甲型流感Ct值,28.1", "T2,甲流核酸,阳性", "T2,Ct值,400", "T3,甲流核酸,阴性", "T3,Ct值,Undetermined"):            "T1 positive influenza a 28.1 Ct, (part_of_result), value_out_of_range, value_out_of_range, T3 negative influenza a, (part_of_result)",
		labTable(long+",Ct值", "T1,甲流核酸,阳性,31", "T2,乙型流感核酸,阳性,31"):                                                                   "T1 positive influenza a 31 Ct, T2 positive influenza b",
		labTable(long+",数值,单位", "T1,麻疹IgG抗体,阳性,820,mIU/ml", "T2,麻疹IgG抗体,阳性,0.8,IU/mL", "T3,麻疹IgG抗体,阳性,820,", "T4,麻疹中和抗体,阳性,1:160,"): "T1 positive measles igg 820 mIU/mL, wrong_unit, wrong_unit, T4 positive measles nt 1:160 titre",
		labTable("麻疹IgG抗体结果,麻疹IgG抗体(mIU/mL),样本类型", "T1,阴性,<50,血清"):                                                                  "T1 negative measles igg <50 mIU/mL",
		labTable(long, "T1,甲流核酸,阴性", "T1,内标,未检出"):                                                                                   "results_differ, no_conclusion",
		labTable(long+",备注", "T1,甲流核酸,阴性,复检阳性"):                                                                                     "results_differ",
		labTable(long, "T1,甲流核酸,阴性", "T1,甲流核酸,阳性 Ct 400"):                                                                           "results_differ, value_out_of_range",
	})
}

func TestFindingsAreAmendedByTest(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("检测项目,结果,报告状态", "T1,新冠核酸,阴性,已审核", "T1,甲流核酸,,已撤回", "T1,乙型流感核酸,阳性,已更正", "T1,麻疹核酸,阳性,初步", "T2,麻疹核酸,阳性,质控"): "T1 negative, T1 withdrawn influenza a, T1 positive corrected influenza b, result_not_final, (not_production)",
		labTable("检测项目,结果,报告状态", "T1,甲流核酸,阳性,已撤回", "T1,甲流核酸,阴性,已审核"):                                                     "(part_of_result), T1 negative corrected influenza a",
	})
}

func oru(pid string, observations ...string) string {
	return "MSH|^~\\&|LIS|L|||20220110130000||ORU^R01|1|P|2.5.1\rPID|1||" + pid + "\rOBR|1||T1|95941-1^panel|||20220110080000|||||||||||||||20220110130000\r" + strings.Join(observations, "\r") + "\r"
}

func observed(kind, test, value, unit, flag string) string {
	return "OBX|1|" + kind + "|" + test + "||" + value + "|" + unit + "||" + flag + "|||F|||20220110120000"
}

func TestFindingsInHL7(t *testing.T) {
	finds(t, published(t), map[string]string{
		oru("", observed("CWE", "85477-8", "260373001^Detected", "", "A"), observed("NM", "85477-8", "28.1", "{Ct_value}", ""), observed("ST", "94500-6", "阴性", "", "")): "T1 positive influenza a 28.1 Ct, (part_of_result), T1 negative",
		oru("", observed("SN", "5244-9", ">^5000", "m[IU]/mL^^UCUM", "POS"), observed("SN", "^麻疹中和抗体", "^1^:^160", "", "RR"), "SPM|1|||SER"):                             "T1 positive measles igg >5000 mIU/mL, T1 positive measles nt 1:160 titre",
		oru("", observed("NM", "5244-9", "0.8", "IU/mL", "POS")):                                                 "wrong_unit",
		oru("", observed("NM", "5244-9", "800", "mIU/mL", "H")):                                                  "no_conclusion",
		oru("", observed("ST", "85477-8", "阴性", "", "POS"), observed("ST", "85478-6", "阴性", "", "N")):            "results_differ, results_differ",
		oru("", observed("ST", "85477-8", "阴性", "", ""), "NTE|1||复检阳性", observed("ST", "85478-6", "阴性", "", "")): "results_differ, results_differ",
	})
}

func TestPublicSamplesOfInfluenza(t *testing.T) {
	for name, want := range map[string]string{
		"MA_20240805": "positive influenza b",
		"SC_20240305": "(other_test), positive, positive influenza b",
		"VI_20231228": "negative corrected, positive corrected influenza a, (other_test), positive corrected influenza b",
		"AZ_20240424": "(not_nucleic_acid), (not_nucleic_acid)", // its antigen is called Flu A too
	} {
		raw, err := os.ReadFile("../../../shared/data/outside/hl7/sample_" + name + "-0001.hl7")
		if err != nil {
			t.Skip("the public samples are not beside the repository")
		}
		rows, _ := rowsOf(t, "results", string(raw), published(t))
		got := briefly(t, rows)
		for _, r := range rows {
			got = strings.Replace(got, strings.ReplaceAll(r.Cells[0], "-", "")+" ", "", 1)
		}
		if got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

func TestNothingIsOmittedWhileTheTestsAreNotKnown(t *testing.T) {
	finds(t, sheet.Options{Published: func() *sheet.Published { return sheet.NotKnown }}, map[string]string{
		labTable("检测项目,结果", "T1,新冠核酸,阴性", "T1,甲流核酸,阳性", "T2,新冠抗原,阳性"):                                      "T1 negative, tests_unknown, (not_nucleic_acid)",
		labTable("新冠核酸结果,甲流核酸结果", "T1,阴性,阳性"):                                                              "T1 negative, tests_unknown",
		oru("", observed("ST", "94500-6", "阴性", "", ""), observed("NM", "5244-9", "800", "mIU/mL", "POS")): "T1 negative, tests_unknown",
	})
}

// Each row of a line with several tests is mended by itself.
func TestARowOfALineHasItsOwnCells(t *testing.T) {
	rows, s := rowsOf(t, "results", labTable("新冠核酸结果,甲流核酸结果,甲流核酸Ct值,乙型流感核酸", "T1,阴性,阳性,30,阴性"), published(t))
	for _, r := range rows {
		var text strings.Builder
		if err := csv.NewWriter(&text).WriteAll([][]string{s.Header, r.Cells}); err != nil {
			t.Fatal(err)
		}
		finds(t, published(t), map[string]string{text.String(): briefly(t, []sheet.Row{r})})
	}
	if len(rows) != 3 || len(s.Told()) > 0 {
		t.Errorf("%d rows, %q", len(rows), s.Told())
	}
}

func TestASwabNamesItsDisease(t *testing.T) {
	text := "麻疹核酸采样登记表\ntube,pool,site,sampled_at,document_number,检测病种\n"
	for _, disease := range []string{"麻疹", "measles", "zika", ""} {
		text += "T1,1,S,2022-01-10 08:00,11010519491231002X," + disease + "\n"
	}
	if rows, _ := rowsOf(t, "registrations", text, published(t)); briefly(t, rows) != "T1 measles, T1 measles, invalid, row_in_doubt" {
		t.Error(briefly(t, rows))
	}
	text = "tube,pool,site,sampled_at,document_number,disease\nT1,1,S,2022-01-10 08:00,11010519491231002X,新冠\nT1,1,S,2022-01-10 08:00,11010519491231002X,measles\n"
	if rows, _ := rowsOf(t, "registrations", text, sheet.Options{}); briefly(t, rows) != "T1, invalid" {
		t.Error(briefly(t, rows))
	}
}

func TestMessagesRegisterTheirSwabs(t *testing.T) {
	m, err := sheet.NewMessages(published(t), "S")
	if err != nil {
		t.Fatal(err)
	}
	const pid = "4711^^^H^MR~11010519491231002X^^^CN^NI"
	flu, covid, hiv := observed("ST", "85477-8", "阳性", "", ""), observed("ST", "94500-6", "阴性", "", ""), observed("ST", "^HIV抗体", "阳性", "", "")
	for text, want := range map[string]string{
		oru(pid, flu):        "T1 influenza, T1 positive influenza a",
		oru(pid, flu, covid): "T1 influenza, T1, T1 positive influenza a, T1 negative",
		oru("4711", covid):   "patient_unclear, T1 negative",
		oru(pid, hiv):        "(not_nucleic_acid)",

		oru("110105194912310021", covid):                    "id_doubtful, T1 negative", // the check digit is wrong
		oru("110105194913310021^^^CN^NI", covid):            "id_doubtful, T1 negative", // and so is the month
		oru("110105194912310021~"+pid, covid):               "T1, T1 negative",
		oru("202201109999990021^^^H^MR", covid):             "patient_unclear, T1 negative",
		oru("110105194912310021~110105194912310022", covid): "patient_unclear, T1 negative",
		oru(pid+"~110101199003070011", covid):               "patient_unclear, T1 negative",
	} {
		rows, err := m.Read([]byte(text))
		if got := briefly(t, rows); err != nil || got != want || (rows[0].Cells == nil) != strings.Contains(text, "HIV") {
			t.Errorf("%q: %s, %v; want %s", text, got, err, want)
		}
	}
}

func TestAConclusionOfAnotherDiseaseIsNoResultOfCovid(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("甲流核酸,结论", "T1,阳性,阳性", "T2,阴性,阴性"):            "unknown_test, T1 positive influenza a, unknown_test, results_differ",
		labTable("甲流核酸,新冠核酸结果", "T1,阳性,阳性"):                    "T1 positive, T1 positive influenza a",
		labTable("检测项目,结果", "T1,甲流核酸,阳性", "T1,结论,阳性"):          "T1 positive influenza a, unknown_test",
		labTable("病种,检测项目,结果", "T1,麻疹,核酸,阳性", "T2,麻疹,新冠核酸,阳性"): "unknown_test, T2 positive",
	})
}

func TestAFindingThatContradictsItselfIsRejected(t *testing.T) {
	for text, want := range map[string]bool{
		labTable("检测项目,结果,N基因", "T1,麻疹核酸,阴性,阳性"):                         true,
		labTable("检测项目,结果,N基因", "T1,麻疹核酸,阳性,阳性"):                         false,
		oru("", observed("CWE", "5244-9", "131194007^Reactive", "", "")): true,
		oru("", observed("CWE", "5244-9", "131194007~11214006", "", "")): true,
		oru("", observed("CWE", "5244-9", "11214006^Reactive", "", "")):  false,
		oru("", observed("ST", "X17^HIV抗体", "阳性", "", "")):               true,
		oru("", observed("ST", "X17^呼吸道合胞病毒核酸", "阳性", "", "")):           true,
		oru("", observed("ST", "X17^FluA荧光PCR", "阳性", "", "")):           false,
	} {
		rows, _ := rowsOf(t, "results", text, published(t))
		if len(rows) != 1 || (rows[0].Reject != nil) != want || want && rows[0].Reject.Omitted {
			t.Errorf("%q means %s", text, briefly(t, rows))
		}
	}
}

func TestACtNeedsNoBlank(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("检测项目,结果", "T1,甲流核酸,阳性(Ct400)", "T2,甲流核酸,阳性(Ct28.1)", "T3,甲流核酸,阴性(Ct22)", "T4,甲流核酸,阴性(Ct1:22)"): "value_out_of_range, T2 positive influenza a 28.1 Ct, results_differ, invalid",
	})
}
