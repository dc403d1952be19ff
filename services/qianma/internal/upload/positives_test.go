package upload

import (
	"strings"
	"testing"
)

func TestAPositiveThatIsRejectedHereIsStillReported(t *testing.T) {
	const results = "条码,实验室,结果,检测时间,报告时间\n"
	for name, c := range map[string]struct{ file, answer string }{
		"its swab is unreadable": {combinedHeader + combinedRow("T0001", "5201", "OUTCOME"), ""},
		"its swab is refused":    {combinedHeader + combinedRow("T0001", resident, "OUTCOME"), "rejected tube_full"},
		"its time is unreadable": {results + "T0001,L,OUTCOME,2022-01-10 12:00,soon\n", ""},
		"it is preliminary":      {"报告状态," + results + "未审核,T0001,L,OUTCOME,2022-01-10 12:00,2022-01-10 13:00\n", ""},
	} {
		for outcome, want := range map[string]int{"阳性": 1, "阴性": 0} {
			n := newNucleic(t, influenza)
			n.judge = func(string) string { return c.answer }
			said := uploadCombined(t, n, "files", strings.Replace(c.file, "OUTCOME", outcome, 1))
			if len(n.waiting) != want || strings.Count(said, "POSITIVE") != want || n.stored(`"outcome"`) != nil {
				t.Errorf("%s, %s: held %s, stored %s\n%s", name, outcome, n.waiting, n.all(), said)
			}
		}
	}
}

func TestASenderIsToldOfATaskOnlyIfTheProvinceHasOpenedIt(t *testing.T) {
	for _, id := range []string{"5201", resident} { // rejected here, and by the province
		for remark, want := range map[string]string{"positive_held": "an office has a task", "": "no office has a task"} {
			n := newNucleic(t, influenza)
			n.heldAs, n.judge = remark, func(string) string { return "rejected tube_full" }
			said := uploadCombined(t, n, "files", combinedHeader+combinedRow("T0001", id, "阳性"))
			if !strings.Contains(said, want) || strings.Count(said, "has a task") != 1 {
				t.Errorf("with the remark %q:\n%s", remark, said)
			}
		}
	}
}

func TestAnUnknownWordThatSoundsPositiveIsStillReported(t *testing.T) {
	for word, want := range map[string]int{"弱阳性?": 1, "阴牲": 0} {
		n := newNucleic(t, influenza)
		said := uploadCombined(t, n, "files", "条码,送检单位,实验室,结果,检测时间,报告时间\nT0001,520103-01,L,"+word+",2022-01-10 12:00,2022-01-10 13:00\n")
		if len(n.waiting) != want || n.stored(`"outcome"`) != nil || strings.Contains(said, "ignored columns") {
			t.Errorf("%s: held %s, stored %s\n%s", word, n.waiting, n.all(), said)
		}
	}
}

func TestAListenerReportsAPositiveWithoutAPatient(t *testing.T) {
	n := newNucleic(t, influenza)
	l := listen(t, listenCommand{Flags: n.flags, Site: "S"})
	l.send(strings.Replace(message("T0001", "94500-6 阳性 F"), resident, "", 1))
	l.drained()
	l.stop()
	if len(n.waiting) != 1 || !strings.Contains(n.waiting[0], `"tube":"T0001"`) || n.stored(`"positive"`) != nil {
		t.Errorf("held %s, stored %s", n.waiting, n.all())
	}
}

func TestAResultNamesThePatientOfItsRowOrMessage(t *testing.T) {
	const named = `"document":{"kind":"resident","number":"` + resident + `"}`
	n := newNucleic(t, influenza)
	uploadCombined(t, n, "files", "条码,身份证号,实验室,结果,检测时间,报告时间\n"+
		"T0001,"+resident+",L,阳性,2022-01-10 12:00,2022-01-10 13:00\nT0002,MR-17,L,阴性,2022-01-10 12:00,2022-01-10 13:00\n")
	l := listen(t, listenCommand{Flags: n.flags})
	l.send(message("T0003", "94500-6 阳性 F"))
	l.drained()
	if len(n.stored(named)) != 2 || len(n.stored(`"outcome"`)) != 3 {
		t.Error(n.all())
	}
}
