package sheet_test

import (
	"strings"
	"testing"

	"qianma/internal/sheet"
)

const (
	reportHead = "试管编号,检测机构,检测时间,报告时间,"
	reportRow  = "T100,L,2022-01-10 12:00,2022-01-10 13:00,"
)

func TestNamingTheVirusMakesNoTestForIt(t *testing.T) {
	for want, names := range map[string][]string{
		"unknown_test": {"冠状病毒(非新冠)核酸", "呼吸道病毒核酸(不含新冠)", "呼吸道病原体核酸（新冠除外）", "Coronavirus non-SARS-CoV-2 PCR",
			"新冠排查胸部CT", "新冠筛查CT", "新冠流行病学史"},
		"other_test(omitted)": {"Coronavirus 229E (not COVID-19)"},
		"no_conclusion":       {"新冠三联检", "呼吸道病原核酸(含新冠)", "新冠等呼吸道病原体核酸", "Respiratory panel with SARS-CoV-2"},
		"ok:positive":         {"新冠核酸(三重荧光PCR)", "呼吸道病原核酸-新冠", "上呼吸道标本新冠核酸", "新冠核酸(有接触史)", "SARS-CoV-2 RNA panel - Respiratory specimen"},
	} {
		for _, name := range names {
			if got, notes := says(sheet.Kinds["results"], lines(reportHead+"检测项目,结果\n"+reportRow+name+",阳性"), sheet.Options{}, "outcome"); got != want {
				t.Errorf("%s: %s, want %s\n%s", name, got, want, notes)
			}
		}
	}
}

func TestAColumnBesideTheResultSaysWhatWasFound(t *testing.T) {
	for _, c := range []struct{ head, cells, want string }{
		{"检出病原体", "阳性,甲型流感病毒", "unknown_test"},
		{"检出病原体", "阳性,新型冠状病毒", "ok:positive"},
		{"中文名称", "阳性,肺炎支原体", "unknown_test"},
		{"甲型流感核酸,新冠核酸", "阳性,阳性,阴性", "results_differ"},
		{"甲型流感核酸,新冠核酸", "阳性,阴性,阳性", "ok:positive"},
		{"上次新冠核酸", "阳性,阴性", "ok:positive"},
		{"N(ROX)", "阴性,27.1", "results_differ"},
	} {
		if got, notes := says(sheet.Kinds["results"], lines(reportHead+"结果,"+c.head+"\n"+reportRow+c.cells), sheet.Options{}, "outcome"); got != c.want {
			t.Errorf("%s %s: %s, want %s\n%s", c.head, c.cells, got, c.want, notes)
		}
	}
}

// The lower row would do for a header.
func TestTheFirstRowOfAHeaderSaysWhoseAColumnIs(t *testing.T) {
	results, list := sheet.Kinds["results"], sheet.Restrictions
	for _, c := range []struct {
		kind       sheet.Kind
		text, want string
	}{
		{results, "标本信息,,,,甲型流感,\n" + reportHead + "结果,Ct值\n" + reportRow + "阳性,22", "other_test(omitted)"},
		{results, reportHead + "甲型流感,\n,,,,结果,Ct值\n" + reportRow + "阳性,22", "other_test(omitted)"},
		{results, "标本信息,,,,甲型流感,,新冠核酸,\n" + reportHead + "结果,Ct值,结果,Ct值\n" + reportRow + "阳性,22,阴性,", "ok:negative"},
		{results, reportHead + "检测结果\n,,,,(甲型流感)\n" + reportRow + "阳性", "other_test(omitted)"},
		{results, "标本信息,,,,新冠核酸,\n" + reportHead + "结果,Ct值\n" + reportRow + "阳性,22", "ok:positive"},
		{list, "病例信息,,密切接触者信息,\n姓名,身份证号,姓名,联系电话\n李四,<A>,张三,13800000000", "refused"},
		{list, "病例信息,,密切接触者信息,\n病例姓名,身份证号,姓名,身份证号\n李四,<A>,张三,<B>", cards.Replace("ok:<B>")},
	} {
		opt, field := sheet.Options{}, "outcome"
		if c.kind.Name == list.Name {
			opt, field = listOptions(), "document"
		}
		for _, file := range [][]byte{lines(c.text), worksheets(t, "Sheet1", c.text)} {
			if got, notes := says(c.kind, file, opt, field); got != c.want {
				t.Errorf("%s: %s, want %s\n%s", c.text, got, c.want, notes)
			}
		}
	}
}

func TestAWorksheetOfTotalsIsLeftOutByName(t *testing.T) {
	file := worksheets(t, "明细", reportHead+"结果\n"+reportRow+"阳性", "汇总", "检测机构,检测时间,报告时间,管数\nL,2022-01-10 12:00,2022-01-10 13:00,1")
	if got, why := says(sheet.Kinds["results"], file, sheet.Options{}); got != "refused" || !strings.Contains(why, `--ignore "汇总"`) {
		t.Errorf("without an option: %s: %s", got, why)
	}
	opt := sheet.Options{Columns: map[string]string{"汇总": "", "明细": ""}}
	if got, notes := says(sheet.Kinds["results"], file, opt, "outcome"); got != "ok:positive" || !strings.Contains(notes, "left out: 汇总") {
		t.Errorf("with it: %s\n%s", got, notes)
	}
}

func TestNoAdviceNamesAColumnWithoutAHeader(t *testing.T) {
	for _, cells := range []string{"阴性,阳性", "阳性,抗原检测"} {
		f, err := sheet.OpenBytes(lines(reportHead+"结果,\n"+reportRow+cells), sheet.Kinds["results"], sheet.Options{})
		if err == nil {
			err = f.Each(func(r sheet.Row) error {
				if r.Reject == nil || strings.Contains(r.Reject.Fix, "--") || !strings.Contains(r.Reject.Fix, "empty that cell") {
					t.Errorf("%s: %+v", cells, r.Reject)
				}
				return nil
			})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
