package lexicon

import (
	"testing"
)

func TestNamesOfTests(t *testing.T) {
	for want, names := range map[class][]string{
		Unnamed:      {"", "Result", "检测结果", "重点人群筛查"},
		Unidentified: {"XG01", "0417", "1001-3", "EV71 RNA", "胸部CT", "寨卡病毒核酸"},
		Remark:       {"标本类型", "Specimen source", "是否有新冠症状", "77974-4 | Patient was hospitalized for COVID"},
		Panel:        {"新冠/甲流/乙流核酸联检", "Flu A+B and SARS-CoV-2 PCR", "95422-2 | PCR"},
		bundle:       {"血常规+新冠核酸", "血常规+新冠核酸 | 核酸"},
		Disease:      {"新冠", "COVID-19", "SARS2 | SARS-CoV-2", "95423-0 | COVID-19"},
		NucleicAcid: {"94500-6", "94500-6 SARS-CoV-2 RNA", "核酸", "核酸检测(10混1)", "咽拭子核酸", "RT-PCR", "新型冠状病毒（2019-nCoV）核酸检测", "无症状筛查新冠核酸", "ＳＡＲＳ－ＣｏＶ－２ ＲＮＡ",
			"SARS coronavirus 2 RNA [Presence] in Respiratory specimen by NAA with probe detection", "COVID19_PCR", "2019nCoV核酸", "新冠核酸自测",
			"核酸初筛", "常态化核酸检测", "核酸检测(出国)", "核酸检测(发热门诊)", "新冠病毒核酸(内标法)"},
		Gene:        {"ORF1ab", "ORF1a/b基因", "N", "N基因", "N蛋白基因", "E gene", "SARS-CoV-2 N2", "RdRp", "94533-7", "新冠核酸 | N"},
		Threshold:   {"Ct", "N基因Ct值", "ORF1ab(Ct)", "94745-7"},
		Control:     {"内标", "IC", "Internal control", "RNase P", "新冠核酸 | 内参基因", "内标Ct值"},
		OtherTest:   {"甲型流感病毒核酸", "Influenza A RNA", "RSV", "乙肝病毒DNA", "血常规", "92142-9", "1751-7 | Albumin", "28-1 Ampicillin", "Human coronavirus 229E RNA", "阴性对照", "新冠肺炎CT", "新冠病毒变异株核酸", "SARS-CoV-2 culture", "94764-8 | SARS-CoV-2 whole genome", "95422-2 | Flu B"},
		Immunoassay: {"新冠抗原", "SARS-CoV-2 Ag", "IgM", "新冠中和抗体", "新冠总抗", "新冠中和", "新冠病毒N蛋白", "94558-4 | COVID-19", "94563-4", "SARS-CoV-2 N protein IgG Ab"},
		Ambiguous:   {"核酸+抗体", "新冠病毒核酸检测（含变异株）", "抗原阳性复核", "94500-6 | Influenza A", "94558-4 | SARS-CoV-2 RNA", "101289-7"},
	} {
		for _, name := range names {
			if got := identify(name).Class; got != want {
				t.Errorf("%q is of class %d, want %d", name, got, want)
			}
		}
	}
}

// A slip of the pen in the table shows in a check digit.
func TestListedCodesAreLOINC(t *testing.T) {
	for code := range loinc {
		if !isLOINC(code) {
			t.Errorf("%s has a wrong check digit", code)
		}
	}
}
