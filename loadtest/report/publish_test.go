package report

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const blankPage = `Before.

<!-- results: measured verdict -->
| goal | wanted | measured | verdict | run |
|---|---|---|---|---|
| a city's round | 10/s | not measured | | |
| 登录<!--first-sign-ins--> | 5/s | not measured | | |
| never run | 1/s | not measured | | |
<!-- end -->

After.
`

func recorded(command string, baselines []float64, name, measured string) RunTable {
	return RunTable{Command: command, Commit: "abc1234", Machine: Machine{Cores: 2, CPU: "Xeon", MemoryMiB: 8000}, Baselines: baselines,
		Rows: map[string]map[string]string{name: {"measured": measured, "verdict": "held"}}}
}

// manualWith returns a manual of one page, and a function that reads the page.
func manualWith(t *testing.T, text string) (dir string, read func() string) {
	t.Helper()
	dir = t.TempDir()
	file := filepath.Join(dir, "page.md")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir, func() string {
		raw, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(raw)
	}
}

// TestARunReplacesOnlyItsOwnRows publishes three runs from one directory. The third run repeats the first run's goal.
func TestARunReplacesOnlyItsOwnRows(t *testing.T) {
	manual, read := manualWith(t, blankPage)
	runs := t.TempDir()
	for i, run := range []RunTable{
		recorded("make prove", []float64{20_000}, "a city's round", "9/s"),
		recorded("make prove ONLY=morning", []float64{41_000, 39_000}, "first sign-ins", "6/s | <b>"),
		recorded("make prove ONLY=round", []float64{54_000}, "a city's round", "11/s"),
	} {
		run.Start = time.Unix(int64(i), 0)
		if err := run.Save(runs); err != nil {
			t.Fatal(err)
		}
	}
	tables, err := LoadRunTables(runs)
	if err != nil {
		t.Fatal(err)
	}
	for _, table := range tables {
		if changed, err := table.Publish(manual); err != nil || len(changed) != 1 {
			t.Fatalf("%s changed %v: %v", table.Command, changed, err)
		}
	}
	want := strings.ReplaceAll(`Before.

<!-- results: measured verdict -->
| goal | wanted | measured | verdict | run |
|---|---|---|---|---|
| a city's round | 10/s | 11/s | held | 1 |
| 登录<!--first-sign-ins--> | 5/s | 6/s \| \<b> | held | 2 |
| never run | 1/s | not measured | | |

1. ~make prove ONLY=round~ at ~abc1234~: 2 cores (Xeon), 8 GiB, baseline 54,000/s
2. ~make prove ONLY=morning~ at ~abc1234~: 2 cores (Xeon), 8 GiB, baseline 39,000–41,000/s
<!-- end -->

After.
`, "~", "`")
	if got := read(); got != want {
		t.Errorf("the page is:\n%s\nwant:\n%s", got, want)
	}
	if changed, err := tables[2].Publish(manual); err != nil || len(changed) > 0 {
		t.Errorf("publishing again changed %v: %v", changed, err)
	}
}

func TestARefusedPublicationChangesNothing(t *testing.T) {
	for want, page := range map[string]string{
		"has a row for":           strings.Replace(blankPage, "a city's round", "renamed", 1),
		`no column "speed"`:       strings.Replace(blankPage, "results: measured", "results: speed", 1),
		"neither a row nor a run": strings.Replace(blankPage, "<!-- end", "A remark.\n<!-- end", 1),
		"needs a name":            strings.Replace(blankPage, "| 1/s | not measured |", "|", 1),
	} {
		manual, read := manualWith(t, page)
		_, err := recorded("make prove", nil, "a city's round", "9/s").Publish(manual)
		if err == nil || !strings.Contains(err.Error(), want) || read() != page {
			t.Errorf("%v, want %q; the page is:\n%s", err, want, read())
		}
	}
	if _, err := LoadRunTables(t.TempDir()); err == nil {
		t.Error("a directory without results was read")
	}
}
