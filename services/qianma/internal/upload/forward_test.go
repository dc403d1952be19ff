package upload

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

func TestAResultIsNotSentToTheTubeOfAnotherPatient(t *testing.T) {
	const other, mistyped = "520103199003070010", "520103199003070012"
	for _, c := range []struct {
		test, patient, answer string
		held                  bool
	}{
		{"94500-6", other, "rejected tube_full", true}, {"85477-8", other, "rejected tube_full", true},
		{"94500-6", other, "rejected tube_sealed", true}, {"85477-8", other, "rejected tube_sealed", true},
		{"94500-6", other, "rejected pool_mismatch", true}, {"85477-8", other, "conflict tube_shared", true},
		{"94500-6", mistyped, "accepted check_digit", true}, {"94500-6", mistyped, "rejected tube_full", true},
		{"94500-6", other + "~" + resident, "", true},
		{"94500-6", other[:17] + "^^^CN^NI", "", true}, {"94500-6", other + "1", "", true},
		{"85477-8", other, "accepted counted", false}, {"94500-6", mistyped + "^^^H^MR", "", true},
		{"94500-6", other[1:], "", true}, {"94500-6", "E12345678", "", true}, {"85477-8", "", "", true},
	} {
		n := newNucleic(t, influenza)
		n.judge = func(row string) string {
			if strings.Contains(row, other) || strings.Contains(row, mistyped) {
				return c.answer
			}
			return ""
		}
		l := listen(t, listenCommand{Flags: n.flags, Site: "S"})
		l.send(strings.Replace(message("T1", c.test+" 阳性 F"), resident, c.patient, 1), message("T1", c.test+" 阴性 F"))
		l.drained()
		l.stop()
		var toMend []byte
		if files, _ := filepath.Glob(filepath.Join(l.data, "spool", "rejected", "*-results.rejected.csv")); len(files) > 0 {
			toMend, _ = os.ReadFile(files[0])
		}
		sent := n.all()
		if isFlu := c.test == "85477-8"; strings.Contains(sent, `"alone_at":["2022-01-10`) != isFlu {
			t.Errorf("only a swab of another disease has the time of its test: %s", sent)
		}
		isHeld := n.stored(`"positive"`) == nil && len(n.waiting) == 1
		if isHeld != c.held || !strings.Contains(sent, `"positive"`) || !strings.Contains(sent, `"negative"`) || strings.Contains(string(toMend), "swab_rejected") != c.held {
			t.Errorf("%+v: sent\n%s\nto mend\n%s", c, sent, toMend)
		}
	}
}

// A stored mistyped number would fill the tube, and the corrected message could never reach its patient.
func TestAMistypedNumberInAMessageWaits(t *testing.T) {
	const mistyped = "520103199003070012"
	n := newNucleic(t, influenza)
	l := listen(t, listenCommand{Flags: n.flags, Site: "S"})
	ack := l.send(strings.Replace(message("T1", "94500-6 阳性 F"), resident, mistyped, 1))
	l.drained()
	if !strings.HasPrefix(ack, "MSA|AE|1|id_doubtful") || n.stored(mistyped) != nil || len(n.waiting) != 1 {
		t.Fatalf("%q, sent\n%s", ack, n.all())
	}
	if ack := l.send(strings.Replace(message("T2", "94500-6 阳性 W"), resident, mistyped, 1)); !strings.HasPrefix(ack, "MSA|AA") {
		t.Errorf("a withdrawal: %q", ack)
	}
	l.drained()
	files, _ := filepath.Glob(filepath.Join(l.data, "spool", "rejected", "*-registrations.rejected.csv"))
	if len(files) != 1 {
		t.Fatal(files)
	}
	f, err := sheet.Open(files[0], swabKind, sheet.Options{})
	if err != nil {
		t.Fatal(err)
	}
	confirmed := 0
	err = f.Each(func(row sheet.Row) error {
		confirmed += strings.Count(string(row.JSON), mistyped)
		return nil
	})
	if err != nil || confirmed != 1 {
		t.Errorf("the unchanged file of rejected rows confirms %d numbers: %v", confirmed, err)
	}
}

func TestAWithdrawalIsNotSentToTheTubeOfAnotherPatient(t *testing.T) {
	for _, test := range []string{"94500-6", "85477-8"} {
		for answer, held := range map[string]bool{"rejected tube_full": true, "": false} {
			n := newNucleic(t, influenza)
			n.judge = func(row string) string {
				if strings.Contains(row, resident) {
					return answer
				}
				return ""
			}
			l := listen(t, listenCommand{Flags: n.flags, Site: "S"})
			l.send(message("T1", test+" 阳性 W"))
			l.drained()
			l.stop()
			toMend, _ := filepath.Glob(filepath.Join(l.data, "spool", "rejected", "*-results.rejected.csv"))
			if sent := n.all(); strings.Contains(sent, `"withdrawn"`) == held || (len(toMend) > 0) != held || strings.Contains(sent, "/v1/registrations/batch") {
				t.Errorf("%s, %q: to mend %v, sent\n%s", test, answer, toMend, sent)
			}
		}
	}
}
