package sheet_test

import "testing"

func TestAFlagThatDoesNotFitItsValueIsNeverSilent(t *testing.T) {
	order := msh() + obr("T1", covid)
	for _, c := range []struct {
		value, want string
		flags       []string
	}{
		{"阴性", "results_differ", []string{"P", "p", "POS", "Positive", "+", "阳", "阳性", "H", "A", "IND", "RR", "↑", "N~P", "^Abnormal", "X9^Detected", "N^阳性"}},
		{"阴性", "named", []string{"ZQ", "N~ZQ"}},
		{"阴性", "quiet", []string{"", `""`, "N", "NEG", "ND", "-", "阴性", "N^Normal (applies to non-numeric results)^HL70078", "0^正常"}},
		{"阳性", "named", []string{"N", "NEG", "阴性"}},
		{"阳性", "quiet", []string{"", "P", "A^Abnormal^HL70078"}},
	} {
		for _, flag := range c.flags {
			if got := fate(t, "results", order+obx(covid, c.value, hl7Fields{8: flag}), nil); got != c.want {
				t.Errorf("%s beside %s: %s, want %s", flag, c.value, got, c.want)
			}
		}
	}
	negative := order + obx(covid, notFound)
	means(t, negative+obx("94745-7", "38.2", hl7Fields{8: "POS"}), nil, "results_differ, results_differ")
	means(t, negative+obx("94745-7", "45", hl7Fields{8: "H"}), nil, "T1 negative, (part_of_result)")
	means(t, negative+obx("90101-7", "25.1", hl7Fields{8: "POS"}), nil, "T1 negative, (part_of_result)")
	means(t, negative+obx(flu, found, hl7Fields{8: "P"}), nil, "T1 negative, (other_test)")
	for _, header := range []string{"标志", "结果标志", "异常提示", "Flag"} {
		means(t, labTable("结果,"+header, "T1,阴性,P", "T2,阴性,N", "T3,阳性,P"), nil, "results_differ, T2 negative, T3 positive")
	}
}

func TestACTThatMayBeAScanDecidesNothing(t *testing.T) {
	long := func(rows ...string) string { return labTable("检测项目,结果", rows...) }
	for _, name := range []string{"新冠CT", "新冠 ct", "新型冠状病毒CT检查", "新冠(CT)", "COVID-19 CT", "CT-新冠"} {
		means(t, long("T1,"+name+",阳性", "T2,"+name+",阴性"), nil, "no_conclusion, no_conclusion")
	}
	for _, name := range []string{"新冠Ct值", "新冠核酸CT", "新冠N基因CT", "94745-7 | SARS-CoV-2 Ct"} {
		means(t, long("T1,"+name+",阳性"), nil, "T1 positive")
	}
	means(t, labTable("检测项目,检测方法,结果", "T1,新冠CT,RT-PCR,阳性"), nil, "T1 positive")
	means(t, long("T1,新冠核酸,阴性", "T1,新冠CT,阳性"), nil, "results_differ, results_differ")
	means(t, long("T1,新冠核酸,阴性", "T1,新冠CT,24.5"), nil, "results_differ, results_differ")
	means(t, msh()+obr("T1", "")+obx("X1^新冠CT", "阳性"), nil, "no_conclusion")
	means(t, msh()+obr("T1", "")+obx("^COVID-19", "阳性", hl7Fields{6: "Ct"}), nil, "T1 positive")
}
