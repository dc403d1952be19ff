package chaos

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/chaos/drill"
	"qianma/chaos/report"
	loads "qianma/loadtest/report"
)

// TestASuitePublishesEveryDrillThatItMeasured gives a suite a recorded report of each drill, and a copy of the manual.
func TestASuitePublishesEveryDrillThatItMeasured(t *testing.T) {
	c := &Suite{Name: "game-day", Seed: 1, Report: t.TempDir(), Publish: t.TempDir()}
	c.results = &loads.RunTable{Command: c.command(), Baselines: []float64{54_000}, Rows: map[string]map[string]string{}}
	if err := os.CopyFS(c.Publish, os.DirFS("../docs")); err != nil {
		t.Fatal(err)
	}
	all, err := drill.All()
	if err != nil {
		t.Fatal(err)
	}
	reports := []*report.Report{{Name: "refused-and-without-a-row", Verdict: report.Refused}}
	for _, d := range all {
		reports = append(reports, &report.Report{Name: d.Name, Verdict: report.Missed, LongestWriteGap: 4200, UploadSuccess: 100, DisplaySuccess: 100})
	}
	for _, r := range reports {
		if err := c.keepResult(r); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.publish(io.Discard); err != nil {
		t.Fatal(err)
	}
	for _, page := range []string{"reference/results.md", "testing/drills.md"} {
		raw, err := os.ReadFile(filepath.Join(c.Publish, page))
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"| 4.2 s | 100% | 100% |", "**failed an objective**", "`qianma drill suite game-day --seed 1`", "baseline 54,000/s"} {
			if !strings.Contains(string(raw), want) {
				t.Errorf("%s lacks %q", page, want)
			}
		}
		for line := range strings.Lines(string(raw)) {
			if isDrill := strings.HasPrefix(line, "| `"); isDrill && strings.Contains(line, "not measured") {
				t.Errorf("%s has a row of no drill: %s", page, line)
			}
		}
	}
	if saved, err := loads.LoadRunTables(c.Report); err != nil || len(saved[0].Rows) != len(all) {
		t.Errorf("the directory has %v: %v", saved, err)
	}
}
