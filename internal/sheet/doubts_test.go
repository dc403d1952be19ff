package sheet_test

import (
	"strings"
	"testing"

	"qianma/internal/sheet"
)

const bareResults, reported = "试管编号,结果,检测机构,检测时间,报告时间,备注\n", ",L,2022-01-10 12:00,2022-01-10 13:00,"

func TestARejectedFindingKeepsTheNegativeOfItsTubeBack(t *testing.T) {
	const negatives = "T100,阴性" + reported + "\nT200,阴性" + reported + "\n"
	for row, code := range map[string]string{
		"T100,阳性" + reported + "复检,Ct35": "malformed",
		"T100,阳性,L,昨天,2022-01-10 15:00,": "invalid",
		"T100,阳牲" + reported:             "invalid",
		"T100,可疑,,2022-01-10 12:00,x,复检": "invalid",
	} {
		for file, want := range map[string]string{negatives + row: "results_differ ok " + code, row + "\n" + negatives: code + " results_differ ok"} {
			if got, _ := says(sheet.Kinds["results"], lines(bareResults+file), sheet.Options{}); got != want {
				t.Errorf("%q: %s, want %s", file, got, want)
			}
		}
	}
}

func TestRemarksOnTubes(t *testing.T) {
	for want, remarks := range map[string]string{
		"results_differ results_differ": "2号管阳性|2号样本阳性|A02孔阳性|阳性样本为2号|张三阳性",
		"ok results_differ":             "T200 ORF1ab Ct值32.1，N基因Ct值30.5|T200已送市疾控复核",
		"ok ok":                         "试剂批号20220301，Ct≤40判为阳性|使用ABI7500检测，Ct值＜40为阳性|T200复检阴性|样本T100至T200|T900已送市疾控|阳性对照正常|本批无阳性|红色为阳性",
	} {
		for remark := range strings.SplitSeq(remarks, "|") {
			file := bareResults + "T100,阴性" + reported + "\nT200,阴性" + reported + "\n注：" + remark
			if got, notes := says(sheet.Kinds["results"], lines(file), sheet.Options{}); !strings.HasSuffix(got, want) {
				t.Errorf("%s: %s, want %s\n%s", remark, got, want, notes)
			}
		}
	}
}
