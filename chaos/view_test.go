package chaos

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"qianma/chaos/check"
	"qianma/chaos/drill"
	"qianma/chaos/fault"
	"qianma/chaos/report"
	"qianma/chaos/traffic"
)

func TestTheListHasEveryDrillOnceAndFitsATerminal(t *testing.T) {
	all, err := drill.All()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	printList(&out, all, 80)
	for line := range strings.SplitSeq(out.String(), "\n") {
		if len([]rune(line)) > 80 {
			t.Errorf("too long: %s", line)
		}
	}
	for _, d := range all {
		if n := strings.Count(out.String(), "\n  "+d.Name+" "); n != 1 {
			t.Errorf("%s is listed %d times", d.Name, n)
		}
		if inLastGroup := groupOf(d) == len(groups)-1; inLastGroup != (d.MustFail != "") {
			t.Errorf("%s is listed under %q", d.Name, groups[groupOf(d)].heading)
		}
	}
}

// The terminal and the page both say what report.json says.
func TestADrillSpeaksPlainlyAndAgreesWithItsJSON(t *testing.T) {
	r := &report.Report{
		Name: "carrier-lost", Seed: 7, UndoVerified: true, Carriers: []string{"unicom", "mobile"}, OthersShare: .62, TrafficStart: time.Second,
		RecoveredMS: 18596, LongestWriteGap: 3715, UploadSuccess: 100, DisplaySuccess: 99.957, DisplayP99: 76, ConvergedMS: 1120,
		Objectives: report.Objectives{WriteGap: fault.Duration(3 * time.Second), DisplaySuccess: 99.9},
		Faults:     []report.Fault{{ID: "1", Spec: fault.Spec{Fault: "kill", Target: "carrier:unicom"}, Targets: make([]string, 13), RecoveredMS: 240, Undoing: 15_000, UndoSlowestMS: 2417}},
		Findings:   []check.Finding{{Name: check.Lost, Looked: 2340}},
		Changes:    []traffic.Change{{At: 9590133914, What: "unicom-nucleic-1: held"}, {At: 9600 * time.Millisecond, What: "unicom-nucleic-2: held"}},
	}
	r.Judge()
	dir := t.TempDir()
	if err := r.Save(dir); err != nil {
		t.Fatal(err)
	}
	saved, err := report.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	saved.Dir = dir
	var terminal strings.Builder
	printSummary(&terminal, saved)
	page, err := os.ReadFile(filepath.Join(dir, "report.html"))
	if err != nil {
		t.Fatal(err)
	}

	shared := []string{
		"killed carrier:unicom (13 processes)", "clients recovered 240 ms after the fault; while it was undone, the slowest request took 2.4 s",
		"FAILED longest pause in uploads 3.7 s at most 3 s", "passed codes that were served 99.95% at least 99.9%",
		"passed acknowledged tests lost, wrong or repeated 0 of 2,340 none", "p99 of codes 76 ms", "replicas were equal 1.1 s",
		"failed an objective", "Other programs used 62% of this machine",
	}
	for text, own := range map[string]string{
		terminal.String(): "report: " + filepath.Join(dir, "report.html"),
		string(page):      "8.6 s killed unicom-nucleic-1, unicom-nucleic-2",
	} {
		words := regexp.MustCompile(`(<[^>]*>|\s)+`).ReplaceAllString(text, " ")
		for _, want := range append(shared, own) {
			if !strings.Contains(words, want) {
				t.Errorf("no %q in: %s", want, words)
			}
		}
	}
}
