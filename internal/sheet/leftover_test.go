package sheet_test

import (
	"math/rand"
	"strings"
	"testing"
)

func TestEveryResultBesideAFindingIsAccountedFor(t *testing.T) {
	random, opt := rand.New(rand.NewSource(1)), published(t)
	pick := func(s ...string) string { return s[random.Intn(len(s))] }
	for range 200 {
		said, extra, cell := pick("阴性", "阳性"), pick("IAV", "分型", "FAM", "其他", "备注", "Q7"), pick("", "阳性", "阴性", "22", "±", "见附页")
		head, line, _ := strings.Cut(pick("甲流核酸|", "检测项目,结果|麻疹核酸,", "新冠核酸结果,甲流核酸|阴性,", "乙型流感核酸,甲流核酸|阴性,"), "|")
		text := labTable(head+",性别,"+extra, "T1,"+line+said+",女,"+cell)
		rows, _ := rowsOf(t, "results", text, opt)
		got, named := briefly(t, rows), false
		for _, r := range rows {
			named = named || r.Reject != nil && strings.Contains(r.Reject.Fix, `--ignore "`+extra)
		}
		isResult := cell == "阳性" || cell == "±" || extra+cell == "FAM22"
		if named != isResult || strings.Contains(got, "positive") != (said == "阳性") || strings.Contains(got, "negative") != (!isResult && strings.Contains(line+said, "阴性")) {
			t.Fatalf("%s means %s", text, got)
		}
	}
}

func TestNothingBesideAnotherDiseaseIsGuessed(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("检测项目,结果,新冠核酸", "T1,甲流核酸,阳性,阴性"):                                           "T1 negative, T1 positive influenza a",
		labTable("检测项目,结果,ORF1ab", "T1,甲流核酸,阳性,阳性"):                                         "T1 positive influenza a, results_differ",
		labTable("甲流核酸,复检结果", "T1,阳性,阴性"):                                                   "T1 positive influenza a, results_differ",
		labTable("检测项目,结果", "T1,新冠核酸/麻疹核酸,阴性/阴性"):                                           "T1 negative, unknown_test",
		labTable("检测项目,结果,状态", "T1,RSV核酸,阳性,", ",新冠核酸,阳性,已撤回", "T2,RSV核酸,阳性,", ",新冠核酸,阳性,"): "(other_test), invalid, (other_test), invalid",
		labTable("甲流核酸,定量结果", "T1,阴性,22"):                                                   "results_differ",
		labTable("新冠核酸,新冠/甲流核酸", "T1,阴性,阳性"):                                                "results_differ",
		labTable("检测项目,结果", "T1,新冠/甲流联检,±"):                                                 "no_conclusion",
		labTable("甲流核酸,乙型流感核酸,甲流核酸复检", "T1,阴性,阳性,阳性"):                                       "results_differ, T1 positive influenza b, unknown_test",
		labTable("检测项目,结果", "T1,甲流核酸,阴性", "T2,甲流核酸,阴性", "T1,甲流核酸复检,阳性"):                     "results_differ, T2 negative influenza a, unknown_test",
	})
	const swab = "T1,1,S,2022-01-10 08:00,11010519491231002X,"
	text := "tube,pool,site,sampled_at,document_number,采样目的,检测病种\n" + swab + ",\n" + swab + "流感,\n" + swab + ",新冠\n"
	if rows, _ := rowsOf(t, "registrations", text, published(t)); briefly(t, rows) != "T1, row_in_doubt, T1" {
		t.Error(briefly(t, rows))
	}
}

func TestACtValueIsNotGivenToAnotherTest(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("Ct值,甲流核酸,Ct值,乙型流感核酸", "T1,20,阳性,38,阳性"):               "T1 positive influenza a, T1 positive influenza b, results_differ",
		labTable("乙型流感核酸,甲流核酸,Ct值", "T1,阳性,阳性,38"):                      "T1 positive influenza b, T1 positive influenza a, results_differ",
		labTable("检测项目,结果,RSV核酸,Ct值", "T1,甲流核酸,阳性,阳性,38"):               "T1 positive influenza a, results_differ",
		labTable("检测项目,结果", "T1,RSV核酸,阳性", "T1,甲流核酸,阳性", "T1,Ct值,38"):   "(other_test), T1 positive influenza a, unknown_test",
		labTable("检测项目,结果", "T1,麻疹IgG抗体,阳性", "T1,Ct值,38"):               "T1 positive measles igg, unknown_test",
		labTable("新冠核酸,甲流核酸,Ct值,状态", "T1,,阳性,38,已撤回"):                   "T1 positive withdrawn influenza a, results_differ",
		labTable("检测项目,结果,新冠核酸,Ct值", "T1,甲流核酸,阳性,阳性,38"):                "T1 positive, T1 positive influenza a, results_differ",
		labTable("甲流核酸,Ct值,新冠核酸,Ct值", "T1,阴性,22,阳性,25", "T2,阴性,,阳性,25"): "T1 positive, results_differ, T2 positive, T2 negative influenza a",
	})
}

func TestADashBesideAnotherResultIsNotDropped(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("甲流核酸,乙型流感核酸,新冠核酸", "T1,+,-,-", "T2,+,/,/"):                                                              "T1 positive influenza a, invalid, invalid, T2 positive influenza a",
		labTable("检测项目,结果,新冠核酸", "T1,RSV核酸,+,-"):                                                                          "(other_test), invalid",
		`{"tube":"T1","lab":"L","Flu A":"+","Flu B":"-","tested_at":"2022-01-10 12:00","reported_at":"2022-01-10 13:00"}`: "T1 positive influenza a, invalid",
		labTable("甲流核酸,甲流核酸Ct值", "T1,阴性,-"):                                                                               "T1 negative influenza a",
	})
}

func TestAColumnOfCovidIsNotOmittedWithAnotherTest(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("检测项目,结果,新冠核酸", "T1,RSV核酸,阴性,阳性", "T2,RSV核酸,阴性,"): "(other_test), results_differ, (other_test)",
	})
}

func TestHarmlessCellsKeepNoNegativeBack(t *testing.T) {
	finds(t, published(t), map[string]string{
		labTable("甲流核酸,提示,标本状态", "T1,阴性,正常,合格", "T2,阴性,正常,不合格"): "T1 negative influenza a, results_differ",
		labTable("检测项目,结果,RSV核酸,腺病毒", "T1,甲流核酸,阴性,阳性,阴性"):       "T1 negative influenza a",
		labTable("甲流核酸,Ct值,新冠核酸,Ct值", "T1,阳性,22,阴性,"):           "T1 negative, T1 positive influenza a 22 Ct",
		labTable("新冠核酸,甲流核酸,甲流Ct值", "T1,阴性,阳性,22"):              "T1 negative, T1 positive influenza a 22 Ct",
	})
}

func TestTheOtherDiseaseIsPlaced(t *testing.T) {
	if rows, _ := rowsOf(t, "results", labTable("甲流核酸,结论", "T1,阳性,阳性"), published(t)); !strings.HasPrefix(rows[0].Reject.Message, "another result of the tube") {
		t.Error(rows[0].Reject.Message)
	}
}
