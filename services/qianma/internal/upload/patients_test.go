package upload

import (
	"strings"
	"testing"
)

func TestAResultWithADocumentIsNeverSentNamingNobody(t *testing.T) {
	const mistyped = "110105194912310021"
	for cells, want := range map[string]string{
		"," + mistyped + ",,":     `"number":"` + mistyped + `"`,
		"护照,E12345678,英国,":        `"country":"GBR"`,
		"台胞证,01234567,,":          `"kind":"taiwan_permit"`,
		",E12345678,,520103-01":   `"site":"520103-01"`,
		",1101**********002X,,":   `"positive"`,
		",E12345678,,":            "",
		"," + mistyped[1:] + ",,": "",
	} {
		n := newNucleic(t, influenza)
		said := uploadCombined(t, n, "files", "条码,证件类型,证件号码,国籍,送检单位,实验室,结果,检测时间,报告时间\nT0001,"+cells+",L,阳性,2022-01-10 12:00,2022-01-10 13:00\n")
		isHeld := len(n.waiting) == 1 && n.stored("T0001") == nil && strings.Contains(said, "patient_unclear")
		if want == "" && !isHeld || want != "" && len(n.stored(want)) != 1 {
			t.Errorf("%s: held %s, stored %s\n%s", cells, n.waiting, n.all(), said)
		}
	}
}

func TestAHeldPositiveSaysWhoseItIs(t *testing.T) {
	for test, want := range map[string]string{"94500-6": `"tube":"T0001"`, "85477-8": `"disease":`} {
		n := newNucleic(t, influenza)
		said := uploadCombined(t, n, "files", "条码,身份证号,送检单位,实验室,检测项目,结果,检测时间,报告时间\nT0001,"+resident+",520103-01,L,"+test+",阳性,2022-01-10 12:00,soon\n")
		if held := strings.Join(n.waiting, ""); len(n.waiting) != 1 || !strings.Contains(held, want) || !strings.Contains(held, resident) || !strings.Contains(held, "520103-01") {
			t.Errorf("%s: held %s\n%s", test, held, said)
		}
	}
}
